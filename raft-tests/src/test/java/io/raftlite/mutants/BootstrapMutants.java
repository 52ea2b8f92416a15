package io.raftlite.mutants;

import java.util.List;

/** Faults in the bootstrap rule. The first five are what release 1.4 did. */
final class BootstrapMutants {
    private static final String PLAN_WAITS = "nodes(node -> node.hasLog() && !node.isOfSameCluster())";

    private BootstrapMutants() {}

    static List<Mutant> all() {
        return List.of(
                of(
                                "a recovered cluster counts as no data",
                                "this.known = new TreeMap<>(evidence);",
                                "this.known = new TreeMap<>(evidence); known.replaceAll((id, node) ->"
                                        + " self.stage() == LocalState.Stage.EMPTY && node.kind() == Kind.RECOVERED_LOG"
                                        + " ? Evidence.EMPTY : node);",
                                "one log")
                        .in("three founders and a joined node, majority"),
                of(
                                "a restored sole founder ignores the leader of its members",
                                "(!replaces(node) || (self.isSoleFounder() && node.hasLeader()))",
                                "!replaces(node)",
                                "one log")
                        .in("a sole founder that has grown, majority"),
                of(
                                "a plan ignores a lost node that was recovered itself",
                                PLAN_WAITS,
                                "nodes(node -> node.kind() == Kind.LOG && !node.isOfSameCluster())",
                                "a plan stays true")
                        .in("two recoveries, majority"),
                of(
                                "a lost node that is starting counts as data",
                                PLAN_WAITS,
                                "nodes(node -> node.kind() == Kind.STARTING || (node.hasLog() && !node.isOfSameCluster()))",
                                "a recovery finishes")
                        .in("a recovery, majority"),
                of(
                                "an old node without a leader halts a restored sole founder",
                                "(self.isSoleFounder() && node.hasLeader())",
                                "self.isSoleFounder()",
                                "no halt without cause")
                        .in("a sole founder that has grown, majority"),
                of(
                                "founders that wait for all go on without an unreachable one",
                                "awaited(Evidence::isUnknown)",
                                "awaited(node -> node.isUnknown() && node.kind() != Kind.UNREACHABLE)",
                                "one log")
                        .in("a recovery, all"),
                new Mutant(
                        "first entries win although a founder is missing",
                        "bootstrap/Decision.java",
                        "return reason != Reason.FOUNDER_MISSING;",
                        "return true;",
                        "one log",
                        Mutant.Finder.BOOTSTRAP,
                        "disks are lost from the start, all"));
    }

    private static Mutant of(String name, String old, String replacement, String breaks) {
        return new Mutant(name, "bootstrap/BootstrapRule.java", old, replacement, breaks, Mutant.Finder.BOOTSTRAP, "");
    }
}
