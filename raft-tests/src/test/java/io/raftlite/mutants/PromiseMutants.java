package io.raftlite.mutants;

import static io.raftlite.mutants.Mutant.explored;
import static io.raftlite.mutants.Mutant.scripted;
import static io.raftlite.mutants.Mutant.simulated;

import java.util.List;

/** Faults in what is promised, counted and applied. */
final class PromiseMutants {
    private PromiseMutants() {}

    static List<Mutant> all() {
        return List.of(
                explored(
                        "messages wait for no write of term and vote",
                        "Outbox.java",
                        "sendAfter(termFence, message);",
                        "transport.send(message);",
                        "durable term and vote"),
                explored(
                        "a candidacy waits for no write",
                        "Server.java",
                        "votedFor = self();\n        outbox.termChanged(writes.change());",
                        "votedFor = self();\n        writes.change();",
                        "durable term and vote"),
                explored(
                        "a candidate counts its own vote before it is durable",
                        "Candidate.java",
                        "    void begin() {",
                        "    void begin() {\n        isVoteDurable = true;\n        grantedBy(server.self(), server.config().incarnation());",
                        "durable term and vote"),
                explored(
                        "an acknowledgement waits for term and vote only",
                        "Outbox.java",
                        "sendAfter(writes.issued(), message);",
                        "sendAfter(termFence, message);",
                        "durable before acknowledged"),
                explored(
                        "a heartbeat response counts as an acknowledgement",
                        "Leader.java",
                        "peer.progress().onHeartbeatResponse(response.envelope().nonce(), response.matchIndex());",
                        "replication.accepted(peer, response.matchIndex());\n            commit();",
                        "durable before acknowledged"),
                explored(
                        "appends wait for the leader's own disk",
                        "Replication.java",
                        "                reads.sequence());\n        server.outbox().sendAfterTerm(request);",
                        "                reads.sequence());\n        server.outbox().sendAfterWrites(request);",
                        "appends need no write"),
                explored(
                        "a finished write counts for entries that a later one drops",
                        "PersistQueue.java",
                        "durable = dropped(durable, later.dropsFrom);",
                        "durable = dropped(durable, 0);",
                        "what counts as durable"),
                explored(
                        "one finished write counts for all that are in flight",
                        "PersistQueue.java",
                        "while (!outstanding.isEmpty() && outstanding.peek().sequence <= sequence) {",
                        "while (!outstanding.isEmpty()) {",
                        "what counts as durable"),
                explored(
                                "a write that is being formed drops nothing",
                                "PersistQueue.java",
                                "durableIndex = dropped(durable, dropsFrom);",
                                "durableIndex = durable;",
                                "what counts as durable")
                        .in("facts in one turn"),
                explored(
                        "the leader counts its own log before it is durable",
                        "Leader.java",
                        "? server.durableIndex()",
                        "? server.log().lastIndex()",
                        "commit"),
                explored(
                        "replicas are counted for entries of earlier terms",
                        "Leader.java",
                        "if (index > server.immutableIndex() && server.log().term(index) == server.term()) {",
                        "if (index > server.immutableIndex()) {",
                        "commit, figure 8"),
                explored(
                        "applied is what is committed, durable or not",
                        "ApplyCursor.java",
                        "long last = Math.min(commitIndex, durableIndex);",
                        "long last = commitIndex;",
                        "apply"),
                simulated(
                        "a follower commits all that its leader has",
                        "Follower.java",
                        "server.commitTo(Math.min(request.leaderCommit(), match));",
                        "server.commitTo(request.leaderCommit());",
                        "commit at a follower"),
                simulated(
                        "a heartbeat commits what was never compared",
                        "Follower.java",
                        "server.commitTo(Math.min(heartbeat.leaderCommit(), verifiedIndex));",
                        "server.commitTo(Math.min(heartbeat.leaderCommit(), server.log().lastIndex()));",
                        "commit at a follower"),
                explored(
                        "everything that is found on the disk counts as committed",
                        "Server.java",
                        "Math.max(base, Math.min(recovered.commitHint(), recovered.lastIndex())));",
                        "recovered.lastIndex());",
                        "the commit hint"),
                simulated(
                        "the hint counts even if the snapshot is further",
                        "Server.java",
                        "Math.max(base, Math.min(recovered.commitHint(), recovered.lastIndex())));",
                        "Math.min(recovered.commitHint(), recovered.lastIndex()));",
                        "the commit hint"),
                explored(
                        "a write that nobody issued is believed to be durable",
                        "PersistQueue.java",
                        "                || sequence < outstanding.peek().sequence\n"
                                + "                || sequence > outstanding.getLast().sequence) {",
                        "                || sequence < outstanding.peek().sequence) {",
                        "unknown facts"),
                scripted(
                        "a response of an earlier membership counts",
                        "PeerState.java",
                        """
                        return response.session() == session
                                        && response.nonce() >= firstNonce
                                        && (incarnation\
                        """,
                        "return (incarnation",
                        "sessions and nonces"),
                simulated(
                        "a wiped disk speaks for the member it was",
                        "Server.java",
                        "return member != null && !member.admits(envelope.incarnation());",
                        "return false;",
                        "incarnations"),
                scripted(
                                "a new log gets its id after its first commands",
                                "Leader.java",
                                "membership.appendLogId(voters);",
                                "",
                                "the identity of a log")
                        .and(
                                "Founding.java",
                                "return committedId() == LogId.NONE && server.configuration().logId() != LogId.NONE;",
                                "return false;"),
                simulated(
                        "a refusal that comes late proves that entries are lost",
                        "Progress.java",
                        "return nonce >= provingNonce\n",
                        "return nonce >= 0\n",
                        "incarnations"),
                simulated(
                        "an overwritten command is acknowledged",
                        "ProposalTracker.java",
                        "while (kept < batch.count && log.term(batch.firstIndex + kept) == batch.term) {",
                        "while (kept < batch.count) {",
                        "results of requests"));
    }
}
