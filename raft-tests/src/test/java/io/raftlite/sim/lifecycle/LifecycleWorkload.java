package io.raftlite.sim.lifecycle;

import io.raftlite.RaftException;
import io.raftlite.node.RaftNode;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimJvm;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The clients of a {@link LifecycleRun}. They write and read, and repeat writes that have an idempotency key or a session. */
final class LifecycleWorkload {
    private static final int RECENT_WRITES = 6;

    private record Write(long number, Origin origin) {}

    private final LifecycleRun run;
    private final Lots random;
    private final Map<GroupHistory, Long> sessions = new HashMap<>();
    private final Map<GroupHistory, List<Write>> repeatable = new HashMap<>();
    private long written;

    LifecycleWorkload(LifecycleRun run, Lots random) {
        this.run = run;
        this.random = random;
    }

    /** Writes or reads at any copy that runs, also at those of deleted groups, until the faults end. */
    void start() {
        if (!run.hasFaults()) {
            return;
        }
        List<GroupCopy> copies = runningCopies();
        if (!copies.isEmpty() && random.happens(0.8)) {
            use(random.oneOf(copies));
        } else if (!copies.isEmpty()) {
            read(random.oneOf(copies));
        }
        run.eventQueue().in(random.between(0, run.settings().writePauseNanos()), this::start);
    }

    List<GroupCopy> runningCopies() {
        return run.hosts().stream()
                .flatMap(host -> host.copies().stream())
                .filter(copy -> copy.runs() && !copy.group.name.equals(Catalog.NAME))
                .toList();
    }

    /** Clients wait for a leader, so its first commands follow its election at once. */
    void elected(GroupCopy leader) {
        if (run.hasFaults() && !leader.group.name.equals(Catalog.NAME) && random.happens(0.7)) {
            run.eventQueue().in(0, () -> {
                if (leader.runs()) {
                    var _ = write(leader, false);
                }
            });
        }
    }

    /** Sends a new write, with or without an identification, or repeats one. */
    void use(GroupCopy copy) {
        double identified = run.settings().disasters().identified();
        if (identified == 0 || !isInFirstLog(copy) || !random.happens(identified)) {
            var _ = write(copy, random.happens(0.3));
        } else if (random.happens(0.25)) {
            repeat(copy);
        } else {
            identify(copy);
        }
    }

    /** The id of a session is an index, so in a second log it may be that of another client. */
    private static boolean isInFirstLog(GroupCopy copy) {
        return copy.logId != 0 && copy.logId == copy.group.firstLog();
    }

    private void identify(GroupCopy copy) {
        RaftNode node = copy.node;
        Long session = sessions.get(copy.group);
        boolean hasKey = random.happens(0.5);
        if (!hasKey && session == null) {
            var _ = call(copy, node::register, opened -> sessions.put(copy.group, opened.index()));
            return;
        }
        long number = ++written;
        sendRepeatable(
                copy,
                new Write(number, hasKey ? new Origin.Keyed("k" + number) : new Origin.InSession(session, number, 0)));
    }

    /** Sends a new write with an idempotency key. */
    void writeWithKey(GroupCopy copy) {
        if (isInFirstLog(copy)) {
            long number = ++written;
            sendRepeatable(copy, new Write(number, new Origin.Keyed("k" + number)));
        }
    }

    private void sendRepeatable(GroupCopy copy, Write write) {
        List<Write> recent = repeatable.computeIfAbsent(copy.group, none -> new ArrayList<>());
        recent.add(write);
        if (recent.size() > RECENT_WRITES) {
            recent.remove(random.oneOf(recent));
        }
        send(copy, write);
    }

    /** Sends an earlier write of a group again, whatever its outcome was. */
    void repeat(GroupCopy copy) {
        List<Write> recent = repeatable.getOrDefault(copy.group, List.of());
        if (!recent.isEmpty() && copy.runs() && isInFirstLog(copy)) {
            Write write = random.oneOf(recent);
            run.note(() -> copy + " gets " + write + " again");
            send(copy, write);
        }
    }

    /** Sends the writes with a key that a group has saved in a backup to a group that has begun with that backup. */
    void repeatInherited(GroupHistory source, NumberList.Summary state, BackupHeader backup, GroupCopy copy) {
        Calls calls = copy.node.served().calls();
        for (Write write : repeatable.getOrDefault(source, List.of())) {
            if (write.origin instanceof Origin.Keyed && run.checker().data().inherits(state, backup, write.number)) {
                run.note(() -> copy + " gets " + write + " of its backup");
                run.count(LifecycleSituation.WRITE_OF_A_BACKUP_REPEATED, true);
                var _ = call(copy, () -> calls.submit(NumberList.command(write.number), write.origin), applied -> {});
            }
        }
    }

    private void send(GroupCopy copy, Write write) {
        Calls calls = copy.node.served().calls();
        Supplier<CompletableFuture<Applied>> submit = () -> calls.submit(NumberList.command(write.number), write.origin)
                .whenComplete((applied, failure) -> {
                    if (failure != null && Calls.reason(failure) instanceof RaftException.Rejected refusal) {
                        run.count(LifecycleSituation.WRITE_FROM_BEFORE_A_RESTORE_REFUSED, refusal.isBeforeRestore());
                        if (write.origin instanceof Origin.InSession own
                                && refusal.reason() == RaftException.Rejected.Reason.SESSION_EXPIRED) {
                            sessions.remove(copy.group, own.session());
                        }
                    }
                });
        var _ = call(copy, submit, acknowledgement(copy, write.number));
    }

    /**
     * Returns a future that completes with whether a new write was acknowledged.
     *
     * @param isOfProgram whether it is a call of the node's program, which retries, or that of an HTTP request
     */
    CompletableFuture<Boolean> write(GroupCopy copy, boolean isOfProgram) {
        long number = ++written;
        RaftNode node = copy.node;
        ByteBuffer command = NumberList.command(number);
        return call(
                copy,
                () -> isOfProgram ? node.submit(command) : node.served().calls().submit(command),
                acknowledgement(copy, number));
    }

    /** Sends a write to each copy of a node. */
    void writeAt(LifecycleHost host) {
        runningCopies().stream().filter(copy -> copy.host == host).forEach(copy -> {
            var _ = write(copy, false);
        });
    }

    /** Reads whatever state a copy has. */
    void readStale(GroupCopy copy) {
        Calls calls = copy.node.served().calls();
        Runnable check = run.checker().oldCopies().serves(copy);
        var _ = call(copy, () -> calls.read(NumberList.command(0), Consistency.STALE, 0), applied -> check.run());
    }

    /** Sends a new write that needs a version. */
    void writeOfVersion(GroupCopy copy, int version) {
        long number = ++written;
        Calls calls = copy.node.served().calls();
        var _ = call(copy, () -> calls.submit(NumberList.command(number, version)), acknowledgement(copy, number));
    }

    private Consumer<Applied> acknowledgement(GroupCopy copy, long number) {
        Consumer<Applied> check = run.checker().writes(copy, number);
        boolean isPlain = run.settings().isPlain();
        return applied -> {
            run.note(() -> copy + " acknowledges " + number + " at index " + applied.index());
            run.count(LifecycleSituation.WRITE_DURING_FAULTS, run.hasFaults());
            run.count(LifecycleSituation.RESULT_REPLAYED, applied.replayed());
            run.count(LifecycleSituation.PLAIN_NODE_WRITTEN, isPlain);
            run.count(LifecycleSituation.FIXED_GROUP_WRITTEN, !isPlain && !copy.group.isRunTime);
            check.accept(applied);
        };
    }

    void read(GroupCopy copy) {
        RaftNode node = copy.node;
        Consumer<NumberList.Summary> check = run.checker().data().reads(copy);
        var _ = call(copy, () -> node.served().calls().read(NumberList.command(0)), applied -> {
            run.count(LifecycleSituation.READ, true);
            check.accept(NumberList.Summary.of(applied.result()));
        });
    }

    private CompletableFuture<Boolean> call(
            GroupCopy copy, Supplier<CompletableFuture<Applied>> call, Consumer<Applied> check) {
        CompletableFuture<Boolean> isDone = new CompletableFuture<>();
        SimJvm jvm = copy.host.jvm();
        jvm.enterIn(0, () -> {
            var _ = call.get().whenComplete((applied, failure) -> {
                if (failure == null && !jvm.hasEnded()) {
                    // Check in an event of its own, because a future would swallow the violation.
                    run.eventQueue().in(0, () -> check.accept(applied));
                }
                isDone.complete(failure == null);
            });
        });
        return isDone;
    }
}
