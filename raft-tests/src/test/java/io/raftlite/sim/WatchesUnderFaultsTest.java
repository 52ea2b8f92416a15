package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftlite.node.store.SimulatedStore;
import io.raftlite.replica.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients watch the store while it has faults, and move from server to server. */
class WatchesUnderFaultsTest {
    private static final long SEEDS = Long.getLong("raft.watches.seeds", 12);

    /** A history of changes so short that slow watchers miss some, and must list the keys again. */
    private static final long HISTORY_BYTES = 1_000;

    private long seen;
    private long moves;
    private long relists;

    @Test
    @Tag("long")
    void a_watcher_sees_each_change_once_and_in_order_or_lists_the_keys_again() {
        new StoreSeeds(getClass(), SEEDS)
                .forEach(seed -> run(seed, changeLog -> new SimulatedStore(HISTORY_BYTES, changeLog)));

        System.out.println(seen + " changes, " + moves + " moves to another server, " + relists + " times read anew");
        if (StoreSeeds.ARE_FIXED) {
            assertThat(seen).isGreaterThan(20 * SEEDS);
            assertThat(moves).isGreaterThan(SEEDS);
            assertThat(relists).isGreaterThan(SEEDS);
        }
    }

    @Test
    @Tag("long")
    void a_history_that_skips_what_it_has_forgotten_is_found() {
        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> {
                    for (long seed = 1; seed <= SEEDS; seed++) {
                        run(seed, changeLog -> new SimulatedStore(HISTORY_BYTES, changeLog) {
                            @Override
                            public long read(long after, Predicate<String> wanted, List<Change> to) {
                                return super.read(Math.max(after, oldest()), wanted, to);
                            }
                        });
                    }
                })
                .withMessageContaining("a follower sees each change once and in order")
                .withMessageContaining("seed ");
    }

    private void run(long seed, Function<StoreChangeLog, StateMachine> store) {
        StoreChangeLog changeLog = new StoreChangeLog();
        StoreCluster cluster = new StoreCluster(seed, false, () -> store.apply(changeLog));
        Simulation world = cluster.world();
        world.failures().runWithReport(() -> {
            Lots random = new Lots(seed, "watches");
            MachineWorkload clients =
                    new MachineWorkload(world, random, Generator.of(StoreCommands::drawn), Optional.empty());
            List<WatchClient> watchers = new ArrayList<>();
            for (String prefix : List.of("", "q/", "a")) {
                watchers.add(new WatchClient(world, changeLog, new Lots(random.next(), "follower"), prefix));
            }
            watchers.forEach(WatchClient::start);
            cluster.runWithFaults();
            clients.end();
            for (WatchClient watcher : watchers) {
                world.awaitUntil("a follower has seen everything", () -> watcher.position() >= changeLog.lastIndex());
                watcher.requireCorrectKeys();
                seen += watcher.seen();
                moves += watcher.moves();
                relists += watcher.relists();
            }
            return seed;
        });
    }
}
