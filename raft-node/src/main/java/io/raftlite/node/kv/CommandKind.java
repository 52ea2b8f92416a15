package io.raftlite.node.kv;

import java.nio.ByteBuffer;
import java.util.stream.Stream;

/**
 * The kinds of binary commands, except the original four of {@link Load}. They begin with the same four bytes, then one
 * for the kind: a node halts at an unknown kind, and so never applies a command differently.
 *
 * <p>Release 1.1 knows the kinds up to level 2. A new kind gets the next level, and the leader must refuse it until
 * every member reports that level: see {@code RaftNode.commonVersion}.
 */
public enum CommandKind {
    /** See {@link StoreTransaction}. */
    TRANSACTION(16, 1),
    /** See {@link LeaseCommand}, also for the next two kinds. */
    OPEN_LEASE(17, 1),
    RENEW_LEASES(18, 1),
    END_LEASE(19, 1),
    /** See {@link Load#endBesideLeases}. */
    END_LOAD(20, 2),
    /** See {@link StoreReplacement#announcement}. */
    REPLACEMENT(21, 3);

    /** The level of this release: a node supports all kinds up to it. */
    public static final int LATEST_LEVEL =
            Stream.of(values()).mapToInt(CommandKind::level).max().orElseThrow();

    /** The highest level that this release writes into a snapshot, and reads from one. */
    static final int LATEST_STATE_LEVEL =
            Stream.of(values()).mapToInt(CommandKind::stateLevel).max().orElseThrow();

    static final int HEADER_BYTES = Load.HEADER_BYTES;
    private static final int FIRST = 16;
    private static final CommandKind[] ALL = values();

    private final byte code;
    private final int level;

    CommandKind(int code, int level) {
        this.code = (byte) code;
        this.level = level;
    }

    /** Returns the command version that every member must support before a leader accepts this kind. */
    public int level() {
        return level;
    }

    /** Returns the level that a reader of the state needs afterwards. A replacement leaves nothing that an older release lacks. */
    int stateLevel() {
        return this == REPLACEMENT ? 0 : level;
    }

    byte code() {
        return code;
    }

    /** Returns whether a command is of one of these kinds, or of one that a later release has. */
    public static boolean hasKind(ByteBuffer command) {
        return Load.isReserved(command)
                && command.remaining() >= HEADER_BYTES
                && command.get(command.position() + HEADER_BYTES - 1) >= FIRST;
    }

    /**
     * Returns the kind of a command for which {@link #hasKind} holds.
     *
     * @throws IllegalArgumentException if only a later release has it
     */
    public static CommandKind of(ByteBuffer command) {
        int position = command.get(command.position() + HEADER_BYTES - 1) - FIRST;
        if (position >= ALL.length) {
            throw new IllegalArgumentException("the command is of the unknown kind " + (position + FIRST)
                    + ": it needs a newer version of this program");
        }
        return ALL[position];
    }
}
