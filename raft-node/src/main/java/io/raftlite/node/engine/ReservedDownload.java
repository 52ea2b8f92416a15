package io.raftlite.node.engine;

import io.raftlite.node.storage.DiskBudget;
import io.raftlite.node.storage.DiskReservation;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A download that reserves its disk space before its first byte. */
final class ReservedDownload implements SnapshotStore.Incoming {
    private final SnapshotStore.Incoming target;
    private final DiskReservation space;
    private long totalBytes;

    /** Read by the threads of other reservations. */
    private volatile long writtenBytes;

    ReservedDownload(SnapshotStore.Incoming target, DiskBudget disk) {
        this.target = target;
        this.space = disk.open(DiskBudget.Work.DOWNLOAD, () -> writtenBytes);
    }

    @Override
    public long receivedBytes() {
        return target.receivedBytes();
    }

    @Override
    public void expect(long bytes) throws IOException {
        totalBytes = bytes;
        space.require(bytes);
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        space.requireHeadroom();
        target.write(bytes);
        writtenBytes = target.receivedBytes();
        if (target.buildsDatabase()) {
            space.require(2 * totalBytes);
        }
    }

    @Override
    public void restart() throws IOException {
        space.claim(0);
        writtenBytes = 0;
        target.restart();
    }

    @Override
    public void finish() throws IOException {
        try (space) {
            target.finish();
        }
    }

    @Override
    public void abandon() throws IOException {
        try (space) {
            target.abandon();
        }
    }
}
