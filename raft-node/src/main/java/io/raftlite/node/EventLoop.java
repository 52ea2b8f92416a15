package io.raftlite.node;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.http.Inbox;
import io.raftlite.node.api.Resources;
import io.raftlite.node.calls.Timer;
import io.raftlite.replica.Replica;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a replica, on one thread at a time, and holds its input queues.
 *
 * <p>A turn handles new input, advances the time, hands out the work, and publishes the status. A thread that adds
 * input takes the turn itself if no other thread does: at low load, waking another thread costs more than the turn.
 * Otherwise the thread in the loop handles the new input too; after a few turns in a row a thread of the loop takes
 * over, because a network thread has other work. A thread of the loop also runs when the replica's next deadline comes.
 *
 * <p>Only threads of the node and of the network take turns. An application's thread may be interrupted, which would
 * close the socket or file that it writes to in a turn; it may also be virtual, hold locks, or have a low priority. It
 * leaves its request to the loop's threads. On a {@link RoundLoop} every thread does so, and a group has one turn in each
 * round.
 *
 * <p>Messages and requests are bounded: an excess message is dropped, an excess request refused. Results of the disk
 * and the state machine are never refused; the replica limits the work that produces them.
 */
final class EventLoop implements Inbox, Executor {
    private static final int MAX_MESSAGES = 4_096;
    private static final int MAX_REQUESTS = 16_384;
    private static final int TURN = 1_024;
    /** How many turns in a row a thread takes that has only added input. */
    private static final int MAX_TURNS = 4;

    private static final long MAX_DRIFT_MILLIS = 50;
    /** How long it waits if there is no memory for a call of a thread. */
    private static final Duration RETRY = Duration.ofMillis(100);

    /** A call, and its callback if it is refused. */
    private record Request(Consumer<Replica> call, Consumer<RaftException> refused) {}

    private final LongSupplier clock;
    private final Consumer<Status> published;
    private final Consumer<Throwable> ended;
    private final LongConsumer late;
    private final Queue<Runnable> facts = new ConcurrentLinkedQueue<>();
    /** Linked, because a process may have many loops, and most of their queues are empty. */
    private final Queue<Message> messages = new LinkedBlockingQueue<>(MAX_MESSAGES);

    private final Queue<Request> requests = new LinkedBlockingQueue<>(MAX_REQUESTS);
    private final Executor threads;
    private final boolean isInRounds;
    /** Whether a thread of the loop runs it, or is about to. */
    private final AtomicBoolean isCalled = new AtomicBoolean();

    private final CountDownLatch hasEnded = new CountDownLatch(1);
    private final ReentrantLock driving = new ReentrantLock();
    private final ThreadLocal<Boolean> isDeferred = ThreadLocal.withInitial(() -> false);
    private long clocksApartMillis;
    private volatile @Nullable Replica replica;
    private volatile @Nullable Throwable broken;
    private volatile boolean hasHalted;
    private volatile boolean stopping;
    /** Why the loop has ended by itself. */
    private volatile @Nullable Throwable cause;
    /** When the next turn is due, even without input. */
    private volatile long deadlineNanos;
    /** What calls a thread of the loop at a deadline, and when. Used within a turn only. */
    private Future<?> alarm = CompletableFuture.completedFuture(null);

    private long alarmNanos;
    private volatile boolean hasRung = true;

    /**
     * @param threads run the loop; other loops may share them
     * @param published receives the status after every turn
     * @param late receives how many nanoseconds after its deadline a turn began
     * @param ended receives the reason if the loop ends by itself; not called after {@link #stop}
     */
    EventLoop(
            Executor threads,
            LongSupplier clock,
            Consumer<Status> published,
            LongConsumer late,
            Consumer<Throwable> ended) {
        this.threads = threads;
        this.isInRounds = threads instanceof RoundLoop;
        this.clock = clock;
        this.published = published;
        this.late = late;
        this.ended = ended;
    }

    /** Starts to run {@code replica}, which only this loop may use from now on. */
    void start(Replica replica) {
        this.deadlineNanos = clock.getAsLong();
        this.replica = replica;
        callThread();
    }

    @Override
    public void receive(Message message) {
        if (messages.offer(message)) {
            wake();
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        execute(() -> replica().disconnected(peer));
    }

    @Override
    public void unreachable(NodeId peer) {
        execute(() -> replica().unreachable(peer));
    }

    /** Adds a task; it is never refused. */
    @Override
    public void execute(Runnable fact) {
        facts.add(fact);
        wake();
    }

    /** Adds a result for the replica; it is never refused. */
    void call(Consumer<Replica> fact) {
        facts.add(() -> fact.accept(replica()));
        wakeFromAnywhere();
    }

    /** Returns when the next turn is due, even without input. */
    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Returns the number of requests that wait for a turn. */
    int waitingRequests() {
        return requests.size();
    }

    /** Returns the number of messages, and of requests, that wait for a turn. */
    List<Resources.Queue> queues() {
        return List.of(
                new Resources.Queue("messages", messages.size(), MAX_MESSAGES),
                new Resources.Queue("requests", requests.size(), MAX_REQUESTS));
    }

    /** Adds a request; either it is made, or {@code refused} gets the reason. */
    void request(Consumer<Replica> call, Consumer<RaftException> refused) {
        if (stopping) {
            refused.accept(isStopping());
            return;
        }
        Request request = new Request(call, refused);
        if (requests.offer(request)) {
            wakeFromAnywhere();
            // If the loop has ended between the two checks, nobody else would answer.
            if (stopping && requests.remove(request)) {
                refused.accept(isStopping());
            }
        } else {
            refused.accept(new RaftException.Overloaded(MAX_REQUESTS + " requests wait for this node's attention"));
        }
    }

    private RaftException isStopping() {
        return Ending.stopped(cause);
    }

    private void wakeFromAnywhere() {
        if (Thread.currentThread() instanceof NodeThread || NetworkThread.isCurrent()) {
            wake();
        } else if (!driving.isLocked()) {
            // The thread that holds the lock checks again after releasing it.
            callThread();
        }
    }

    private void callThread() {
        if (!isCalled.get() && isCalled.compareAndSet(false, true)) {
            try {
                threads.execute(this::run);
            } catch (RuntimeException | Error noThread) {
                isCalled.set(false);
                throw noThread;
            }
        }
    }

    /**
     * Handles new input on this thread, unless another one does already. A thread that has read from one connection
     * first reads from the others that are ready, so that all their input is handled in one turn.
     */
    private void wake() {
        if (isInRounds) {
            // Input that comes before the start is handled by the first turn.
            if (replica != null) {
                callThread();
            }
        } else if (!NetworkThread.isCurrent()) {
            drive();
        } else if (!isDeferred.get()) {
            isDeferred.set(true);
            if (!NetworkThread.defers(this::driveDeferred)) {
                driveDeferred();
            }
        }
    }

    private void driveDeferred() {
        isDeferred.set(false);
        drive();
    }

    private void drive() {
        Replica driven = replica;
        if (driven == null || isInTurn()) {
            return;
        }
        // The thread that holds the lock checks again after releasing it, so that no input is left behind.
        for (int turns = 0; hasWork() && !isOver() && driving.tryLock(); turns++) {
            if (turns == MAX_TURNS) {
                driving.unlock();
                callThread();
                return;
            }
            try {
                turn(driven);
            } finally {
                driving.unlock();
            }
        }
        if (isOver()) {
            callThread();
        }
    }

    /** Returns whether this thread is within a turn, where it must not wait or run application code. */
    boolean isInTurn() {
        return driving.isHeldByCurrentThread();
    }

    private boolean hasWork() {
        return !facts.isEmpty() || !messages.isEmpty() || !requests.isEmpty();
    }

    private boolean isOver() {
        return stopping || hasHalted || broken != null;
    }

    private Replica replica() {
        Replica driven = replica;
        if (driven == null) {
            throw new IllegalStateException("call start(replica) first");
        }
        return driven;
    }

    /** Takes turns as long as there is work; the last one ends the loop. */
    private void run() {
        Replica driven = replica();
        do {
            driving.lock();
            try {
                turn(driven);
                if (isOver()) {
                    end(driven);
                    return;
                }
            } finally {
                driving.unlock();
            }
        } while (!isInRounds && hasWork());
        isCalled.set(false);
        // Whoever has found this call open has left its work to this thread; so has the alarm, and there is no other.
        if (hasWork() || isOver() || (hasRung && deadlineNanos != Long.MAX_VALUE)) {
            callThread();
        }
    }

    private void turn(Replica driven) {
        // The loop may have ended while this thread waited for the lock; a broken replica must not continue.
        if (isOver()) {
            return;
        }
        try {
            takeTurn(driven);
        } catch (RuntimeException | Error failure) {
            broken = failure;
        }
    }

    private void takeTurn(Replica driven) {
        long lateNanos = clock.getAsLong() - deadlineNanos;
        if (lateNanos >= 0) {
            late.accept(lateNanos);
        }
        watchClocks(driven);
        takeFacts();
        for (int i = 0; i < TURN; i++) {
            Message message = messages.poll();
            if (message == null) {
                break;
            }
            driven.receive(message);
        }
        for (int i = 0; i < TURN; i++) {
            Request request = requests.poll();
            if (request == null) {
                break;
            }
            request.call.accept(driven);
        }
        driven.tick();
        driven.flush();
        published.accept(driven.status());
        deadlineNanos = driven.nextDeadlineNanos();
        setAlarm();
        hasHalted = driven.halted().isPresent();
    }

    /**
     * Leases depend on the clock. If this machine's two clocks drift apart, as after a suspension, the lease is not
     * trusted.
     */
    private void watchClocks(Replica driven) {
        long apart = System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(clock.getAsLong());
        if (Math.abs(apart - clocksApartMillis) > MAX_DRIFT_MILLIS) {
            clocksApartMillis = apart;
            driven.endLease();
        }
    }

    private void takeFacts() {
        for (Runnable fact = facts.poll(); fact != null; fact = facts.poll()) {
            fact.run();
        }
    }

    /** An alarm that is too early is left as it is: the turn that it causes sets the next one. */
    private void setAlarm() {
        long at = deadlineNanos;
        if (at != Long.MAX_VALUE && (hasRung || at - alarmNanos < 0)) {
            alarm.cancel(false);
            alarmNanos = at;
            hasRung = false;
            alarm = Timer.plan(Duration.ofNanos(Math.max(0, at - clock.getAsLong())), this::ring);
        }
    }

    private void ring() {
        hasRung = true;
        try {
            callThread();
        } catch (RuntimeException | Error noThread) {
            var unused = Timer.plan(RETRY, this::ring);
        }
    }

    /** Runs once. */
    private void end(Replica driven) {
        if (hasEnded.getCount() == 0) {
            return;
        }
        try {
            alarm.cancel(false);
            takeLeave(driven);
        } finally {
            hasEnded.countDown();
        }
    }

    private void takeLeave(Replica driven) {
        Throwable failure = broken;
        if (failure == null && !stopping) {
            failure = driven.halted().orElse(null);
        }
        cause = failure;
        stopping = true;
        if (failure != null) {
            ended.accept(failure);
        }
        driven.stop(failure == null ? "it was closed" : failure.toString());
        for (Request request = requests.poll(); request != null; request = requests.poll()) {
            request.refused.accept(isStopping());
        }
        // The status still says that this node leads.
        published.accept(driven.status());
    }

    /** Ends the loop, and every open request with {@link RaftException.NodeStopped}; waits for that outside of a turn. */
    void stop() throws InterruptedException {
        stopping = true;
        boolean isOver = isInTurn();
        while (!isOver) {
            try {
                callThread();
            } catch (RuntimeException | Error noThread) {
                run();
            }
            isOver = hasEnded.await(1, TimeUnit.SECONDS);
        }
    }
}
