package io.raftlite.sim;

import io.raftlite.Status;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A client that submits several commands to one server without waiting for results, and checks that they are applied in
 * that order. Some have an idempotency key, and some of those repeat a key that may still be in flight.
 *
 * <p>It sends a burst at random times, and one to each new leader, which cannot detect duplicate keys before its no-op
 * is committed.
 */
final class PipelineClient implements Observer {
    /** No other client uses this register, so the history of the {@link RegisterWorkload} does not need these commands. */
    private static final String REGISTER = "pipelined";

    private static final long MAX_REACTION_NANOS = Duration.ofMillis(2).toNanos();
    /** How many times longer this client pauses than others, so that most events of a run are theirs. */
    private static final int SLOWNESS = 20;

    private final Simulation world;
    private final Lots random;
    private final Supplier<RequestRate> rate;
    private long lastKey;

    PipelineClient(Simulation world, Lots random, Supplier<RequestRate> rate) {
        this.world = world;
        this.random = random;
        this.rate = rate;
    }

    void start() {
        world.observers().add(this);
        sendLater();
    }

    private void sendLater() {
        after(SLOWNESS * rate.get().maxThinkNanos(), () -> {
            world.leader().ifPresent(this::sendBurst);
            sendLater();
        });
    }

    @Override
    public void onIteration(SimServer server, Status before, Status now) {
        if (now.isLeader() && !before.isLeader()) {
            after(MAX_REACTION_NANOS, () -> sendBurst(server));
        }
    }

    private void after(long maxNanos, Runnable action) {
        world.eventQueue().in(random.between(0, maxNanos), () -> {
            if (rate.get() != RequestRate.STOPPED) {
                action.run();
            }
        });
    }

    private void sendBurst(SimServer server) {
        TreeMap<Integer, Long> indexByPosition = new TreeMap<>();
        long size = random.between(2, 4);
        for (int i = 0; i < size; i++) {
            int position = i;
            boolean isKeyed = random.happens(0.5);
            lastKey += isKeyed && random.happens(0.7) ? 1 : 0;
            Origin origin = isKeyed ? new Origin.Keyed("pipelined " + lastKey) : new Origin.Anonymous();
            var _ = server.submitHere(Registers.set(REGISTER, lastKey), origin)
                    .thenAccept(applied ->
                            world.failures().checkInCallback(() -> check(indexByPosition, position, applied)));
        }
    }

    private static void check(NavigableMap<Integer, Long> indexByPosition, int position, Applied applied) {
        if (applied.replayed()) {
            return;
        }
        indexByPosition.put(position, applied.index());
        Map.Entry<Integer, Long> earlier = indexByPosition.lowerEntry(position);
        Map.Entry<Integer, Long> later = indexByPosition.higherEntry(position);
        SafetyChecker.require(
                (earlier == null || earlier.getValue() < applied.index())
                        && (later == null || later.getValue() > applied.index()),
                () -> "pipelined commands are applied in their order: indexes by position " + indexByPosition);
    }
}
