package io.raftlite.client.doctor;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.Examination.Finding;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.DisplayText;
import java.util.List;

/** Sums up the status of a cluster. */
public final class Verdict {
    private Verdict() {}

    /** Returns the first problem, or else the first remark, in a sentence with the health of the cluster. */
    public static Advice of(ClusterStatus status) {
        List<Finding> findings = status.findings();
        String leads = status.leader()
                .map(node -> node.name() + " leads in term " + node.term())
                .orElse("");
        if (findings.isEmpty()) {
            int nodes = status.nodes().size();
            return Advice.of(
                    "healthy: ",
                    leads,
                    nodes == 1 ? ", the only node is" : ", all " + nodes + " nodes are",
                    " up to date");
        }
        List<Finding> problems = findings.stream().filter(Finding::isProblem).toList();
        Finding first = problems.isEmpty() ? findings.get(0) : problems.get(0);
        int others = problems.size() - 1;
        String more = "; " + DisplayText.count(others, "more problem") + ": ";
        return switch (status.health()) {
            case HEALTHY -> Advice.of("healthy: ", leads, ", and ", first.what());
            case DEGRADED ->
                Advice.of(
                        "degraded: ",
                        leads,
                        ", but ",
                        first.what(),
                        "; ",
                        Findings.advice(first),
                        others == 0 ? "" : Advice.of(more, Advice.EXAMINE));
            case UNAVAILABLE -> Advice.of(first.what(), "; ", Findings.advice(first));
        };
    }
}
