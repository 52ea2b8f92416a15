package io.raftlite.node.host;

import io.raftlite.NodeId;
import io.raftlite.node.engine.GroupLifecycle;
import io.raftlite.node.engine.PeriodicChecks;
import io.raftlite.node.threads.SerialTask;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Runs those checks of the groups that read files or ask other nodes. They run one after the other, so a node with a thousand groups
 * spends no more on them in a second than one with a few. Thread-safe.
 */
public final class GroupChecks {

    /** The checks of one group. Only the two conditions must not block. */
    public interface Group {

        boolean isStalled();

        /**
         * Finds out whether another member does better than this stalled one.
         *
         * @param silent the nodes not to ask; gets those that do not respond
         */
        void compareWithPeers(Set<NodeId> silent);

        /** Returns whether {@link #checkFiles} should not wait for its turn. */
        boolean hasSuspectFile();

        /** Verifies the next part of the files, and returns about how many bytes that reads. */
        long checkFiles();
    }

    private record DataCheck(BooleanSupplier isDue, Runnable run) {}

    /** No further group is checked in a second once this much was read. Each check of a log counts, so that is 16 logs at most. */
    private static final long BYTES_PER_SECOND = 4 << 20;

    private static final int COMPARISONS_PER_RUN = 64;

    private final Queue<Group> groups = new ConcurrentLinkedQueue<>();

    /** In the order of their turns; guarded by itself. */
    private final Set<DataCheck> dataChecks = new LinkedHashSet<>();

    private final SerialTask comparisons;

    private final Turns stalled = new Turns(Group::isStalled);
    private final Turns suspects = new Turns(Group::hasSuspectFile);
    private final Turns all = new Turns(group -> true);

    /** Gives each group that meets a condition its turn, however few fit into one run. One task uses it. */
    private final class Turns {

        private final Predicate<Group> condition;
        private Iterator<Group> round = Collections.emptyIterator();

        Turns(Predicate<Group> condition) {
            this.condition = condition;
        }

        /** Goes on with the round until the costs that {@code check} returns reach the limit. */
        void run(long limit, ToLongFunction<Group> check) {
            if (!round.hasNext()) {
                round = groups.stream().filter(condition).toList().iterator();
            }
            for (long cost = 0; cost < limit && round.hasNext(); ) {
                Group group = round.next();
                cost += condition.test(group) ? check.applyAsLong(group) : 0;
            }
        }
    }

    GroupChecks(String name, PeriodicChecks checks) {
        this.comparisons = checks.add(
                name + " [STATE] the check of stalls", () -> groups.stream().anyMatch(Group::isStalled), this::compare);
        checks.add(name + " [DISK] the check of the files", () -> !groups.isEmpty(), this::checkFiles);
        checks.add(
                name + " [MEMBER] the check of the data", () -> nextDataCheck().isPresent(), this::checkData);
    }

    /** Checks a group until it stops serving. */
    public void add(GroupLifecycle lifecycle, Group group) {
        groups.add(group);
        lifecycle.onceServed(() -> groups.remove(group));
    }

    /** Compares the data of a group whenever that is due, but of one group in a second at most. {@code isDue} must not block. */
    public void addDataCheck(GroupLifecycle lifecycle, BooleanSupplier isDue, Runnable run) {
        DataCheck check = new DataCheck(isDue, run);
        synchronized (dataChecks) {
            dataChecks.add(check);
        }
        lifecycle.onceServed(() -> {
            synchronized (dataChecks) {
                dataChecks.remove(check);
            }
        });
    }

    private Optional<DataCheck> nextDataCheck() {
        List<DataCheck> all;
        synchronized (dataChecks) {
            all = List.copyOf(dataChecks);
        }
        return all.stream().filter(check -> check.isDue.getAsBoolean()).findFirst();
    }

    void checkData() {
        nextDataCheck().ifPresent(check -> {
            synchronized (dataChecks) {
                if (dataChecks.remove(check)) {
                    dataChecks.add(check);
                }
            }
            check.run.run();
        });
    }

    /** Starts the comparisons now, because reads wait for their result. */
    void stallsChanged() {
        comparisons.wake();
    }

    void compare() {
        Set<NodeId> silent = new HashSet<>();
        stalled.run(COMPARISONS_PER_RUN, group -> {
            group.compareWithPeers(silent);
            return 1;
        });
    }

    void checkFiles() {
        suspects.run(BYTES_PER_SECOND, Group::checkFiles);
        all.run(BYTES_PER_SECOND, Group::checkFiles);
    }
}
