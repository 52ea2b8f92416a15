package io.raftlite.mutants;

import java.util.List;

/** Faults in the client, and in the leases and subscriptions of a node; chosen without knowing the checks. */
final class ClientMutants {
    private static final String ONCE = "a write is done once, and \"nothing was done\" is true";
    private static final String ORDER = "without a fault, the writes of a thread keep their order";
    private static final String HELD = "nothing is held after its lease has expired";
    private static final String TOKENS = "the tokens of a lock rise";
    private static final String EXCLUDES = "a reader and a writer exclude each other";
    private static final String QUEUES = "a queue empties when its users are gone";
    private static final String PARTS = "a part has one owner at a time, and always gets one again";
    private static final String WATCHES = "a watch gets each change once, and caches converge";
    private static final String LEASES = "no default lease is lost while a majority works";
    private static final String TIME = "calls recover, and end by their timeout";
    private static final String BOUNDED = "the requests of a client are bounded";
    private static final String QUIET = "a client that has released everything falls quiet";

    /** The activities that hold leases. */
    private static final String HOLDERS = "keep|lock|rival|lease|elect|share";

    private ClientMutants() {}

    static List<Mutant> all() {
        return List.of(
                fault(
                                "a close after a lost response says that nothing was done",
                                "client/calls/LeaderRequest.java",
                                "unknownReason.isEmpty() || error instanceof No",
                                "unknownReason.isEmpty() || error instanceof No || error instanceof Unavailable",
                                ONCE)
                        .in("7+second"),
                fault(
                        "the batches of a broken stream count as not sent",
                        "client/batch/BatchStream.java",
                        "new HttpFailure(cause, true)",
                        "new HttpFailure(cause, cause instanceof InterruptedIOException)",
                        ONCE),
                fault(
                        "a write with an unknown outcome is queued again in its session",
                        "client/calls/SessionWriter.java",
                        "isExpired && cause instanceof Refused;",
                        "(isExpired && cause instanceof Refused) || cause instanceof OutcomeUnknown;",
                        ONCE),
                fault(
                                "writes leave a session that may have expired",
                                "client/calls/SessionPool.java",
                                " || !current.isConfirmed(nowNanos)",
                                "",
                                ORDER)
                        .in("30+flood,flood"),
                fault(
                                "a renewal counts from its response",
                                "client/leases/LeaseRenewer.java",
                                "lease.renewed(begun);\n",
                                "lease.renewed(now);\n",
                                HELD)
                        .in("5," + HOLDERS),
                fault(
                        "a lease is alive until the timer reports its loss",
                        "client/leases/LeaseUser.java",
                        "state.isAlive(System.nanoTime())",
                        "state.isOpen()",
                        HELD),
                fault(
                                "a lease ends as late as in the cluster",
                                "client/leases/LeaseState.java",
                                " - Math.min(ttlNanos / MARGIN_PART, MAX_MARGIN.toNanos());",
                                ";",
                                HELD)
                        .in("1,ALL_ENDPOINTS,CUT_CLIENT,leader,keep|lock|rival"),
                fault(
                        "a lease is alive until the cluster refuses a renewal",
                        "client/leases/LeaseState.java",
                        "boolean isPast = nowNanos - endNanos >= 0;",
                        "boolean isPast = !isOpen && nowNanos - endNanos >= 0;",
                        HELD),
                fault(
                                "a late renewal brings a lost lease back",
                                "client/leases/LeaseState.java",
                                "wasSeenOver |= isOpen && isPast;",
                                "",
                                HELD)
                        .in("11," + HOLDERS),
                fault(
                                "a renewal is acknowledged before it is committed",
                                "node/store/RenewalCollector.java",
                                "var _ = CompletableFuture.completedFuture(LeaseCommand.renew(batch.leases))",
                                "batch.result.complete(new Applied(new io.raftlite.node.kv.Reply("
                                        + "io.raftlite.node.kv.Reply.Outcome.OK, \"\", 0).encode(), 0, 0));"
                                        + " var _ = CompletableFuture.completedFuture(LeaseCommand.renew(batch.leases))",
                                HELD)
                        .in("10"),
                fault(
                        "leases expire by the clock of a node, not by the time in the log",
                        "node/kv/KeyValueMachine.java",
                        "nowMillis = timeMillis;",
                        "timeMillis = System.nanoTime() / 1_000_000; nowMillis = timeMillis;",
                        HELD),
                fault(
                        "the tokens of a lock are counted in the memory of a process",
                        "client/recipes/Lock.java",
                        "return new Lock(call, lease, place, token);",
                        "return new Lock(call, lease, place, (Integer) System.getProperties()"
                                + ".merge(call.name, 1, (last, one) -> (Integer) last + 1));",
                        TOKENS),
                fault(
                        "a renewal joins an entry that was submitted already",
                        "node/store/RenewalCollector.java",
                        "open = batch.equals(open) ? null : open;",
                        "batch.result.whenComplete((done, failed) -> { synchronized (this) {"
                                + " open = batch.equals(open) ? null : open; } });",
                        HELD),
                fault(
                        "a repeated request for a lock takes itself for the first",
                        "client/Place.java",
                        "joined == Joined.ALONE &&",
                        "joined != Joined.BEHIND_A_KEY &&",
                        TOKENS),
                fault(
                        "a waiter is told that it is the first when the one before it gives up",
                        "node/store/LockWaits.java",
                        "Reply rank = Reply.decode(store.query(wait.query.duplicate()));",
                        "Reply rank = new Reply(Reply.Outcome.OK, \"\", 0);",
                        TOKENS),
                fault("a reader sees no writer", "node/kv/LockQueue.java", "mayFollowWriter() ? 1 : 0", "0", EXCLUDES),
                fault(
                        "a writer waits for later readers, and not for earlier ones",
                        "client/recipes/Permit.java",
                        "holder.compareTo(own) < 0",
                        "holder.compareTo(own) > 0",
                        EXCLUDES),
                fault(
                                "each attempt to take a place has a new idempotency key",
                                "client/calls/PersistentSender.java",
                                "leader.sendEvenIfClosed(request)",
                                "leader.sendEvenIfClosed(request.isKeyed() ? ClientRequest.transaction("
                                        + "io.raftlite.protocol.StoreTransaction.decode(request.frame().bytes())).keyed() : request)",
                                QUEUES)
                        .in("25+flood"),
                fault(
                        "a place whose result is lost stays in its queue",
                        "client/leases/PlaceRequests.java",
                        "isResultLost && !endsWithLease ?",
                        "false ?",
                        QUEUES),
                fault(
                        "of the leases that end at the same time, only one expires",
                        "node/kv/Leases.java",
                        ".thenComparingLong(Lease::id)",
                        "",
                        QUEUES),
                fault(
                        "the progress of a stream moves a watch that the node has not added yet",
                        "client/watches/WatchStream.java",
                        "feed == null || unconfirmed.contains(number)",
                        "feed == null",
                        WATCHES),
                fault(
                        "a change that the first read has seen is reported again",
                        "client/watches/WatchedKeys.java",
                        "last.version >= index",
                        "last.version > index",
                        WATCHES),
                fault(
                        "the read after a gap reports no deletions",
                        "client/watches/WatchedKeys.java",
                        "known.keySet().stream()",
                        "found.keySet().stream()",
                        WATCHES),
                fault(
                                "the history hides the gap that a snapshot leaves",
                                "node/store/ChangeHistory.java",
                                "new Page(index, budget.nextPage()",
                                "new Page(lastChange, budget.nextPage()",
                                WATCHES)
                        .in("19"),
                fault(
                        "a resumed watch skips what was published while it was away",
                        "node/store/Watches.java",
                        "fallBehind(watcher, from);",
                        "fallBehind(watcher, Math.max(from, publishedIndex));",
                        WATCHES),
                fault(
                                "a renewal is hedged only once",
                                "client/leases/LeaseRequests.java",
                                "hedge(deadline, delay, Durations.min(backoff.multipliedBy(2), MAX_ATTEMPT), ended, send);",
                                "",
                                LEASES)
                        .in("76+second"),
                fault(
                        "no session is opened after one could not be opened",
                        "client/calls/SessionWriter.java",
                        "isOpening = false;",
                        "isOpening = reason != null;",
                        TIME),
                fault(
                        "the last attempt of a call ignores the time that is left",
                        "client/http/ClientRequest.java",
                        "isOnce() ? left : Durations.min(left, usual)",
                        "isOnce() ? left : usual",
                        TIME),
                fault(
                                "the pause between rounds of attempts is in the wrong unit",
                                "client/calls/LeaderRequest.java",
                                "later(TimeUnit.MILLISECONDS.toNanos(millis),",
                                "later(millis,",
                                BOUNDED)
                        .in("1,ALL_ENDPOINTS,OUTAGE,leader,read"),
                fault(
                                "a closed client repeats its releases every few seconds",
                                "client/calls/LeaderCaller.java",
                                "connections().onLastRequestEnded();",
                                "connections().onLastRequestEnded();"
                                        + " connections().later(5_000_000_000L, () -> { var _ = sendEvenIfClosed(request); });",
                                BOUNDED)
                        .in("386+parts"),
                fault(
                                "a part is released before its task has ended",
                                "client/recipes/OwnedPart.java",
                                "term.stop();",
                                "term.stop();\n            var _ = place.closeAsync();",
                                PARTS)
                        .in("6+parts,visit"),
                fault(
                                "an instance goes by a view that lacks its own requests",
                                "client/recipes/DivisionMember.java",
                                "Assignment.withOwnSteps(view.holders(work.parts), id, asked.keySet())",
                                "view.holders(work.parts)",
                                BOUNDED)
                        .in("17995490510406+parts"),
                fault(
                                "instances with different numbers of parts work together",
                                "client/recipes/DivisionView.java",
                                "older.parts != parts",
                                "older.parts == 0",
                                PARTS)
                        .in("1+parts"),
                fault(
                                "an instance that has lost its lease does not join again",
                                "client/recipes/DivisionMember.java",
                                "onLeft.run();",
                                "",
                                PARTS)
                        .in("1+parts,ALL_ENDPOINTS,CUT_CLIENT,leader,none"),
                fault(
                        "a wait for a permit leaves its watch open if that begins late",
                        "client/recipes/Permit.java",
                        "var _ = watch.thenAccept(Watch::close);",
                        "if (watch.isDone()) { var _ = watch.thenAccept(Watch::close); }",
                        QUIET),
                fault(
                                "a registration keeps the new lease of a failed write",
                                "client/recipes/Registration.java",
                                "if (!isOwner) {",
                                "if (!isOwner && isDropped) {",
                                QUIET)
                        .in("57,register|update"));
    }

    private static Mutant fault(String name, String file, String old, String replacement, String breaks) {
        return new Mutant(name, file, old, replacement, breaks, Mutant.Finder.CLIENT, "");
    }
}
