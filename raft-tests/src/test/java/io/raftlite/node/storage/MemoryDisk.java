package io.raftlite.node.storage;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/**
 * An in-memory directory. After a crash, each file has any mixture of its written and fsynced blocks, or ends within a
 * block, and any prefix of the changed names since the last fsync of the directory.
 *
 * <p>It may fail or run full, and then refuses all operations, also writes to reserved space. After a failed fsync, all
 * data can still be read, but no later fsync brings it to the disk.
 */
final class MemoryDisk implements Disk {
    /** Smaller than those of real disks, as all else is in a simulation. */
    private static final int BLOCK = 64;

    private static final class Content {
        private byte[] written;
        private byte[] synced;
        private final BitSet dirty = new BitSet();

        /** Null for a file. */
        private MemoryDisk subdirectory;

        private Content(int sizeBytes) {
            written = new byte[sizeBytes];
            synced = new byte[sizeBytes];
        }

        private void fsync() {
            if (synced.length != written.length) {
                synced = Arrays.copyOf(synced, written.length);
            }
            for (int block = dirty.nextSetBit(0); block >= 0; block = dirty.nextSetBit(block + 1)) {
                copyBlock(written, synced, block);
            }
            dirty.clear();
        }

        private static void copyBlock(byte[] from, byte[] to, int block) {
            int start = block * BLOCK;
            int length = Math.min(BLOCK, Math.min(from.length, to.length) - start);
            if (length > 0) {
                System.arraycopy(from, start, to, start, length);
            }
        }

        /** After a failed fsync, the system treats all data as written, although only a part is on the disk. */
        private void lose(Random random) {
            if (synced.length != written.length) {
                synced = Arrays.copyOf(synced, written.length);
            }
            for (int block = dirty.nextSetBit(0); block >= 0; block = dirty.nextSetBit(block + 1)) {
                if (random.nextBoolean()) {
                    copyBlock(written, synced, block);
                }
            }
            dirty.clear();
        }

        private void crash(Random random, int mood) {
            byte[] kept = Arrays.copyOf(synced, Math.max(synced.length, written.length));
            if (mood == 3) {
                tear(random, kept);
            }
            for (int block = dirty.nextSetBit(0); block >= 0; block = dirty.nextSetBit(block + 1)) {
                if (mood == 0 || (mood == 1 && random.nextBoolean())) {
                    copyBlock(written, kept, block);
                }
            }
            written = kept;
            synced = kept.clone();
            dirty.clear();
        }

        /** What was written reached the disk in its order, and broke off in the middle of a block. */
        private void tear(Random random, byte[] kept) {
            if (dirty.isEmpty()) {
                return;
            }
            int torn = dirty.nextSetBit(random.nextInt(dirty.length()));
            for (int block = dirty.nextSetBit(0); block < torn; block = dirty.nextSetBit(block + 1)) {
                copyBlock(written, kept, block);
            }
            int start = torn * BLOCK;
            int length = Math.min(random.nextInt(BLOCK), written.length - start);
            if (length > 0) {
                System.arraycopy(written, start, kept, start, length);
            }
        }
    }

    private final TreeMap<String, Content> names = new TreeMap<>();
    private final List<TreeMap<String, Content>> unsyncedNames = new ArrayList<>();
    private TreeMap<String, Content> syncedNames = new TreeMap<>();
    private long operationsLeft = Long.MAX_VALUE;
    private boolean full;
    private Random losses = new Random(0);

    /** Allows this many more operations, then the disk is full; a failed fsync loses any part of the written data. */
    void fill(long operations, Random losses) {
        this.operationsLeft = operations;
        this.full = true;
        this.losses = losses;
    }

    /** Allows this many more operations, then the disk fails; a failed fsync loses any part of the written data. */
    void fail(long operations, Random losses) {
        fill(operations, losses);
        full = false;
    }

    /** Works again, and has space. */
    void repair() {
        operationsLeft = Long.MAX_VALUE;
    }

    private void operate() throws IOException {
        if (operationsLeft <= 0) {
            throw full ? new DiskFullException("no space") : new IOException("input/output error");
        }
        operationsLeft -= operationsLeft == Long.MAX_VALUE ? 0 : 1;
    }

    /** Loses power. */
    void crash(Random random) {
        int survivor = random.nextInt(unsyncedNames.size() + 1);
        TreeMap<String, Content> survivors = survivor == 0 ? syncedNames : unsyncedNames.get(survivor - 1);
        names.clear();
        names.putAll(survivors);
        syncedNames = new TreeMap<>(survivors);
        unsyncedNames.clear();
        int mood = random.nextInt(4);
        names.values().forEach(content -> content.crash(random, mood));
    }

    /** Flips a bit of what is written and fsynced. */
    void flip(String name, int offset, int bit) {
        Content content = names.get(name);
        content.written[offset] ^= (byte) (1 << bit);
        if (offset < content.synced.length) {
            content.synced[offset] ^= (byte) (1 << bit);
        }
    }

    @Override
    public Instant writtenAt(String name) {
        return Instant.EPOCH;
    }

    @Override
    public List<String> list() {
        return List.copyOf(names.keySet());
    }

    @Override
    public File reserve(String name, long sizeBytes) throws IOException {
        operate();
        return put(name, new Content((int) sizeBytes));
    }

    @Override
    public File create(String name) {
        return put(name, new Content(0));
    }

    void createDirectory(String name) {
        Content content = new Content(0);
        content.subdirectory = new MemoryDisk();
        put(name, content);
    }

    boolean has(String name) {
        return names.containsKey(name);
    }

    /** Returns the directory with this name; null if there is none. */
    MemoryDisk subdirectory(String name) {
        Content content = names.get(name);
        return content == null ? null : content.subdirectory;
    }

    /** Moves a name to another directory. Both become durable at once, so that a crash finds it in exactly one of them. */
    void move(String name, MemoryDisk to, String newName) throws IOException {
        to.names.put(newName, content(name));
        names.remove(name);
        to.fsyncDirectory();
        fsyncDirectory();
    }

    private File put(String name, Content content) {
        names.put(name, content);
        noteNames();
        return new OpenFile(content);
    }

    private void noteNames() {
        unsyncedNames.add(new TreeMap<>(names));
    }

    @Override
    public File open(String name) throws IOException {
        return new OpenFile(content(name));
    }

    private Content content(String name) throws IOException {
        Content content = names.get(name);
        if (content == null) {
            throw new NoSuchFileException(name);
        }
        return content;
    }

    Object key(String name) {
        return names.get(name);
    }

    byte[] bytes(String name) {
        return names.get(name).written.clone();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        operate();
        Content content = content(from);
        names.remove(from);
        names.put(to, content);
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
        private final Content content;

        private OpenFile(Content content) {
            this.content = content;
        }

        @Override
        public long sizeBytes() {
            return content.written.length;
        }

        @Override
        public void read(long position, ByteBuffer into) throws IOException {
            if (position + into.remaining() > content.written.length) {
                throw new EOFException("the file ends at " + content.written.length);
            }
            into.put(content.written, (int) position, into.remaining());
        }

        @Override
        public void write(long position, ByteBuffer from) throws IOException {
            operate();
            int length = from.remaining();
            if (length == 0) {
                return;
            }
            int end = (int) position + length;
            if (end > content.written.length) {
                content.written = Arrays.copyOf(content.written, end);
            }
            from.get(content.written, (int) position, length);
            content.dirty.set((int) position / BLOCK, (end - 1) / BLOCK + 1);
        }

        @Override
        public void truncate() {
            content.written = new byte[0];
            content.dirty.clear();
        }

        @Override
        public void fsync() throws IOException {
            try {
                operate();
            } catch (IOException failure) {
                content.lose(losses);
                throw failure;
            }
            content.fsync();
        }

        @Override
        public void close() {}
    }
}
