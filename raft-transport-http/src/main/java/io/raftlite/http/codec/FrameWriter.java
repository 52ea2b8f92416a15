package io.raftlite.http.codec;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.Message;
import io.raftlite.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Encodes messages and other frames into one growing buffer. Not thread-safe. */
public final class FrameWriter implements Message.Handler {
    private static final int FIRST_BYTES = 4 << 10;

    /** An array that grew beyond this size for a large entry is not reused. */
    private static final int KEEP_BYTES = 1 << 20;

    private final CRC32C crc = new CRC32C();
    private byte[] bytes = new byte[FIRST_BYTES];
    private int size;

    /** The channel of the message that is being written. */
    private long channel;

    /** Adds a message on a channel. */
    public void write(long on, Message message) {
        channel = on;
        message.dispatch(this);
    }

    /** Adds another frame, with the remaining bytes of the parts of its content. */
    public void write(LinkFrame kind, long number, ByteBuffer... content) {
        int length = 0;
        for (ByteBuffer part : content) {
            length += part.remaining();
        }
        begin(kind.label(number), length);
        for (ByteBuffer part : content) {
            put(part);
        }
    }

    public int sizeBytes() {
        return size;
    }

    /** Returns the array that starts with the frames. */
    public byte[] array() {
        return bytes;
    }

    /** Drops the first {@code count} bytes, which were sent. */
    public void consumed(int count) {
        size -= count;
        if (size == 0 && bytes.length > KEEP_BYTES) {
            bytes = new byte[FIRST_BYTES];
        } else {
            System.arraycopy(bytes, count, bytes, 0, size);
        }
    }

    /** Allocates the whole frame first, so that a lack of memory leaves no part of it behind. */
    private void begin(long label, int length) {
        int end = Math.addExact(size + LinkFrame.LABEL_BYTES + FrameKind.LENGTH_BYTES, length);
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
        }
        size = put(put(size, label, LinkFrame.LABEL_BYTES), length, FrameKind.LENGTH_BYTES);
    }

    /** Writes a big-endian number, and returns where it ends. */
    private int put(int at, long value, int width) {
        for (int i = 0; i < width; i++) {
            bytes[at + i] = (byte) (value >>> (Byte.SIZE * (width - 1 - i)));
        }
        return at + width;
    }

    private void put(ByteBuffer part) {
        part.get(part.position(), bytes, size, part.remaining());
        size += part.remaining();
    }

    private void frame(FrameKind kind, Message message, long... fields) {
        check(head(kind, message, 0, fields));
    }

    /** Writes a message except for its checksum and its tail, and returns where the checksum belongs. */
    private int head(FrameKind kind, Message message, int tailBytes, long... fields) {
        begin(LinkFrame.MESSAGE.label(channel), kind.fixedBytes() + tailBytes);
        int start = size;
        int at = put(start + FrameKind.CRC_BYTES, kind.code(), 1);
        at = put(at, message.envelope().session(), Long.BYTES);
        at = put(at, message.envelope().nonce(), Long.BYTES);
        at = put(at, message.term(), Long.BYTES);
        for (int i = 0; i < fields.length; i++) {
            at = put(at, fields[i], kind.width(i));
        }
        size = at;
        return start;
    }

    /** Writes the checksum of everything after it. */
    private void check(int start) {
        crc.reset();
        crc.update(bytes, start + FrameKind.CRC_BYTES, size - start - FrameKind.CRC_BYTES);
        put(start, crc.getValue(), FrameKind.CRC_BYTES);
    }

    private static long flag(boolean value) {
        return value ? 1 : 0;
    }

    @Override
    public void on(Message.PreVoteRequest request) {
        EntryId last = request.lastLog();
        frame(FrameKind.PRE_VOTE_REQUEST, request, last.index(), last.term());
    }

    @Override
    public void on(Message.PreVoteResponse response) {
        EntryId removed = response.removedAt();
        frame(FrameKind.PRE_VOTE_RESPONSE, response, flag(response.granted()), removed.index(), removed.term());
    }

    @Override
    public void on(Message.VoteRequest request) {
        EntryId last = request.lastLog();
        frame(FrameKind.VOTE_REQUEST, request, last.index(), last.term(), flag(request.transfer()));
    }

    @Override
    public void on(Message.VoteResponse response) {
        frame(FrameKind.VOTE_RESPONSE, response, flag(response.granted()));
    }

    @Override
    public void on(Message.AppendRequest request) {
        int tailBytes = 0;
        for (Entry entry : request.entries()) {
            tailBytes = Math.addExact(tailBytes, entry.sizeBytes());
        }
        EntryId previous = request.previous();
        long[] fields = {previous.index(), previous.term(), request.leaderCommit(), request.readSequence()};
        check(head(FrameKind.APPEND_REQUEST, request, tailBytes, fields));
        Entry.encodeAll(request.entries(), ByteBuffer.wrap(bytes, size, tailBytes));
        size += tailBytes;
    }

    @Override
    public void on(Message.AppendResponse response) {
        EntryId hint = response.hint();
        long[] fields = {
            flag(response.success()), response.matchIndex(), hint.index(), hint.term(), response.readSequence()
        };
        frame(FrameKind.APPEND_RESPONSE, response, fields);
    }

    @Override
    public void on(Message.Heartbeat heartbeat) {
        FrameKind kind = heartbeat.sleeps() ? FrameKind.QUIESCE_HEARTBEAT : FrameKind.HEARTBEAT;
        frame(kind, heartbeat, heartbeat.leaderCommit(), heartbeat.readSequence(), heartbeat.leaseMillis());
    }

    @Override
    public void on(Message.HeartbeatResponse response) {
        long match = response.matchIndex();
        if (response.appliedIndex().isEmpty()) {
            frame(FrameKind.HEARTBEAT_RESPONSE, response, match, response.readSequence(), response.leaseMillis());
            return;
        }
        FrameKind kind =
                response.sleeps() ? FrameKind.QUIESCE_HEARTBEAT_RESPONSE : FrameKind.APPLIED_HEARTBEAT_RESPONSE;
        long applied = response.appliedIndex().getAsLong();
        frame(kind, response, match, response.readSequence(), response.leaseMillis(), applied);
    }

    @Override
    public void on(Message.InstallSnapshot offer) {
        SnapshotMeta snapshot = offer.snapshot();
        ByteBuffer configuration = snapshot.configuration().encode();
        int start = head(
                FrameKind.INSTALL_SNAPSHOT,
                offer,
                configuration.remaining(),
                snapshot.last().index(),
                snapshot.last().term(),
                snapshot.timeMillis(),
                snapshot.configurationIndex(),
                offer.session(),
                offer.readSequence());
        put(configuration);
        check(start);
    }

    @Override
    public void on(Message.InstallSnapshotResponse response) {
        long[] fields = {response.session(), response.matchIndex(), flag(response.failed()), response.readSequence()};
        frame(FrameKind.INSTALL_SNAPSHOT_RESPONSE, response, fields);
    }

    @Override
    public void on(Message.TimeoutNow order) {
        frame(FrameKind.TIMEOUT_NOW, order);
    }

    @Override
    public void on(Message.ReadIndexRequest request) {
        frame(FrameKind.READ_INDEX_REQUEST, request);
    }

    @Override
    public void on(Message.ReadIndexResponse response) {
        long[] fields = {flag(response.success()), response.readIndex(), response.leaderCommit()};
        frame(FrameKind.READ_INDEX_RESPONSE, response, fields);
    }
}
