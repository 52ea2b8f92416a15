package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.text.Advice;
import io.raftlite.protocol.ConditionCode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Says what to do about the plan of a recovery that survivors have stored, and not applied, and about the nodes that one has left out. */
final class RecoveryFindings {
    static final String UNDO = "docs/reference/recovery.md#undo-a-mistaken-recovery";

    static final String CHOOSE_SIDE = "after a mistake, follow " + UNDO
            + ", because the recovered nodes may have the only current copies of some groups;"
            + " else stop the old nodes at once, and keep their directories";

    private RecoveryFindings() {}

    /**
     * Returns the one finding for which an operator must choose between the old and the recovered side, if any. The usual advice would
     * give up one of them unasked.
     *
     * @param asked the reports of all nodes
     * @param examined those of the side that is taken for the cluster
     */
    static Optional<Finding> ofTwoSides(List<StatusReport> asked, List<StatusReport> examined) {
        List<StatusReport> recoveries = asked.stream()
                .filter(node -> node.recoveries() > 0 && (node.isLeader() || isHeld(node)))
                .toList();
        List<StatusReport> rivals = recoveries.stream()
                .filter(one -> recoveries.stream().anyMatch(other -> areRivals(one, other)))
                .toList();
        if (!rivals.isEmpty()) {
            return Optional.of(ofSplit(rivals));
        }
        List<StatusReport> held =
                asked.stream().filter(RecoveryFindings::isHeld).toList();
        if (!held.isEmpty()) {
            return Optional.of(new Finding(
                    true,
                    "the recovery of " + names(held) + " is held back" + reason(held),
                    CHOOSE_SIDE + "; in that case, repeat recover, and restart " + names(held)));
        }
        List<StatusReport> serving = with(ConditionCode.RECOVERED_BESIDE, asked);
        if (!examined.containsAll(serving)) {
            List<StatusReport> recovered =
                    examined.stream().filter(StatusReport::isReachable).toList();
            return Optional.of(new Finding(
                    true,
                    "two clusters may take writes: the old one at " + names(serving) + ", and the recovered one at "
                            + names(recovered),
                    CHOOSE_SIDE));
        }
        List<StatusReport> left = with(ConditionCode.LEFT_BEHIND, examined);
        if (left.isEmpty() || examined.stream().anyMatch(node -> node.isLeader())) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                true,
                "a recovery has left " + names(left) + " behind, and no recovered node responds",
                "start the recovered nodes, or give their addresses; only if the recovery was a mistake, stop "
                        + left.get(0).ofNode().name()
                        + ", run raft-node reinstate with its --data, and start it again; all steps are in " + UNDO));
    }

    private static Finding ofSplit(List<StatusReport> rivals) {
        List<StatusReport> leaders =
                rivals.stream().filter(StatusReport::isLeader).toList();
        String split = "the cluster is split: " + names(rivals) + " were recovered separately, and ";
        String rejoin = "move the directories of the other nodes aside, and start them with --join";
        return switch (leaders.size()) {
            case 0 ->
                new Finding(
                        true,
                        split + "are held back",
                        "raft-node data inspect shows whose log is longer; stop the other side, run raft-client recover with it and the lost nodes in --lost, and restart the side that you keep; then "
                                + rejoin);
            case 1 ->
                new Finding(
                        true,
                        split + "only " + names(leaders) + " serves",
                        "the other side may have writes that it lacks, which raft-node data backup saves; then "
                                + rejoin);
            default ->
                new Finding(
                        true,
                        split + "each takes writes",
                        "stop all sides but one at once; each may have writes that the others lack, so export those; then "
                                + rejoin);
        };
    }

    private static boolean areRivals(StatusReport one, StatusReport other) {
        return one.recoveries() == other.recoveries() && !one.clusterId().equals(other.clusterId());
    }

    /** Returns whether a node was recovered already, and serves nothing because of the old members. It is not the cluster then. */
    static boolean isHeld(StatusReport node) {
        return node.recoveries() > 0
                && !node.response().awaitsRestart()
                && !with(ConditionCode.RECOVERY_HELD, List.of(node)).isEmpty();
    }

    static List<StatusReport> with(ConditionCode code, List<StatusReport> reports) {
        return reports.stream()
                .filter(node -> node.response().conditions().stream().anyMatch(condition -> condition.is(code)))
                .toList();
    }

    /**
     * @param waiting the nodes that await their restart
     * @param reports those of all nodes that were asked
     */
    static Finding of(List<StatusReport> waiting, List<StatusReport> reports) {
        Set<String> lost = givenUpBy(waiting);
        // The id of a lost node may be that of a new member of the recovered cluster by now.
        List<String> continuing = reports.stream()
                .filter(node -> !lost.contains(node.id()) && node.recoveries() > 0)
                .map(StatusReport::clusterId)
                .filter(cluster ->
                        waiting.stream().noneMatch(node -> node.clusterId().equals(cluster)))
                .toList();
        List<StatusReport> returned = reports.stream()
                .filter(node -> lost.contains(node.id()))
                .filter(node -> node.response().logId() != 0 && !continuing.contains(node.clusterId()))
                .toList();
        if (returned.isEmpty() && !with(ConditionCode.RECOVERY_HELD, waiting).isEmpty()) {
            return Findings.of(
                    true,
                    "the recovery of " + names(waiting) + " is held back" + reason(waiting),
                    Advice.of(
                            "repeat it, and restart the nodes that it names: ",
                            MemberAdvice.recover(List.copyOf(lost))));
        }
        if (returned.isEmpty()) {
            return new Finding(
                    true,
                    "the recovery waits for the restart of " + names(waiting) + reason(waiting),
                    "restart each with its usual flags, and keep its data directory");
        }
        returned.forEach(node -> lost.remove(node.id()));
        return Findings.of(
                true,
                "the plan that " + names(waiting) + " has stored gives up " + names(returned)
                        + ", which is back with its data",
                Advice.of(
                        "to keep that data, replace the plan: ",
                        MemberAdvice.recover(List.copyOf(lost)),
                        "; to give it up, stop " + names(returned) + " for good"));
    }

    /** Returns the ids that the stored plans of these nodes call lost. */
    static Set<String> givenUpBy(List<StatusReport> waiting) {
        Set<String> lost = new TreeSet<>();
        waiting.forEach(node -> node.response().givesUp().ifPresent(lost::addAll));
        return lost;
    }

    /** Returns why a node has not followed the recovery at its last start; empty if it has not started since. */
    private static String reason(List<StatusReport> waiting) {
        return waiting.stream()
                .flatMap(node -> node.response().conditions().stream())
                .filter(condition ->
                        condition.is(ConditionCode.RECOVERY_HELD) || condition.is(ConditionCode.RECOVERED_ELSEWHERE))
                .findFirst()
                .map(condition -> ", because " + condition.detail())
                .orElse("");
    }

    private static String names(List<StatusReport> nodes) {
        return nodes.stream().map(node -> node.ofNode().name()).sorted().collect(Collectors.joining(", "));
    }
}
