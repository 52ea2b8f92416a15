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
 * <p><b>A bar that is never committed.</b> The others may elect the member itself, and only its appends can then remove the entry:
 *
 * <pre>
 *   A   1 bar     must follow C
 *   B   1   2     appended the bar, and lost it in a crash
 *   C   1   2     leads
 * </pre>
 *
 * <p>So a bar that is not known to be committed lets the member's requests of later terms pass, if the member has the configuration
 * before the bar. Every rightful leader has that one, because it was committed first. This is safe even if the bar is committed. The
 * candidate then needs a majority of the same voters, and by the argument above gets none without the entry. An older copy counts other
 * voters, so it stays refused. So do appends of the bar's own term, in which the member may have voted twice. Its responses never count.
 * A bar that is not committed promises nothing: the others still count the member.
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
