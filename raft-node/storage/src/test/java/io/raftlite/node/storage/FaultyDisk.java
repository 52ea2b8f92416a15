package io.raftlite.node.storage;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An in-memory directory that knows for every block what is written and what is fsynced. A crash keeps any mixture of
 * the two, and any prefix of the changed names since the directory was last fsynced.
 *
 * <p>As on Linux, a failed fsync marks its data as written: it can be read, and no later fsync writes it.
 */
final class FaultyDisk implements Disk {
    static final int BLOCK = 512;

    /** The machine has stopped: nothing more is written. */
    static final class CrashedException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private static final class Node {
        private byte[] written = new byte[0];
        private byte[] synced = new byte[0];
        private final BitSet dirty = new BitSet();
        private boolean reserved;

        private void fsync() {
            synced = Arrays.copyOf(synced, written.length);
            dirty.stream().forEach(block -> {
                int start = block * BLOCK;
                int length = Math.min(BLOCK, written.length - start);
                if (length > 0) {
                    System.arraycopy(written, start, synced, start, length);
                }
            });
            dirty.clear();
        }
    }

    private final TreeMap<String, Node> names = new TreeMap<>();
    private final List<TreeMap<String, Node>> unsyncedNames = new ArrayList<>();
    private TreeMap<String, Node> syncedNames = new TreeMap<>();
    private long operations;
    private long reservations;
    private int largestDirectBytes;
    private final AtomicInteger openFiles = new AtomicInteger();
    private long crashAt = Long.MAX_VALUE;
    private long failAt = Long.MAX_VALUE;
    private long failOnceAt = Long.MAX_VALUE;
    private volatile boolean full;
    private long fullToWritesFrom = Long.MAX_VALUE;
    private String fullBeside = "";

    long operations() {
        return operations;
    }

    /** Returns how many files were reserved. */
    long reservations() {
        return reservations;
    }

    /** Returns the capacity of the largest direct buffer that was written. */
    int largestDirectBytes() {
        return largestDirectBytes;
    }

    /** Returns how many handles were opened and not closed. */
    int openFiles() {
        return openFiles.get();
    }

    void crashAt(long operation) {
        crashAt = operation;
    }

    void failAt(long operation) {
        failAt = operation;
    }

    /** Makes one operation fail; later ones succeed. */
    void failOnceAt(long operation) {
        failOnceAt = operation;
    }

    void setFull(boolean full) {
        this.full = full;
    }

    /**
     * Refuses every operation from one on because of a full disk, also in reserved space, like a copy-on-write file
     * system.
     */
    void setFullToWritesFrom(long operation) {
        fullToWritesFrom = operation;
    }

    void setFullToWrites(boolean isFull) {
        fullToWritesFrom = isFull ? 0 : Long.MAX_VALUE;
    }

    /** There is space again once no file exists with this prefix. */
    void setFullBeside(String prefix) {
        fullBeside = prefix;
    }

    private boolean isFull() {
        boolean isBeside =
                !fullBeside.isEmpty() && names.keySet().stream().anyMatch(name -> name.startsWith(fullBeside));
        return full || isBeside;
    }

    private void operate() throws IOException {
        operations++;
        if (operations >= crashAt) {
            throw new CrashedException();
        }
        if (operations >= fullToWritesFrom) {
            throw new DiskFullException("no space");
        }
        if (operations >= failAt || operations == failOnceAt) {
            throw new IOException("input/output error");
        }
    }

    /** Lets a failed process restart: the machine keeps running, with its page cache. */
    void restart() {
        crashAt = Long.MAX_VALUE;
        failAt = Long.MAX_VALUE;
        failOnceAt = Long.MAX_VALUE;
    }

    /** A power failure: unsynced data is lost. */
    void cut() {
        names.clear();
        names.putAll(syncedNames);
        unsyncedNames.clear();
        for (Node node : names.values()) {
            node.written = node.synced.clone();
            node.dirty.clear();
        }
        restart();
    }

    /** Restarts after a crash, with a random part of the unsynced data. */
    void crash(Random random) {
        List<TreeMap<String, Node>> states = new ArrayList<>(unsyncedNames);
        states.add(0, syncedNames);
        TreeMap<String, Node> survivors = states.get(random.nextInt(states.size()));
        names.clear();
        names.putAll(survivors);
        syncedNames = new TreeMap<>(survivors);
        unsyncedNames.clear();
        int mood = random.nextInt(3);
        for (Node node : names.values()) {
            byte[] kept = new byte[Math.max(node.written.length, node.synced.length)];
            for (int block = 0; block < kept.length; block += BLOCK) {
                boolean keepsNew = mood == 0 || (mood == 1 && random.nextBoolean());
                byte[] source = keepsNew ? node.written : node.synced;
                int length = Math.max(0, Math.min(BLOCK, source.length - block));
                System.arraycopy(source, Math.min(block, source.length), kept, block, length);
            }
            node.written = kept;
            node.synced = kept.clone();
            node.dirty.clear();
        }
        restart();
    }

    byte[] contents(String name) {
        Node node = names.get(name);
        if (node == null) {
            throw new IllegalArgumentException(name);
        }
        return node.written;
    }

    @Override
    public List<String> list() {
        return List.copyOf(names.keySet());
    }

    @Override
    public Instant writtenAt(String name) {
        return Instant.EPOCH;
    }

    @Override
    public File reserve(String name, long sizeBytes) throws IOException {
        operate();
        if (isFull()) {
            throw new DiskFullException("no space", new IOException("No space left on device"));
        }
        reservations++;
        Node node = new Node();
        node.reserved = true;
        node.written = new byte[(int) sizeBytes];
        node.synced = new byte[(int) sizeBytes];
        names.put(name, node);
        noteNames();
        return new OpenFile(node);
    }

    @Override
    public File create(String name) throws IOException {
        operate();
        Node node = new Node();
        names.put(name, node);
        noteNames();
        return new OpenFile(node);
    }

    private void noteNames() {
        unsyncedNames.add(new TreeMap<>(names));
    }

    @Override
    public File open(String name) throws IOException {
        Node node = names.get(name);
        if (node == null) {
            throw new java.nio.file.NoSuchFileException(name);
        }
        return new OpenFile(node);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        operate();
        Node node = names.remove(from);
        if (node == null) {
            throw new java.nio.file.NoSuchFileException(from);
        }
        names.put(to, node);
        noteNames();
    }

    @Override
    public void delete(String name) throws IOException {
        operate();
        names.remove(name);
        noteNames();
    }

    @Override
    public void fsyncDirectory() throws IOException {
        operate();
        syncedNames = new TreeMap<>(names);
        unsyncedNames.clear();
    }

    private final class OpenFile implements File {
        private final Node node;
        private boolean isClosed;

        private OpenFile(Node node) {
            this.node = node;
            openFiles.incrementAndGet();
        }

        @Override
        public long sizeBytes() {
            return node.written.length;
        }

        @Override
        public void read(long position, ByteBuffer into) throws IOException {
            if (position + into.remaining() > node.written.length) {
                throw new EOFException("the file ends at " + node.written.length);
            }
            into.put(node.written, (int) position, into.remaining());
        }

        /** A crash may come between any two blocks. */
        @Override
        public void write(long position, ByteBuffer from) throws IOException {
            if (from.isDirect()) {
                largestDirectBytes = Math.max(largestDirectBytes, from.capacity());
            }
            long at = position;
            if (full && position + from.remaining() > node.written.length) {
                throw new DiskFullException("no space");
            }
            int before = node.written.length;
            grow(position + from.remaining());
            try {
                while (from.hasRemaining()) {
                    operate();
                    int length = (int) Math.min(from.remaining(), BLOCK - at % BLOCK);
                    from.get(node.written, (int) at, length);
                    node.dirty.set((int) (at / BLOCK));
                    at += length;
                }
            } finally {
                if (from.hasRemaining()) {
                    node.written = Arrays.copyOf(node.written, Math.max(before, (int) at));
                }
            }
        }

        private void grow(long size) {
            if (size > node.written.length) {
                if (node.reserved) {
                    throw new IllegalStateException("a write goes beyond what was reserved");
                }
                node.written = Arrays.copyOf(node.written, (int) size);
            }
        }

        @Override
        public void truncate() throws IOException {
            operate();
            node.written = new byte[0];
            node.dirty.clear();
        }

        @Override
        public void fsync() throws IOException {
            try {
                operate();
            } catch (IOException failure) {
                node.dirty.clear();
                throw failure;
            }
            node.fsync();
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                openFiles.decrementAndGet();
            }
        }
    }
}
