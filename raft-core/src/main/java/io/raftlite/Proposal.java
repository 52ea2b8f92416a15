package io.raftlite;

import java.nio.ByteBuffer;

/**
 * The content of a future entry in the log.
 *
 * @param type neither {@link Entry.Type#NO_OP} nor {@link Entry.Type#CONFIGURATION}, which only the core creates
 * @param head the bytes that the type puts before the command; the payload is the remaining bytes of this and then of
 *     {@code command}
 * @param command the bytes for the state machine
 */
public record Proposal(Entry.Type type, ByteBuffer head, ByteBuffer command) {
    private static final ByteBuffer NO_HEAD = ByteBuffer.allocate(0);

    public Proposal {
        if (type == Entry.Type.NO_OP || type == Entry.Type.CONFIGURATION) {
            throw new IllegalArgumentException("entries of type " + type + " are the core's own");
        }
    }

    /** A proposal without a head. */
    public Proposal(Entry.Type type, ByteBuffer command) {
        this(type, NO_HEAD, command);
    }

    /** Returns a proposal with only a command for the state machine. */
    public static Proposal command(ByteBuffer command) {
        return new Proposal(Entry.Type.COMMAND, command);
    }

    /** Returns the size of the payload. */
    public int payloadBytes() {
        return head.remaining() + command.remaining();
    }
}
