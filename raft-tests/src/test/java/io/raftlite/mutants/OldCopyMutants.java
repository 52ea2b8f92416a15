package io.raftlite.mutants;

import static io.raftlite.mutants.Mutant.explored;
import static io.raftlite.mutants.Mutant.scripted;
import static io.raftlite.mutants.Mutant.simulated;

import java.util.List;

/** Faults in the treatment of old copies of a disk, and in their repair. */
final class OldCopyMutants {
    private OldCopyMutants() {}

    static List<Mutant> all() {
        return List.of(
                explored(
                                "a removed member elects an old copy",
                                "Voting.java",
                                "|| server.outdated().refuses(lastLog);",
                                "|| lastLog.index() < 0;",
                                "outdated copies")
                        .in("an old disk and a removed member"),
                explored(
                                "a restart forgets that a copy is outdated",
                                "Raft.java",
                                "server.outdated().take(proof);",
                                "server.outdated().update();",
                                "outdated copies")
                        .in("an old disk and a removed member"),
                explored(
                                "a committed bar is no proof",
                                "Server.java",
                                "outdated.refused(message);",
                                "outdated.update();",
                                "outdated copies")
                        .in("an old disk learns of its bar"),
                simulated(
                        "an outdated copy serves stale reads",
                        "replica/Replica.java",
                        "if (refusesReads || raft.outdated().isPresent()) {",
                        "if (refusesReads || raft.outdated().isPresent() && consistency != Consistency.STALE) {",
                        "outdated copies"),
                simulated(
                        "an old sole voter leads beside its members",
                        "ForkDetector.java",
                        "if (descendsFromOurs(request, theirs)) {",
                        "if (!isRival && descendsFromOurs(request, theirs)) {",
                        "outdated copies"),
                scripted(
                        "a follower does not compare the committed entry before an append",
                        "ForkDetector.java",
                        "return contradicts(append.previous()) ? append.previous() : null;",
                        "return null;",
                        "log matching"),
                explored(
                                "a bar binds before it is committed",
                                "UncommittedBar.java",
                                "return mayBeLost ? before.index() : latest.index();",
                                "return latest.index();",
                                "repair")
                        .in("a bar that is lost"),
                explored(
                                "a copy that catches up forgets the leader's commit index",
                                "KnownCommit.java",
                                "index = Math.max(index, leaderCommit);",
                                "index = Math.max(index, 0);",
                                "repair")
                        .in("an old founder catches up"));
    }
}
