package io.raftlite.protocol;

import io.raftlite.protocol.SessionWindow.Position;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The binary format of a batch: the body of {@code /api/v1/submit-batch}, {@code /api/v1/machine/submit} and {@code
 * /api/v1/machine/read}. A request has a frame for each command or query, and its response a frame for each result, in the same
 * order. All numbers are big-endian:
 *
 * <pre>
 *   u32      length of what follows in this frame
 *   command  u8 the code of its {@link Kind}, plus one of these at most:
 *              1 in a session: then u64 session, u64 sequence, u64 seen
 *              8 with an idempotency key: then u8 length, the key in ASCII
 *              16 for a read that waits for an index: then u64 index
 *            the command's bytes
 *   result   u8 0, or 1 for a repeated command with its first result: then u64 index, u64 term, the result's bytes
 *            u8 2: then the document of a problem
 * </pre>
 */
public final class CommandFrames {
    public static final String CONTENT_TYPE = "application/vnd.raft-lite.batch";
    public static final int MAX_COMMANDS = 1_024;

    /** The most transactions in a batch that both read and write. Each result may have 1 MiB, and a node cannot refuse it afterwards. */
    public static final int MAX_READING_WRITES = 8;

    private static final Kind[] KINDS = Kind.values();
    private static final byte IN_SESSION = 1;
    private static final byte KEYED = 8;
    private static final byte WITH_INDEX = 16;
    private static final byte KIND_BITS = 32 | 6;
    private static final byte DONE = 0;
    private static final byte REPLAYED = 1;
    private static final byte PROBLEM = 2;

    /** The length and the kind of a frame. */
    private static final int HEAD_BYTES = Integer.BYTES + 1;

    private static final int SESSION_BYTES = 3 * Long.BYTES;

    /** What the bytes of a frame are. */
    public enum Kind {
        /** A command or query of any state machine; for the store, a text. */
        PLAIN(0),
        /** A {@link StoreTransaction}, whose result is a {@link StoreTransactionResult}. */
        TRANSACTION(2),
        /** A key of the store, whose result is the bytes of its value. */
        KEY(4),
        /** A {@link QueueQuery}. It may wait, so it is the only frame of its batch. */
        QUEUE(6),
        /** A {@link Scan}, whose result is a {@link Page}. Unless it is the only frame of its batch, it counts as {@linkplain Scan.Option#SHORT short}. */
        SCAN(32);

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }
    }

    /**
     * A command or a query.
     *
     * @param position is present if it is in a session
     * @param key its idempotency key; empty for none
     * @param minIndex the index that a read must reflect; 0 for any
     */
    public record Command(Kind kind, ByteBuffer bytes, Optional<Position> position, String key, long minIndex) {}

    /** How a command has ended. */
    public sealed interface Result {}

    /**
     * The result of the state machine.
     *
     * @param replayed whether an earlier attempt had applied the command, and this is the stored result
     */
    public record Done(ByteBuffer bytes, long index, long term, boolean replayed) implements Result {}

    /** The problem document of a command that has failed. */
    public record Failed(ByteBuffer document) implements Result {}

    private CommandFrames() {}

    /** Returns the frame of a command without a session. It does not change the buffer's position. */
    public static byte[] command(ByteBuffer command) {
        return command(Kind.PLAIN, command);
    }

    public static byte[] command(Kind kind, ByteBuffer command) {
        byte[] frame = new byte[HEAD_BYTES + command.remaining()];
        ByteBuffer.wrap(frame)
                .putInt(frame.length - Integer.BYTES)
                .put(kind.code)
                .put(command.duplicate());
        return frame;
    }

    /** Returns the kind of a frame that this class has returned. */
    public static Kind kindOf(byte[] frame) {
        return kind(frame[Integer.BYTES]);
    }

    private static Kind kind(byte code) {
        for (Kind kind : KINDS) {
            if (kind.code == (code & KIND_BITS)) {
                return kind;
            }
        }
        throw unreadable(code);
    }

    /** Returns whether a batch has one frame, which is of this kind. */
    public static boolean isOnly(Kind kind, ByteBuffer batch) {
        int start = batch.position();
        return batch.remaining() >= HEAD_BYTES
                && (batch.get(start + Integer.BYTES) & KIND_BITS) == kind.code
                && batch.getInt(start) == batch.remaining() - Integer.BYTES;
    }

    /** Adds a position to a frame that {@link #command} has returned. */
    public static byte[] inSession(byte[] alone, Position position) {
        return extended(alone, IN_SESSION, SESSION_BYTES)
                .putLong(position.session())
                .putLong(position.sequence())
                .putLong(position.seen())
                .array();
    }

    /** Adds an idempotency key to a frame that {@link #command} has returned. */
    public static byte[] keyed(byte[] alone, String key) {
        return extended(alone, KEYED, 1 + key.length())
                .put((byte) key.length())
                .put(key.getBytes(StandardCharsets.US_ASCII))
                .array();
    }

    /** Adds the index that a read must reflect to a frame that {@link #command} has returned. */
    public static byte[] withMinIndex(byte[] alone, long index) {
        return extended(alone, WITH_INDEX, Long.BYTES).putLong(index).array();
    }

    /** Returns a copy of a frame with a gap before the command's bytes, positioned at that gap. */
    private static ByteBuffer extended(byte[] alone, byte flag, int gapBytes) {
        return ByteBuffer.allocate(alone.length + gapBytes)
                .putInt(alone.length + gapBytes - Integer.BYTES)
                .put((byte) (alone[Integer.BYTES] | flag))
                .put(HEAD_BYTES + gapBytes, alone, HEAD_BYTES, alone.length - HEAD_BYTES);
    }

    /** Appends the frame of a result to {@code out}, or to a larger copy of it, and returns the buffer that has the frame. */
    public static ByteBuffer append(ByteBuffer out, Result result) {
        if (result instanceof Done done) {
            return frame(out, done.replayed ? REPLAYED : DONE, 2 * Long.BYTES + done.bytes.remaining())
                    .putLong(done.index)
                    .putLong(done.term)
                    .put(done.bytes.duplicate());
        }
        ByteBuffer document = ((Failed) result).document;
        return frame(out, PROBLEM, document.remaining()).put(document.duplicate());
    }

    private static ByteBuffer frame(ByteBuffer out, byte kind, int contentBytes) {
        return withCapacity(out, HEAD_BYTES + contentBytes)
                .putInt(1 + contentBytes)
                .put(kind);
    }

    /** Returns {@code out} if it can take so many more bytes, and else a larger copy of it. */
    static ByteBuffer withCapacity(ByteBuffer out, int more) {
        return out.remaining() >= more
                ? out
                : ByteBuffer.allocate(2 * out.position() + more).put(out.flip());
    }

    /**
     * Splits a batch, or the response to one, into its frames. They share its bytes.
     *
     * @throws IllegalArgumentException if a length is invalid, or there are too many frames
     */
    public static List<ByteBuffer> split(ByteBuffer batch) {
        List<ByteBuffer> frames = new ArrayList<>();
        ByteBuffer rest = batch.duplicate();
        while (rest.hasRemaining()) {
            int length = rest.remaining() < Integer.BYTES ? -1 : rest.getInt();
            if (length < 1 || length > rest.remaining()) {
                throw new IllegalArgumentException("frame " + (frames.size() + 1)
                        + " of the batch is incomplete or has an invalid length: " + length + " with "
                        + rest.remaining() + " bytes left");
            }
            add(rest.slice(rest.position(), length), frames);
            rest.position(rest.position() + length);
        }
        return frames;
    }

    /** Adds a command, and refuses it if there are too many, before the rest is read. */
    public static void add(ByteBuffer command, List<ByteBuffer> commands) {
        if (commands.size() == MAX_COMMANDS) {
            throw new IllegalArgumentException(
                    "a batch has at most " + MAX_COMMANDS + " commands, and this one has more");
        }
        commands.add(command);
    }

    /**
     * Parses the frame of a command.
     *
     * @throws IllegalArgumentException saying what is wrong with it
     */
    public static Command readCommand(ByteBuffer frame) {
        ByteBuffer rest = frame.duplicate();
        byte code = rest.get();
        Optional<Position> position = Optional.empty();
        String key = "";
        long minIndex = 0;
        try {
            switch (code & ~KIND_BITS) {
                case 0 -> {}
                case IN_SESSION -> position = Optional.of(new Position(rest.getLong(), rest.getLong(), rest.getLong()));
                case KEYED -> key = readKey(rest, code);
                case WITH_INDEX -> minIndex = rest.getLong();
                default -> throw unreadable(code);
            }
        } catch (BufferUnderflowException incomplete) {
            throw unreadable(code);
        }
        if (minIndex < 0) {
            throw new IllegalArgumentException("the frame waits for the negative index " + minIndex);
        }
        return new Command(kind(code), rest.slice(), position, key, minIndex);
    }

    private static String readKey(ByteBuffer rest, byte code) {
        byte[] key = new byte[Byte.toUnsignedInt(rest.get())];
        if (key.length == 0) {
            throw unreadable(code);
        }
        rest.get(key);
        return new String(key, StandardCharsets.US_ASCII);
    }

    /**
     * Parses the frame of a result. The bytes of a {@link Done} are a copy, so that they do not keep the whole batch in memory.
     *
     * @throws IllegalArgumentException saying what is wrong with it
     */
    public static Result readResult(ByteBuffer frame) {
        ByteBuffer rest = frame.duplicate();
        byte kind = rest.get();
        if (kind == PROBLEM) {
            return new Failed(rest.slice());
        }
        if ((kind != DONE && kind != REPLAYED) || rest.remaining() < 2 * Long.BYTES) {
            throw unreadable(kind);
        }
        long index = rest.getLong();
        long term = rest.getLong();
        return new Done(ByteBuffer.allocate(rest.remaining()).put(rest).flip(), index, term, kind == REPLAYED);
    }

    private static IllegalArgumentException unreadable(byte kind) {
        return new IllegalArgumentException("the frame has the unknown kind " + kind + ", or is incomplete");
    }
}
