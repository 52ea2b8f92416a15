package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SeedRunner.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.sim.jvm.SeedRunner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The shipped client at whole nodes, under faults. {@code -Draft.seed=N} runs one seed and prints its events, {@code -Draft.first=N} sets the
 * first seed, and {@code -Draft.clients.seeds=N} the number of seeds of the long search.
 */
@Timeout(value = 6, unit = TimeUnit.HOURS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientFaultsTest {
    /** The number of seeds that reach every fault and situation. */
    private static final int ENOUGH = 500;

    /** The random plans that every commit runs. The scripted tests have floods and a second cluster. */
    private static final List<String> SAMPLE = List.of("3", "1+parts", "4+clocks");

    /** Loading and compiling the simulation takes as long as a scripted run, so the tests share it. */
    private final SeedRunner runner = runner();

    @Test
    void clients_keep_their_guarantees_beside_a_bad_node() {
        if (runner.replay()) {
            return;
        }
        runner.requirePasses("3,ALL_ENDPOINTS,HANG,leader,write", ClientSituation.CALL_TIMED_BESIDE_A_BAD_NODE.name());
    }

    @Test
    @Tag("long")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void watches_locks_and_floods_outlast_a_bad_node() {
        runner.requirePasses("64,ONLY_BALANCER,HANG,follower,keep", ClientSituation.BALANCER_CHOSE_A_BAD_NODE.name());
        runner.requirePasses("1,ALL_ENDPOINTS,OUTAGE,leader,watch.*", "fault " + ClientFault.OUTAGE);
        runner.requirePasses("2,ALL_ENDPOINTS,REMOVE,follower,keep.a.watch", "fault " + ClientFault.REMOVE);
        runner.requirePasses("34,ONLY_BALANCER,REMOVE,leader,keep.a.watch", ClientSituation.LEARNER_REMOVED.name());
        runner.requirePasses(
                "2+flood,ALL_ENDPOINTS,KILL,follower,flood",
                ClientSituation.FURTHER_SESSION_USED.name(),
                ClientSituation.FURTHER_SESSION_REFUSED.name(),
                ClientSituation.IDLE_FURTHER_SESSION_EXPIRED.name(),
                ClientSituation.FLOOD_KEPT_ITS_ORDER.name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1,SECOND_CLUSTER,RESTORE,leader", "2,SECOND_CLUSTER_TUNNEL,KILL,leader,write|read|keep.*"})
    @Tag("long")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void another_cluster_at_the_addresses_of_the_members_is_only_probed(String plan) {
        runner.requirePasses(plan, ClientSituation.SECOND_CLUSTER_PROBED.name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1,SECOND_CLUSTER_LATER,HANG,leader", "1,SECOND_CLUSTER_BETWEEN_GROUPS,HANG,leader"})
    @Tag("long")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void another_cluster_that_takes_over_the_addresses_of_the_members_executes_nothing(String plan) {
        runner.requirePasses(plan, ClientSituation.SECOND_CLUSTER_REFUSED.name());
    }

    @Test
    @Tag("long")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void a_call_costs_one_request_behind_a_firewall() {
        runner.requirePasses("1,FIREWALL,KILL,follower,write", "calls counted with FIREWALL");
    }

    @Test
    @Tag("long")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void a_stale_read_stays_at_an_endpoint_that_refuses_writes_because_the_others_hang() {
        runner.requirePasses(
                "1,ALL_ENDPOINTS,MAJORITY_HANGS,leader,write|stale.read",
                ClientSituation.STALE_READ_TIMED_WITHOUT_A_LEADER.name());
    }

    /** The removed node cannot begin the watch without a leader, and the client's pool has a connection to it. */
    @Test
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    @Tag("long")
    void a_watch_that_is_ahead_of_a_removed_node_leaves_it_behind_a_balancer() {
        runner.requirePasses(
                "1,ONLY_BALANCER,REMOVE,follower,watch.*|write",
                ClientSituation.WATCH_REFUSED_BY_A_REMOVED_NODE.name());
    }

    @Test
    @Tag("long")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void clients_keep_their_guarantees_in_a_few_runs() {
        Map<String, Long> totals = SeedRunner.search(() -> runner, SAMPLE, 1);

        assertThat(totals)
                .containsKeys(
                        ClientSituation.LEASE_EXPIRED_UNDER_A_HOLDER.name(),
                        ClientSituation.PARTS_DIVIDED_EVENLY.name(),
                        ClientSituation.UNKNOWN_WRITE_APPLIED.name(),
                        ClientSituation.WATCH_MERGED_CHANGES.name());
    }

    @Test
    @Tag("long")
    @Tag("search")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void clients_keep_their_guarantees_in_many_runs() {
        int seeds = Integer.getInteger("raft.clients.seeds", ENOUGH);
        long first = Long.getLong("raft.first", 1);

        Map<String, Long> totals =
                SeedRunner.search(ClientFaultsTest::runner, ClientPlan.ofSeeds(first, seeds), SeedRunner.threads());

        // Other seeds may miss a rare situation by chance.
        if (seeds >= ENOUGH && first == 1) {
            assertThat(totals.keySet())
                    .containsAll(names("", ClientSituation.values()))
                    .containsAll(names("fault ", ClientFault.values()))
                    .containsAll(names("runs with ", ClientPlan.Access.values()))
                    .containsAll(names("calls counted with ", ClientPlan.Access.values()))
                    .contains("runs with groups", "runs without groups");
        }
    }

    /** Each JVM salts the order of {@code Set.of} anew, and gives objects other hash codes. */
    @Test
    @Tag("long")
    @Tag("search")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void a_seed_gives_the_same_run_in_another_jvm_whatever_ran_before() throws IOException {
        runner.run("3", 0);
        String here = runner.run("4", Integer.MAX_VALUE).report();

        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        ClientFaultsTest.class.getName(),
                        "4")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();

        assertThat(new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(here);
    }

    /** Prints the report of one plan, with all its events. */
    public static void main(String[] arguments) throws IOException {
        System.out.write(runner().run(arguments[0], Integer.MAX_VALUE).report().getBytes(StandardCharsets.UTF_8));
        System.out.flush();
    }

    private static SeedRunner runner() {
        return ClientRun.runner(Map.of());
    }
}
