package io.raftlite.wire;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * Decodes what a {@link BodyWriter} has encoded. The input is not trusted. Not thread-safe.
 *
 * @hidden
 */
public final class BodyReader {

    private final CRC32C crc = new CRC32C();
    private final Envelope sender;

    /** The fields of the body that is being read. */
    private final long[] fields = new long[BodyKind.MAX_FIELDS];

    /** @param sender the envelope of all messages, except for session and nonce, which come with each body */
    public BodyReader(Envelope sender) {
        this.sender = sender;
    }

    /**
     * Returns the message whose body is the bytes from {@code start} up to {@code end}. It keeps no reference to them.
     *
     * @throws IllegalArgumentException if they are no valid body; its text continues a sentence that begins with their name
     */
    public Message read(byte[] bytes, int start, int end) {
        BodyKind kind = check(bytes, start, end - start);
        int at = start + BodyKind.CRC_BYTES + 1;
        long session = get(bytes, at, Long.BYTES);
        long nonce = get(bytes, at + Long.BYTES, Long.BYTES);
        long term = get(bytes, at + 2 * Long.BYTES, Long.BYTES);
        at += 3 * Long.BYTES;
        for (int i = 0; i < kind.fields(); i++) {
            fields[i] = get(bytes, at, kind.width(i));
            at += kind.width(i);
        }
        try {
            Envelope envelope = new Envelope(
                    sender.cluster(),
                    sender.from(),
                    sender.to(),
                    sender.incarnation(),
                    session,
                    nonce,
                    sender.handshake());
            return message(kind, envelope, term, bytes, at, end);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("of kind " + kind + " has invalid fields: " + e.getMessage(), e);
        }
    }

    /** Checks the length and the checksum of a body, and returns its kind. */
    private BodyKind check(byte[] bytes, int start, int length) {
        if (length <= BodyKind.CRC_BYTES) {
            throw new IllegalArgumentException("has the length " + length + ", which is too short for a message");
        }
        BodyKind kind = BodyKind.of(bytes[start + BodyKind.CRC_BYTES]);
        if (kind.hasTail() ? length < kind.fixedBytes() : length != kind.fixedBytes()) {
            throw new IllegalArgumentException("of kind " + kind + " has the wrong length " + length);
        }
        int checked = kind == BodyKind.APPEND_REQUEST ? kind.fixedBytes() : length;
        crc.reset();
        crc.update(bytes, start + BodyKind.CRC_BYTES, checked - BodyKind.CRC_BYTES);
        if (crc.getValue() != get(bytes, start, BodyKind.CRC_BYTES)) {
            throw new IllegalArgumentException("fails its checksum");
        }
        return kind;
    }

    private Message message(BodyKind kind, Envelope envelope, long term, byte[] bytes, int from, int end) {
        return switch (kind) {
            case PRE_VOTE_REQUEST -> new Message.PreVoteRequest(envelope, term, id(0));
            case PRE_VOTE_RESPONSE -> new Message.PreVoteResponse(envelope, term, flag(0), id(1));
            case VOTE_REQUEST -> new Message.VoteRequest(envelope, term, id(0), flag(2));
            case VOTE_RESPONSE -> new Message.VoteResponse(envelope, term, flag(0));
            case APPEND_REQUEST ->
                new Message.AppendRequest(
                        envelope,
                        term,
                        id(0),
                        Entry.decodeAll(ByteBuffer.wrap(bytes, from, end - from)),
                        fields[2],
                        fields[3]);
            case APPEND_RESPONSE -> new Message.AppendResponse(envelope, term, flag(0), fields[1], id(2), fields[4]);
            case HEARTBEAT, QUIESCE_HEARTBEAT ->
                new Message.Heartbeat(
                        envelope, term, fields[0], fields[1], fields[2], kind == BodyKind.QUIESCE_HEARTBEAT);
            case HEARTBEAT_RESPONSE -> new Message.HeartbeatResponse(envelope, term, fields[0], fields[1], fields[2]);
            case APPLIED_HEARTBEAT_RESPONSE, QUIESCE_HEARTBEAT_RESPONSE -> {
                boolean sleeps = kind == BodyKind.QUIESCE_HEARTBEAT_RESPONSE;
                OptionalLong applied = OptionalLong.of(fields[3]);
                yield new Message.HeartbeatResponse(envelope, term, fields[0], fields[1], fields[2], applied, sleeps);
            }
            case INSTALL_SNAPSHOT -> {
                Configuration configuration = Configuration.decode(
                        ByteBuffer.wrap(bytes, from, end - from).slice());
                SnapshotMeta snapshot = new SnapshotMeta(id(0), fields[2], fields[3], configuration);
                yield new Message.InstallSnapshot(envelope, term, snapshot, fields[4], fields[5]);
            }
            case INSTALL_SNAPSHOT_RESPONSE ->
                new Message.InstallSnapshotResponse(envelope, term, fields[0], fields[1], flag(2), fields[3]);
            case TIMEOUT_NOW -> new Message.TimeoutNow(envelope, term);
            case READ_INDEX_REQUEST -> new Message.ReadIndexRequest(envelope, term);
            case READ_INDEX_RESPONSE -> new Message.ReadIndexResponse(envelope, term, flag(0), fields[1], fields[2]);
        };
    }

    /** Returns the big-endian number in {@code width} bytes. Each call of a {@link ByteBuffer} would be much code to compile. */
    private static long get(byte[] bytes, int at, int width) {
        long value = 0;
        for (int i = 0; i < width; i++) {
            value = value << Byte.SIZE | (bytes[at + i] & 0xff);
        }
        return value;
    }

    private EntryId id(int field) {
        return new EntryId(fields[field], fields[field + 1]);
    }

    private boolean flag(int field) {
        if (fields[field] > 1) {
            throw new IllegalArgumentException("a flag is 0 or 1, not " + fields[field]);
        }
        return fields[field] == 1;
    }
}
