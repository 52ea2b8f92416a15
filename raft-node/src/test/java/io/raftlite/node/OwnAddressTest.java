package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.http.Wire;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.ports.FreePorts;
import io.undertow.Undertow;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a peer gets from a node whose start takes longer than an election timeout. */
class OwnAddressTest {
    private static final Duration LIMIT = Duration.ofSeconds(50);

    private record Request(boolean campaigns, Optional<String> address) {}

    private final List<Request> received = new CopyOnWriteArrayList<>();
    private final URI own = URI.create("http://localhost:" + FreePorts.next());
    private final int peerPort = FreePorts.next();
    private final Undertow peer = Undertow.builder()
            .addHttpListener(peerPort, "127.0.0.1")
            .setHandler(exchange -> exchange.getRequestReceiver().receiveFullString(this::receive))
            .build();
    private final NodeConfig config = NodeConfig.builder(
                    "c", "A", Map.of("A", own, "B", URI.create("http://127.0.0.1:" + peerPort)))
            .inMemory()
            // A link has the same headers, but within its frames.
            .wire(Wire.JSON)
            .build();

    /** An empty founder asks the others what they have with a pre-vote for term 0, which elects nobody. */
    private void receive(HttpServerExchange exchange, String body) {
        boolean campaigns = exchange.getRequestPath().equals("/pre_vote") && !body.contains("\"term\":0");
        received.add(new Request(
                campaigns, Optional.ofNullable(exchange.getRequestHeaders().getFirst("X-Raft-Address"))));
        exchange.endExchange();
    }

    @BeforeEach
    void startPeer() {
        peer.start();
    }

    @AfterEach
    void stopPeer() {
        peer.stop();
    }

    /** A peer that finds this node only by that address could not respond to it otherwise. */
    @Test
    void a_node_names_its_address_at_once_but_campaigns_only_when_its_port_is_open() throws Exception {
        try (RaftNode node = RaftNode.start(config, new KeyValueMachine(), this::whileThePortIsClosed)) {
            await().atMost(LIMIT).until(() -> received.stream().anyMatch(Request::campaigns));

            assertThat(received.get(0).address).contains(own.toString());
            assertThat(node.isStopping()).isFalse();
        }
    }

    /** The second request of an empty founder comes after its first election timeout. */
    private HttpHandler whileThePortIsClosed(RaftNode starting, HttpHandler api) {
        await().atMost(LIMIT).until(() -> received.size() >= 2);
        assertThat(received).noneMatch(Request::campaigns);
        return api;
    }
}
