package io.raftlite.endtoend;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Clients that make a node hold memory: they do not finish their requests, or do not read the responses. */
final class StalledClients implements AutoCloseable {
    private static final int BATCHES = 2_000;

    private final List<Socket> sockets = new ArrayList<>();

    /** Sends a GET request, and reads nothing. */
    void get(int port, String path) throws IOException {
        send(port, "GET " + path, "");
    }

    /** Sends a fifth of a large body, after which the node has allocated all of it. */
    void beginBody(int port, String path) throws IOException {
        send(port, "PUT " + path, "Content-Length: 500000\r\n")
                .getOutputStream()
                .write(new byte[100_000]);
    }

    /** Sends the header of a TLS record, and one of its 512 bytes. */
    void beginTlsRecord(int port) throws IOException {
        Socket socket = new Socket("localhost", port);
        sockets.add(socket);
        socket.getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1});
    }

    /** Opens a stream, and sends many batches with one command each. */
    void batches(int port, String group, String command) throws IOException {
        Socket stream = send(port, "GET /api/v1/batches", "Connection: upgrade\r\nUpgrade: raft-lite-batches\r\n");
        InputStream in = stream.getInputStream();
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the node has refused a stream: " + head);
            }
            head.append((char) next);
        }
        byte[] path = (group + "/api/v1/submit-batch").getBytes(US_ASCII);
        byte[] text = command.getBytes(US_ASCII);
        int length = Integer.BYTES + 2 * Short.BYTES + path.length + Integer.BYTES + 1 + text.length;
        byte[] frames = new byte[BATCHES * (Integer.BYTES + length)];
        ByteBuffer out = ByteBuffer.wrap(frames);
        for (int number = 0; number < BATCHES; number++) {
            out.putInt(length)
                    .putInt(number)
                    .putShort((short) path.length)
                    .put(path)
                    .putShort((short) 0);
            out.putInt(1 + text.length).put((byte) 0).put(text);
        }
        stream.getOutputStream().write(frames);
    }

    private Socket send(int port, String request, String headers) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4 << 10);
        // A write must not block if the node stops reading.
        socket.setSendBufferSize(200 << 10);
        socket.setSoTimeout((int) RunningProcess.LIMIT.toMillis());
        socket.connect(new InetSocketAddress("localhost", port));
        socket.getOutputStream()
                .write((request + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n").getBytes(US_ASCII));
        return socket;
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
