package io.raftlite.http.codec;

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
 * Reads the messages of one channel from their frames. The input is not trusted: the result is a valid message or an error that
 * says what is wrong. Not thread-safe.
 */
public final class FrameReader {
    private final CRC32C crc = new CRC32C();
    private final Envelope hello;

    /** The fields of the frame that is being read. */
    private final long[] fields = new long[FrameKind.MAX_FIELDS];

    /** @param hello sender, receiver and handshake; session and nonce come with each frame */
    public FrameReader(Envelope hello) {
        this.hello = hello;
    }

    public Message read(Frame frame) throws MalformedException {
        FrameKind kind = check(frame);
        byte[] bytes = frame.bytes;
        int at = frame.start + FrameKind.CRC_BYTES + 1;
        long session = Frame.get(bytes, at, Long.BYTES);
        long nonce = Frame.get(bytes, at + Long.BYTES, Long.BYTES);
        long term = Frame.get(bytes, at + 2 * Long.BYTES, Long.BYTES);
        at += 3 * Long.BYTES;
        for (int i = 0; i < kind.fields(); i++) {
            fields[i] = Frame.get(bytes, at, kind.width(i));
            at += kind.width(i);
        }
        try {
            Envelope envelope = new Envelope(
                    hello.cluster(), hello.from(), hello.to(), hello.incarnation(), session, nonce, hello.handshake());
            return message(kind, envelope, term, frame);
        } catch (IllegalArgumentException e) {
            throw new MalformedException("frame of kind " + kind + " has invalid fields: " + e.getMessage());
        }
    }

    /** Checks the length and the checksum of a frame, and returns its kind. */
    private FrameKind check(Frame frame) throws MalformedException {
        int length = frame.end - frame.start;
        if (length <= FrameKind.CRC_BYTES) {
            throw new MalformedException("frame has the length " + length + ", which is too short for a message");
        }
        FrameKind kind = FrameKind.of(frame.bytes[frame.start + FrameKind.CRC_BYTES]);
        if (kind.hasTail() ? length < kind.fixedBytes() : length != kind.fixedBytes()) {
            throw new MalformedException("frame of kind " + kind + " has the wrong length " + length);
        }
        int checked = kind == FrameKind.APPEND_REQUEST ? kind.fixedBytes() : length;
        crc.reset();
        crc.update(frame.bytes, frame.start + FrameKind.CRC_BYTES, checked - FrameKind.CRC_BYTES);
        if (crc.getValue() != Frame.get(frame.bytes, frame.start, FrameKind.CRC_BYTES)) {
            throw new MalformedException("frame fails its checksum");
        }
        return kind;
    }

    private Message message(FrameKind kind, Envelope envelope, long term, Frame frame) {
        return switch (kind) {
            case PRE_VOTE_REQUEST -> new Message.PreVoteRequest(envelope, term, id(0));
            case PRE_VOTE_RESPONSE -> new Message.PreVoteResponse(envelope, term, flag(0), id(1));
            case VOTE_REQUEST -> new Message.VoteRequest(envelope, term, id(0), flag(2));
            case VOTE_RESPONSE -> new Message.VoteResponse(envelope, term, flag(0));
            case APPEND_REQUEST ->
                new Message.AppendRequest(
                        envelope, term, id(0), Entry.decodeAll(tail(kind, frame)), fields[2], fields[3]);
            case APPEND_RESPONSE -> new Message.AppendResponse(envelope, term, flag(0), fields[1], id(2), fields[4]);
            case HEARTBEAT, QUIESCE_HEARTBEAT ->
                new Message.Heartbeat(
                        envelope, term, fields[0], fields[1], fields[2], kind == FrameKind.QUIESCE_HEARTBEAT);
            case HEARTBEAT_RESPONSE -> new Message.HeartbeatResponse(envelope, term, fields[0], fields[1], fields[2]);
            case APPLIED_HEARTBEAT_RESPONSE, QUIESCE_HEARTBEAT_RESPONSE -> {
                boolean sleeps = kind == FrameKind.QUIESCE_HEARTBEAT_RESPONSE;
                OptionalLong applied = OptionalLong.of(fields[3]);
                yield new Message.HeartbeatResponse(envelope, term, fields[0], fields[1], fields[2], applied, sleeps);
            }
            case INSTALL_SNAPSHOT -> {
                Configuration configuration =
                        Configuration.decode(tail(kind, frame).slice());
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

    private static ByteBuffer tail(FrameKind kind, Frame frame) {
        int start = frame.start + kind.fixedBytes();
        return ByteBuffer.wrap(frame.bytes, start, frame.end - start);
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
