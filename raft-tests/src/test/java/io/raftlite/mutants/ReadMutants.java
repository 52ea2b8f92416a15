package io.raftlite.mutants;

import static io.raftlite.mutants.Mutant.explored;
import static io.raftlite.mutants.Mutant.scripted;
import static io.raftlite.mutants.Mutant.simulated;

import java.util.List;

/** Faults in linearizable reads. */
final class ReadMutants {
    private ReadMutants() {}

    static List<Mutant> all() {
        return List.of(
                explored(
                                "a leader serves reads without confirmation",
                                "Leader.java",
                                "reads.add(request, Math.max(server.commitIndex(), noOpIndex));",
                                "server.results().add(new Ready.ReadConfirmed(request, Math.max(server.commitIndex(), noOpIndex)));",
                                "reads, quorum")
                        .in("a read under a new leader"),
                explored(
                                "a new leader serves reads before its no-op",
                                "Leader.java",
                                "reads.add(request, Math.max(server.commitIndex(), noOpIndex));",
                                "reads.add(request, server.commitIndex());",
                                "reads, no-op")
                        .in("a read after a transfer"),
                explored(
                                "an echo from before the read confirms it",
                                "ReadQueue.java",
                                "sequence++;\n            rounds.add(",
                                "rounds.add(",
                                "reads, sequence")
                        .in("a read under a new leader"),
                scripted(
                        "a read index request of any follower needs no round",
                        "ReadConfirmation.java",
                        "counts && isQuorumWith(envelope.from())",
                        "counts",
                        "reads, follower"),
                scripted(
                        "a read index request of a learner needs no round",
                        "ReadConfirmation.java",
                        "isQuorumWith(envelope.from())",
                        "server.configuration().voters().size() <= 3",
                        "reads, follower"),
                scripted(
                        "a read index request of an earlier term needs no round",
                        "ReadConfirmation.java",
                        "request.term() == server.term()",
                        "request.term() <= server.term()",
                        "reads, follower"),
                scripted(
                        "a read index request from another disk needs no round",
                        "ReadConfirmation.java",
                        "peer.incarnation() == envelope.incarnation()",
                        "true",
                        "reads, follower"),
                scripted(
                        "a read index request of a forgetful member needs no round",
                        "ReadConfirmation.java",
                        "!peer.isForgetful()",
                        "true",
                        "reads, follower"),
                scripted(
                        "a read index request gets an index below the no-op",
                        "Leader.java",
                        "confirmation.request(request, Math.max(server.commitIndex(), noOpIndex));",
                        "confirmation.request(request, server.commitIndex());",
                        "reads, follower"),
                explored(
                                "a read index request serves the reads of a later one",
                                "FollowerReads.java",
                                "inFlight.element().nonce <= nonce",
                                "inFlight.element().nonce <= lastNonce",
                                "reads, follower")
                        .in("two overlapping reads"),
                explored(
                                "a read index request confirms the reads of others",
                                "ReadConfirmation.java",
                                "respond(envelope, index);",
                                "respond(envelope, index); peer.responded(envelope, server.now(), reads.sequence()); confirm();",
                                "reads, follower")
                        .in("two reads and a transfer"),
                simulated(
                        "a follower reads at its own commit index",
                        "FollowerReads.java",
                        "new Ready.ReadConfirmed(read, response.readIndex())",
                        "new Ready.ReadConfirmed(read, Math.min(server.commitIndex(), response.readIndex()))",
                        "reads, follower"),
                scripted(
                        "a lease is relied on for too long",
                        "ReadConfirmation.java",
                        "RELIED_ON_PERCENT = 90;",
                        "RELIED_ON_PERCENT = 900;",
                        "lease"),
                scripted(
                        "a lease counts from the response",
                        "PeerState.java",
                        "leasedSinceNanos = sent.sentNanos;",
                        "leasedSinceNanos = contactNanos;",
                        "lease"),
                scripted(
                        "a voter forgets what it promised",
                        "Voting.java",
                        "return promised && now < promisedUntilNanos;",
                        "return promised && now < 0;",
                        "lease"),
                scripted(
                        "a lease outlasts the handing over",
                        "ReadConfirmation.java",
                        "boolean wanted = server.config().leaseReads() && !transfer.everSentTimeoutNow();",
                        "boolean wanted = server.config().leaseReads();",
                        "lease"),
                scripted(
                        "a restart ends a promise",
                        "Server.java",
                        "if (config.leaseReads() && term > 0) {",
                        "if (config.leaseReads() && term < 0) {",
                        "lease"));
    }
}
