package io.raftlite.node.http;

import io.raftlite.node.storage.DiskReservation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.LongConsumer;

/** Copies a body to a file, and distinguishes failures of the client from those of the file. */
final class UploadCopier {
    private static final int BUFFER_BYTES = 64 << 10;

    /** The client did not send the whole body. */
    static final class BrokenOffException extends IOException {
        private static final long serialVersionUID = 1L;

        BrokenOffException(Exception cause) {
            super(cause.toString(), cause);
        }
    }

    private UploadCopier() {}

    /**
     * Copies the whole {@code body}.
     *
     * @param space grows with the body, whose length may be unknown
     * @param copied receives the number of bytes after each step
     * @throws BrokenOffException if the body cannot be read; any other {@link IOException} comes from {@code file}
     */
    static void copy(InputStream body, OutputStream file, DiskReservation space, LongConsumer copied)
            throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long totalBytes = 0;
        for (int count = read(body, buffer); count >= 0; count = read(body, buffer)) {
            totalBytes += count;
            space.require(totalBytes);
            space.requireHeadroom();
            file.write(buffer, 0, count);
            copied.accept(count);
        }
    }

    private static int read(InputStream body, byte[] buffer) throws BrokenOffException {
        try {
            return body.read(buffer);
        } catch (Exception failure) {
            // The server's stream throws an unchecked exception when its connection is closed during a read.
            throw new BrokenOffException(failure);
        }
    }
}
