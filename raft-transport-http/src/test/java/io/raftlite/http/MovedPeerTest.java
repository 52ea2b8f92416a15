package io.raftlite.http;

import static io.raftlite.http.Messages.heartbeat;
import static io.raftlite.http.Messages.preVoteRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Finding a peer that is not at its configured address, and refusing a copy of it. */
class MovedPeerTest {
    private static final NodeId MOVER = NodeId.of("mover");

    private TestNode a;
    private TestNode before;
    private TestNode after;

    @BeforeEach
    void start() {
        a = node("A", NodeId.of("a"));
        before = node("M", MOVER);
        after = node("M", MOVER);
        a.join(Map.of(MOVER, before.url()));
        before.join(a);
        after.join(a);
        before.core = Messages::yes;
        after.core = Messages::yes;
        a.transport().configuration(4, true);
        after.transport().configuration(4, true);
    }

    TestNode node(String name, NodeId id) {
        return new TestNode(name, id);
    }

    @AfterEach
    void stop() {
        a.close();
        before.close();
        after.close();
    }

    @Test
    void a_peer_that_speaks_is_found_where_it_says_it_is() throws InterruptedException {
        before.stopServer();
        after.transport().addresses(after.url(), Map.of());

        after.send(preVoteRequest(after, a, 1));

        Await.until("it is found", () -> a.transport().address(MOVER).equals(Optional.of(after.url())));
        a.send(heartbeat(a, after, 2));
        assertThat(Await.next(after.received)).isEqualTo(heartbeat(a, after, 2));
        assertThat(a.peer().url()).isEqualTo(after.url());
    }

    @Test
    void a_peer_that_sends_nothing_is_found_at_the_address_in_the_settings() {
        before.stopServer();
        a.transport().addresses(a.url(), Map.of(MOVER, after.url()));

        assertFound();
    }

    @Test
    void a_peer_is_found_though_another_node_has_its_address_now() {
        try (TestNode other = node("O", NodeId.of("other"))) {
            other.join(a);
            a.join(Map.of(MOVER, other.url()));
            a.transport().addresses(a.url(), Map.of(MOVER, after.url()));

            assertFound();
            assertThat(other.received).isEmpty();
        }
    }

    private void assertFound() {
        Await.until("a message has come to the new address", () -> {
            a.send(heartbeat(a, after, 1));
            return !after.received.isEmpty();
        });
        Await.until("it is known", () -> a.transport().address(MOVER).equals(Optional.of(after.url())));
    }

    @Test
    void a_copy_is_refused_with_the_address_of_the_member() throws Exception {
        after.transport().addresses(after.url(), Map.of());
        a.send(heartbeat(a, before, 1));
        Await.next(a.received);

        Await.until("the copy is refused", () -> {
            after.send(preVoteRequest(after, a, 2));
            return after.transport().copied().isDone();
        });

        assertThat(after.transport().copied().get(1, TimeUnit.SECONDS))
                .startsWith("member \"mover\" runs at " + before.url())
                .contains("stop this process");
        assertThat(before.transport().copied()).isNotDone();
        assertThat(a.transport().address(MOVER)).contains(before.url());
        a.drain();
        a.send(heartbeat(a, before, 3));
        assertThat(Await.next(a.received).envelope().nonce()).isEqualTo(3);
    }

    @Test
    void a_member_with_a_newer_configuration_is_no_copy_though_another_responds_at_its_old_address() throws Exception {
        after.transport().addresses(after.url(), Map.of());
        after.transport().configuration(5, true);
        a.send(heartbeat(a, before, 1));
        Await.next(a.received);

        after.send(preVoteRequest(after, a, 2));
        assertThat(Await.next(a.received).envelope().nonce()).isEqualTo(2);
        Await.until("the old address was asked", () -> {
            a.send(heartbeat(a, before, 3));
            return !before.received.isEmpty() && !a.drain().isEmpty();
        });

        after.send(preVoteRequest(after, a, 4));
        Await.until(
                "it is heard",
                () -> a.received.stream().anyMatch(message -> message.envelope().nonce() == 4));
        assertThat(after.transport().copied()).isNotDone();
    }

    @Test
    void a_peer_that_returns_to_its_configured_address_is_found_though_a_copy_replaced_it() throws Exception {
        a.transport().addresses(a.url(), Map.of(MOVER, after.url()));
        before.stopServer();
        assertFound();
        before.restartServer();
        before.transport().addresses(before.url(), Map.of());
        before.transport().configuration(4, true);

        before.send(preVoteRequest(before, a, 1));

        Await.until("it is found", () -> a.transport().address(MOVER).equals(Optional.of(before.url())));
        Await.until("the copy is refused", () -> {
            after.send(preVoteRequest(after, a, 2));
            return after.transport().copied().isDone();
        });
        assertThat(before.transport().copied()).isNotDone();
    }
}
