package io.raftlite.node.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.http.Security;
import io.raftlite.node.port.HttpServer;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** This node has the log 11 in the groups a and b, and asks what runs at the address of their member B. */
class AddressCheckTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String OWN_LOG = "{\"logId\":11}";
    private static final String OTHER_LOG = "{\"logId\":13}";
    private static final String NO_GROUP = "{\"code\":\"no-group\"}";
    private static final String OVERLOADED = "{\"code\":\"overloaded\"}";

    private final int port = FreePorts.next();
    private final String url = "http://localhost:" + port;
    private final Map<String, String> responses = new ConcurrentHashMap<>();
    private final AtomicLong nanos = new AtomicLong();
    private final PeerApiClient unchecked = new PeerApiClient(Security.NONE, Optional.empty(), WAIT);
    private final AddressCheck check = new AddressCheck("A", unchecked, nanos::get);
    private final PeerApiClient checked = new PeerApiClient(check.guard(Security.NONE), Optional.empty(), WAIT);
    private final HttpServer server;

    AddressCheckTest() throws IOException {
        server =
                HttpServer.start(new HttpServer.Settings("localhost", port, Optional.empty(), true, WAIT), exchange -> {
                    String body = responses.getOrDefault(exchange.getRequestPath(), "{}");
                    exchange.setStatusCode(body.contains("code") ? 503 : 200);
                    exchange.getResponseSender().send(body);
                });
        for (String group : List.of("a", "b")) {
            Member member = new Member(NodeId.of("B"), url + "/groups/" + group, Member.Kind.VOTER, 1);
            var _ = check.add(() -> new Configuration(List.of(member), List.of(), 0, 11));
        }
    }

    @AfterEach
    void close() {
        checked.close();
        unchecked.close();
        server.close();
    }

    private void reports(String group, String body) {
        responses.put("/groups/" + group + "/api/v1/status", body);
    }

    private void assertReached() throws IOException {
        assertThat(checked.get(url + "/work", WAIT)).isNotNull();
    }

    private void assertRefused() {
        assertThatThrownBy(this::assertReached).hasMessageContaining("another log");
    }

    @Test
    void the_next_group_decides_if_the_node_does_not_run_the_first() throws IOException {
        reports("a", NO_GROUP);
        reports("b", OWN_LOG);
        assertReached();

        reports("b", OTHER_LOG);
        nanos.addAndGet(WAIT.toNanos());

        assertRefused();
    }

    @Test
    void a_member_with_a_known_disk_is_reached_although_it_sends_no_status() throws IOException {
        responses.put("/groups/a/api/v1/cluster", "{\"members\":[{\"id\":\"B\",\"incarnation\":1}]}");
        reports("a", OVERLOADED);

        assertReached();
    }

    @Test
    void another_log_stays_refused_while_its_node_sends_no_status() throws IOException {
        reports("a", OTHER_LOG);
        assertRefused();

        reports("a", OVERLOADED);
        nanos.addAndGet(WAIT.toNanos());
        assertRefused();

        reports("a", OWN_LOG);
        nanos.addAndGet(WAIT.toNanos());
        assertReached();
    }
}
