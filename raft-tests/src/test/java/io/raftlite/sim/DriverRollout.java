package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** Chooses the release of each process in a {@link DriverRun}. In some runs it upgrades, rolls back, and then raises the version. */
final class DriverRollout {
    private enum Plan {
        NO_VERSIONS,
        NEW_GROUP,
        UPGRADE
    }

    private final Lots random;
    private final Plan plan;
    private final long firstUpgrade;
    private final long lastRollback;
    private boolean hasMadeReference;
    private long round;
    private int requested = 1;

    DriverRollout(Lots random, boolean canRestart) {
        this.random = random;
        this.plan =
                random.oneOf(List.of(Plan.NO_VERSIONS, Plan.NEW_GROUP, canRestart ? Plan.UPGRADE : Plan.NO_VERSIONS));
        this.firstUpgrade = random.between(20, 100);
        this.lastRollback = random.between(150, 250);
    }

    /** The first machine is the reference of the checks, which must know every version. */
    Journal newMachine() {
        boolean isLater = !hasMadeReference
                || plan == Plan.NEW_GROUP
                || round > lastRollback
                || (round > firstUpgrade && random.happens(0.6));
        hasMadeReference = true;
        return isLater && plan != Plan.NO_VERSIONS ? new VersionedJournal() : new Journal();
    }

    /** Returns whether the program around this machine has a command. */
    boolean knows(Journal machine, long command) {
        return plan == Plan.NO_VERSIONS || machine instanceof VersionedJournal || !VersionedJournal.isNew(command);
    }

    void proceed(DriverCluster<Journal, ?> cluster) {
        // A founder of the later release would raise a group that has no command yet, and a driver cannot ask the
        // others.
        if (plan != Plan.UPGRADE
                || (round == 0
                        && cluster.running().stream()
                                .allMatch(id -> cluster.machine(id).commands.isEmpty()))) {
            return;
        }
        round++;
        for (String id : cluster.running()) {
            assertThat(cluster.machine(id).commands)
                    .as("only the program raises the version")
                    .doesNotContain(-requested - 1L);
            if (round > lastRollback
                    ? !(cluster.machine(id) instanceof VersionedJournal)
                    : round > firstUpgrade && random.happens(0.01)) {
                cluster.restart(id);
            }
        }
        if (round > lastRollback && random.happens(0.05)) {
            raise(cluster, (int) random.between(2, VersionedJournal.LATEST));
        }
    }

    private void raise(DriverCluster<Journal, ?> cluster, int version) {
        requested = Math.max(requested, version);
        cluster.leader().ifPresent(leader -> {
            var _ = cluster.driver(leader).raiseVersion(version);
        });
    }

    /** Takes the remaining steps, after the faults. */
    void complete(DriverCluster<Journal, ?> cluster) {
        if (plan == Plan.UPGRADE) {
            round = lastRollback;
            proceed(cluster);
            Journal.write(cluster, 0);
            raise(cluster, VersionedJournal.LATEST);
        }
    }

    void check(List<Long> journal) {
        if (plan != Plan.NO_VERSIONS) {
            assertThat(journal)
                    .filteredOn(command -> command < 0)
                    .as("the migrations")
                    .containsExactly(-2L, -3L);
        }
        if (plan == Plan.NEW_GROUP) {
            assertThat(journal).as("a new group does not run its oldest rules").startsWith(-2L, -3L);
        }
    }
}
