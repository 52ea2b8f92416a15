package io.raftlite.node.engine;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.driver.ReplicaLoop;
import io.raftlite.http.Inbox;
import io.raftlite.node.api.ResourceUsage;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The loop of one group of a node, which runs on a {@link GroupScheduler} beside those of the others. Thread-safe. */
public final class EventLoop extends ReplicaLoop implements Inbox {

    private final GroupScheduler scheduler;
    private final GroupScheduler.Slot slot;
    private final Predicate<Message> admits;
    private final Consumer<Status> published;
    private final Consumer<Throwable> halted;
    private final LongConsumer late;
    private final CountDownLatch hasEnded = new CountDownLatch(1);
    private volatile NodeId lastSender = NodeId.NONE;

    /**
     * @param admits says whether a message is queued, or dropped
     * @param published receives the status after every step
     * @param late receives how many nanoseconds after its deadline a step began
     * @param halted receives the reason if the loop ends by itself; not called after {@link #stop}
     */
    public EventLoop(
            GroupScheduler scheduler,
            Predicate<Message> admits,
            Consumer<Status> published,
            LongConsumer late,
            Consumer<Throwable> halted) {
        super(scheduler::nanoTime);
        this.scheduler = scheduler;
        this.slot = scheduler.add(this::step);
        this.admits = admits;
        this.published = published;
        this.late = late;
        this.halted = halted;
    }

    @Override
    public void receive(Message message) {
        if (message.isRequest() && !lastSender.equals(message.envelope().from())) {
            lastSender = message.envelope().from();
        }
        if (admits.test(message)) {
            super.receive(message);
        }
    }

    /** Returns the sender of the last request, even if the replica has ignored it; {@link NodeId#NONE} before the first. */
    public NodeId lastSender() {
        return lastSender;
    }

    @Override
    protected void wake() {
        slot.wake();
    }

    @Override
    protected long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    protected void late(long nanos) {
        late.accept(nanos);
    }

    @Override
    protected void publish(Status status) {
        published.accept(status);
    }

    @Override
    protected void halted(Throwable failure) {
        halted.accept(failure);
    }

    @Override
    protected void ended() {
        hasEnded.countDown();
    }

    @Override
    protected RaftException refusal(@Nullable Throwable failure) {
        return GroupLifecycle.reason(failure);
    }

    @Override
    public void disconnected(NodeId peer) {
        call(replica -> replica.disconnected(peer));
    }

    @Override
    public void silent(NodeId peer) {
        call(replica -> replica.silent(peer));
    }

    @Override
    public void timedOut(NodeId peer) {
        call(replica -> replica.timedOut(peer));
    }

    @Override
    public void unreachable(NodeId peer) {
        call(replica -> replica.unreachable(peer));
    }

    /** See {@link GroupScheduler#roundNanos}. */
    public long roundNanos() {
        return scheduler.roundNanos();
    }

    /** Returns the number of messages, and of requests, that wait for a step. */
    public List<ResourceUsage.Queue> queues() {
        return List.of(
                new ResourceUsage.Queue("messages", waitingMessages(), MAX_MESSAGES),
                new ResourceUsage.Queue("requests", waitingRequests(), MAX_REQUESTS));
    }

    /**
     * Ends the loop, and fails every open request with {@link RaftException.NodeStopped}. Waits for that, unless it is
     * called on the loop's thread.
     */
    public void stop() throws InterruptedException {
        beginStop();
        if (slot.wake() && !scheduler.isCurrent()) {
            hasEnded.await();
        }
    }
}
