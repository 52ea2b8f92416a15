package io.raftlite.typed;

import java.io.IOException;
import java.util.zip.CRC32C;

/**
 * Captures the byte arrays of one machine. They may fill most of the heap, and few programs change them in place. So a snapshot copies only
 * the first few megabytes, and shares the rest, each with its checksum. If one has changed when it is written, that snapshot fails, and all later
 * ones copy every array.
 */
final class ByteArrayCapture {
    private static final long COPIED_BYTES = 4 << 20;

    /** The copy of an array up to this size takes hardly more heap than its checksum. */
    private static final int SMALL_BYTES = 16;

    /** An array that is still part of the live state. */
    final class Shared {
        private final byte[] live;
        private final int checksum;

        private Shared(byte[] live) {
            this.live = live;
            this.checksum = checksum(live);
        }

        /** Returns the captured bytes. It verifies a copy, because a command may change the array at any moment. */
        byte[] verified() throws IOException {
            byte[] copy = live.clone();
            if (checksum(copy) != checksum) {
                copiesAll = true;
                throw new IOException(
                        "a command has changed a byte[] of the state in place; the next snapshot copies all arrays");
            }
            return copy;
        }
    }

    private volatile boolean copiesAll;
    private long capturedBytes;

    /** Begins the capture of a state, on the applier's thread. */
    void begin() {
        capturedBytes = 0;
    }

    Object capture(byte[] bytes) {
        capturedBytes += bytes.length;
        return copiesAll || capturedBytes <= COPIED_BYTES || bytes.length <= SMALL_BYTES
                ? bytes.clone()
                : new Shared(bytes);
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
