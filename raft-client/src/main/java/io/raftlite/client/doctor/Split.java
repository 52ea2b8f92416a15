package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.Members.Member;
import io.raftlite.client.text.Advice;
import io.raftlite.protocol.StatusResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A leader lacks a configuration that another node has committed, and no delay explains that. So one of the two runs on an old copy,
 * and has not noticed it.
 *
 * <p>The higher index does not show which one, because an old copy keeps appending. The leader is suspected only if the other
 * configuration still has it as a member. Even that is no proof, so the operator decides, and no repair acts on a split.
 */
record Split(StatusReport leader, StatusReport witness) {

    static Optional<Split> find(List<StatusReport> reports) {
        return reports.stream()
                .filter(report -> report.isLeader() && !report.isOutdated())
                .flatMap(leader -> reports.stream().map(witness -> new Split(leader, witness)))
                .filter(split -> split.lacksConfiguration() && !split.mayBeDelay(reports))
                .max(Comparator.comparing(Split::suspectsLeader));
    }

    /** Returns whether the configuration of a leader yields to a later one, be it because of a split or of a delay. */
    static boolean isOverruled(StatusReport leader, List<StatusReport> reports) {
        return reports.stream()
                .map(witness -> new Split(leader, witness))
                .anyMatch(split -> split.lacksConfiguration() && split.suspectsLeader());
    }

    /** A follower of this leader may just have responded after it. */
    private boolean lacksConfiguration() {
        StatusResponse other = witness.response();
        return !witness.isOutdated()
                && !follows(witness)
                && other.logId() == leader.response().logId()
                && other.configurationIndex() <= other.commitIndex()
                && other.configurationIndex() > leader.response().configurationIndex();
    }

    private boolean mayBeDelay(List<StatusReport> reports) {
        StatusResponse own = leader.response();
        StatusResponse other = witness.response();
        // A leader has every entry that was committed before its term, and no other entry at such an index.
        if (own.term() > other.term() || own.commitIndex() >= other.configurationIndex()) {
            return false;
        }
        if (own.term() == other.term()) {
            // It may have removed itself since its response.
            return other.leader().isEmpty() && !suspectsLeader();
        }
        // A leader that was deposed has no majority.
        List<String> voters = leader.members().stream()
                .filter(StatusReport::hasVote)
                .map(Member::id)
                .toList();
        return 2
                        * reports.stream()
                                .filter(node -> voters.contains(node.id()) && follows(node))
                                .count()
                <= voters.size();
    }

    private boolean follows(StatusReport node) {
        return !node.status().isHalted() && node.status().follows(leader.status());
    }

    boolean suspectsLeader() {
        return witness.members().stream().anyMatch(member -> member.id().equals(leader.id()));
    }

    Finding finding() {
        String one = leader.status().label();
        String other = witness.status().label();
        if (!suspectsLeader()) {
            return Findings.of(
                    true,
                    one + " and " + other
                            + " have logs with different members, so one of them runs on an old copy; each may hold writes that the other lacks",
                    Advice.of(
                            "stop the node whose disk was rolled back, and keep its directory; then run ",
                            Advice.EXAMINE));
        }
        return Findings.of(
                true,
                one + " seems to run on an old copy: it leads without a change of members that " + other
                        + " has committed; " + GroupState.MAY_HOLD_WRITES,
                Advice.of("if its disk was rolled back, ", MemberAdvice.replaceCopy(leader, witness.url())));
    }
}
