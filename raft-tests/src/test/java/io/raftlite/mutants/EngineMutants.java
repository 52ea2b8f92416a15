package io.raftlite.mutants;

import static io.raftlite.mutants.Mutant.inEngine;

import java.util.List;

/** Faults in the shared log, the rounds, forwarding, admission and links. */
final class EngineMutants {
    private EngineMutants() {}

    static List<Mutant> all() {
        return List.of(
                inEngine(
                        "the shared log acknowledges without an fsync",
                        "node/storage/SharedLog.java",
                        "writer.sync();",
                        "writer.beginSync();",
                        "durability"),
                inEngine(
                        "a checkpoint leaves a segment without an fsync",
                        "node/storage/SegmentWrite.java",
                        "file.fsync();",
                        "",
                        "durability"),
                inEngine(
                        "a checkpoint drops the records that came during it",
                        "node/storage/SharedLog.java",
                        "&& drop(upTo)",
                        "&& drop(durable)",
                        "durability"),
                new Mutant(
                        "a group reuses a segment under a checkpoint",
                        "node/storage/LogWriter.java",
                        "spares.delete(oldest);",
                        "spares.reuse(oldest);",
                        "durability",
                        Mutant.Finder.DISK_RACES,
                        ""),
                inEngine(
                        "a checkpoint that has failed drops its records",
                        "node/storage/SharedLog.java",
                        "if (failures.isEmpty() && !groups.failure().isDone() && drop(",
                        "if (!groups.failure().isDone() && drop(",
                        "durability"),
                new Mutant(
                        "a restart brings a truncated configuration back",
                        "node/storage/LogRecovery.java",
                        "configurations.tailMap(body.truncateFrom(), true).clear();",
                        "",
                        "durability",
                        Mutant.Finder.STORAGE_CONTRACT,
                        ""),
                inEngine(
                        "a group starts without its records in the shared log",
                        "node/storage/GroupsDirectory.java",
                        "checkpoint(group);\n            if (found.isEmpty()) {",
                        "if (found.isEmpty()) {",
                        "durability"),
                inEngine(
                        "a failed fsync halts only its own group",
                        "node/storage/FileDisk.java",
                        "onFailedSync.accept(failure);",
                        "",
                        "halt after a failed fsync"),
                inEngine(
                        "a cleanup on a full disk halts the group",
                        "node/storage/FileDisk.java",
                        "            delete(name);",
                        "            Files.deleteIfExists(directory.resolve(name));",
                        "a full disk is waited out"),
                inEngine(
                        "a new directory needs no fsync of its parent on a full disk",
                        "node/storage/DataDirectory.java",
                        "DiskSpace.indicatesFull(closed)",
                        "false",
                        "durability"),
                inEngine(
                        "input does not wake an idle loop",
                        "node/engine/GroupScheduler.java",
                        "if (wasIdle) {",
                        "if (wasIdle && slot.timerNanos == NEVER) {",
                        "rounds"),
                inEngine(
                        "a round that is cut short forgets its groups",
                        "node/engine/GroupScheduler.java",
                        "isIdle = ready.isEmpty() && round.isEmpty();",
                        "isIdle = ready.isEmpty();",
                        "rounds"),
                inEngine(
                        "an earlier deadline does not move the alarm",
                        "node/engine/GroupScheduler.java",
                        "deadline < slot.timerNanos ||",
                        "slot.timerNanos == NEVER ||",
                        "rounds"),
                inEngine(
                        "a command without a number is forwarded again",
                        "node/calls/PendingCall.java",
                        "call.isRepeatable() ? Optional.empty() : Optional.of(reason)",
                        "Optional.empty()",
                        "exactly once"),
                inEngine(
                        "a forwarded command gets a new number at each attempt",
                        "node/calls/PendingCall.java",
                        "isOnce && session == null",
                        "isOnce",
                        "exactly once"),
                inEngine(
                        "a call that was sent counts as unsent",
                        "http/PeerCall.java",
                        "mayBeExecuted && before == State.SENT",
                        "false",
                        "exactly once"),
                inEngine(
                        "a timeout hides an unknown outcome",
                        "node/calls/PendingCall.java",
                        "if (!unknownOutcome.isEmpty() || !isWaiting) {",
                        "if (false) {",
                        "a refused command has no effect"),
                inEngine(
                        "admission ignores the disk of the sender",
                        "http/admission/AdmissionCheck.java",
                        "peer == null ? WireHeaders.UNBOUND : peer.incarnation()",
                        "WireHeaders.UNBOUND",
                        "incarnations"),
                inEngine(
                                "empty nodes found a group beside its data",
                                "bootstrap/BootstrapGuard.java",
                                "return decision.action() == Reason.Action.BOOTSTRAP ||",
                                "return !awaitsResponses() ||",
                                "one log")
                        .and(
                                "bootstrap/MemberBootstrap.java",
                                "if (now.marksWiped() && !isWiped) {",
                                "if (now.marksWiped() && isWiped) {"),
                inEngine(
                        "the start of a split frame is lost",
                        "http/codec/LinkReader.java",
                        "size = end - at;",
                        "size = at > 0 ? 0 : end;",
                        "link framing"),
                inEngine(
                        "a short write drops the rest of a response",
                        "http/link/InboundLink.java",
                        "out.consumed(bytes.position());",
                        "out.consumed(bytes.limit());",
                        "link framing"),
                inEngine(
                        "two groups share the number of a channel",
                        "http/link/OutboundLink.java",
                        "channels.put(++lastNumber, channel);",
                        "channels.put(lastNumber = 1, channel);",
                        "link framing"),
                inEngine(
                        "a round writes more than a socket takes",
                        "http/link/OutboundLink.java",
                        "unread > windowBytes && !mayBlock",
                        "false",
                        "a round never blocks"),
                inEngine(
                        "an unresponsive node wakes no group",
                        "http/link/Timeouts.java",
                        "return silentNanos >= election.toNanos() &&",
                        "return false &&",
                        "quiescence"),
                inEngine(
                        "the links of quiescent groups are checked rarely",
                        "http/link/Timeouts.java",
                        "isMonitored ? election.toNanos() / 5 :",
                        "isMonitored ? election.toNanos() * 4 / 5 :",
                        "quiescence"));
    }
}
