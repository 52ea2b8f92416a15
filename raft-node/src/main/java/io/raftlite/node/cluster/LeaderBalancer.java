package io.raftlite.node.cluster;

import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.Stall;
import io.raftlite.Status;
import io.raftlite.common.Durations;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.engine.LeaderPin;
import io.raftlite.node.group.RunningGroup;
import io.raftlite.node.host.LeadershipBackOff;
import io.raftlite.node.host.LeadershipDrain;
import io.raftlite.node.host.NodeHost;
import io.raftlite.node.threads.SerialTask;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets this node lead its share of the groups: it takes over one after the other from the node that leads most of those
 * that it serves itself, until the difference is at most one. So all nodes lead some at the start, and one that comes back
 * gets its share again.
 *
 * <p>A node takes, and never gives: only it knows whether it is ready, and whether it is meant to lead. It leaves a group
 * with a {@link LeaderPin} where it is.
 */
final class LeaderBalancer implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(LeaderBalancer.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SLOW_COMMAND_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_DOUBLINGS = 10;
    private static final int MAX_PROBED_GROUPS = 8;

    private final Collection<RunningGroup> groups;
    private final LeadershipDrain drain;
    private final LeadershipBackOff backOff;
    private final String name;
    private final SerialTask task;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /** How many attempts in a row have failed, and when the next one may begin. */
    private volatile int failures;

    private volatile long nextNanos = System.nanoTime();

    /** @param groups a view of those that were started here */
    LeaderBalancer(NodeHost host, Collection<RunningGroup> groups) {
        this.groups = groups;
        this.drain = host.drain();
        this.backOff = host.leadershipBackOff();
        this.name = host.config().name();
        boolean mayLead = host.config().settings().priority() == RaftConfig.MAX_PRIORITY;
        this.task = host.checks().add(name + " [LEADER] the spread of leaders", () -> mayLead, this::balance);
    }

    /** Delays balancing when a group starts: more may follow, so the fair share is unknown, and the node is busy. */
    void postpone() {
        nextNanos = System.nanoTime() + PAUSE_NANOS;
    }

    private synchronized void balance() {
        long now = System.nanoTime();
        if (!backOff.isOver(now)) {
            long led = groups.stream().filter(group -> status(group).isLeader()).count();
            backOff.settle(led, now)
                    .ifPresent(wait -> logger.warn(
                            "{} [LEADER] has lost its leaderships again, and takes none back for {}; look for pauses of its process or network",
                            name,
                            Durations.format(wait)));
        } else if (!task.isEnded() && last.isDone() && now - nextNanos >= 0) {
            next().filter(group -> drain.takesLeadership()).ifPresent(this::take);
        }
    }

    private static Status status(RunningGroup group) {
        return group.engine().monitor().published();
    }

    private static boolean isServed(RunningGroup group) {
        return group.obstacle().isEmpty() && !status(group).leader().isNone();
    }

    /** Returns whether this node could lead a group: it has all that it knows to be committed, has not stalled, and knows of no pin. */
    private static boolean canLead(RunningGroup group) {
        Status status = status(group);
        return status.configuration().isVoter(status.self())
                && group.engine().stalls().isEmpty()
                && !group.engine().pin().holds(status)
                && !group.engine().pin().mayArrive()
                && status.appliedIndex() == status.commitIndex();
    }

    private static boolean isMachineIdle(RunningGroup group) {
        return group.engine().runner().thread() == null;
    }

    /** Returns the group that this node should lead next. */
    private Optional<RunningGroup> next() {
        List<RunningGroup> served =
                groups.stream().filter(LeaderBalancer::isServed).toList();
        Map<NodeId, Integer> led = new HashMap<>();
        // A slow query soon makes its group unready here, but its leader still leads it.
        groups.stream()
                .filter(group -> isServed(group) || hasSlowMachine(group))
                .forEach(group -> led.merge(status(group).leader(), 1, Integer::sum));
        return served.stream()
                .filter(group -> count(led, status(group).leader())
                                - count(led, status(group).self())
                        > 1)
                .filter(LeaderBalancer::canLead)
                .max(Comparator.<RunningGroup>comparingInt(
                                group -> count(led, status(group).leader()))
                        .thenComparing(LeaderBalancer::isMachineIdle));
    }

    private static int count(Map<NodeId, Integer> led, NodeId node) {
        return led.getOrDefault(node, 0);
    }

    /** Requests a group's leadership. Commands wait during an attempt, so failures back off exponentially. */
    private void take(RunningGroup group) {
        Status status = status(group);
        Optional<LeadershipDrain.Peer> leader = group.address(status.leader()).flatMap(drain::ask);
        if (leader.isEmpty()) {
            postpone();
            return;
        }
        if (leader.get().pinned().contains(group.config().group().name())) {
            group.engine().pin().set(status);
            task.wake();
            return;
        }
        last = isCurrentWithLeaderOf(group).thenCompose(isCurrent -> {
            if (isCurrent) {
                return requestTransfer(group, status);
            }
            postpone();
            return CompletableFuture.completedFuture(failures);
        });
        // Continue at once: a restarted node may have hundreds of groups to take.
        var _ = last.thenRun(task::wake);
    }

    /**
     * Returns whether this node is current in a group, and in a sample of the other active groups of its leader. A transfer may
     * append an entry, which would wait behind theirs on the shared link. A slow state machine says nothing about that link.
     */
    private CompletableFuture<Boolean> isCurrentWithLeaderOf(RunningGroup group) {
        NodeId leader = status(group).leader();
        // A group that is far behind is not ready, so the sample would miss it.
        if (groups.stream().anyMatch(other -> awaitsEntriesOf(leader, other))) {
            return CompletableFuture.completedFuture(false);
        }
        return groups.stream()
                .filter(other -> !other.equals(group) && isServed(other))
                .filter(other -> {
                    Status status = status(other);
                    return status.leader().equals(leader) && !status.asleep() && !hasSlowMachine(other);
                })
                .limit(MAX_PROBED_GROUPS)
                .map(LeaderBalancer::isCurrent)
                .reduce(isCurrent(group), (one, other) -> one.thenCombine(other, Boolean::logicalAnd));
    }

    /** Returns whether a group waits long for entries. A snapshot has a connection of its own. */
    private static boolean awaitsEntriesOf(NodeId leader, RunningGroup group) {
        Set<Stall> stalls = group.engine().stalls();
        return status(group).leader().equals(leader)
                && stalls.contains(Stall.COMMIT)
                && !stalls.contains(Stall.SNAPSHOT);
    }

    /** Returns whether a group's reads wait for a slow command. Being busy is not enough: so is a group that catches up. */
    private static boolean hasSlowMachine(RunningGroup group) {
        return group.engine().runner().busyNanos() >= SLOW_COMMAND_NANOS;
    }

    /**
     * Returns whether this node applies within an election timeout all that the leader has committed. A follower that is still
     * receiving the log does not know how much it lacks.
     */
    private static CompletableFuture<Boolean> isCurrent(RunningGroup group) {
        long begunNanos = System.nanoTime();
        long timeoutNanos = group.config().electionTimeout().toNanos();
        return group.engine()
                .readNothing()
                .handle((read, failure) -> failure == null && System.nanoTime() - begunNanos < timeoutNanos);
    }

    private CompletableFuture<Integer> requestTransfer(RunningGroup group, Status status) {
        return group.parts()
                .callContext()
                .requestTransfer(status, status.self())
                .handle((applied, failure) -> {
                    failures = failure == null ? 0 : Math.min(failures + 1, MAX_DOUBLINGS);
                    if (failure != null) {
                        nextNanos = System.nanoTime() + (PAUSE_NANOS << failures);
                        logger.info(
                                "{} [LEADER] could not take over its share: {}",
                                group.config().name(),
                                Calls.reason(failure).getMessage());
                    }
                    return failures;
                });
    }

    @Override
    public synchronized void close() {
        task.end();
    }
}
