package io.raftlite;

import java.util.List;

/**
 * Computes the identity of a log. A cluster that is founded again with the same settings has the same cluster id, and counts
 * the same terms and indexes again. But its disks have new random incarnations, so the id is a hash of those.
 *
 * <p>The first entry of a log is a configuration with its <em>original</em> id, which is odd; {@link Founding} says why. Release
 * 1.1 wrote no id, and dropped it from its snapshots and from the configurations that it made. Every server gives such a
 * configuration the same <em>derived</em> id, which is even. A recovery derives one too. So one log has one original id at most,
 * but may have several derived ones.
 */
final class LogId {
    /** The id of a log in which no incarnation is recorded. */
    static final long NONE = 0;

    private LogId() {}

    /** Returns the id that the leader of {@code term} proposes. With the term, no two entries propose the same one. */
    static long original(List<Member> members, long term) {
        long derived = derived(members);
        return derived == NONE ? NONE : (new StateHash().add(derived).add(term).value() & EntryId.MAX) | 1;
    }

    static long derived(List<Member> members) {
        StateHash hash = new StateHash();
        boolean isBound = false;
        for (Member member : members) {
            if (member.incarnation() != 0) {
                hash.add(member.incarnation());
                isBound = true;
            }
        }
        return isBound ? Math.max(2, hash.value() & (EntryId.MAX - 1)) : NONE;
    }

    static boolean isOriginal(long id) {
        return (id & 1) == 1;
    }

    /** Returns whether two ids cannot be in one log. */
    static boolean conflict(long one, long other) {
        return one != other && isOriginal(one) && isOriginal(other);
    }
}
