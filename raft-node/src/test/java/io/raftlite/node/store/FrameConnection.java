package io.raftlite.node.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.raftlite.node.RaftNode;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.StreamFrames;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;

/** A connection on which a test sends batches of frames, and reads each response when it likes. */
final class FrameConnection implements AutoCloseable {
    enum Wire {
        STREAM,
        HTTP
    }

    record Response(int status, ByteBuffer body) {
        List<CommandFrames.Result> results() {
            assertThat(status)
                    .as(() -> UTF_8.decode(body.duplicate()).toString())
                    .isEqualTo(200);
            return CommandFrames.split(body.duplicate()).stream()
                    .map(CommandFrames::readResult)
                    .toList();
        }

        /** Returns the result of the only frame, which must have succeeded. */
        CommandFrames.Done done() {
            assertThat(codes()).containsExactly("done");
            return (CommandFrames.Done) results().getFirst();
        }

        /** Returns "done" or the code of a problem for each frame. */
        List<String> codes() {
            return results().stream()
                    .map(result -> result instanceof CommandFrames.Failed(var document) ? code(document) : "done")
                    .toList();
        }

        /** Returns status and code of a refused batch, as "410 lease-expired". */
        String problem() {
            assertThat(status).isNotEqualTo(200);
            return status + " " + code(body);
        }

        private static String code(ByteBuffer document) {
            return JsonParser.parseString(UTF_8.decode(document.duplicate()).toString())
                    .getAsJsonObject()
                    .get("code")
                    .getAsString();
        }
    }

    private static final Pattern LENGTH = Pattern.compile("(?i)Content-Length: (\\d+)");

    /** Shorter than the longest wait, so that no test takes the end of a wait for the effect of a command. */
    private static final int TIMEOUT_MILLIS = 50_000;

    private final Wire wire;
    private final String headers;
    private final Socket socket;
    private final DataInputStream in;

    /** @param token empty for a node without tokens */
    FrameConnection(RaftNode node, Wire wire, String token) throws IOException {
        this.wire = wire;
        this.headers =
                " HTTP/1.1\r\nHost: localhost\r\n" + (token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n");
        this.socket = new Socket(InetAddress.getLoopbackAddress(), node.config().port());
        this.in = new DataInputStream(socket.getInputStream());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        if (wire == Wire.STREAM) {
            writeHead(
                    "GET " + ApiRoute.BATCH_STREAM.path(), "Connection: upgrade\r\nUpgrade: " + StreamFrames.PROTOCOL);
            assertThat(readHead()).startsWith("HTTP/1.1 101");
        }
    }

    /** Sends a batch to a path, which may have a query. */
    FrameConnection send(String target, byte[]... frames) throws IOException {
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        for (byte[] frame : frames) {
            batch.writeBytes(frame);
        }
        if (wire == Wire.STREAM) {
            ByteBuffer bytes = new StreamFrames.Request(1, target, "", ByteBuffer.wrap(batch.toByteArray()))
                    .appendTo(ByteBuffer.allocate(0));
            socket.getOutputStream().write(bytes.array(), 0, bytes.position());
        } else {
            writeHead(
                    "POST " + target,
                    "Content-Type: " + CommandFrames.CONTENT_TYPE + "\r\nContent-Length: " + batch.size());
            batch.writeTo(socket.getOutputStream());
        }
        return this;
    }

    Response receive() throws IOException {
        if (wire == Wire.STREAM) {
            StreamFrames.Response frame = StreamFrames.Response.read(ByteBuffer.wrap(in.readNBytes(in.readInt())));
            return new Response(frame.status(), frame.body());
        }
        String head = readHead();
        int length = Integer.parseInt(
                LENGTH.matcher(head).results().findFirst().orElseThrow().group(1));
        return new Response(Integer.parseInt(head.split(" ", -1)[1]), ByteBuffer.wrap(in.readNBytes(length)));
    }

    private void writeHead(String methodAndTarget, String more) throws IOException {
        socket.getOutputStream().write((methodAndTarget + headers + more + "\r\n\r\n").getBytes(US_ASCII));
    }

    private String readHead() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readByte());
        }
        return head.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
