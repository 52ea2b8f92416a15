package io.raftlite.node.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Measures the latency of a write with an fsync, done as the log does it: into reserved space, one at a time. */
public final class DiskBench {
    static final String FILE = "bench-disk.tmp";
    private static final int BLOCK_BYTES = 4 << 10;
    private static final int FILE_BYTES = 16 << 20;
    private static final int MAX_FSYNCS = 1_000_000;
    private static final double NANOS_A_MILLI = 1e6;

    /** The durations of all writes, sorted. */
    private final long[] nanos;

    private DiskBench(long[] nanos) {
        this.nanos = nanos;
    }

    /**
     * Writes and fsyncs blocks for {@code duration}, in a file that is deleted at the end.
     *
     * @throws IOException if the directory cannot be written
     */
    public static DiskBench run(Path directory, Duration duration) throws IOException {
        FileDisk disk = new FileDisk(directory);
        long[] nanos = new long[MAX_FSYNCS];
        int count = 0;
        try (Disk.File file = disk.reserve(FILE, FILE_BYTES)) {
            ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_BYTES);
            long end = System.nanoTime() + duration.toNanos();
            while (count < MAX_FSYNCS && System.nanoTime() - end < 0) {
                long position = (long) count * BLOCK_BYTES % FILE_BYTES;
                long begun = System.nanoTime();
                file.write(position, block.putInt(0, count).clear());
                file.fsync();
                nanos[count] = System.nanoTime() - begun;
                count++;
            }
        } finally {
            Files.deleteIfExists(directory.resolve(FILE));
        }
        long[] sorted = Arrays.copyOf(nanos, count);
        Arrays.sort(sorted);
        return new DiskBench(sorted);
    }

    /** Returns the number of blocks per second. */
    public double perSecond() {
        long all = Arrays.stream(nanos).sum();
        return nanos.length * (double) TimeUnit.SECONDS.toNanos(1) / Math.max(1, all);
    }

    /** Returns the given percentile of the durations, in milliseconds. */
    public double millisAt(double percentile) {
        int rank = (int) Math.ceil(percentile / 100 * nanos.length);
        return nanos[Math.max(0, rank - 1)] / NANOS_A_MILLI;
    }
}
