package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.node.RaftNode;
import io.raftlite.replica.Versions;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import java.util.List;
import java.util.Optional;

/**
 * The operator of a {@link LifecycleRun} who rolls out a release with versions, beside all other operations. Nodes go back and forth
 * between both releases until the first group rises. {@link NumberList} checks the version of each call.
 */
final class LifecycleReleases {
    static final int LATEST = 3;

    private static final long NEVER = Long.MAX_VALUE;

    private final LifecycleRun run;
    private final LifecycleWorkload workload;
    private final Lots random;

    /** From when a process may have the later release; 0 if all have it. */
    private final long fromNanos;

    private final long lastRollbackNanos;
    private boolean hasRisen;

    /** Whether a group without a rise or a write has had a leader that cannot know that it is new. */
    private boolean hasUnawareLeader;

    LifecycleReleases(LifecycleRun run, LifecycleWorkload workload, Lots random) {
        this.run = run;
        this.workload = workload;
        this.random = random;
        this.fromNanos =
                !random.happens(0.2) ? NEVER : random.happens(0.2) ? 0 : random.between(5 * SECOND, 25 * SECOND);
        this.lastRollbackNanos =
                fromNanos == 0 || fromNanos == NEVER ? fromNanos : fromNanos + random.between(0, 15 * SECOND);
    }

    /** Returns the versions of a process that starts now. */
    Optional<Versions> ofNewProcess() {
        boolean isLater = isFinal() || (run.eventQueue().now() >= fromNanos && random.happens(0.6));
        return isLater ? Optional.of(new Versions(1, LATEST)) : Optional.empty();
    }

    private boolean isFinal() {
        return hasRisen || run.eventQueue().now() >= lastRollbackNanos || (fromNanos != NEVER && !run.hasFaults());
    }

    void start() {
        if (fromNanos != NEVER) {
            run.eventQueue().in(fromNanos, this::proceed);
        }
    }

    private void proceed() {
        if (!run.hasFaults()) {
            return;
        }
        List<LifecycleHost> candidates = isFinal() ? earlier() : List.copyOf(run.hosts());
        if (!candidates.isEmpty() && !run.needsAllDisks()) {
            random.oneOf(candidates).stop(0);
        }
        List<GroupCopy> copies = workload.runningCopies();
        if (isFinal() && !copies.isEmpty() && random.happens(0.5)) {
            raise(random.oneOf(copies), (int) random.between(2, LATEST));
        }
        run.eventQueue().in(random.between(0, 4 * SECOND), this::proceed);
    }

    private List<LifecycleHost> earlier() {
        return run.hosts().stream()
                .filter(host -> host.program() != null && !host.program().hasVersions())
                .toList();
    }

    private void raise(GroupCopy copy, int version) {
        run.note(() -> copy + " is asked for version " + version);
        RaftNode node = copy.node;
        if (random.happens(0.5)) {
            workload.writeOfVersion(copy, version);
        } else {
            copy.host.jvm().enterIn(0, () -> {
                var _ = node.raiseVersion(version);
            });
        }
    }

    /** Upgrades the remaining nodes, when the faults end. */
    void complete() {
        if (fromNanos != NEVER) {
            earlier().forEach(host -> host.crash(0));
        }
    }

    /** Returns whether a node has stopped at a rise that its release does not know. */
    boolean isTooOld(LifecycleHost host, Throwable cause) {
        if (fromNanos == NEVER || host.program() == null || host.program().hasVersions()) {
            return false;
        }
        for (Throwable next = cause; next != null; next = next.getCause()) {
            if (String.valueOf(next.getMessage()).contains("declares no versions")) {
                return true;
            }
        }
        return false;
    }

    void migrated(NumberList.Summary state, boolean isOfBackup) {
        hasRisen = true;
        run.count(LifecycleSituation.VERSION_RAISED, state.count() > 0);
        run.count(LifecycleSituation.BACKUP_MIGRATED, isOfBackup);
    }

    void elected(GroupCopy leader) {
        // A backup from before the first rise looks like one of an earlier release.
        hasUnawareLeader |= (leader.group.isRecovered() || leader.group.beginsWithBackup)
                && leader.machine != null
                && leader.machine.isUnused();
    }

    /** Checks the version of a command. If no node has ever had the earlier release, every group is new. */
    void requireNewRules(int version) {
        require(
                fromNanos != 0
                        || version == LATEST
                        || run.excuse(LifecycleExcuse.NEW_GROUP_WITHOUT_ITS_FOUNDERS, hasUnawareLeader),
                "a new group runs its oldest rules: version " + version);
    }

    /** Fails the run in an event of its own, because the node would catch the violation. */
    void require(boolean holds, String guarantee) {
        if (!holds) {
            run.eventQueue().in(0, () -> KitInternals.require(false, guarantee));
        }
    }
}
