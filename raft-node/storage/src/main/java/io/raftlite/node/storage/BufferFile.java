package io.raftlite.node.storage;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ReadOnlyBufferException;

/** The bytes of a file in memory, for reading. */
record BufferFile(ByteBuffer bytes) implements Disk.File {
    @Override
    public long sizeBytes() {
        return bytes.limit();
    }

    @Override
    public void read(long position, ByteBuffer into) throws IOException {
        if (position + into.remaining() > sizeBytes()) {
            throw new EOFException("the file ends at " + sizeBytes());
        }
        into.put(bytes.slice((int) position, into.remaining()));
    }

    @Override
    public void write(long position, ByteBuffer from) {
        throw new ReadOnlyBufferException();
    }

    @Override
    public void truncate() {
        throw new ReadOnlyBufferException();
    }

    @Override
    public void fsync() {}

    @Override
    public void close() {}
}
