package io.raftlite.replica;

import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.version.VersionPoll.Known;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * What a leader has learned by asking the other members for their versions.
 *
 * @param known lacks the members that have not responded
 */
record MemberVersions(Versions own, List<Member> others, Map<NodeId, Known> known) {

    boolean isComplete() {
        return others.stream().allMatch(member -> known.containsKey(member.id()));
    }

    /** Returns the highest version to which a new group can rise with all members that have responded. */
    int common() {
        return known.values().stream()
                .map(member -> member.existing() == own.existing() ? member.latest() : 0)
                .reduce(own.latest(), Math::min);
    }

    /** Returns one clause for each member that keeps the group from rising to a version. */
    List<String> objections(int version, boolean hasRisen, Function<NodeId, String> names) {
        List<String> objections = new ArrayList<>();
        for (Member member : others) {
            Known theirs = known.get(member.id());
            if (theirs == null) {
                objections.add(names.apply(member.id()) + " does not respond");
            } else if (theirs.equals(Known.NOTHING)) {
                objections.add(names.apply(member.id()) + " runs a release without versions");
            } else if (theirs.latest() < version) {
                objections.add(names.apply(member.id()) + " knows only version " + theirs.latest());
            } else if (!hasRisen && theirs.existing() != own.existing()) {
                objections.add(names.apply(member.id()) + " declares the existing version " + theirs.existing()
                        + ", not " + own.existing());
            }
        }
        return objections;
    }
}
