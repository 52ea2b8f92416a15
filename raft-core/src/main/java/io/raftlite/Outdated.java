package io.raftlite;

import java.util.Objects;

/**
 * The proof that a copy of the log is outdated. Such a copy serves no read, starts no election, and helps no log without the proof to win one.
 *
 * @param at the index of the committed configuration that excludes the copy, and a term that every log with it has reached; the term is 0
 *     if it is unknown. Without meaning for {@link Cause#SUPERSEDED}
 * @param recoveries the copy's {@link Configuration#recoveries} at that time. A later recovery voids the proof
 */
public record Outdated(Cause cause, EntryId at, long recoveries) {

    /** What the copy has seen. */
    public enum Cause {
        /** Its member was removed. It catches up if that member is added again. */
        REMOVED,
        /** Its member is barred, or has another disk. It catches up after a {@linkplain RepairStep repair}. */
        BARRED,
        /** The log has continued without it, and it may have committed other entries. It never catches up, so it must be replaced. */
        SUPERSEDED
    }

    public Outdated {
        Objects.requireNonNull(cause, "cause");
        Objects.requireNonNull(at, "at");
        EntryId.requireInRange("recoveries", recoveries);
    }

    /** Returns the proof that the copy with this status is {@linkplain Cause#SUPERSEDED superseded}. */
    public static Outdated superseded(Status status) {
        return new Outdated(
                Cause.SUPERSEDED, EntryId.ZERO, status.configuration().recoveries());
    }
}
