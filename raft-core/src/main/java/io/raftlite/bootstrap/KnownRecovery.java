package io.raftlite.bootstrap;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.NodeId;
import java.util.Optional;

/**
 * What a copy stores about a recovery of its log that has left it out.
 *
 * @param survivorDisk the incarnation of the member that was recovered
 * @param recoveries the copy's own {@link Configuration#recoveries}. A later recovery of the copy voids this record
 * @param isOverruled whether this side has served beside the recovery, or an operator has reinstated it. Then it only warns
 */
public record KnownRecovery(long survivorDisk, long recoveries, boolean isOverruled) {

    public KnownRecovery overruled() {
        return new KnownRecovery(survivorDisk, recoveries, true);
    }

    /** Returns the member that was recovered; empty once it is removed, or has another disk. */
    public Optional<NodeId> survivorIn(Configuration configuration) {
        return configuration.members().stream()
                .filter(member -> member.incarnation() == survivorDisk)
                .map(Member::id)
                .findFirst();
    }
}
