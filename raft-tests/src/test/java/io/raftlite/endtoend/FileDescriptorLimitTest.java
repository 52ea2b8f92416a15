package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with a limit of 300 file descriptors, of which 120 are for clients. */
@Tag("faults")
class FileDescriptorLimitTest {
    private final int port = FreePorts.next();

    /** Returns the status line of the response; the connection stays open. */
    private String ask(Socket socket) throws IOException {
        socket.getOutputStream()
                .write("GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        byte[] response = new byte[1_000];
        int length = Math.max(0, socket.getInputStream().read(response));
        return new String(response, 0, length, StandardCharsets.US_ASCII)
                .lines()
                .findFirst()
                .orElse("closed");
    }

    @Test
    void a_client_replaces_one_that_is_idle(@TempDir Path directory) throws Exception {
        String command = SystemCommand.quoted(Jars.nodeCommand()) + " --id A --in-memory --port " + port;
        List<Socket> clients = new ArrayList<>();
        try (RunningProcess node =
                RunningProcess.start(directory, List.of("sh", "-c", "ulimit -n 300; exec " + command))) {
            node.awaitLine("the open port", line -> line.contains("listening on"));

            for (int i = 0; i < 130; i++) {
                Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
                clients.add(client);

                assertThat(ask(client)).as("client " + i).isEqualTo("HTTP/1.1 200 OK");
            }
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }
}
