package io.raftlite.bootstrap;

import io.raftlite.Configuration;
import java.util.Optional;

/**
 * What a copy stores about a recovery of its log that has left it out.
 *
 * @param survivorDisk the incarnation of the member that was recovered
 * @param recoveries the copy's own {@link Configuration#recoveries}. A later recovery of the copy voids this record
 * @param isOverruled whether this side has served beside the recovery, or an operator has reinstated it. Then it only warns
 * @hidden
 */
public record KnownRecovery(long survivorDisk, long recoveries, boolean isOverruled) {

    public KnownRecovery overruled() {
        return new KnownRecovery(survivorDisk, recoveries, true);
    }

    /** Names the member that was recovered. Empty once an overruled one is removed, or has another disk. */
    public Optional<String> survivorIn(Configuration configuration) {
        return configuration.members().stream()
                .filter(member -> member.incarnation() == survivorDisk)
                .map(member -> member.id().value())
                .findFirst()
                // A forwarded proof may be of a member that this one has never heard of.
                .or(() -> isOverruled ? Optional.empty() : Optional.of("a member"));
    }
}
