package io.raftlite.node.calls;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.junit.Values;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Node A, as seen by its calls: the test sets the leader, responds to requests, and advances the time. Used by one thread. */
public final class FakeCallContext implements CallContext {
    static final NodeId SELF = NodeId.of("A");

    /** One request to a node, and its future response. */
    record Request(NodeId node, List<Call> calls, List<CompletableFuture<Applied>> results) {
        /** Returns the commands as text, with their numbers in their sessions. */
        List<String> texts() {
            return calls.stream().map(Request::text).toList();
        }

        private static String text(Call call) {
            if (!(call instanceof Call.Submit submit)) {
                return call.getClass().getSimpleName();
            }
            String command =
                    StandardCharsets.UTF_8.decode(submit.command().duplicate()).toString();
            return submit.origin() instanceof Origin.InSession inSession
                    ? command + "@" + inSession.session() + "/" + inSession.sequence() + "/" + inSession.seen()
                    : command;
        }

        void respond(long index) {
            results.forEach(respond -> respond.complete(new Applied(ByteBuffer.allocate(0), index, 1)));
        }

        void fail(Throwable reason) {
            results.forEach(respond -> respond.completeExceptionally(reason));
        }
    }

    private record Waiter(NodeId known, long untilNanos, CompletableFuture<Status> change) {}

    private record Task(long atNanos, Runnable run) {}

    private final List<Request> asked = new ArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final List<Task> tasks = new ArrayList<>();
    private NodeId leader = NodeId.NONE;
    private NodeId transferTarget = NodeId.NONE;
    private long now;

    long threadId;

    /** The memory that is left for open calls. */
    long freeBytes = Long.MAX_VALUE;

    @Override
    public boolean reserve(long bytes) {
        boolean fits = bytes <= freeBytes;
        freeBytes -= fits ? bytes : 0;
        return fits;
    }

    @Override
    public void release(long bytes) {
        freeBytes += bytes;
    }

    /** Makes a node the leader. */
    void lead(NodeId next) {
        leader = next;
        passTime(Duration.ZERO);
    }

    /** Begins a transfer of leadership, or ends it with {@link NodeId#NONE}. */
    void transferTo(NodeId target) {
        transferTarget = target;
    }

    /** Advances the time, and runs what is due. */
    void passTime(Duration time) {
        long end = now + time.toNanos();
        while (now < end || hasDue()) {
            now = Math.min(end, nextNanos());
            for (Task due : tasks.stream().filter(task -> task.atNanos <= now).toList()) {
                tasks.remove(due);
                due.run.run();
            }
            for (Waiter due : waiters.stream().filter(this::isDue).toList()) {
                waiters.remove(due);
                due.change.complete(status());
            }
        }
    }

    private boolean isDue(Waiter waiter) {
        return waiter.untilNanos <= now || !waiter.known.equals(leader);
    }

    private boolean hasDue() {
        return tasks.stream().anyMatch(task -> task.atNanos <= now)
                || waiters.stream().anyMatch(this::isDue);
    }

    private long nextNanos() {
        long next = Long.MAX_VALUE;
        for (Task task : tasks) {
            next = Math.min(next, task.atNanos);
        }
        for (Waiter waiter : waiters) {
            next = Math.min(next, isDue(waiter) ? now : waiter.untilNanos);
        }
        return Math.max(now, next);
    }

    /** Removes and returns the next request. */
    Request next() {
        if (asked.isEmpty()) {
            throw new AssertionError("nothing was asked");
        }
        return asked.remove(0);
    }

    boolean isQuiet() {
        return asked.isEmpty();
    }

    @Override
    public Status status() {
        Status.RoleName role = leader.equals(SELF) ? Status.RoleName.LEADER : Status.RoleName.FOLLOWER;
        return status(SELF, role, leader, transferTarget, Configuration.EMPTY);
    }

    /** Returns the status of a server that knows nothing but its leader. */
    public static Status status(NodeId self, Status.RoleName role, NodeId leader) {
        return status(self, role, leader, NodeId.NONE, Configuration.EMPTY);
    }

    public static Status follower(NodeId self, Configuration members) {
        return status(self, Status.RoleName.FOLLOWER, NodeId.NONE, NodeId.NONE, members);
    }

    private static Status status(
            NodeId self, Status.RoleName role, NodeId leader, NodeId transferTarget, Configuration members) {
        return Values.of(
                Status.class,
                self,
                role,
                1,
                NodeId.NONE,
                leader,
                0,
                0,
                0,
                0,
                members,
                0,
                EntryId.ZERO,
                1,
                transferTarget,
                false,
                0,
                List.of());
    }

    @Override
    public CompletableFuture<Status> awaitLeaderOtherThan(NodeId known, Duration limit) {
        Waiter waiter = new Waiter(known, now + limit.toNanos(), new CompletableFuture<>());
        waiters.add(waiter);
        return waiter.change;
    }

    @Override
    public Optional<RaftException> refusal(ByteBuffer command) {
        return Optional.empty();
    }

    @Override
    public void execute(List<CallRequest> together) {
        asked.add(new Request(
                SELF,
                together.stream().map(CallRequest::call).toList(),
                together.stream()
                        .<CompletableFuture<Applied>>map(one -> new ResultRelay(one.result()))
                        .toList()));
    }

    @Override
    public CompletableFuture<Applied> execute(Call call) {
        CompletableFuture<Applied> respond = new CompletableFuture<>();
        asked.add(new Request(SELF, List.of(call), List.of(respond)));
        return respond;
    }

    @Override
    public CompletableFuture<List<CompletableFuture<Applied>>> send(NodeId to, List<Call> calls) {
        List<CompletableFuture<Applied>> results =
                calls.stream().map(call -> new CompletableFuture<Applied>()).toList();
        asked.add(new Request(to, calls, results));
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .handle((done, failure) -> results);
    }

    @Override
    public RaftException stopped() {
        return new RaftException.NodeStopped("this node has stopped");
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public void later(Duration pause, Runnable task) {
        tasks.add(new Task(now + pause.toNanos(), task));
    }

    @Override
    public long threadId() {
        return threadId;
    }
}
