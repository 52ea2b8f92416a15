package io.raftlite.node.members;

import io.raftlite.Status;
import io.raftlite.common.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the version of the commands that every member of a group knows, at each {@link #refresh}. If a
 * member does not respond, its last version counts.
 *
 * <p>The version of a member changes only when it starts. So the group asks a member only if the report of its process, which all
 * groups share, shows a start since then.
 */
public final class CommonVersion {
    private static final int FIRST = 1;
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(2);

    private record Known(long version, String startId) {
        private static final Known NOTHING = new Known(FIRST, "");

        private static Known of(PeerReport report) {
            // A stopped group responds until its successor has started, and by then with the id of that start.
            String startId =
                    report.status().unready().isEmpty() ? report.status().startId() : "";
            return new Known(report.status().commandLevel().orElse(FIRST), startId);
        }
    }

    private final PeerApiClient peers;
    private final Supplier<Status> status;
    private final int own;
    private final IntSupplier inForce;
    private final long sinceNanos = System.nanoTime();
    private final Map<String, Known> members = new HashMap<>();
    private volatile int common = FIRST;
    private volatile boolean hasAwaited;

    // The latest fetch, guarded by this object.
    private @Nullable CompletableFuture<Integer> fetch;
    private long fetchNanos;

    /**
     * @param own the version that this member knows
     * @param inForce returns the version of the group, below which no result is
     */
    public CommonVersion(PeerApiClient peers, Supplier<Status> status, int own, IntSupplier inForce) {
        this.inForce = inForce;
        this.peers = peers;
        this.status = status;
        this.own = own;
    }

    public int get() {
        return Math.max(common, inForce.getAsInt());
    }

    /** Returns whether the result can be more than the version in force, so that {@link #refresh} is of use. */
    public boolean mayRise() {
        return own > inForce.getAsInt();
    }

    /** Like {@link #get}, but the first call waits for a {@link #fetch}. */
    public int awaitFirst(Executor background) {
        if (!hasAwaited && mayRise()) {
            var _ = Timer.OF_NODES
                    .within(FIRST_TIMEOUT, fetch(background), FIRST)
                    .join();
            hasAwaited = true;
        }
        return get();
    }

    /** Asks each member itself, because the shared report of its process may still be in flight. Callers share a recent result. */
    public synchronized CompletableFuture<Integer> fetch(Executor background) {
        if (!mayRise()) {
            return CompletableFuture.completedFuture(get());
        }
        if (fetch == null || (fetch.isDone() && System.nanoTime() - fetchNanos >= FRESH_NANOS)) {
            fetchNanos = System.nanoTime();
            fetch = CompletableFuture.supplyAsync(() -> update((member, last) -> peers.tryStatus(member)), background);
        }
        return fetch.thenApply(polled -> Math.max(polled, inForce.getAsInt()));
    }

    /** Asks the members, and returns the common version; blocks. */
    public int refresh() {
        return update((member, last) -> peers.ofProcess(member, PeerReport.Fact.COMMAND_VERSION, sinceNanos)
                .flatMap(process -> ask(member, last, process)));
    }

    private int update(BiFunction<String, Known, Optional<PeerReport>> reports) {
        synchronized (members) {
            Status now = status.get();
            List<String> others = PeerApiClient.others(now);
            members.keySet().retainAll(others);
            long lowest = now.configuration().members().isEmpty() ? FIRST : own;
            for (String member : others) {
                Known last = members.getOrDefault(member, Known.NOTHING);
                Known latest = reports.apply(member, last).map(Known::of).orElse(last);
                members.put(member, latest);
                lowest = Math.min(lowest, latest.version);
            }
            common = (int) lowest;
            return get();
        }
    }

    /** Returns a new report of a member; empty if the last one still holds. */
    private Optional<PeerReport> ask(String member, Known last, PeerReport process) {
        if (process.member().equals(member)) {
            return Optional.of(process);
        }
        boolean isSameStart =
                !last.startId.isEmpty() && last.startId.equals(process.status().startId());
        return isSameStart ? Optional.empty() : peers.tryStatus(member);
    }
}
