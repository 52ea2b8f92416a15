package io.raftlite.client.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeResponseTest {
    @ParameterizedTest
    @CsvSource({
        "http://b:1/api/v1/restore?force=true,http://b:1",
        "http://b:1/groups/orders/api/v1/restore?force=true,http://b:1/groups/orders",
        "https://proxy/staging/api/v1/restore?force=true,",
        "https://login/start?next=/api/v1/restore,",
        "/groups/orders/api/v1/restore/,",
        "'',"
    })
    void a_redirect_leads_only_to_the_same_path_at_a_member(String location, URI member) {
        NodeResponse redirect = new NodeResponse(URI.create("http://a:1"), 307, location, "");

        assertThat(redirect.redirect("/api/v1/restore?force=true").orElse(null)).isEqualTo(member);
    }
}
