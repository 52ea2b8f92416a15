package io.raftlite.driver;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.MemoryStorage;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.Storage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The storage of a member in memory. Each start is a new disk, so there is nothing to remember for the next one. */
final class MemoryMember implements MemberStorage {

    /** A snapshot is sent after its length and its CRC32C. */
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    private final long incarnation;
    private final Configuration initial;
    private final MemoryStorage log;

    MemoryMember(long random, Configuration initial, MemoryStorage log) {
        this.incarnation = 1 + Math.floorMod(random, Member.NO_DISK - 1);
        this.initial = initial;
        this.log = log;
    }

    @Override
    public long incarnation() {
        return incarnation;
    }

    @Override
    public RecoveredState recovered() {
        return RecoveredState.fresh(initial);
    }

    @Override
    public Storage log() {
        return log;
    }

    @Override
    public boolean isWiped() {
        return false;
    }

    @Override
    public void markWiped(String reason) {}

    @Override
    public void condemn(String reason) {}

    @Override
    public SnapshotStream send(EntryId last) throws IOException {
        ByteBuffer content = log.content(last).orElseThrow(() -> new IOException("there is no snapshot of " + last));
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + content.remaining());
        bytes.putInt(content.remaining()).putInt(checksum(content)).put(content);
        return new SnapshotStream(new ByteArrayInputStream(bytes.array()), bytes.capacity());
    }

    @Override
    public void receive(SnapshotMeta snapshot, Snapshot bytes) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        bytes.writeTo(out);
        ByteBuffer in = ByteBuffer.wrap(out.toByteArray());
        if (in.remaining() < HEADER_BYTES || in.getInt() != out.size() - HEADER_BYTES || in.getInt() != checksum(in)) {
            throw new IOException("it is damaged or cut short, or the peer is not in memory like this member");
        }
        log.put(snapshot, in.slice());
    }

    private static int checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content.duplicate());
        return (int) crc.getValue();
    }

    @Override
    public void close() {}
}
