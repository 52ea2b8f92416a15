package io.raftlite.health;

import io.raftlite.protocol.MemberInfo;
import io.raftlite.protocol.StatusResponse.Condition;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What a view has learned about a member.
 *
 * @param isVoter what the configuration or the catalog says; an endpoint is no voter
 * @param seen the states that show from outside, such as {@link MemberHealth#DOWN}
 * @param conditions what the member says about itself
 * @param recorded the member as the newest configuration has it
 * @param incarnation the incarnation of the data on which the member runs
 */
public record Observation(
        boolean isVoter,
        Set<MemberHealth> seen,
        List<Condition> conditions,
        Optional<MemberInfo> recorded,
        OptionalLong incarnation) {

    public static Observation of(boolean isVoter, List<Condition> conditions) {
        return new Observation(isVoter, Set.of(), conditions, Optional.empty(), OptionalLong.empty());
    }

    /** Adds a state that shows from outside, if it applies. */
    public Observation with(MemberHealth state, boolean applies) {
        if (!applies) {
            return this;
        }
        Set<MemberHealth> more = EnumSet.of(state);
        more.addAll(seen);
        return new Observation(isVoter, more, conditions, recorded, incarnation);
    }

    /** Adds what shows whether the member has the disk that the others expect. */
    public Observation withDisk(Optional<MemberInfo> expected, OptionalLong actual) {
        return new Observation(isVoter, seen, conditions, expected, actual);
    }
}
