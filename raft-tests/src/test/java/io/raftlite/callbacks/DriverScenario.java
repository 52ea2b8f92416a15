package io.raftlite.callbacks;

import io.raftlite.Bootstrap;
import io.raftlite.Configuration;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.driver.FileChecks;
import io.raftlite.driver.MemberStorage;
import io.raftlite.driver.MemberTransport;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.driver.Scheduler;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.MemoryStorage;
import io.raftlite.replica.Origin;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.mockito.AdditionalAnswers;
import org.mockito.Mockito;

/** Five drivers in simulated time. The faulty one, D, starts late, gets a snapshot, leads, sends a snapshot to E, and stops. */
final class DriverScenario implements Scheduler {
    private static final List<String> FOUNDERS = List.of("A", "B", "C", "D", "E");

    private record Task(long nanos, long number, Runnable run) {}

    private final Fault fault;
    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::nanos).thenComparingLong(Task::number));
    private final Map<String, ReplicaDriver> members = new HashMap<>();
    private long nanos;
    private long scheduled;

    DriverScenario(Fault fault) {
        this.fault = fault;
    }

    void run() {
        List.of("A", "B", "C").forEach(this::startCorrect);
        pass(6);
        ReplicaDriver leader = members.get(members.get("A").status().leader().toString());
        for (int round = 0; round < 3; round++) {
            step("a command before", () -> leader.submit(Counter.bytes(1)));
            step("a snapshot before", leader::takeSnapshot);
        }
        if (!fault.step("the start", () -> members.put("D", startFaulty()))) {
            return;
        }
        fault.arm();
        ReplicaDriver member = members.get("D");
        member.onLeaderChange(now -> fault.at("ReplicaDriver.onLeaderChange"));
        member.onChange(now -> fault.at("ReplicaDriver.onChange"));
        pass(6);
        step("a read at the follower", () -> member.read(Counter.bytes(0)));
        step("the transfer", () -> leader.transferLeadership(NodeId.of("D")));
        for (int round = 0; round < 3; round++) {
            Origin key = new Origin.Keyed("key" + round / 2);
            step("a command", () -> member.submit(Counter.bytes(1), key));
            step("a snapshot", member::takeSnapshot);
        }
        startCorrect("E");
        pass(3);
        step("the rise", () -> member.raiseVersion(2));
        step("a read of fields", () -> member.read(() -> fault.at("ReplicaDriver.read", 1)));
        step(
                "a call",
                () -> member.call((replica, result) ->
                        fault.at("ReplicaDriver.call", replica).register(result)));
        step(
                "a condition",
                () -> member.call((replica, result) -> replica.submitIf(
                        member.status().term(),
                        () -> fault.at("Replica.submitIf", true),
                        Counter.bytes(1),
                        new Origin.Anonymous(),
                        result)));
        step(
                "an inspection",
                () -> member.call((replica, result) ->
                        replica.inspect(() -> fault.at("Replica.inspect"), Consistency.LINEARIZABLE, result)));
        member.report(replica -> fault.at("ReplicaDriver.report"));
        step("the last command", () -> member.submit(Counter.bytes(1)));
        step("the stop", member::stop);
    }

    private ReplicaDriver.Builder builder(String id, StateMachine machine) {
        return ReplicaDriver.builder(id, FOUNDERS, machine)
                .bootstrap(Bootstrap.MAJORITY)
                .clock(() -> nanos);
    }

    private void startCorrect(String id) {
        ReplicaDriver.Builder builder = builder(id, new Counter(new Fault("", false, false)))
                .config(config -> config.snapshotBytes(1).logCacheBytes(1))
                .inMemory(id::hashCode)
                .transport(
                        this::deliver,
                        (peer, snapshot) -> members.get(peer.toString()).openSnapshot(snapshot));
        members.put(id, builder.start(this));
    }

    private ReplicaDriver startFaulty() {
        return builder("D", fault.around(StateMachine.class, new Counter(fault)))
                .config(config ->
                        fault.at("Builder.config", config).snapshotBytes(1).logCacheBytes(1))
                .clock(() -> fault.at("Clock.nanoTime", nanos))
                .wallClock(() -> fault.at("Builder.wallClock", nanos / 1_000_000))
                .storage((cluster, self, initial) -> fault.at("Builder.storage", storage(initial)))
                .transport(member -> fault.at("Builder.transport", fault.around(MemberTransport.class, new Direct())))
                .start(fault.around(Scheduler.class, this));
    }

    private MemberStorage storage(Configuration initial) {
        MemberStorage real = MemberStorage.inMemory(7, initial, new MemoryStorage());
        MemberStorage marked = Mockito.mock(MemberStorage.class, AdditionalAnswers.delegatesTo(real));
        Mockito.doReturn(fault.around(Storage.class, real.log())).when(marked).log();
        Mockito.doReturn(fault.around(FileChecks.class, FileChecks.NONE))
                .when(marked)
                .checks();
        return fault.around(MemberStorage.class, marked);
    }

    private final class Direct implements MemberTransport {
        @Override
        public void send(Message message) {
            deliver(message);
        }

        @Override
        public void download(Ready.Fetch fetch, OutputStream to) throws IOException {
            try (InputStream from = members.get(fetch.from().toString())
                    .openSnapshot(fetch.snapshot().last())) {
                from.transferTo(to);
            }
        }
    }

    private void deliver(Message message) {
        ReplicaDriver receiver = members.get(message.envelope().to().toString());
        if (receiver != null) {
            schedule(() -> receiver.receive(message), 1, TimeUnit.MILLISECONDS);
        }
    }

    private void step(String name, Callable<CompletableFuture<?>> call) {
        fault.step(name, () -> {
            CompletableFuture<?> result = call.call();
            // No request may take that long.
            for (int second = 0; second < 6 && !result.isDone(); second++) {
                pass(1);
            }
            return result.isDone() ? result.join() : new CompletableFuture<>().get(0, TimeUnit.SECONDS);
        });
    }

    private void pass(int seconds) {
        long endNanos = nanos + TimeUnit.SECONDS.toNanos(seconds);
        for (int left = 100_000; !tasks.isEmpty() && tasks.element().nanos <= endNanos; left--) {
            if (left == 0) {
                throw new AssertionError("a member spins");
            }
            Task next = tasks.remove();
            nanos = next.nanos;
            next.run.run();
        }
        nanos = endNanos;
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        tasks.add(new Task(nanos + unit.toNanos(delay), scheduled++, task));
    }

    @Override
    public boolean mayWait() {
        return false;
    }
}
