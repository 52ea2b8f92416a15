package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.undertow.server.HttpServerExchange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExchangesTest {
    @ParameterizedTest
    @CsvSource({
        "/api/v1/subscriptions, resume=true, true",
        "/groups/orders/api/v1/subscriptions, resume=true, true",
        "/api/v1/forward/host2:5000/api/v1/subscriptions, resume=true, true",
        "/api/v1/forward/host2:5000/groups/orders/api/v1/subscriptions, resume=true, true",
        "/api/v1/forward/host2:5000/api/v1/locks/jobs/41, resume=true, false",
        "/api/v1/subscriptions, resume=false, false",
        "/groups/orders/api/v1/locks/jobs/41, wait=3s&resume=true, false"
    })
    void only_a_subscription_gets_the_reserve_for_resuming(String path, String query, boolean resumes) {
        HttpServerExchange exchange = new HttpServerExchange(null);
        exchange.setRequestPath(path);
        exchange.setQueryString(query);

        assertThat(Exchanges.asksToResume(exchange)).isEqualTo(resumes);
    }
}
