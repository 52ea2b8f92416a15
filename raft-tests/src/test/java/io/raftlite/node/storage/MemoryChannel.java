package io.raftlite.node.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/** An open file of a {@link MemoryVolume}, with the operations that a node uses. */
final class MemoryChannel extends FileChannel {
    private final Disk.File file;
    private long cursor;

    MemoryChannel(Disk.File file) {
        this.file = file;
    }

    private Disk.File file() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
        return file;
    }

    @Override
    public long size() throws IOException {
        return file().sizeBytes();
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        if (position >= size()) {
            return -1;
        }
        int count = (int) Math.min(into.remaining(), size() - position);
        file().read(position, into.slice(into.position(), count));
        into.position(into.position() + count);
        return count;
    }

    @Override
    public int write(ByteBuffer from, long position) throws IOException {
        int count = from.remaining();
        file().write(position, from);
        return count;
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        if (size > 0) {
            throw unsupported();
        }
        file().truncate();
        return this;
    }

    @Override
    public void force(boolean withMetadata) throws IOException {
        file().fsync();
    }

    /** Always succeeds, because a simulated machine has one process at a time. */
    @Override
    public FileLock tryLock(long position, long size, boolean isShared) {
        return new FileLock(this, position, size, isShared) {
            @Override
            public boolean isValid() {
                return isOpen();
            }

            @Override
            public void release() {}
        };
    }

    @Override
    protected void implCloseChannel() {}

    @Override
    public int read(ByteBuffer into) throws IOException {
        int count = read(into, cursor);
        cursor += Math.max(0, count);
        return count;
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) {
        throw unsupported();
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        int count = write(from, cursor);
        cursor += count;
        return count;
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) {
        throw unsupported();
    }

    @Override
    public long position() {
        return cursor;
    }

    @Override
    public FileChannel position(long position) {
        cursor = position;
        return this;
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
        throw unsupported();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
        throw unsupported();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw unsupported();
    }

    @Override
    public FileLock lock(long position, long size, boolean isShared) {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("the simulated disk lacks this operation; add it to MemoryChannel");
    }
}
