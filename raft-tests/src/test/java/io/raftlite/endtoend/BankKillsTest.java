package io.raftlite.endtoend;

import static io.raftlite.endtoend.Banks.FOUNDERS;
import static io.raftlite.endtoend.Banks.ROCKSDB;
import static io.raftlite.endtoend.Banks.SQLITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills members of a bank with a database at random, while clients send transfers. {@code -Draft.seed=N} repeats the choices. */
@Tag("nemesis")
@Tag("kills")
class BankKillsTest {
    @TempDir
    Path directory;

    @Test
    void a_bank_on_sqlite_duplicates_and_loses_no_transfer_through_50_kills() throws Exception {
        kill(SQLITE, 50);
    }

    @Test
    void a_bank_on_rocksdb_duplicates_and_loses_no_transfer_through_10_kills() throws Exception {
        kill(ROCKSDB, 10);
    }

    private void kill(String machine, int kills) throws Exception {
        long seed = Long.getLong("raft.seed", new Random().nextLong());
        System.out.println("kills of " + machine + ": -Draft.seed=" + seed);
        Random random = new Random(seed);
        Banks banks = new Banks(directory);
        try (RealCluster cluster = banks.cluster().running(banks.node(machine))) {
            cluster.startSettled();
            try (BankLoad load = new BankLoad(cluster.javaClient(), seed)) {
                for (int left = kills; left > 0; ) {
                    left -= injectFault(cluster, load, random, left);
                }
                System.out.println(load.stopAndAudit() + " transfers");
            }

            RealCluster.requireSameData(cluster.javaClient(), FOUNDERS.size());
            assertThat(cluster.lines()).anyMatch(line -> line.contains("fetches the snapshot"));
        }
    }

    /** Kills one member, or sometimes several at once, and restarts them. Returns how many were killed. */
    private static int injectFault(RealCluster cluster, BankLoad load, Random random, int atMost) throws Exception {
        load.awaitTransfers(1 + random.nextInt(300));
        List<String> members = new ArrayList<>(FOUNDERS);
        Collections.shuffle(members, random);
        List<String> victims = members.subList(0, Math.min(atMost, random.nextInt(5) == 0 ? 2 + random.nextInt(2) : 1));
        for (String victim : victims) {
            assertThat(cluster.process(victim).isAlive())
                    .as(cluster.process(victim).text())
                    .isTrue();
            cluster.process(victim).kill();
        }
        if (victims.size() == 1) {
            // The leader compacts its log meanwhile, so the killed member needs a snapshot of the database.
            load.awaitTransfers(random.nextInt(1_000));
        }
        victims.forEach(victim -> cluster.start(victim));
        // Without this wait, the next kill may hit a member that is starting or downloading a snapshot.
        if (random.nextBoolean()) {
            for (String victim : victims) {
                cluster.awaitReady(victim);
            }
        }
        return victims.size();
    }
}
