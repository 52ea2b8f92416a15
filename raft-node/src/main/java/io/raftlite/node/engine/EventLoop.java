package io.raftlite.node.engine;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.http.Inbox;
import io.raftlite.node.api.ResourceUsage;
import io.raftlite.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the input of a replica, and steps it on a {@link GroupScheduler}. A step handles the input, advances the time, hands out the
 * work, and publishes the status. Thread-safe.
 *
 * <p>Messages and requests are bounded: an excess message is dropped, an excess request refused. Results of the disk
 * and the state machine are never refused; the replica limits the work that produces them.
 */
public final class EventLoop implements Inbox, Executor {
    private static final int MAX_MESSAGES = 4_096;
    private static final int MAX_REQUESTS = 16_384;

    /** Limits the requests that one step takes, because the other groups of the loop wait meanwhile. */
    private static final int MAX_REQUESTS_PER_STEP = 1_024;

    private static final long MAX_DRIFT_MILLIS = 50;

    /** A queued call of the replica, and the callback that gets the reason if it is refused. */
    private record Request(Consumer<Replica> call, Consumer<RaftException> refused) {}

    private final GroupScheduler scheduler;
    private final GroupScheduler.Slot slot;
    private final Consumer<Status> published;
    private final Consumer<Throwable> ended;
    private final LongConsumer late;
    private final CountDownLatch hasEnded = new CountDownLatch(1);

    /** Guards the queues. A step replaces them, so that an idle group keeps no large arrays. */
    private final Object queues = new Object();

    private List<Runnable> tasks = new ArrayList<>();
    private List<Message> messages = new ArrayList<>();
    private List<Request> requests = new ArrayList<>();

    /** The requests of the current step, and the position of the next one. */
    private List<Request> taken = List.of();

    private int nextRequest;
    private long clocksApartMillis;

    private volatile @Nullable Replica replica;
    private volatile boolean stopping;

    /** The failure that has ended the loop; null while it runs, and after a normal stop. */
    private volatile @Nullable Throwable cause;

    /** When the next step is due, even without input. */
    private volatile long deadlineNanos;

    /**
     * @param published receives the status after every step
     * @param late receives how many nanoseconds after its deadline a step began
     * @param ended receives the reason if the loop ends by itself; not called after {@link #stop}
     */
    public EventLoop(
            GroupScheduler scheduler, Consumer<Status> published, LongConsumer late, Consumer<Throwable> ended) {
        this.scheduler = scheduler;
        this.slot = scheduler.add(this::step);
        this.published = published;
        this.late = late;
        this.ended = ended;
    }

    /** Starts to run {@code replica}, which only this loop may use from now on. Earlier input has waited for it. */
    public void start(Replica replica) {
        this.deadlineNanos = scheduler.nanoTime();
        this.replica = replica;
        slot.wake();
    }

    @Override
    public void receive(Message message) {
        synchronized (queues) {
            if (messages.size() == MAX_MESSAGES) {
                return;
            }
            messages.add(message);
        }
        slot.wake();
    }

    @Override
    public void disconnected(NodeId peer) {
        execute(() -> replica().disconnected(peer));
    }

    @Override
    public void silent(NodeId peer) {
        execute(() -> replica().silent(peer));
    }

    @Override
    public void timedOut(NodeId peer) {
        execute(() -> replica().timedOut(peer));
    }

    @Override
    public void unreachable(NodeId peer) {
        execute(() -> replica().unreachable(peer));
    }

    /** Queues a task for the next step; it is never refused. */
    @Override
    public void execute(Runnable task) {
        synchronized (queues) {
            tasks.add(task);
        }
        slot.wake();
    }

    /** Queues a call that hands a result of the disk or the state machine to the replica; it is never refused. */
    public void call(Consumer<Replica> task) {
        execute(() -> task.accept(replica()));
    }

    /** Queues a client's request. Either {@code call} runs, or {@code refused} gets the reason. */
    public void request(Consumer<Replica> call, Consumer<RaftException> refused) {
        boolean isAdded;
        synchronized (queues) {
            isAdded = !stopping && requests.size() < MAX_REQUESTS && requests.add(new Request(call, refused));
        }
        if (isAdded) {
            slot.wake();
        } else if (stopping) {
            refused.accept(GroupLifecycle.reason(cause));
        } else {
            refused.accept(new RaftException.Overloaded(MAX_REQUESTS + " requests wait for this node's attention"));
        }
    }

    /** Returns when the next step is due, even without input. */
    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** See {@link GroupScheduler#roundNanos}. */
    public long roundNanos() {
        return scheduler.roundNanos();
    }

    /** Returns the number of requests that wait for a step. */
    public int waitingRequests() {
        synchronized (queues) {
            return requests.size();
        }
    }

    /** Returns the number of messages, and of requests, that wait for a step. */
    public List<ResourceUsage.Queue> queues() {
        synchronized (queues) {
            return List.of(
                    new ResourceUsage.Queue("messages", messages.size(), MAX_MESSAGES),
                    new ResourceUsage.Queue("requests", requests.size(), MAX_REQUESTS));
        }
    }

    private Replica replica() {
        return Objects.requireNonNull(replica, "call start(replica) first");
    }

    /** Runs one step of the replica, and returns when the next one is due. */
    private long step() {
        Replica driven = replica;
        if (driven == null) {
            return GroupScheduler.NEVER;
        }
        if (hasEnded.getCount() == 0) {
            dropInput();
            return GroupScheduler.NEVER;
        }
        Throwable failure = null;
        try {
            if (!stopping) {
                drive(driven);
                failure = driven.halted().orElse(null);
            }
        } catch (RuntimeException | Error broken) {
            failure = broken;
        }
        if (failure == null && !stopping) {
            return deadlineNanos;
        }
        end(driven, failure);
        return GroupScheduler.NEVER;
    }

    private void drive(Replica driven) {
        long now = scheduler.nanoTime();
        if (now >= deadlineNanos) {
            late.accept(now - deadlineNanos);
        }
        checkClockDrift(driven, now);
        takeInput(driven);
        driven.tick();
        driven.flush();
        published.accept(driven.status());
        deadlineNanos = driven.nextDeadlineNanos();
    }

    /**
     * Ends the leader lease if the wall clock and the monotonic clock drift apart, as after a suspension: a lease is
     * only safe while the clock is right.
     */
    private void checkClockDrift(Replica driven, long nowNanos) {
        long apart = System.currentTimeMillis() - nowNanos / 1_000_000;
        if (Math.abs(apart - clocksApartMillis) > MAX_DRIFT_MILLIS) {
            clocksApartMillis = apart;
            driven.endLease();
        }
    }

    private void takeInput(Replica driven) {
        List<Runnable> newTasks;
        List<Message> newMessages;
        synchronized (queues) {
            newTasks = tasks;
            tasks = new ArrayList<>();
            newMessages = messages;
            messages = new ArrayList<>();
            taken = requests;
            nextRequest = 0;
            requests = new ArrayList<>();
            if (taken.size() > MAX_REQUESTS_PER_STEP) {
                requests.addAll(taken.subList(MAX_REQUESTS_PER_STEP, taken.size()));
                taken.subList(MAX_REQUESTS_PER_STEP, taken.size()).clear();
                slot.wake();
            }
        }
        for (int i = 0; i < newTasks.size(); i++) {
            newTasks.get(i).run();
        }
        for (int i = 0; i < newMessages.size(); i++) {
            driven.receive(newMessages.get(i));
        }
        while (nextRequest < taken.size()) {
            taken.get(nextRequest++).call.accept(driven);
        }
        taken.clear();
    }

    private void dropInput() {
        synchronized (queues) {
            tasks = new ArrayList<>();
            messages = new ArrayList<>();
        }
    }

    private void end(Replica driven, @Nullable Throwable failure) {
        cause = failure;
        stopping = true;
        try {
            if (failure != null) {
                ended.accept(failure);
            }
        } finally {
            // Reporting the failure may throw OutOfMemoryError; the replica must stop anyway.
            stopReplica(driven, failure);
        }
    }

    private void stopReplica(Replica driven, @Nullable Throwable failure) {
        try {
            driven.stop(failure == null ? "it was closed" : failure.toString());
            refuseRequests();
            // The last published status may still say that this node leads.
            published.accept(driven.status());
        } finally {
            hasEnded.countDown();
        }
    }

    private void refuseRequests() {
        List<Request> open = new ArrayList<>(taken.subList(Math.min(nextRequest, taken.size()), taken.size()));
        taken = List.of();
        synchronized (queues) {
            open.addAll(requests);
            requests = new ArrayList<>();
        }
        open.forEach(request -> request.refused.accept(GroupLifecycle.reason(cause)));
    }

    /**
     * Ends the loop, and fails every open request with {@link RaftException.NodeStopped}. Waits for that, unless it is
     * called on the loop's thread.
     */
    public void stop() throws InterruptedException {
        stopping = true;
        if (slot.wake() && !scheduler.isCurrent()) {
            hasEnded.await();
        }
    }
}
