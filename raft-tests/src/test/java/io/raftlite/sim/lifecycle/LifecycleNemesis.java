package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.MILLI;
import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.Faults;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Injects the faults of a {@link LifecycleRun}: at random times, and in the moments after an election, a start or a request. */
final class LifecycleNemesis {
    enum Fault {
        CRASH,
        CRASH_AT_A_WRITE,
        /** A node is down for several operations. */
        ABSENCE,
        /** The nodes that have the data of a group go away, and all others come back. */
        SHIFT,
        STOP,
        PAUSE,
        SUSPENSION,
        CLOCK,
        CUT,
        ISOLATION,
        PARTITION,
        FIREWALL,
        RESET,
        SLOW_NETWORK,
        SLOW_DISK,
        STALLED_DISK,
        FULL_DISK,
        NO_DESCRIPTORS,
        FAILED_FSYNC,
        FAILED_WRITE
    }

    private final LifecycleRun run;
    private final Lots random;

    /** For each direction that is cut, when that ends. */
    private final Map<List<NodeId>, Long> cutUntilNanos = new HashMap<>();

    /** For each direction that is cut, since when it has been without a break. */
    private final Map<List<NodeId>, Long> cutSinceNanos = new HashMap<>();

    private long slowUntilNanos;

    /** The ends of the faults that may still last. */
    private final List<Long> endsNanos = new ArrayList<>();

    LifecycleNemesis(LifecycleRun run, Lots random) {
        this.run = run;
        this.random = random;
    }

    void start() {
        run.eventQueue().in(random.between(0, run.settings().faultPauseNanos()), () -> {
            if (run.hasFaults()) {
                inject(random.oneOf(installed()), null);
                start();
            }
        });
    }

    /** Sometimes injects a fault at a node that has just begun something. */
    void aimAt(LifecycleHost host) {
        if (run.hasFaults() && random.happens(run.settings().aimed() / 2)) {
            injectSoon(host, null);
        }
    }

    /**
     * Sometimes injects a fault at a copy that has just started, been elected or changed its members, or at the leader that it needs. The first election
     * of a log is a likelier target.
     */
    void aimAt(GroupCopy copy) {
        boolean founds = copy.status.isLeader() && copy.logId == 0;
        if (run.hasFaults() && random.happens(run.settings().aimed() * (founds ? 2.5 : 1))) {
            GroupCopy target = copy.group.copies.stream()
                    .filter(other -> !founds && other.runs() && other.status.isLeader() && random.happens(0.5))
                    .findFirst()
                    .orElse(copy);
            injectSoon(target.host, target);
        }
    }

    /** Often injects a fault at the leader of a group, or at the copy that gets a backup, during any step of the restore. */
    void aimAtRestore(GroupCopy receiver) {
        if (random.happens(2 * run.settings().aimed())) {
            GroupCopy target = receiver.group.copies.stream()
                    .filter(other -> other.runs() && other.status.isLeader() && random.happens(0.7))
                    .findFirst()
                    .orElse(receiver);
            run.eventQueue().in(random.between(0, 30) * roundNanos(), () -> inject(target.host, target));
        }
    }

    /** Lets a node miss what the others do for a time. */
    void detach(LifecycleHost host, long nanos) {
        if (random.happens(0.5)) {
            host.crash(nanos);
        } else {
            partition(List.of(host), nanos);
        }
    }

    private void injectSoon(LifecycleHost host, GroupCopy copy) {
        run.eventQueue()
                .in(random.between(0, random.oneOf(List.of(0L, 2L, 4L, 20L)) * roundNanos()), () -> inject(host, copy));
    }

    private long roundNanos() {
        Faults baseline = run.settings().baseline();
        return baseline.maxDelay().plus(baseline.maxFlush()).toNanos();
    }

    /** Returns whether no request between two nodes can have had a response since a time. */
    boolean areCutSince(NodeId one, NodeId other, long nanos) {
        return run.hasFaults()
                && Stream.of(List.of(one, other), List.of(other, one))
                        .anyMatch(direction -> cutSinceNanos.getOrDefault(direction, Long.MAX_VALUE) < nanos);
    }

    boolean isNetworkSlow() {
        return run.hasFaults() && now() < slowUntilNanos;
    }

    private long now() {
        return run.eventQueue().now();
    }

    private List<LifecycleHost> installed() {
        return run.hosts().stream().filter(LifecycleHost::isInstalled).toList();
    }

    /** @param aimedAt null for any copy of the node */
    private void inject(LifecycleHost host, GroupCopy aimedAt) {
        Fault fault = random.oneOf(run.settings().faults());
        GroupCopy copy = (aimedAt == null ? host.copies().stream() : Stream.of(aimedAt))
                .filter(own -> fault == Fault.SHIFT && isWorthShift(own))
                .findAny()
                .orElse(null);
        if (fault == Fault.SHIFT && copy == null) {
            return;
        }
        // With more faults at a time, a cluster would hardly ever have a majority, and no operation would get far.
        endsNanos.removeIf(end -> end <= now() || fault == Fault.SHIFT);
        if (!run.hasFaults() || !random.happens(Math.pow(0.5, endsNanos.size()))) {
            return;
        }
        boolean lasts = fault == Fault.ABSENCE || random.happens(run.settings().lasting());
        long nanos = Math.min(
                lasts ? random.between(5 * SECOND, 60 * SECOND) : random.between(0, 4 * SECOND),
                run.settings().faultsNanos() - now());
        endsNanos.add(now() + nanos);
        run.count("fault " + fault);
        inject(fault, host, copy, nanos);
    }

    /** @param copy only a shift needs one */
    void inject(Fault fault, LifecycleHost host, GroupCopy copy, long nanos) {
        host.note(() -> "gets the fault " + fault + " for " + nanos / MILLI + " ms");
        MemoryVolume volume = host.volume();
        switch (fault) {
            case CRASH, ABSENCE -> host.crash(nanos);
            case CRASH_AT_A_WRITE -> volume.crashAfter(random.between(0, 30), () -> host.crash(nanos));
            case SHIFT -> shift(copy, nanos);
            case STOP -> host.stop(nanos);
            case PAUSE -> host.pause(nanos);
            case SUSPENSION -> {
                long before = Math.max(run.eventQueue().now(), host.pausedUntilNanos());
                host.pause(nanos);
                // A machine that is asleep already loses only the time by which this extends its sleep.
                KitInternals.setBack(host.clock(), host.pausedUntilNanos() - before);
            }
            case CLOCK -> {
                host.clock().jump(random.between(0, 5 * SECOND));
                host.clock().drift(random.between(-50_000, 50_000));
            }
            case CUT -> cutSome(host, nanos);
            case ISOLATION -> partition(List.of(host), nanos);
            case PARTITION -> partition(List.of(host, random.oneOf(installed())), nanos);
            case FIREWALL -> block(host, nanos);
            case RESET -> installed().forEach(other -> reset(host, other));
            case SLOW_NETWORK -> slowNetwork(nanos);
            case SLOW_DISK -> {
                host.slowDisk(random.between(20, 400) * MILLI);
                undo(nanos, () -> host.slowDisk(0));
            }
            case STALLED_DISK -> host.stallDisk(Math.min(nanos, 12 * SECOND));
            case FULL_DISK -> {
                volume.fill(random.between(0, 20));
                undo(Math.min(nanos, 12 * SECOND), volume::free);
            }
            case NO_DESCRIPTORS -> {
                volume.exhaustDescriptors();
                undo(Math.min(nanos, 12 * SECOND), volume::free);
            }
            case FAILED_FSYNC -> volume.failSync(random.between(0, 10));
            case FAILED_WRITE -> volume.failWrite(random.between(0, 10));
        }
    }

    /**
     * Returns whether a shift is worth its outage: a majority of the founders would stay without the log of a copy, or that is a
     * second log. Other shifts are rare, because they also end the absence of those members.
     */
    private boolean isWorthShift(GroupCopy copy) {
        GroupHistory group = copy.group;
        List<NodeId> holders = holders(copy).stream().map(LifecycleHost::id).toList();
        long others = group.founders.stream()
                .filter(node -> !holders.contains(node) && (!group.isRunTime || group.committed.contains(node)))
                .count();
        boolean isSecondLog = copy.status.lastIndex() > 0 && copy.isFounder && copy.logId != group.firstLog();
        return !holders.isEmpty()
                && !group.isDeleted
                && (2 * others > group.founders.size() || isSecondLog || random.happens(0.03));
    }

    /** Returns the nodes that have entries of the log of a copy; for an empty copy, those of the first log. */
    private static List<LifecycleHost> holders(GroupCopy copy) {
        long logId = copy.status.lastIndex() == 0 ? copy.group.firstLog() : copy.logId;
        return copy.group.copies.stream()
                .filter(other -> other.isKept() && other.status.lastIndex() > 0 && other.logId == logId)
                .map(other -> other.host)
                .toList();
    }

    private void shift(GroupCopy copy, long nanos) {
        List<LifecycleHost> holders = holders(copy);
        cutUntilNanos.clear();
        cutSinceNanos.clear();
        run.network().heal();
        // Three election timeouts at least, so that the others can elect a leader.
        long awayNanos = nanos + 3 * run.settings().electionTimeout().toNanos();
        installed().stream().filter(other -> !holders.contains(other)).forEach(LifecycleHost::comeBack);
        if (random.happens(0.5)) {
            holders.forEach(holder -> holder.crash(awayNanos));
        } else {
            partition(holders, awayNanos);
        }
    }

    private void undo(long nanos, Runnable action) {
        run.eventQueue().in(nanos, action);
    }

    private void cutSome(LifecycleHost host, long nanos) {
        boolean isOneWay = random.happens(0.3);
        for (LifecycleHost other : installed()) {
            if (other != host && random.happens(0.5)) {
                host.note(() -> "is cut off from " + other.id());
                cut(host.id(), other.id(), nanos);
                if (!isOneWay) {
                    cut(other.id(), host.id(), nanos);
                }
            }
        }
    }

    void partition(List<LifecycleHost> apart, long nanos) {
        run.note(() -> apart.stream().map(LifecycleHost::id).toList() + " are cut off");
        for (LifecycleHost inside : apart) {
            for (LifecycleHost outside : run.hosts()) {
                if (!apart.contains(outside)) {
                    cut(inside.id(), outside.id(), nanos);
                    cut(outside.id(), inside.id(), nanos);
                }
            }
        }
    }

    /** Cuts the links between two sets of nodes until {@link #connect}. */
    void separate(List<LifecycleHost> some, List<LifecycleHost> others) {
        forEachDirection(some, others, (from, to) -> {
            run.note(() -> from + " loses its link to " + to);
            cutUntilNanos.put(List.of(from, to), Long.MAX_VALUE);
            run.network().cut(from, to);
        });
    }

    void connect(List<LifecycleHost> some, List<LifecycleHost> others) {
        forEachDirection(some, others, (from, to) -> {
            run.note(() -> from + " has its link to " + to + " again");
            cutUntilNanos.remove(List.of(from, to));
            run.network().heal(from, to);
            run.reachability().disturb(from, to, 0);
        });
    }

    private static void forEachDirection(
            List<LifecycleHost> some, List<LifecycleHost> others, BiConsumer<NodeId, NodeId> action) {
        for (LifecycleHost one : some) {
            for (LifecycleHost other : others) {
                action.accept(one.id(), other.id());
                action.accept(other.id(), one.id());
            }
        }
    }

    private void cut(NodeId from, NodeId to, long nanos) {
        cutUntilNanos.merge(List.of(from, to), now() + nanos, Math::max);
        cutSinceNanos.putIfAbsent(List.of(from, to), now());
        run.network().cut(from, to);
        run.reachability().disturb(from, to, nanos);
        undo(nanos, () -> {
            if (cutUntilNanos.remove(List.of(from, to), now())) {
                cutSinceNanos.remove(List.of(from, to));
                run.network().heal(from, to);
            }
        });
    }

    /** Lets a node refuse the new connections of some others, or these refuse its connections. */
    private void block(LifecycleHost host, long nanos) {
        boolean isInbound = random.happens(0.7);
        for (LifecycleHost other : installed()) {
            if (other != host && random.happens(0.8)) {
                LifecycleHost opener = isInbound ? other : host;
                LifecycleHost acceptor = isInbound ? host : other;
                opener.note(() -> "can open no connections to " + acceptor.id());
                run.sockets().block(opener.id(), acceptor.id(), random.happens(0.5));
                run.reachability().disturb(opener.id(), acceptor.id(), nanos);
                reset(opener, acceptor);
                undo(nanos, () -> run.sockets().unblock(opener.id(), acceptor.id()));
            }
        }
    }

    private void reset(LifecycleHost opener, LifecycleHost acceptor) {
        // The connection ends only after some more bytes.
        run.reachability()
                .disturb(
                        opener.id(),
                        acceptor.id(),
                        2 * run.settings().electionTimeout().toNanos());
        for (SimSocket socket : run.sockets().opened(opener.id(), acceptor.id())) {
            (random.happens(0.5) ? socket : socket.peer()).resetAfter(random.between(0, 200), random.happens(0.3));
        }
    }

    private void slowNetwork(long nanos) {
        Faults baseline = run.settings().baseline();
        slowUntilNanos = Math.max(slowUntilNanos, now() + nanos);
        run.hosts().forEach(host -> run.reachability().disturb(host.id(), nanos));
        KitInternals.setFaults(
                run.network(),
                baseline.withDelay(Duration.ofMillis(5), Duration.ofMillis(random.between(10, 250)))
                        .withNetwork(0.02, 0, 0));
        undo(nanos, () -> {
            if (!isNetworkSlow()) {
                KitInternals.setFaults(run.network(), baseline);
            }
        });
    }
}
