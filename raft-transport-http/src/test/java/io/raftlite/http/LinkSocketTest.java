package io.raftlite.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.http.link.Failure;
import io.raftlite.http.link.Lane;
import io.raftlite.http.link.Network;
import io.raftlite.http.link.Timeouts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The connection of a link, on real sockets. */
class LinkSocketTest implements Network.Listener {
    private final HttpNetwork network = new HttpNetwork("test", new Timeouts(Duration.ofMillis(500)), Security.NONE);
    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    @Override
    public void opened(int windowBytes) {
        events.add("opened");
    }

    @Override
    public void read(ByteBuffer bytes) {
        events.add("read");
    }

    @Override
    public void ended(Failure failure) {
        events.add(failure.kind());
    }

    @AfterEach
    void stop() {
        network.close();
    }

    private Network.Outgoing connect(ServerSocket server) {
        return network.connect(URI.create("http://127.0.0.1:" + server.getLocalPort()), Lane.BULK, this);
    }

    private Socket agree(ServerSocket server) throws Exception {
        Socket accepted = server.accept();
        accepted.getOutputStream()
                .write("HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: raft-lite\r\n\r\n"
                        .getBytes(StandardCharsets.US_ASCII));
        assertThat(Await.next(events)).isEqualTo("opened");
        return accepted;
    }

    @Test
    void only_a_link_that_was_not_agreed_to_times_out() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Network.Outgoing agreed = connect(server);
            try (Socket accepted = agree(server)) {
                connect(server);

                assertThat(Await.next(events)).isEqualTo(Failure.Kind.TIMEOUT);
                accepted.getOutputStream().write(1);
                assertThat(Await.next(events)).isEqualTo("read");
                agreed.close(Failure.CANCELED);
            }
        }
    }

    @Test
    void a_link_to_a_node_that_reads_nothing_ends_without_waiting_for_it() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Network.Outgoing link = connect(server);
            try (Socket accepted = agree(server)) {
                byte[] large = new byte[32 << 20];
                CompletableFuture<Void> written =
                        CompletableFuture.runAsync(() -> link.write(large, 0, large.length), network::execute);
                accepted.getInputStream().readNBytes(1 << 10);

                link.close(Failure.SILENT);

                assertThat(Await.next(events)).isEqualTo(Failure.Kind.TIMEOUT);
                assertThat(written).succeedsWithin(Await.LIMIT);
            }
        }
    }
}
