package io.raftlite.node.cluster;

import io.raftlite.common.FutureCopies;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.group.RunningGroup;
import io.raftlite.node.group.Shutdown;
import io.raftlite.node.host.NodeHost;
import io.raftlite.node.storage.DamagedDataException;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.protocol.ConditionCode;
import io.raftlite.protocol.StatusResponse.Condition;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The groups that were started on one host, by name. Thread-safe. */
public final class HostedGroups {
    public interface Start {
        RunningGroup start() throws NodeException;
    }

    private final NodeHost host;

    /** Can be read while a group is being started, which may take long. */
    private final Map<String, RunningGroup> groups = new ConcurrentSkipListMap<>();

    /** Why the last start of a group has failed. */
    private final Map<String, Condition> failures = new ConcurrentSkipListMap<>();

    private final LeaderBalancer balancer;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final FutureCopies<Void> stoppedCopies = new FutureCopies<>(stopped);
    private final CompletableFuture<Void> keepAliveEnded = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile boolean isClosed;

    /** The threads that are starting or deleting a group, by its name. Guarded by this object, which none of them holds meanwhile. */
    private final Map<String, Thread> owners = new TreeMap<>();

    public HostedGroups(NodeHost host) {
        this.host = host;
        this.balancer = new LeaderBalancer(host, groups.values());
    }

    public Optional<RunningGroup> find(String name) {
        return Optional.ofNullable(groups.get(name));
    }

    /** Returns a view, in the order of the names. */
    public Map<String, RunningGroup> all() {
        return Collections.unmodifiableMap(groups);
    }

    /** Records why a group could not be opened, until it starts or is deleted. */
    public void failed(String name, Throwable cause) {
        failures.put(
                name,
                DamagedDataException.in(cause)
                        .map(damage -> Condition.of(ConditionCode.DATA_DAMAGED, damage.fault(), true))
                        .orElseGet(() ->
                                Condition.of(ConditionCode.OPEN_FAILED, String.valueOf(cause.getMessage()), true)));
    }

    /** Returns a view of the names of the groups that could not be opened. */
    Set<String> failed() {
        return Collections.unmodifiableSet(failures.keySet());
    }

    Optional<Condition> failure(String name) {
        return Optional.ofNullable(failures.get(name));
    }

    void forgetFailure(String name) {
        failures.remove(name);
    }

    /** Returns the names of the groups that have data here, whether they run or not. */
    List<String> onDisk() throws NodeException {
        NodeConfig config = host.config();
        try {
            return config.inMemory() ? List.of() : GroupsDirectory.names(config.data());
        } catch (IOException failure) {
            throw new NodeException("cannot list the groups in " + config.data() + ": " + failure, failure);
        }
    }

    /** Completes when the host is closed, or fails when a group has halted and none runs any more. */
    public CompletableFuture<Void> stopped() {
        return stoppedCopies.copy();
    }

    public CompletableFuture<Void> closed() {
        return closed;
    }

    /** Completes when the stopping node begins to close the connections of its clients. */
    public CompletionStage<Void> keepAliveEnded() {
        return keepAliveEnded;
    }

    /** Starts a group. Groups with other names start and stop meanwhile. */
    public RunningGroup start(String name, Start start) throws NodeException {
        acquire(name);
        try {
            requireStopped(name, "the group " + name + " runs already");
            RunningGroup group = start.start();
            groups.put(name, group);
            failures.remove(name);
            balancer.postpone();
            var _ = group.stopped().whenComplete((done, failure) -> {
                if (failure != null && groups.values().stream().allMatch(RunningGroup::isStopping)) {
                    stopped.completeExceptionally(failure);
                }
            });
            return group;
        } finally {
            release(name);
        }
    }

    private synchronized void acquire(String name) {
        awaitOthers(name::equals);
        if (owners.putIfAbsent(name, Thread.currentThread()) != null) {
            throw new IllegalStateException("this thread is starting the group " + name + " already");
        }
    }

    private synchronized void release(String name) {
        owners.remove(name);
        notifyAll();
    }

    /** Waits until no other thread starts or deletes one of these groups. An interrupt is kept for later. */
    private synchronized void awaitOthers(Predicate<String> names) {
        boolean isInterrupted = false;
        while (owners.entrySet().stream()
                .anyMatch(owner -> names.test(owner.getKey()) && owner.getValue() != Thread.currentThread())) {
            try {
                TimeUnit.SECONDS.timedWait(this, 1);
            } catch (InterruptedException later) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void requireStopped(String name, String otherwise) {
        RunningGroup earlier = groups.get(name);
        if (isClosed || (earlier != null && !earlier.stopped().isDone())) {
            throw new IllegalStateException(isClosed ? "the node is closed" : otherwise);
        }
        if (earlier != null) {
            // A halted group still holds its data, and another thread may be closing it.
            earlier.close();
            earlier.awaitClosed();
        }
    }

    /** Drops a group that has stopped, so that its routes respond as if it had never started. */
    void forget(String name) {
        find(name)
                .filter(group ->
                        group.stopped().isDone() && !group.engine().runner().holdsDatabase())
                .ifPresent(group -> groups.remove(name, group));
    }

    /** Deletes the data of a group that does not run. */
    public void delete(String name) throws NodeException {
        acquire(name);
        try {
            requireStopped(name, "the group " + name + " runs: close it first");
            groups.remove(name);
            host.delete(name);
            failures.remove(name);
        } finally {
            release(name);
        }
    }

    /** Closes a group at once, because nobody needs it any more. */
    void abandon(String name) {
        find(name).ifPresent(group -> {
            Shutdown.abandon(host, group.parts());
            group.awaitClosed();
        });
    }

    /** Abandons a group, and deletes its data. */
    void discard(String name) throws NodeException {
        abandon(name);
        delete(name);
    }

    /** Closes all groups, and then the host. Idempotent. */
    public void close() {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            balancer.close();
        }
        // The groups that run hand over their leadership first, because a start may take long.
        closeGroups();
        awaitOthers(name -> true);
        closeGroups();
        boolean isInterrupted = Thread.interrupted();
        host.close();
        stopped.complete(null);
        closed.complete(null);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeGroups() {
        List<RunningGroup> all = List.copyOf(groups.values());
        Runnable endKeepAlive = () -> keepAliveEnded.complete(null);
        Shutdown.close(host, all.stream().map(RunningGroup::parts).toList(), /* endsHost= */ true, endKeepAlive);
        endKeepAlive.run();
        // Another thread may be closing a group already, whose members and clients still need the port.
        all.forEach(RunningGroup::awaitClosed);
    }
}
