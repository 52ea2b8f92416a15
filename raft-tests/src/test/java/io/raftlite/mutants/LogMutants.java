package io.raftlite.mutants;

import static io.raftlite.mutants.Mutant.explored;
import static io.raftlite.mutants.Mutant.scripted;
import static io.raftlite.mutants.Mutant.simulated;

import java.util.List;

/** Faults in logs, in the snapshots that replace them, and in the sessions that are part of those. */
final class LogMutants {
    private LogMutants() {}

    static List<Mutant> all() {
        return List.of(
                simulated(
                        "log time goes by the leader's clock",
                        "Leader.java",
                        "return sinceTimeMillis + ServerLogger.millis(server.now() - sinceNanos);",
                        "return Math.max(sinceTimeMillis, ServerLogger.millis(server.now()));",
                        "log time"),
                scripted(
                        "reads forget a jump before it is installed",
                        "replica/ApplyQueue.java",
                        "Math.max(shownIndex, jumpIndex)",
                        "0",
                        "monotonic reads"),
                scripted(
                        "entries leave their time to the snapshot that replaces them",
                        "RaftLog.java",
                        "lastTimeMillis = snapshot.timeMillis();",
                        "lastTimeMillis = Math.max(lastTimeMillis, snapshot.timeMillis());",
                        "log time"),
                explored(
                        "entries are dropped without a conflict",
                        "Follower.java",
                        "if (log.term(entry.index()) == entry.term()) {",
                        "if (entry.term() < 0) {",
                        "truncation"),
                explored(
                        "conflicting entries stay",
                        "Follower.java",
                        "server.truncateFrom(entry.index(), \"the leader has \" + entry);",
                        "return false;",
                        "truncation"),
                explored(
                        "a follower vouches for one entry too many",
                        "Follower.java",
                        "long match = request.lastIndex();",
                        "long match = request.lastIndex() + 1;",
                        "log matching"),
                explored(
                        "the entry before an append is not compared",
                        "Follower.java",
                        "previous.index() > server.immutableIndex() && !log.matches(previous)",
                        "previous.index() > log.lastIndex()",
                        "log matching"),
                explored(
                                "entries that were dropped are still written",
                                "PersistQueue.java",
                                "entries.removeIf(entry -> entry.index() >= from);",
                                "",
                                "log matching")
                        .in("facts in one turn"),
                simulated(
                        "a snapshot does not replace the log",
                        "Server.java",
                        "log.resetTo(snapshot);",
                        "",
                        "snapshot install"),
                simulated(
                        "a received snapshot counts before it is written",
                        "SnapshotTracker.java",
                        "if (writing.isPresent() && sequence >= writingSequence) {",
                        "if (writing.isPresent()) {",
                        "snapshot install"),
                simulated(
                        "a received snapshot is kept from the state machine",
                        "SnapshotTracker.java",
                        "            installable = writing;\n",
                        "",
                        "snapshot install"),
                simulated(
                        "a snapshot leaves the old tail on the disk",
                        "PersistQueue.java",
                        "truncateFrom = snapshot.index() + 1;",
                        "truncateFrom = 0;",
                        "snapshot install"),
                simulated(
                        "a snapshot does not change the configuration",
                        "Server.java",
                        "configurations.resetTo(snapshot, commitIndex());",
                        "",
                        "snapshot install"),
                simulated(
                        "a snapshot that is only offered is acknowledged",
                        "Follower.java",
                        "snapshotResponse(offer, 0, hasFailed)",
                        "snapshotResponse(offer, snapshot.index(), hasFailed)",
                        "durable before acknowledged"),
                simulated(
                        "a repeated command is applied again",
                        "replica/Sessions.java",
                        "return Optional.ofNullable(stored);",
                        "return Optional.empty();",
                        "exactly once"),
                simulated(
                        "a repeated key is applied again",
                        "replica/Sessions.java",
                        "return Optional.ofNullable(keys.get(command.key())).map(KeyedResult::stored);",
                        "return Optional.empty();",
                        "exactly once"),
                simulated(
                        "a command overtakes one that waits with a key",
                        "replica/SubmissionQueue.java",
                        "if (canDecide && isOpen() &&",
                        "if (canDecide && !raft.defersProposals() &&",
                        "order of commands"),
                simulated(
                        "a new leader ignores an unfinished jump",
                        "JumpCoordinator.java",
                        "if (unfinished != null) {",
                        "if (false) {",
                        "no command in the gap"),
                simulated(
                        "the repetition of a jump is committed",
                        "Server.java",
                        "jump == null ? index :",
                        "true ? index :",
                        "no command in the gap"),
                scripted(
                        "a jump forgets the term of its repetition",
                        "Server.java",
                        "if (replacesRepetition) {",
                        "if (false) {",
                        "election restriction, figure 8"),
                simulated(
                        "sessions are no part of a snapshot",
                        "replica/Applier.java",
                        "sessions = Sessions.readFrom(in, recent, memory);",
                        "Sessions.readFrom(in, recent, memory);",
                        "exactly once"));
    }
}
