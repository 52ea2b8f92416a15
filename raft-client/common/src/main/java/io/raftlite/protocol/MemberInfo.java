package io.raftlite.protocol;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * A member, as the responding node sees it. Only a leader knows the progress of the others.
 *
 * @param kind {@code voter}, {@code learner}, {@code joining} or {@code leaving}
 * @param refusal why messages to or from it are refused
 * @param refusalCode identifies that cause for programs; empty before release 1.3
 * @param upgradeRefused whether a proxy before it refuses to upgrade connections to links
 * @param installing whether it receives a snapshot
 * @param waitsFor why a joining member does not vote yet
 */
public record MemberInfo(
        String id,
        String name,
        String url,
        String kind,
        boolean self,
        boolean leader,
        boolean reachable,
        @Omitted String refusal,
        @Omitted String refusalCode,
        @Omitted boolean upgradeRefused,
        Optional<Progress> progress,
        @Omitted OptionalLong appliedIndex,
        @Omitted Optional<Boolean> installing,
        @Omitted String waitsFor) {
    /** How much of the log a member has; {@code lag} is the number of entries that it still needs. */
    public record Progress(long matchIndex, long lag, long lastContactMillis) implements Inline {}
}
