package io.raftlite.endtoend;

import java.util.TreeMap;

/** The faults that the proxies apply between processes, for each pair and direction; other links work normally. */
final class ProxyLinks {
    /**
     * The state of one direction.
     *
     * @param cut whether nothing passes; data sent meanwhile passes later, as with TCP
     * @param delayMillis the delay of a chunk
     * @param chunkBytes the size of a chunk
     * @param maxPacketBytes a larger chunk does not pass, and neither does anything behind it on its connection
     */
    record Link(boolean cut, long delayMillis, int chunkBytes, int maxPacketBytes) {
        static final Link SOUND = new Link(false, 0, 64 << 10);
        static final Link CUT = new Link(true, 0, SOUND.chunkBytes);

        static final Link SMALL_PACKETS = new Link(false, 0, SOUND.chunkBytes, 1_400);

        Link(boolean cut, long delayMillis, int chunkBytes) {
            this(cut, delayMillis, chunkBytes, Integer.MAX_VALUE);
        }

        boolean blocks(int bytes) {
            return cut || bytes > maxPacketBytes;
        }

        static Link delayed(long millis) {
            return new Link(false, millis, SOUND.chunkBytes);
        }

        static Link slow(int bytesEachTenMillis) {
            return new Link(false, 10, bytesEachTenMillis);
        }
    }

    private final TreeMap<String, Link> links = new TreeMap<>();
    private boolean closed;

    synchronized void set(String from, String to, Link link) {
        links.put(name(from, to), link);
        notifyAll();
    }

    private static String name(String from, String to) {
        return from + " to " + to;
    }

    synchronized void heal() {
        links.clear();
        notifyAll();
    }

    /** Ends all faults permanently. */
    synchronized void close() {
        closed = true;
        notifyAll();
    }

    synchronized int chunkBytes(String from, String to) {
        return link(from, to).chunkBytes();
    }

    private Link link(String from, String to) {
        return closed ? Link.SOUND : links.getOrDefault(name(from, to), Link.SOUND);
    }

    /** Blocks until the link lets the next chunk pass. */
    synchronized void pass(String from, String to, int bytes) throws InterruptedException {
        long arrivalNanos = System.nanoTime() + link(from, to).delayMillis() * 1_000_000;
        while (link(from, to).blocks(bytes) || arrivalNanos - System.nanoTime() > 0) {
            long millis = Math.max(1, (arrivalNanos - System.nanoTime()) / 1_000_000);
            if (closed) {
                return;
            }
            if (link(from, to).blocks(bytes)) {
                wait();
            } else {
                wait(millis);
            }
        }
    }
}
