package io.raftlite.mutants;

import static io.raftlite.mutants.Mutant.simulated;

import java.util.List;

/** Faults in the version of a group. */
final class VersionMutants {
    private VersionMutants() {}

    static List<Mutant> all() {
        return List.of(
                simulated(
                        "a snapshot lacks the version",
                        "replica/Applier.java",
                        "new SnapshotHead(hasDatabase(), version.risenTo())",
                        "new SnapshotHead(hasDatabase(), 0)",
                        "versions"),
                simulated(
                        "a rise ignores an older member",
                        "replica/MemberVersions.java",
                        "objections.add(names.apply(member.id()) + \" runs a release without versions\");",
                        "continue;",
                        "versions"),
                simulated(
                        "a new group begins without a rise",
                        "replica/VersionGate.java",
                        "isNew && declared.raisesNewGroups()",
                        "false",
                        "versions"));
    }
}
