package io.raftlite.replica;

import io.raftlite.EntryId;
import io.raftlite.RaftException;
import io.raftlite.RaftException.Rejected;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The command that has last replaced the whole state with a backup. The stored result of an earlier command may describe an effect
 * that is gone, so a repetition of that command is refused.
 *
 * <p>It is not applied again: the backup may have its effect. So this changes
 * only responses, never the state.
 *
 * <p>A backup of the same log has the effects of the commands after {@code keptAfter}, up to {@code keptUpTo}. These keep their results.
 * A snapshot has no room for that range, so a server that starts from one refuses them too.
 */
record LastRestore(long index, long timeMillis, long keptAfter, long keptUpTo) {
    static final LastRestore NONE = new LastRestore(0, 0);

    private static final int BYTES = 2 * Long.BYTES;

    LastRestore(long index, long timeMillis) {
        this(index, timeMillis, 0, 0);
    }

    /**
     * Returns the restore that follows this one. Its backup lacks what an earlier restore had undone by then.
     *
     * @param backupIndex the last index in the backup; 0 if that is of another log, or unknown
     */
    LastRestore next(long at, long atMillis, long backupIndex) {
        if (backupIndex >= index) {
            return new LastRestore(at, atMillis, index, backupIndex);
        }
        return new LastRestore(at, atMillis, keptAfter, backupIndex <= keptUpTo ? backupIndex : 0);
    }

    /** Keeps {@link #correct} in step with {@link RecentKeys#postpone}. */
    LastRestore postponed(long millis) {
        return index == 0 ? this : new LastRestore(index, timeMillis + millis, keptAfter, keptUpTo);
    }

    /** Throws {@link Rejected} if this restore may have undone a command. */
    void requireAfter(EntryId command) {
        boolean isKept = command.index() > keptAfter && command.index() <= keptUpTo;
        if (command.index() < index && !isKept) {
            throw refusal();
        }
    }

    /**
     * Returns the refusal for a repeated command without a stored result. {@link RecentKeys} says that it was applied, but not at
     * which index, so that is doubtful for as long as it remembers keys from before this restore.
     */
    RaftException correct(RaftException refusal, long nowMillis) {
        boolean mayBeUndone = index > 0
                && nowMillis - timeMillis <= RecentKeys.LONGEST_MILLIS
                && refusal instanceof Rejected rejected
                && rejected.reason() == Rejected.Reason.ALREADY_SEEN;
        return mayBeUndone ? refusal() : refusal;
    }

    private Rejected refusal() {
        return Rejected.beforeRestore("this command was applied before, but the restore at index " + index
                + " may have undone it; it was not applied again");
    }

    /** Returns u64 index and u64 log time; nothing for {@link #NONE}. */
    ByteBuffer encode() {
        return index == 0
                ? ByteBuffer.allocate(0)
                : ByteBuffer.allocate(BYTES).putLong(index).putLong(timeMillis).flip();
    }

    static LastRestore decode(ByteBuffer bytes) throws IOException {
        if (bytes.remaining() != BYTES) {
            throw new IOException("the record of the last restore has the invalid length " + bytes.remaining());
        }
        return new LastRestore(bytes.getLong(), bytes.getLong());
    }
}
