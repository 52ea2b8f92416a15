package io.raftlite.ports;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds ports for nodes that are stopped and started again, and so need the same port twice.
 *
 * <p>The ports are below the range for outgoing connections. A JVM reserves them in blocks, by binding the UDP port with the
 * block's first number. So no other JVM gets them, of any build or user, and the system frees them when this JVM ends.
 */
public final class FreePorts {
    private static final int FIRST = 10_000;
    private static final int END = 32_700;
    private static final int BLOCK = 100;

    /** A socket that is garbage is closed, so this list keeps the reservations. */
    private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

    private static int next = FIRST;

    private FreePorts() {}

    /** Returns a port that nobody listens on, and never the same twice: a node may be stopped just now. */
    public static synchronized int next() {
        while (next < END) {
            if (next % BLOCK == 0 && !reserve(next)) {
                next += BLOCK;
                continue;
            }
            int port = next++;
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("all ports from " + FIRST + " to " + END + " are taken; end other builds");
    }

    public static synchronized List<Integer> find(int count) {
        return Stream.generate(FreePorts::next).limit(count).toList();
    }

    /** Returns the first of {@code count} consecutive free ports, as the demo needs them. */
    public static int findRow(int count) {
        while (true) {
            List<Integer> ports = find(count);
            if (ports.get(count - 1) - ports.get(0) == count - 1) {
                return ports.get(0);
            }
        }
    }

    private static boolean reserve(int block) {
        try {
            return RESERVATIONS.add(new DatagramSocket(block, InetAddress.getLoopbackAddress()));
        } catch (IOException reserved) {
            return false;
        }
    }

    /** Binds without listening: a process that is being started shares this JVM's sockets for a moment. */
    private static boolean isFree(int port) {
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(port));
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }
}
