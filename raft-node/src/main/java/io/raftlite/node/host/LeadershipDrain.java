package io.raftlite.node.host;

import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.api.DrainRoutes;
import io.raftlite.node.calls.Call;
import io.raftlite.node.engine.Engine;
import io.raftlite.node.engine.NodeCalls;
import io.raftlite.node.engine.PeriodicChecks;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.DiskBudget;
import io.raftlite.node.storage.OwnerOnlyFiles;
import io.raftlite.node.threads.SerialTask;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.DrainResponse;
import io.raftlite.protocol.RecordJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows whether a node takes leaderships, and gives them away while an operator has drained it. Thread-safe.
 *
 * <p>A drained node has the lowest priority that still starts elections. So it leads if no other member can, and transfers
 * leadership as soon as one can.
 */
public final class LeadershipDrain implements DrainRoutes.Node {
    /**
     * Whether another node accepts leaderships.
     *
     * @param pinned the groups that an operator has put there
     */
    public record Peer(boolean isDrained, boolean takesLeadership, Set<String> pinned) {}

    /** A running group; that of a plain node has an empty name. */
    public record Group(String name, Engine engine, NodeCalls callContext) {}

    /** What this node had applied in a group a moment ago. Under load, no follower reports the leader's present index. */
    private record Mark(long appliedIndex, long nanos) {}

    private static final Logger logger = LoggerFactory.getLogger(LeadershipDrain.class);
    private static final String FILE = "drained";
    private static final int PRIORITY = 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int BACKOFF_TIMEOUTS = 5;
    private static final int MARK_TIMEOUTS = 2;

    private final NodeConfig config;
    private final DiskBudget disk;
    private final PeerApiClient peers;
    private final Set<Group> groups = ConcurrentHashMap.newKeySet();
    private final Map<Group, Mark> marks = new ConcurrentHashMap<>();
    private final SerialTask task;
    private volatile boolean isDrained;
    private volatile long nextNanos = System.nanoTime();

    LeadershipDrain(NodeConfig config, DiskBudget disk, PeerApiClient peers, PeriodicChecks checks) {
        this.config = config;
        this.disk = disk;
        this.peers = peers;
        this.isDrained = !config.inMemory() && Files.exists(config.data().resolve(FILE));
        this.task = checks.add(config.name() + " [LEADER] the drain", () -> isDrained, this::transferAll);
    }

    public void add(Group group) {
        groups.add(group);
        limitPriority(group);
    }

    public void remove(Group group) {
        groups.remove(group);
        marks.remove(group);
    }

    /** Reads the flag on the group's loop, so that the last change wins. */
    private void limitPriority(Group group) {
        group.engine.loop().call(replica -> replica.limitPriority(group.engine.priorityLimit()));
    }

    int priorityLimit() {
        return isDrained ? PRIORITY : RaftConfig.MAX_PRIORITY;
    }

    /** Called when a group was elected here. */
    void elected() {
        if (isDrained) {
            task.wake();
        }
    }

    @Override
    public boolean isDrained() {
        return isDrained;
    }

    @Override
    public synchronized void setDrained(boolean drained) {
        if (!config.inMemory()) {
            store(drained);
        }
        isDrained = drained;
        marks.clear();
        nextNanos = System.nanoTime();
        logger.info("{} [LEADER] {}", config.name(), drained ? "is drained" : "takes leaderships again");
        groups.forEach(this::limitPriority);
        task.wake();
    }

    private void store(boolean drained) {
        Path file = config.data().resolve(FILE);
        try {
            if (drained) {
                OwnerOnlyFiles.createEmptyFile(file);
            } else {
                Files.deleteIfExists(file);
            }
            DataDirectory.sync(config.data());
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot change " + file + "; check the disk, and try again", failure);
        }
    }

    /** Returns whether this node may be given leaderships. A quiescent group writes nothing, so it cannot notice a full disk itself. */
    public boolean takesLeadership() {
        return !isDrained
                && config.settings().priority() > 0
                && !disk.isExhausted()
                && groups.stream().noneMatch(group -> group.engine.isDiskFull());
    }

    private Stream<Group> led() {
        return groups.stream().filter(group -> group.engine.status().isLeader());
    }

    @Override
    public DrainResponse describe() {
        List<String> pinned = led().filter(group -> group.engine.pin().holds(group.engine.status()))
                .map(Group::name)
                .sorted()
                .toList();
        return new DrainResponse(isDrained, led().count(), takesLeadership(), pinned);
    }

    /** Asks the node of a member; empty if it does not respond. Blocks. */
    public Optional<Peer> ask(URI member) {
        try {
            DrainResponse node = RecordJson.read(
                    DrainResponse.class,
                    peers.get(member.resolve(ApiRoute.DRAIN.path()).toString(), TIMEOUT));
            return Optional.of(new Peer(node.drained(), node.takesLeadership(), Set.copyOf(node.pinned())));
        } catch (PeerApiClient.RefusedException ofRelease11) {
            return Optional.of(new Peer(false, true, Set.of()));
        } catch (IOException silent) {
            logger.debug("{} [LEADER] {} does not respond", config.name(), member, silent);
            return Optional.empty();
        }
    }

    private void transferAll() {
        if (!isDrained || System.nanoTime() - nextNanos < 0) {
            return;
        }
        Successors successors = new Successors(config, this::ask);
        List<CompletableFuture<?>> transfers = new ArrayList<>();
        List<Group> led = led().toList();
        marks.keySet().retainAll(Set.copyOf(led));
        for (Group group : led) {
            NodeId successor = successors.of(group.engine, recentlyApplied(group));
            if (!successor.isNone() && group.engine.status().transferTarget().isNone()) {
                transfers.add(group.callContext.execute(new Call.Transfer(successor)));
            }
        }
        var _ = CompletableFuture.allOf(transfers.toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> {
                    // Back off, because commands wait during each transfer attempt.
                    nextNanos = System.nanoTime()
                            + BACKOFF_TIMEOUTS * config.electionTimeout().toNanos();
                    logger.info("{} [LEADER] could not transfer a leadership: {}", config.name(), failure.getMessage());
                    return null;
                });
    }

    /** Returns what a successor must have applied. A drain can wait, and a leader that lags serves nobody until it has caught up. */
    private long recentlyApplied(Group group) {
        Mark now = new Mark(group.engine.status().appliedIndex(), System.nanoTime());
        Mark before = marks.computeIfAbsent(group, _ -> now);
        if (now.nanos - before.nanos >= MARK_TIMEOUTS * config.electionTimeout().toNanos()) {
            marks.put(group, now);
        }
        return before.appliedIndex;
    }
}
