package io.raftlite.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.store.OneNode;
import io.undertow.server.HttpHandler;
import io.undertow.util.SameThreadExecutor;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The frames are those of RFC 9113, 4.1 "Frame Format", because a library would keep to the limit by itself. */
class Http2StreamsTest {
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_OF_HEADERS_AND_STREAM = 5;

    /** {@code GET http://localhost/} in HPACK. */
    private static final byte[] REQUEST = {
        (byte) 0x82, (byte) 0x86, (byte) 0x84, 1, 9, 'l', 'o', 'c', 'a', 'l', 'h', 'o', 's', 't'
    };

    private static void write(DataOutputStream out, int type, int flags, int stream, byte[] payload)
            throws IOException {
        out.writeInt(payload.length << 8 | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    private static int firstStreamWithResponse(DataInputStream in) throws IOException {
        while (true) {
            int lengthAndType = in.readInt();
            in.readByte();
            int stream = in.readInt();
            in.skipNBytes(lengthAndType >>> 8);
            if ((lengthAndType & 0xFF) == HEADERS) {
                return stream;
            }
        }
    }

    @Test
    @SuppressWarnings("try") // The server works by being open.
    void a_connection_cannot_have_more_requests_open_than_the_limit() throws Exception {
        int port = OneNode.freePort();
        URI address = URI.create("http://localhost:" + port);
        HttpHandler neverResponds = new AdmissionFilter(
                new CrossSiteFilter(address, "localhost", List.of()),
                new ConnectionLimit(100),
                new FixedContext(),
                exchange -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> {}));
        int limit = 2 * HttpServer.MAX_HTTP2_STREAMS;
        try (HttpServer server = HttpServer.start(
                        new HttpServer.Settings("localhost", port, Optional.empty(), true, Duration.ofSeconds(5)),
                        neverResponds);
                Socket socket = new Socket("localhost", port)) {
            socket.setSoTimeout(60_000);
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
            write(out, SETTINGS, 0, 0, new byte[0]);
            for (int i = 0; i <= limit; i++) {
                write(out, HEADERS, END_OF_HEADERS_AND_STREAM, 2 * i + 1, REQUEST);
            }
            out.flush();

            assertThat(firstStreamWithResponse(new DataInputStream(socket.getInputStream())))
                    .isEqualTo(2 * limit + 1);
        }
    }
}
