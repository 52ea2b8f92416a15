package io.raftlite.client.recipes;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides some work into parts, and spreads them evenly over all instances that use the same name. Each part runs in one instance at a time.
 *
 * <pre>{@code
 * try (WorkDivision tenants = new WorkDivision(client, "tenants", "host-7", 64, (part, token) -> {
 *     while (true) {
 *         serveTenantsOf(part, token); // interrupted when the part moves
 *     }
 * })) {
 *     server.run();
 * }
 * }</pre>
 *
 * <p>The shares differ by one part at most. When an instance comes or goes, only as many parts move as that needs. A part moves once its task has
 * ended, or the lease of its instance is lost. An instance that has lost its lease joins again by itself.
 *
 * <p><b>Use the token.</b> Each part is a {@link Lock}, and a paused process may do a little more after another one has got its parts. So send the
 * token with whatever a task does outside, and let the other side refuse one that is smaller than the greatest it has seen <i>for that part</i>.
 * Thread-safe.
 */
public final class WorkDivision implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(WorkDivision.class);

    /** Each part has a thread, and a single instance gets all of them. */
    private static final int MAX_PARTS = 4_096;

    /** What the owner of a part does. */
    @FunctionalInterface
    public interface Task {
        /**
         * Works on a part until its thread is interrupted. If it returns or throws an exception before, it starts again after a second.
         *
         * @param part 0 or more, and less than the number of parts
         * @param token the fencing token, which is greater than that of every earlier owner of this part
         */
        void run(int part, long token) throws Exception;
    }

    /** Starts the work on a part, for {@link #withCallbacks}. */
    @FunctionalInterface
    public interface Granted {
        /** Gets what {@link Task#run} gets. */
        void accept(int part, long token);
    }

    private final DivisionMember.Work work;

    // Changed only under the lock of this object.
    private volatile DivisionMember member;
    private boolean isClosed;

    /**
     * Joins the other instances, with a time to live of 15 seconds. Returns when they can see this one; its tasks may start before or after that.
     *
     * @param name a key; the instances and the locks are keys below it
     * @param instance what {@link #owner} returns for the parts of this instance, such as its address
     * @param parts 1 to 4,096, the same at all instances. To change it, first stop all of them
     * @param task runs for each part of this instance, on a thread of its own
     * @throws RaftClientException.Refused with the code {@code conflict} if another instance has another number of parts
     * @throws RaftClientException if the cluster cannot be reached
     */
    public WorkDivision(RaftClient client, String name, String instance, int parts, Task task) {
        this(client, name, instance, parts, task, RecipeSupport.TTL);
    }

    /**
     * Joins the other instances with another time to live.
     *
     * @param ttl after which time without contact the others get the parts of this instance: 1 second to 365 days
     */
    public WorkDivision(RaftClient client, String name, String instance, int parts, Task task, Duration ttl) {
        this(client, name, instance, parts, ttl, forEachPart(Objects.requireNonNull(task, "task")));
    }

    private WorkDivision(
            RaftClient client,
            String name,
            String instance,
            int parts,
            Duration ttl,
            IntFunction<LeaderElection.Task> tasks) {
        this.work = new DivisionMember.Work(
                Objects.requireNonNull(client, "client"),
                requireName(name),
                Objects.requireNonNull(instance, "instance"),
                requireParts(parts),
                ttl,
                tasks,
                new ConcurrentHashMap<>());
        DivisionMember first = new DivisionMember(work, this::rejoinLater);
        member = first;
        first.thread.start();
        try {
            RecipeSupport.await(first.joined());
        } catch (Exception failure) {
            // Do not wait for the release: it would prolong the timeout when the cluster is unreachable.
            var _ = stop();
            throw failure;
        }
    }

    private static IntFunction<LeaderElection.Task> forEachPart(Task task) {
        return part -> token -> task.run(part, token);
    }

    private static String requireName(String name) {
        if (Objects.requireNonNull(name, "name").isEmpty()) {
            throw new IllegalArgumentException("the name cannot be empty");
        }
        return name;
    }

    private static int requireParts(int parts) {
        if (parts < 1 || parts > MAX_PARTS) {
            throw new IllegalArgumentException("work has 1 to 4,096 parts, not " + parts);
        }
        return parts;
    }

    /**
     * Joins the other instances for work that runs on other threads, as frameworks have it. The callbacks of one part alternate, and those of
     * different parts run concurrently.
     *
     * @param granted starts the work. If it still runs when the part must move, it is interrupted. If it throws an exception, {@code revoked} follows, and this one again after a second
     * @param revoked gets the part, and stops its work. Unless the lease is lost, the part moves only when this has returned
     */
    public static WorkDivision withCallbacks(
            RaftClient client, String name, String instance, int parts, Granted granted, IntConsumer revoked) {
        return withCallbacks(client, name, instance, parts, granted, revoked, RecipeSupport.TTL);
    }

    /** Like the other method, with another time to live than 15 seconds. */
    public static WorkDivision withCallbacks(
            RaftClient client,
            String name,
            String instance,
            int parts,
            Granted granted,
            IntConsumer revoked,
            Duration ttl) {
        Objects.requireNonNull(granted, "granted");
        Objects.requireNonNull(revoked, "revoked");
        return new WorkDivision(
                client,
                name,
                instance,
                parts,
                ttl,
                part -> new CallbackTask(token -> granted.accept(part, token), () -> revoked.accept(part)));
    }

    /** Returns the part of a key: the CRC-32 of its UTF-8 bytes, as zlib computes it, modulo the number of parts. No release will change this. */
    public static int partOf(String key, int parts) {
        CRC32 hash = new CRC32();
        hash.update(key.getBytes(StandardCharsets.UTF_8));
        return Math.floorMod(hash.getValue(), requireParts(parts));
    }

    /**
     * Returns the instance that owns a part, from a local copy that lags slightly. It is empty while the part moves, and while this instance has no lease.
     * An owner that has died is returned until its time to live is over.
     */
    public Optional<String> owner(int part) {
        return member.owner(Objects.checkIndex(part, work.parts()));
    }

    /** Like {@link #owner(int)}, for a process that takes no parts. It asks the cluster. */
    public static Optional<String> owner(RaftClient client, String name, int part) {
        return RecipeSupport.await(client.holder(DivisionView.lockName(requireName(name), part)))
                .flatMap(DivisionView.Holder::of)
                .map(DivisionView.Holder::instance);
    }

    /** Returns whether this instance certainly owns a part now, and its task is neither over nor asked to stop. Use the token where it matters. */
    public boolean owns(int part) {
        OwnedPart owned = work.owned().get(Objects.checkIndex(part, work.parts()));
        return owned != null && owned.isServed();
    }

    private void rejoinLater() {
        RecipeSupport.retryLater(this::rejoin);
    }

    private synchronized void rejoin() {
        try {
            if (!isClosed) {
                member = new DivisionMember(work, this::rejoinLater);
                member.thread.start();
            }
        } catch (RaftClientException closedClient) {
            logger.debug("no member any more name={}", work.name(), closedClient);
        }
    }

    /**
     * Interrupts all tasks, and leaves. Each part moves when its task has ended; until then the lease is renewed, as long as the client is open.
     * This call waits ten seconds at most for the tasks and the cluster, and not at all in one of the tasks.
     */
    @Override
    public void close() {
        long deadlineNanos = System.nanoTime() + RecipeSupport.STOP_TIMEOUT.toNanos();
        Thread leaving = stop();
        if (work.owned().values().stream().anyMatch(owned -> owned.term().isCaller())) {
            RecipeSupport.delayExit(leaving);
            return;
        }
        RecipeSupport.awaitEnd(leaving, RecipeSupport.STOP_TIMEOUT);
        // The tasks of a lost lease may still run too.
        work.owned().forEach((part, owned) -> {
            RecipeSupport.awaitEnd(owned.term().thread, Duration.ofNanos(deadlineNanos - System.nanoTime()));
            if (!owned.term().hasEnded()) {
                logger.warn("a task still runs after the close name={} part={}", work.name(), part);
            }
        });
    }

    /** Returns the thread that ends the lease. */
    private synchronized Thread stop() {
        isClosed = true;
        member.leave();
        return member.thread;
    }
}
