package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.sim.LifecycleSeedRunner.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The shipped client at whole nodes, under faults. {@code -Draft.seed=N} runs one seed and prints its events, {@code -Draft.first=N} sets the
 * first seed, and {@code -Draft.clients.seeds=N} the number of seeds of the long search.
 */
@Timeout(value = 6, unit = TimeUnit.HOURS)
class ClientFaultsTest {
    /** The number of seeds that reach every fault and situation. */
    private static final int ENOUGH = 500;

    private static final int REPORTED_EVENTS = 150;

    @Test
    void clients_keep_their_guarantees_beside_a_bad_node() {
        ClientSeedRunner runner = new ClientSeedRunner(Map.of());
        String only = System.getProperty("raft.seed");
        if (only != null) {
            Result result = runner.run(only, Integer.MAX_VALUE);
            System.out.println(result.report());
            assertThat(result.violation()).isEmpty();
            return;
        }

        requirePasses(runner, "3,ALL_ENDPOINTS,HANG,leader,write", ClientSituation.CALL_TIMED_BESIDE_A_BAD_NODE.name());
        requirePasses(runner, "64,ONLY_BALANCER,HANG,follower,keep", ClientSituation.BALANCER_CHOSE_A_BAD_NODE.name());
        requirePasses(runner, "1,ALL_ENDPOINTS,OUTAGE,leader,watch.*", "fault " + ClientFault.OUTAGE);
        requirePasses(runner, "2,ALL_ENDPOINTS,REMOVE,follower,keep.a.watch", "fault " + ClientFault.REMOVE);
        requirePasses(runner, "34,ONLY_BALANCER,REMOVE,leader,keep.a.watch", ClientSituation.LEARNER_REMOVED.name());
        requirePasses(
                runner,
                "1+flood,ALL_ENDPOINTS,KILL,follower,flood",
                ClientSituation.FURTHER_SESSION_USED.name(),
                ClientSituation.FURTHER_SESSION_REFUSED.name(),
                ClientSituation.IDLE_FURTHER_SESSION_EXPIRED.name(),
                ClientSituation.FLOOD_KEPT_ITS_ORDER.name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1,SECOND_CLUSTER,RESTORE,leader", "2,SECOND_CLUSTER_TUNNEL,KILL,leader,write|read|keep.*"})
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void another_cluster_at_the_addresses_of_the_members_is_only_probed(String plan) {
        requirePasses(new ClientSeedRunner(Map.of()), plan, ClientSituation.SECOND_CLUSTER_PROBED.name());
    }

    @Test
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void another_cluster_that_takes_over_the_addresses_of_the_members_executes_nothing() {
        requirePasses(
                new ClientSeedRunner(Map.of()),
                "1,SECOND_CLUSTER_LATER,HANG,leader",
                ClientSituation.SECOND_CLUSTER_REFUSED.name());
    }

    @Test
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void a_call_costs_one_request_behind_a_firewall() {
        requirePasses(new ClientSeedRunner(Map.of()), "1,FIREWALL,KILL,follower,write", "calls counted with FIREWALL");
    }

    @Test
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void a_stale_read_stays_at_an_endpoint_that_refuses_writes_because_the_others_hang() {
        requirePasses(
                new ClientSeedRunner(Map.of()),
                "1,ALL_ENDPOINTS,MAJORITY_HANGS,leader,write|stale.read",
                ClientSituation.STALE_READ_TIMED_WITHOUT_A_LEADER.name());
    }

    /** The removed node cannot begin the watch without a leader, and the client's pool has a connection to it. */
    @ParameterizedTest
    @ValueSource(strings = {"17990565310019", "17990565310354"})
    @Tag("long")
    @Tag("search")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void a_watch_that_is_ahead_of_a_removed_node_leaves_it_behind_a_balancer(String seed) {
        requirePasses(new ClientSeedRunner(Map.of()), seed, ClientSituation.NODE_REMOVED.name());
    }

    private static void requirePasses(ClientSeedRunner runner, String plan, String... reached) {
        Result result = runner.run(plan, REPORTED_EVENTS);
        assertThat(result.violation()).as(result::report).isEmpty();
        assertThat(result.counts()).as(plan).containsKeys(reached);
    }

    @Test
    @Tag("long")
    @Tag("search")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void clients_keep_their_guarantees_in_many_runs() {
        int seeds = Integer.getInteger("raft.clients.seeds", ENOUGH);
        long first = Long.getLong("raft.first", 1);

        Map<String, Long> totals = search(first, seeds);

        // Other seeds may miss a rare situation by chance.
        if (seeds >= ENOUGH && first == 1) {
            assertThat(totals)
                    .containsKeys(names("", ClientSituation.values()))
                    .containsKeys(names("fault ", ClientFault.values()))
                    .containsKeys(names("runs with ", ClientPlan.Access.values()))
                    .containsKeys(names("calls counted with ", ClientPlan.Access.values()))
                    .containsKeys("runs with groups", "runs without groups");
        }
    }

    private static String[] names(String prefix, Object[] kinds) {
        return Arrays.stream(kinds).map(kind -> prefix + kind).toArray(String[]::new);
    }

    /** Each JVM salts the order of {@code Set.of} anew, and gives objects other hash codes. */
    @Test
    @Tag("long")
    @Tag("search")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void a_seed_gives_the_same_run_in_another_jvm_whatever_ran_before() throws IOException {
        ClientSeedRunner runner = new ClientSeedRunner(Map.of());
        runner.run("3", 0);
        String here = runner.run("4", Integer.MAX_VALUE).report();

        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        ClientSeedRunner.class.getName(),
                        "4")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();

        assertThat(new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(here);
    }

    /** Returns the sums of the counts of all runs. Each thread has its own class loader, because that has one run at a time. */
    private static Map<String, Long> search(long first, int seeds) {
        AtomicLong next = new AtomicLong(first);
        Map<String, Long> totals = new ConcurrentSkipListMap<>();
        SortedMap<Long, String> reports = new ConcurrentSkipListMap<>();
        Runnable work = () -> {
            ClientSeedRunner runner = new ClientSeedRunner(Map.of());
            for (long seed = next.getAndIncrement(); seed < first + seeds; seed = next.getAndIncrement()) {
                for (String plan : ClientSeedRunner.plans(seed)) {
                    Result result = runner.run(plan, REPORTED_EVENTS);
                    result.counts()
                            .forEach((what, count) ->
                                    totals.merge(what, count, what.startsWith("most") ? Math::max : Long::sum));
                    if (!result.violation().isEmpty()) {
                        System.out.println("seed " + plan + ": " + result.violation());
                        reports.put(seed, result.report());
                    }
                }
            }
        };
        Stream.generate(() -> CompletableFuture.runAsync(work, task -> new Thread(task).start()))
                .limit(Integer.getInteger("raft.threads", Runtime.getRuntime().availableProcessors()))
                .toList()
                .forEach(CompletableFuture::join);
        totals.forEach((what, count) -> System.out.printf("%,12d  %s%n", count, what));

        assertThat(reports.keySet()).as(() -> reports.get(reports.firstKey())).isEmpty();
        return totals;
    }
}
