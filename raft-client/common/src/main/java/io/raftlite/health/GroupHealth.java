package io.raftlite.health;

import io.raftlite.protocol.MemberInfo;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The state of each member of a group, and how many failures the group tolerates.
 *
 * @param members in the order of the observations
 */
public record GroupHealth(List<Member> members) {
    /** A member with all states that apply to it. */
    public record Member(boolean isVoter, Set<MemberHealth> states) {

        /** Returns its worst state. */
        public MemberHealth state() {
            return states.isEmpty() ? MemberHealth.OK : Collections.min(states);
        }

        public boolean is(MemberHealth state) {
            return states.contains(state);
        }

        /** Returns whether it does not run the protocol. */
        public boolean isDown() {
            return is(MemberHealth.DOWN)
                    || is(MemberHealth.STARTING)
                    || is(MemberHealth.FAILED)
                    || is(MemberHealth.HALTED);
        }

        /** Returns whether its data is lost or old, so that its vote does not count until a repair. */
        public boolean hasLostData() {
            return is(MemberHealth.REFUSED) || is(MemberHealth.OUTDATED);
        }

        /** Returns whether it may be part of a quorum now. A member with a damaged log or a full disk often still is. */
        public boolean takesPart() {
            return !isDown() && !hasLostData();
        }
    }

    /** Judges a group. The result depends on the arguments alone. */
    public static GroupHealth of(List<Observation> members, boolean hasLeader) {
        return new GroupHealth(
                members.stream().map(member -> judge(member, hasLeader)).toList());
    }

    private static Member judge(Observation member, boolean hasLeader) {
        Set<MemberHealth> states = EnumSet.noneOf(MemberHealth.class);
        states.addAll(member.seen());
        member.conditions().forEach(condition -> states.add(MemberHealth.of(condition)));
        if (!hasLeader) {
            states.add(MemberHealth.NO_LEADER);
        }
        boolean reportsRefusal = states.remove(MemberHealth.REFUSED);
        if (hasLostData(member, reportsRefusal, hasLeader)) {
            states.add(MemberHealth.REFUSED);
        } else if (reportsRefusal
                || !member.recorded().map(MemberInfo::refusal).orElse("").isEmpty()) {
            states.add(MemberHealth.DISCONNECTED);
        }
        return new Member(member.isVoter(), Collections.unmodifiableSet(states));
    }

    /**
     * The incarnations decide where they are known. They show a lost disk before the first refusal, for which a quiescent group may need
     * a minute, and a repaired one before the last refusal is forgotten.
     */
    private static boolean hasLostData(Observation member, boolean reportsRefusal, boolean hasLeader) {
        if (member.recorded().isEmpty()) {
            return reportsRefusal;
        }
        MemberInfo recorded = member.recorded().get();
        OptionalLong expected = recorded.incarnation();
        if (expected.equals(OptionalLong.of(MemberInfo.NO_DISK))) {
            return true;
        }
        if (expected.equals(OptionalLong.of(0))) {
            // Without a leader, these may be the first members, as a wiped founder has them.
            return !hasLeader && reportsRefusal;
        }
        if (expected.isPresent() && member.incarnation().isPresent()) {
            return !expected.equals(member.incarnation());
        }
        return reportsRefusal || recorded.isRefusedAsWiped();
    }

    /** Returns how many failures a group of this many voters tolerates while all are sound. */
    public static int toleranceOf(long voters) {
        return (int) Math.max(0, (voters - 1) / 2);
    }

    public int voters() {
        return voters(any -> true);
    }

    /** Returns how many voters meet a condition. */
    public int voters(Predicate<Member> condition) {
        return (int) members.stream().filter(Member::isVoter).filter(condition).count();
    }

    public int quorum() {
        return voters() / 2 + 1;
    }

    /** Returns by how many the voters that meet a condition exceed a quorum; negative if they are too few. */
    public int spare(Predicate<Member> condition) {
        return voters(condition) - quorum();
    }

    /** Returns how many more voters may fail. It is negative only if too few take part: a group that stalls everywhere has a quorum. */
    public int tolerates() {
        return Math.min(
                spare(Member::takesPart),
                Math.max(0, spare(member -> member.state().isReliable())));
    }
}
