package io.raftlite.sim;

import io.raftlite.node.kv.Page;
import io.raftlite.node.kv.Scan;
import io.raftlite.node.store.SimulatedStore;
import io.raftlite.node.store.SimulatedStore.Change;
import io.raftlite.protocol.Content;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Watches the keys with a prefix: reads the changes at one server, and resumes at another one after the last index that
 * it knows. If a server has dropped the next changes, it lists the keys again. It compares everything with the
 * {@link StoreChangeLog}.
 */
final class WatchClient {
    private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();
    private static final long LONG_PAUSE_NANOS = Duration.ofSeconds(3).toNanos();
    private static final int MAX_KEYS = 1_000;

    private final Simulation world;
    private final StoreChangeLog changeLog;
    private final Lots random;
    private final String prefix;
    private final Predicate<String> wanted;
    private Map<String, Content> keys = new TreeMap<>();
    private SimServer server;
    private long position;
    private long seen;
    private long moves;
    private long relists;

    WatchClient(Simulation world, StoreChangeLog changeLog, Lots random, String prefix) {
        this.world = world;
        this.changeLog = changeLog;
        this.random = random;
        this.prefix = prefix;
        this.wanted = key -> key.startsWith(prefix);
        this.server = random.oneOf(world.servers());
    }

    void start() {
        world.eventQueue().in(random.between(0, random.happens(0.1) ? LONG_PAUSE_NANOS : PAUSE_NANOS), () -> {
            follow();
            start();
        });
    }

    /** Reads the next changes. A server without a leader sends none, so the client moves to another one. */
    private void follow() {
        boolean isSilent = !server.isRunning() || server.status().leader().isNone();
        if (isSilent || random.happens(0.1)) {
            server = random.oneOf(world.servers());
            moves++;
        }
        if (server.isRunning() && !server.isPaused()) {
            read((SimulatedStore) server.machine());
        }
    }

    private void read(SimulatedStore store) {
        List<Change> changes = new ArrayList<>();
        long upTo = store.read(position, wanted, changes);
        if (upTo == SimulatedStore.FORGOTTEN) {
            var unused = server.read(new Scan(prefix, "", MAX_KEYS, Set.of()).encoded(), Consistency.STALE, position)
                    .thenAccept(applied -> world.failures().checkInCallback(() -> relist(applied)));
            return;
        }
        SafetyChecker.require(
                changes.equals(changeLog.changes(position, upTo, wanted)),
                "a follower sees each change once and in order: after " + position + " up to " + upTo + " it saw "
                        + changes + " and not " + changeLog.changes(position, upTo, wanted));
        SafetyChecker.require(upTo >= position, "a follower never goes back: from " + position + " to " + upTo);
        changes.forEach(this::take);
        position = upTo;
        seen += changes.size();
    }

    private void take(Change change) {
        change.value().ifPresentOrElse(value -> keys.put(change.key(), value), () -> keys.remove(change.key()));
    }

    private void relist(Applied applied) {
        if (applied.index() < position) {
            return;
        }
        relists++;
        keys = new TreeMap<>();
        Page.decode(applied.result()).items().forEach(item -> keys.put(item.key(), item.value()));
        position = applied.index();
        requireCorrectKeys();
    }

    /** Checks that this client's keys are those that the store had at the client's position. */
    void requireCorrectKeys() {
        Map<String, Content> expected = new TreeMap<>();
        for (Change change : changeLog.changes(0, position, wanted)) {
            change.value()
                    .ifPresentOrElse(value -> expected.put(change.key(), value), () -> expected.remove(change.key()));
        }
        SafetyChecker.require(
                keys.equals(expected),
                "a follower knows the keys: at index " + position + " " + keys + " and not " + expected);
    }

    long position() {
        return position;
    }

    long seen() {
        return seen;
    }

    long moves() {
        return moves;
    }

    long relists() {
        return relists;
    }
}
