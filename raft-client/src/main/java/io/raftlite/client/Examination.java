package io.raftlite.client;

import java.util.List;
import java.util.Objects;

/**
 * The result of examining a cluster: its status, its problems and advice.
 *
 * @param status the status of every node
 * @param asked the number of nodes that were asked, members or not
 * @param findings the findings, worst first
 */
@HasDerivedGetters
public record Examination(ClusterStatus status, int asked, List<Finding> findings) {
    /**
     * A problem or a remark.
     *
     * @param isProblem whether something must be done; otherwise, it is a remark
     * @param what the finding, in one sentence
     * @param advice what to do: the method to call, or an action on the node itself
     * @param adviceForShell the same with the commands of {@code raft-client}, for people at a shell
     */
    public record Finding(boolean isProblem, String what, String advice, String adviceForShell) {
        public Finding {
            Objects.requireNonNull(what, "what");
            Objects.requireNonNull(advice, "advice");
            Objects.requireNonNull(adviceForShell, "adviceForShell");
        }

        /** A finding whose advice is the same for programs and for the shell. */
        public Finding(boolean isProblem, String what, String advice) {
            this(isProblem, what, advice, advice);
        }
    }

    public Examination {
        Objects.requireNonNull(status, "status");
        findings = List.copyOf(findings);
    }

    /** Returns whether there is no problem, apart from remarks. */
    public boolean isHealthy() {
        return findings.stream().noneMatch(Finding::isProblem);
    }
}
