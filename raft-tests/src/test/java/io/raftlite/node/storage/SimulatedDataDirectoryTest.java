package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.sim.RandomRun;
import io.raftlite.sim.RunPlan;
import io.raftlite.sim.Shrinker;
import io.raftlite.sim.SimulationException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * Simulated clusters with random faults and the production data directory, on disks that lose unsynced data in a
 * crash. {@code -Draft.disk.seed=N} runs one seed, {@code -Draft.disk.seeds=N} sets the number of seeds, and {@code
 * -Draft.first=N} the first one.
 */
@Timeout(value = 2, unit = TimeUnit.HOURS)
class SimulatedDataDirectoryTest {
    private static final Configuration MEMBERS = Configuration.ofVoters(List.of(NodeId.of("A")));
    private static final long FIRST = Long.getLong("raft.first", 1);

    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(WriteAheadLog.class);

    /** Full and failing disks are logged each time; here there are thousands. */
    @BeforeAll
    static void silence() {
        LOGGER.setLevel(Level.OFF);
    }

    @AfterAll
    static void speak() {
        LOGGER.setLevel(null);
    }

    @Test
    void clusters_keep_their_promises_on_the_data_directory_of_production() {
        search(10);
    }

    @Test
    @Tag("long")
    @Tag("search")
    void more_clusters_keep_their_promises_on_the_data_directory_of_production() {
        search(Long.getLong("raft.disk.seeds", 100));
    }

    private static void search(long seeds) {
        Stream<RunPlan> plans = RunPlan.requested(name -> System.getProperty(name.replace("raft.", "raft.disk.")))
                .map(Stream::of)
                .orElseGet(() -> LongStream.range(FIRST, FIRST + seeds).mapToObj(RunPlan::of));

        List<String> failures = plans.parallel()
                .filter(plan -> failure(plan).isPresent())
                .map(SimulatedDataDirectoryTest::story)
                .toList();

        assertThat(failures).isEmpty();
    }

    private static Optional<SimulationException> failure(RunPlan plan) {
        return RandomRun.failure(plan, SimulatedDataDirectory.of(plan.seed()));
    }

    private static String story(RunPlan failing) {
        RunPlan shrunk = Shrinker.shrink(failing, SimulatedDataDirectoryTest::failure, 100)
                .plan();
        String events = failure(shrunk).map(SimulationException::getMessage).orElse("");
        return String.format(
                "%s%n%sreplay it: mvn -pl raft-tests -am verify -Dtest=SimulatedDataDirectoryTest %s",
                events, shrunk, shrunk.settings().replace("-Draft.", "-Draft.disk."));
    }

    @Test
    void a_seed_always_tells_the_same_story() {
        RandomRun.Report first = RandomRun.of(RunPlan.of(42), SimulatedDataDirectory.of(42));

        assertThat(RandomRun.of(RunPlan.of(42), SimulatedDataDirectory.of(42))).isEqualTo(first);
    }

    @Test
    @Tag("long")
    void a_bit_that_flips_in_what_was_durable_is_refused_wherever_it_lies_and_nothing_is_changed() throws Exception {
        for (long lot = 0; lot < 2_000; lot++) {
            SimulatedDataDirectory directory = written();
            assertThat(directory.flip(lot)).isTrue();

            for (int opening = 0; opening < 2; opening++) {
                assertThatThrownBy(directory::recover)
                        .as("lot %d, opening %d", lot, opening)
                        .isInstanceOf(StorageException.class)
                        .hasMessageContaining(" is corrupt at offset ")
                        .hasMessageContaining("nothing was changed");
            }
        }
    }

    @Test
    void a_record_behind_which_nothing_lies_is_not_chosen_to_be_damaged() throws Exception {
        SimulatedDataDirectory directory = new SimulatedDataDirectory(NodeId.of("A"), MEMBERS);
        directory.recover();
        assertThat(directory.flip(1)).isFalse();

        write(directory, 1);
        directory.crash(0);

        assertThat(directory.flip(1)).isFalse();
        assertThat(directory.recover().lastIndex()).isEqualTo(1);
    }

    /** Returns a directory of several segments, which no process uses. */
    private static SimulatedDataDirectory written() throws IOException {
        SimulatedDataDirectory directory = new SimulatedDataDirectory(NodeId.of("A"), MEMBERS);
        directory.recover();
        for (long index = 1; index <= 20; index++) {
            write(directory, index);
        }
        directory.crash(0);
        return directory;
    }

    private static void write(SimulatedDataDirectory directory, long index) throws IOException {
        Entry entry = Entry.of(new EntryId(index, 1), 0, Entry.Type.COMMAND, ByteBuffer.allocate(500));
        directory.append(new Ready.Persist(index, new HardState(1, NodeId.NONE), index - 1, 0, List.of(entry)));
        directory.sync();
    }
}
