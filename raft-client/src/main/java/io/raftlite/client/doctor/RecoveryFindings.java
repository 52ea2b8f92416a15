package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.text.Advice;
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
        Set<String> lost = new TreeSet<>();
        waiting.forEach(node -> node.response().givesUp().ifPresent(lost::addAll));
        List<StatusReport> returned = reports.stream()
                .filter(node -> lost.contains(node.id()))
                .filter(node -> waiting.stream().anyMatch(other -> hasSameLog(node, other)))
                .toList();
        if (returned.isEmpty()) {
            return new Finding(
                    true,
                    "the recovery waits for the restart of " + names(waiting),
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

    /** A founder on a new disk has the id of its old cluster, and no log or another one. */
    private static boolean hasSameLog(StatusReport node, StatusReport survivor) {
        long logId = node.response().logId();
        return node.clusterId().equals(survivor.clusterId())
                && logId != 0
                && (logId == survivor.response().logId() || survivor.response().logId() == 0);
    }

    private static String names(List<StatusReport> nodes) {
        return nodes.stream().map(node -> node.ofNode().name()).sorted().collect(Collectors.joining(", "));
    }
}
