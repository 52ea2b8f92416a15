package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.kv.CommandKind;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.store.SimulatedStore;
import io.raftlite.replica.Versions;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the store under faults: transactions, leases that are renewed, revoked or expire, keys with a TTL, plain
 * commands, binary values, deletes by prefix, and scans. The {@link StoreModel} predicts every change and result.
 */
class StoreUnderFaultsTest {
    private static final long SEEDS = Long.getLong("raft.store.seeds", 40);

    /** So short that a history forgets changes for which a watch asks. */
    private static final long HISTORY_BYTES = 1_000;

    private long expired;
    private long served;
    private long snapshots;
    private long rises;
    private long halts;
    private long treeCycles;

    @Test
    void the_store_is_a_correct_state_machine() {
        StateMachineContract.of(KeyValueMachine::new)
                .commands(StoreCommands::drawn)
                .queries(StoreCommands::randomQuery)
                .seeds(1, 60)
                .check();
    }

    @Test
    @Tag("long")
    void each_member_has_the_changes_and_results_of_the_model_while_the_version_rises() {
        new StoreSeeds(getClass(), SEEDS).forEach(this::run);

        System.out.println(expired + " keys expired, " + served + " reads, " + snapshots + " snapshots, " + rises
                + " rises, " + halts + " halts at a rise");
        assertThat(expired).isGreaterThan(2 * SEEDS);
        assertThat(served).isPositive();
        assertThat(snapshots).isPositive();
        assertThat(rises).isGreaterThan(SEEDS / 2);
    }

    @Test
    @Tag("long")
    void each_member_has_the_changes_and_results_of_the_model_while_its_tree_splits_and_merges() {
        long seeds = Math.max(10, SEEDS / 4);

        new StoreSeeds(getClass(), seeds).forEach(seed -> treeCycles += StoreTreeRun.of(seed));

        System.out.println("the tree has split and merged " + treeCycles + " times");
        assertThat(treeCycles).isGreaterThan(seeds / 2);
    }

    private void run(long seed) {
        StoreChangeLog changeLog = new StoreChangeLog();
        ClusterSimulation simulation = ClusterSimulation.of(() -> new SimulatedStore(HISTORY_BYTES, changeLog))
                .commands(StoreCommands::drawn)
                .queries(StoreCommands::randomQuery)
                .seeds(seed, seed);
        if (seed % 3 == 0) {
            simulation.upgradedFrom(() -> new EarlierStore(changeLog));
        }
        ClusterSimulation.Report report = simulation.run();
        expired += changeLog.expired();
        served += report.served();
        snapshots += report.snapshots();
        rises += report.strikes().getOrDefault(Situation.VERSION_RAISED.name(), 0L);
        halts += report.strikes().getOrDefault(Situation.HALT_AT_RISE.name(), 0L);
    }

    /** This store knows only the version of existing data, and refuses the commands that need a rise. */
    private static final class EarlierStore extends SimulatedStore {
        EarlierStore(StoreChangeLog changeLog) {
            super(HISTORY_BYTES, changeLog);
        }

        @Override
        public Optional<Versions> declaredVersions() {
            int existing = CommandKind.VERSIONS.existing();
            return Optional.of(new Versions(existing, existing, false));
        }

        @Override
        public int versionNeededBy(ByteBuffer command) {
            return 1;
        }

        @Override
        public void validate(ByteBuffer command) {
            if (super.versionNeededBy(command) > CommandKind.VERSIONS.existing()) {
                throw new IllegalArgumentException("the command is of an unknown kind");
            }
            super.validate(command);
        }
    }
}
