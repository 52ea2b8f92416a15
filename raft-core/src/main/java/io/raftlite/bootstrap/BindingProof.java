package io.raftlite.bootstrap;

import io.raftlite.EntryId;

/**
 * What the members of a cluster know of the binding recoveries that have left them out. A recovery binds if its survivor has first asked
 * them, and has found neither a leader nor a quorum.
 *
 * <p>The log orders recoveries and reinstatements, so no clock is needed. Both positions only grow, so members agree in whichever order
 * they {@linkplain #merge merge} them, and a member that was down brings no old proof back:
 *
 * <pre>
 *   A, B   1 1 1 2 2    are left behind by the recovery at index 2, reinstated at index 3, and elect in term 2
 *   S      1 1          was recovered by mistake; its proof is outranked for good
 *   S      1 1 1 2      has joined again; a recovery of this copy binds
 * </pre>
 *
 * @param survivorDisk the incarnation of the member that has given the proof
 * @param recoveredAt the last entry of this log that the survivor had
 * @param reinstatedAt an operator has outranked all recoveries up to this entry
 */
public record BindingProof(long survivorDisk, EntryId recoveredAt, EntryId reinstatedAt) {

    public static final BindingProof NONE = new BindingProof(0, EntryId.ZERO, EntryId.ZERO);

    /**
     * Reads the result of {@link #encode}.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static BindingProof decode(String text) {
        String[] numbers = text.split(",", -1);
        if (numbers.length != 5) {
            throw new IllegalArgumentException("a proof has five numbers, not " + numbers.length);
        }
        return new BindingProof(
                EntryId.requireInRange("incarnation", Long.parseLong(numbers[0])),
                new EntryId(Long.parseLong(numbers[1]), Long.parseLong(numbers[2])),
                new EntryId(Long.parseLong(numbers[3]), Long.parseLong(numbers[4])));
    }

    /** Returns the text in headers and on disk. */
    public String encode() {
        return survivorDisk + "," + recoveredAt.index() + "," + recoveredAt.term() + "," + reinstatedAt.index() + ","
                + reinstatedAt.term();
    }

    /** Returns whether the members must not serve. */
    public boolean binds() {
        return recoveredAt.compareTo(reinstatedAt) > 0;
    }

    /** Returns the later recovery and the later reinstatement of both. */
    public BindingProof merge(BindingProof other) {
        BindingProof latest = other.recoveredAt.compareTo(recoveredAt) > 0 ? other : this;
        return new BindingProof(latest.survivorDisk, latest.recoveredAt, later(reinstatedAt, other.reinstatedAt));
    }

    /** Outranks this recovery. The last entry of the own log also covers survivors that had more entries than the one in this proof. */
    public BindingProof reinstated(EntryId ownLast) {
        return new BindingProof(survivorDisk, recoveredAt, later(reinstatedAt, later(recoveredAt, ownLast)));
    }

    private static EntryId later(EntryId one, EntryId other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
