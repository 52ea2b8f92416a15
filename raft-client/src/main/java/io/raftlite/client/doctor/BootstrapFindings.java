package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.protocol.ConditionCode;
import io.raftlite.protocol.StatusResponse.Condition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Says why empty founders bootstrap no cluster. Founders with the same reason share a finding. */
final class BootstrapFindings {
    /** The code of a refusal that comes from a proxy or another server at a member's address. */
    private static final String NOT_A_NODE = "not-a-node";

    private BootstrapFindings() {}

    /** @param isProblem whether nothing else explains why there is no leader */
    static List<Finding> of(List<StatusReport> reports, boolean isProblem) {
        Map<Condition, List<String>> waiting = new LinkedHashMap<>();
        for (StatusReport report : reports) {
            report.response().conditions().stream()
                    .filter(condition -> condition.is(ConditionCode.FOUNDER_MISSING)
                            || condition.is(ConditionCode.BOOTSTRAP_BLOCKED))
                    .forEach(condition -> waiting.computeIfAbsent(condition, first -> new ArrayList<>())
                            .add(report.name()));
        }
        boolean isIntercepted = reports.stream()
                .flatMap(report -> report.response().members().stream())
                .anyMatch(member -> member.refusalCode().equals(NOT_A_NODE));
        List<Finding> findings = new ArrayList<>();
        waiting.forEach((condition, names) -> {
            String nodes = String.join(" and ", names);
            String what = "no cluster is bootstrapped at " + nodes + ", because " + condition.detail();
            findings.add(new Finding(isProblem, what, advice(condition, names.get(0), isIntercepted)));
        });
        return findings;
    }

    /** Returns what to add to the problem of a node of another cluster id, if it is only waiting to begin that cluster. */
    static String suffix(StatusReport foreign) {
        return foreign.response().conditions().stream()
                .filter(condition -> condition.is(ConditionCode.BOOTSTRAP_BLOCKED))
                .map(condition -> ", and waits, because " + condition.detail()
                        + " (in a restore node by node, just continue with the next founder)")
                .findFirst()
                .orElse("");
    }

    private static String advice(Condition condition, String node, boolean isIntercepted) {
        if (!condition.is(ConditionCode.FOUNDER_MISSING)) {
            return "start the members that have the data, if they are down; the log of " + node + " has the other ways";
        }
        return isIntercepted
                ? "a proxy or another server responds in place of a founder: check that every founder runs at its address,"
                        + " and that a proxy or a sidecar before it forwards TCP"
                : "start every founder, on a new directory if its disk is lost";
    }
}
