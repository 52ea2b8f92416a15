package io.raftlite;

import java.util.Objects;

/**
 * One of the two steps that bring back a member whose disk was wiped, damaged, or replaced by an old copy. The member keeps its id and
 * its address, and never leaves the configuration. So an interrupted repair cannot be mistaken for a removal.
 *
 * <pre>
 *   {A B C}  →  {A B C} and {A B}  →  {A B}, C joining   →   {A B}, C joining   →   {A B C}
 *               C has NO_DISK         C has NO_DISK          C has any disk         C has the disk that has caught up
 *            BAR                                        READMIT                  by the leader itself
 * </pre>
 *
 * <p><b>Why its forgotten promises no longer matter.</b> No server counts a member with {@link Member#NO_DISK}, so a majority of the old
 * voters commits the first step without it. Every majority of the old voters shares one of those. That server refuses a candidate
 * without the entry, and the appends of an earlier leader. So no forgotten vote or acknowledgement can complete a majority any more.
 *
 * <p>A bar may be lost before it is committed, and the others may then elect the member. So a server that does not know the bar as
 * committed follows the member in a later term.
 *
 * <p>An old copy is an earlier state of the same log, so it may catch up from where it is. {@link KnownCommit} makes that safe.
 *
 * @param expectedIndex as in a {@link ConfigurationChange}. Give it, so that a late request does not disturb a later repair
 * @param force whether to bar a member that the leader hears, because its files are damaged
 */
public record RepairStep(Kind kind, NodeId member, long expectedIndex, boolean force) {

    /** The steps, in their order. */
    public enum Kind {
        /** Takes the member's vote, and refuses all of its disks. Needs a majority of the voters without it. */
        BAR,
        /** Admits the disk with which a barred member responds next. It gets its vote back when it has caught up; a learner stays one. */
        READMIT
    }

    public RepairStep {
        Objects.requireNonNull(kind, "kind");
        EntryId.requireInRange("expected index", expectedIndex);
        if (member.isNone()) {
            throw new IllegalArgumentException("a repair needs the id of a member");
        }
    }
}
