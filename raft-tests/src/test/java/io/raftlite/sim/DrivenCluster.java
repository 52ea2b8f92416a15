package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.driver.MemberStorage;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.driver.SnapshotStream;
import io.raftlite.replica.MemoryStorage;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.Storage;
import io.raftlite.typed.TypedMachine;
import io.raftlite.wire.MessageCodec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Members on {@link ReplicaDriver}, whose tasks and encoded messages are the events of one simulated queue. */
final class DrivenCluster {

    static final List<String> FOUNDERS = List.of("A", "B", "C");

    /** Keeps every command, and returns its position. A negative one breaks it. */
    static final class Journal extends TypedMachine<Long, Integer, List<Long>> {

        List<Long> commands = new ArrayList<>();

        @Override
        protected Integer apply(Long command) {
            if (command < 0) {
                throw new IllegalStateException("a bug of the machine");
            }
            commands.add(command);
            return commands.size() - 1;
        }

        @Override
        protected List<Long> state() {
            return List.copyOf(commands);
        }

        @Override
        protected void restore(List<Long> state) {
            commands = state;
        }
    }

    /** A disk that outlives the processes of its member. */
    private static final class Disk implements MemberStorage {

        private final MemoryStorage log = new MemoryStorage();
        private final long incarnation;
        private Configuration initial = Configuration.EMPTY;
        private boolean isWiped;
        private Optional<String> condemned = Optional.empty();

        Disk(long incarnation) {
            this.incarnation = incarnation;
        }

        MemberStorage open(String cluster, NodeId self, Configuration first) throws IOException {
            if (condemned.isPresent()) {
                throw new IOException(condemned.get());
            }
            initial = first;
            return this;
        }

        @Override
        public long incarnation() {
            return incarnation;
        }

        @Override
        public RecoveredState recovered() {
            return log.recover(initial);
        }

        @Override
        public Storage log() {
            return log;
        }

        @Override
        public boolean isWiped() {
            return isWiped;
        }

        @Override
        public void markWiped(String reason) {
            isWiped = true;
        }

        @Override
        public void condemn(String reason) {
            condemned = Optional.of(reason);
        }

        @Override
        public SnapshotStream send(EntryId last) throws IOException {
            byte[] bytes = MachineHarness.bytes(log.content(last).orElseThrow(() -> new IOException("it is gone")));
            return new SnapshotStream(new ByteArrayInputStream(bytes), bytes.length);
        }

        @Override
        public void receive(SnapshotMeta snapshot, Snapshot bytes) throws IOException {
            log.put(snapshot, ByteBuffer.wrap(MachineCalls.content(bytes)));
        }

        @Override
        public void close() {}
    }

    final EventQueue events = new EventQueue();
    final Map<String, ReplicaDriver> members = new TreeMap<>();
    final Map<String, Journal> machines = new TreeMap<>();
    final Set<String> isolated = new TreeSet<>();

    /** The share of messages that are lost; as many are duplicated, damaged, and delayed for long. */
    double faults;

    boolean isInMemory;
    List<String> founders = FOUNDERS;
    int downloads;
    long hashOfMessages;

    private final Map<String, Disk> disks = new TreeMap<>();
    private final Lots random;

    DrivenCluster(long seed) {
        this.random = new Lots(seed, "driven cluster");
    }

    void start(String id) {
        start(id, builder -> builder);
    }

    void start(String id, UnaryOperator<ReplicaDriver.Builder> change) {
        Journal machine = new Journal();
        machines.put(id, machine);
        ReplicaDriver.Builder builder = ReplicaDriver.builder(id, founders, machine)
                .transport(this::send, (peer, snapshot) -> download(id, peer.value(), snapshot))
                .config(config -> config.snapshotBytes(600))
                // The origin of a clock is arbitrary.
                .clock(() -> events.now() + Long.MAX_VALUE - 1_000_000_000L);
        if (isInMemory) {
            builder.inMemory(random::next);
        } else {
            builder.storage(disks.computeIfAbsent(id, first -> new Disk(random.between(1, 1L << 50)))::open);
        }
        members.put(
                id,
                change.apply(builder)
                        .start((task, delay, unit) ->
                                events.in(unit.toNanos(delay) + random.between(0, 300_000), () -> {
                                    if (machines.get(id) == machine) {
                                        task.run();
                                    }
                                })));
    }

    void crash(String id) {
        members.remove(id);
        machines.remove(id);
    }

    void wipe(String id) {
        crash(id);
        disks.remove(id);
    }

    private boolean areLinked(String one, String other) {
        return members.containsKey(other) && !isolated.contains(one) && !isolated.contains(other);
    }

    private void send(Message message) {
        byte[] bytes = MessageCodec.encode(message);
        hashOfMessages = Lots.with(hashOfMessages, Arrays.hashCode(bytes) + events.now());
        if (random.happens(faults)) {
            bytes[(int) random.between(0, bytes.length - 1)] ^= (byte) random.between(1, 255);
        }
        for (int copies = random.happens(faults) ? 0 : random.happens(faults) ? 2 : 1; copies > 0; copies--) {
            events.in(
                    random.between(0, random.happens(faults) ? 1_500_000_000 : 3_000_000),
                    () -> deliver(message, bytes));
        }
    }

    private void deliver(Message sent, byte[] bytes) {
        String to = sent.envelope().to().value();
        if (areLinked(sent.envelope().from().value(), to)) {
            Message received;
            try {
                received = MessageCodec.decode(bytes);
            } catch (IllegalArgumentException damaged) {
                return;
            }
            members.get(to).receive(received);
        }
    }

    private InputStream download(String id, String peer, EntryId snapshot) throws IOException {
        if (!areLinked(id, peer) || random.happens(faults)) {
            throw new IOException("no connection");
        }
        downloads++;
        try (InputStream in = members.get(peer).openSnapshot(snapshot)) {
            byte[] bytes = in.readAllBytes();
            // Only the driver's own storage has checksums here.
            boolean isCut = isInMemory && random.happens(4 * faults);
            return new ByteArrayInputStream(bytes, 0, isCut ? (int) random.between(0, bytes.length - 1) : bytes.length);
        }
    }

    void run(Duration time) {
        var unused = runUntil(time, () -> false);
    }

    boolean runUntil(Duration limit, BooleanSupplier condition) {
        long end = events.now() + limit.toNanos();
        boolean hasMore = true;
        while (hasMore && !condition.getAsBoolean()) {
            hasMore = events.step(end);
        }
        return condition.getAsBoolean();
    }

    <T> T await(CompletableFuture<T> future) {
        SafetyChecker.require(
                runUntil(Duration.ofMinutes(1), future::isDone), "a future has not ended within a minute");
        return future.join();
    }

    Optional<ReplicaDriver> leader() {
        return members.values().stream()
                .filter(member -> member.status().isLeader())
                .findFirst();
    }

    /** Has a command applied, at whichever member leads. */
    void write(long command) {
        for (int attempt = 0; attempt < 20; attempt++) {
            SafetyChecker.require(runUntil(Duration.ofMinutes(1), () -> leader().isPresent()), "there is no leader");
            if (await(leader().orElseThrow()
                    .submit(new Journal(), command)
                    .handle((position, failure) -> failure == null))) {
                return;
            }
            run(Duration.ofSeconds(1));
        }
        throw new SimulationException("no leader takes a command");
    }
}
