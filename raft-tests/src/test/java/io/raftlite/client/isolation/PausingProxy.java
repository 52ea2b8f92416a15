package io.raftlite.client.isolation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;

/** A TCP proxy in front of a node. While it is paused, connections stay open and no byte passes. */
final class PausingProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 200, InetAddress.getByName("localhost"));
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final AtomicReference<String> trigger = new AtomicReference<>();
    private volatile boolean passesTrigger;
    private volatile URI node;
    private volatile CountDownLatch resumed = new CountDownLatch(0);

    PausingProxy(URI node) throws IOException {
        this.node = node;
        var _ = Waits.start(this::accept);
    }

    URI url() {
        return URI.create("http://localhost:" + server.getLocalPort());
    }

    void pause() {
        resumed = new CountDownLatch(1);
    }

    /** Pauses as soon as a request or response contains this text. */
    void pauseAt(String text) {
        trigger.set(text);
    }

    /** Passes on the next request that contains this text, and pauses before its response. */
    void pauseAfter(String text) {
        passesTrigger = true;
        trigger.set(text);
    }

    void resume() {
        resumed.countDown();
    }

    /** Closes the connections, drops what waits in them, and leads new ones to another node. */
    void redirect(URI other) {
        node = other;
        disconnect();
    }

    private void accept() throws IOException {
        while (!server.isClosed()) {
            Socket near = server.accept();
            sockets.add(near);
            Socket far = new Socket(node.getHost(), node.getPort());
            var _ = Waits.start(() -> forward(near, far));
            var _ = Waits.start(() -> forward(far, near));
        }
    }

    private void forward(Socket from, Socket to) throws IOException, InterruptedException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            InputStream input = from.getInputStream();
            byte[] buffer = new byte[8192];
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                String text = trigger.get();
                if (text != null
                        && new String(buffer, 0, count, StandardCharsets.ISO_8859_1).contains(text)
                        && trigger.compareAndSet(text, null)) {
                    pause();
                    if (passesTrigger) {
                        to.getOutputStream().write(buffer, 0, count);
                        continue;
                    }
                }
                resumed.await();
                if (from.isClosed()) {
                    return;
                }
                to.getOutputStream().write(buffer, 0, count);
            }
        }
    }

    private void disconnect() {
        try {
            for (Socket socket : List.copyOf(sockets)) {
                socket.close();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        disconnect();
        resume();
    }
}
