package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.Configuration;
import io.raftlite.ConfigurationChange;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.node.api.FakeLeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeerStoreLimitsTest {
    private static final byte[] STATUS =
            "{\"storeBytes\":300,\"storeLimitBytes\":1000}".getBytes(StandardCharsets.UTF_8);

    private final AtomicInteger code = new AtomicInteger(200);
    private final AtomicInteger refusals = new AtomicInteger();

    /** Has only the group {@code accounts}. */
    private FakeLeader member() throws IOException {
        return new FakeLeader(exchange -> {
            boolean isStarted = exchange.getRequestURI().getPath().startsWith("/groups/accounts/");
            int status = isStarted ? code.get() : 503;
            refusals.addAndGet(status == 503 ? 1 : 0);
            exchange.sendResponseHeaders(status, STATUS.length);
            exchange.getResponseBody().write(STATUS);
            exchange.close();
        });
    }

    private static void change(OneNode cluster, ConfigurationChange.Step step) {
        cluster.node().change(ConfigurationChange.of(step)).join();
    }

    /** Only voters set the limit, and a fake member cannot become one. */
    private static Configuration asVoters(OneNode cluster) {
        return Configuration.ofMembers(cluster.node().status().configuration().members().stream()
                .map(member -> member.as(Member.Kind.VOTER))
                .toList());
    }

    private static void askUntil(OneNode cluster, PeerStoreLimits others, Runnable assertion) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            others.ask(cluster.node().status(), 50);
            assertion.run();
        });
    }

    @Test
    void the_last_limit_of_a_silent_voter_counts() throws Exception {
        try (OneNode cluster = OneNode.start();
                FakeLeader member = member()) {
            PeerStoreLimits others = new PeerStoreLimits(cluster.node().served().peers());
            change(cluster, new ConfigurationChange.Add(NodeId.of("B"), member.address() + "/groups/accounts", false));
            askUntil(
                    cluster,
                    others,
                    () -> assertThat(others.limitBytes(asVoters(cluster))).isEqualTo(1_000));
            code.set(503);

            int before = refusals.get();
            askUntil(cluster, others, () -> assertThat(refusals.get()).isGreaterThan(before + 1));

            assertThat(others.limitBytes(asVoters(cluster))).isEqualTo(1_000);
            assertThat(others.limitBytes(cluster.node().status().configuration()))
                    .as("beside a learner")
                    .isEqualTo(Long.MAX_VALUE);
        }
    }

    @Test
    void one_silent_member_leaves_a_poll_incomplete() throws Exception {
        try (OneNode cluster = OneNode.start();
                FakeLeader silent = member();
                FakeLeader member = member()) {
            PeerStoreLimits others = new PeerStoreLimits(cluster.node().served().peers());
            change(cluster, new ConfigurationChange.Add(NodeId.of("C"), member.address() + "/groups/accounts", false));
            await().atMost(Duration.ofMinutes(1))
                    .until(() ->
                            hasMembers(cluster, 2) && others.ask(cluster.node().status(), 0));

            change(cluster, new ConfigurationChange.Add(NodeId.of("B"), silent.address() + "/groups/orders", false));
            await().atMost(Duration.ofMinutes(1)).until(() -> hasMembers(cluster, 3));

            assertThat(others.ask(cluster.node().status(), 0)).isFalse();
        }
    }

    private static boolean hasMembers(OneNode cluster, int count) {
        return cluster.node().status().configuration().members().size() == count;
    }

    @Test
    void a_store_takes_the_response_that_another_one_has_got_from_the_same_process() throws Exception {
        try (OneNode cluster = OneNode.start();
                FakeLeader member = member()) {
            PeerStoreLimits others = new PeerStoreLimits(cluster.node().served().peers());
            change(cluster, new ConfigurationChange.Add(NodeId.of("B"), member.address() + "/groups/accounts", false));
            change(cluster, new ConfigurationChange.Add(NodeId.of("C"), member.address() + "/groups/orders", false));

            askUntil(cluster, others, () -> {
                // 700 bytes are free beside the 50 of this store.
                assertThat(others.limitBytes(asVoters(cluster))).isEqualTo(750);
            });
        }
    }
}
