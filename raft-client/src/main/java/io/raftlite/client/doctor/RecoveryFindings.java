package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.text.Advice;
import io.raftlite.protocol.ConditionCode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Says what to do about the plan of a recovery that survivors have stored, and not applied. */
final class RecoveryFindings {
    private RecoveryFindings() {}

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
