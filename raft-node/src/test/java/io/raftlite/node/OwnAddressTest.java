package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.http.Wire;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.ports.FreePorts;
import io.undertow.Undertow;
import io.undertow.server.HttpHandler;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OwnAddressTest {
    /** A peer that finds this node only by that address could not respond to it otherwise. */
    @Test
    void the_first_message_of_a_node_names_its_address_however_long_its_start_takes() throws Exception {
        CompletableFuture<Optional<String>> announced = new CompletableFuture<>();
        Undertow peer = Undertow.builder()
                .addHttpListener(0, "127.0.0.1")
                .setHandler(exchange -> announced.complete(
                        Optional.ofNullable(exchange.getRequestHeaders().getFirst("X-Raft-Address"))))
                .build();
        peer.start();
        int peerPort = ((InetSocketAddress) peer.getListenerInfo().get(0).getAddress()).getPort();
        int port = FreePorts.next();
        URI own = URI.create("http://localhost:" + port);
        NodeConfig config = NodeConfig.builder(
                        "c", "A", Map.of("A", own, "B", URI.create("http://127.0.0.1:" + peerPort)))
                .inMemory()
                // A link has the same headers, but within its frames.
                .wire(Wire.JSON)
                .build();

        try (RaftNode node = RaftNode.start(config, new KeyValueMachine(), (starting, api) -> after(announced, api))) {
            assertThat(announced.join()).contains(own.toString());
            assertThat(node.isStopping()).isFalse();
        } finally {
            peer.stop();
        }
    }

    private static HttpHandler after(CompletableFuture<?> event, HttpHandler api) {
        event.orTimeout(50, TimeUnit.SECONDS).join();
        return api;
    }
}
