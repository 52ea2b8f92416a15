package io.raftlite;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A jump of the log to a higher index, over indexes that another log has used: that of a backup, or that of lost members. The
 * indexes in between count as no-ops, but are never written.
 *
 * <p>A leader announces the jump in a no-op. Once a server has applied that entry, it takes a snapshot of its state with the
 * {@link #target} as last entry, and installs it as if a leader had sent it. The log continues from there:
 *
 * <pre>
 *   A   … 7 J:t1                                   has announced a jump to 5000, and crashed
 *   B   … 7 J:t1 J:t2                              leads term 2, and repeats the announcement to commit it
 *   C                      5000:t1                 has applied 8, and has jumped
 *   B                      5000:t1 5001:t2         has jumped too; its repetition has moved behind the target
 * </pre>
 *
 * <p><b>No command is lost in the gap.</b> A server jumps only after the announcement is committed, so every later leader has it,
 * or has jumped. A leader whose log ends with an announcement appends nothing but repetitions of it. So all servers have the same
 * state and the same last entry at the target, whichever leader they follow.
 *
 * <p><b>A repetition is never committed in the gap.</b> It only lets a leader commit the announcement of an earlier term (Raft paper
 * §5.4.2). A server that has jumped acknowledges it without storing it, which is right, because the announcement is committed then.
 * So it cannot serve as the leader's no-op: the leader confirms no read and changes no member until an entry after the target is
 * committed.
 *
 * <p><b>A jump keeps the term of the last entry.</b> That term is what keeps a log with another entry at the announcement's index
 * from winning an election (Figure 8). So a server that jumps moves its last repetition behind the target, as a plain no-op. The
 * leader of that term does the same, so the entry is equal in all logs.
 *
 * <p>If a leader appends commands in the gap all the same, a server that has jumped halts instead of acknowledging them.
 *
 * @param announcement the entry that has first announced this jump
 * @param index the index of the target
 */
record Jump(EntryId announcement, long index) {
    /** The shortest jump. Each election during a jump puts one repetition into the gap, which must never fill. */
    static final long MIN_ENTRIES = 1_000_000;

    private static final int BYTES = 3 * Long.BYTES;

    /** Returns the jump that an entry announces or repeats; null for all other entries. */
    static @Nullable Jump of(Entry entry) {
        if (entry.type() != Entry.Type.NO_OP || entry.sizeBytes() != Entry.OVERHEAD_BYTES + BYTES) {
            return null;
        }
        ByteBuffer in = entry.payload();
        return new Jump(new EntryId(in.getLong(), in.getLong()), in.getLong());
    }

    /** Returns the jump with which a stored log ends; null if there is none. */
    static @Nullable Jump of(RecoveredState log) {
        return log.tail().isEmpty() ? null : of(log.tail().get(log.tail().size() - 1));
    }

    /** Returns the last entry of the snapshot with which the log continues. */
    EntryId target() {
        return new EntryId(index, announcement.term());
    }

    /** Returns the no-op that follows the snapshot of a jump, in place of a repetition of this term. */
    static Entry movedRepetition(SnapshotMeta target, long term) {
        return Entry.noOp(new EntryId(target.index() + 1, term), target.timeMillis());
    }

    /** Returns the no-op that announces or repeats this jump. Its payload is three u64: the announcement's index and term, and the target's index. */
    Entry toEntry(EntryId id, long timeMillis) {
        Checks.check(id.index() < index, "a repetition of a jump lies before its target", id);
        ByteBuffer payload = ByteBuffer.allocate(BYTES)
                .putLong(announcement.index())
                .putLong(announcement.term())
                .putLong(index);
        return Entry.of(id, timeMillis, Entry.Type.NO_OP, payload.flip());
    }
}
