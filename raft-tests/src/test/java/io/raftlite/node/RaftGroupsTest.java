package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.Examination;
import io.raftlite.client.RaftClient;
import io.raftlite.http.ByteBudget;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.LocalNodes;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.Registers;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class RaftGroupsTest {
    private static final List<String> IDS = List.of("A", "B", "C");

    @TempDir
    Path directory;

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final Map<String, URI> members = nodes.addresses();

    @BeforeEach
    void start() throws Exception {
        nodes.reserve(IDS.toArray(String[]::new));
        for (String id : IDS) {
            start(id);
        }
    }

    private void start(String id) throws NodeException {
        nodes.put(
                id,
                RaftGroups.start(NodeConfig.builder("shop", id, members)
                        .data(directory.resolve(id))
                        .build()));
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private static long add(RaftNode group, long number) {
        return Registers.number(group.submit(Registers.add("x", number)).join().result());
    }

    @Test
    @Tag("long")
    void each_group_has_a_state_of_its_own_behind_one_port() throws Exception {
        for (RaftGroups node : nodes.all()) {
            node.store("accounts");
            node.store("orders");
        }
        try (RaftClient client = RaftClient.connect(List.of(members.get("A")));
                RaftClient accounts = client.group("accounts");
                RaftClient orders = client.group("orders")) {
            accounts.set("x", "1").join();
            orders.set("x", "2").join();

            assertThat(accounts.get("x").join()).contains("1");
            assertThat(orders.get("x").join()).contains("2");
            assertThat(accounts.admin().status().nodes())
                    .hasSize(IDS.size())
                    .allSatisfy(node -> assertThat(node.url().toString()).endsWith("/groups/accounts"));

            nodes.get("A").close();

            accounts.set("x", "3").join();
            assertThat(orders.get("x").join()).contains("2");
        }
    }

    @Test
    @Tag("long")
    void a_group_quiesces_and_works_again_also_after_its_leader_has_halted() throws Exception {
        List<RaftNode> orders = new ArrayList<>();
        for (RaftGroups node : nodes.all()) {
            orders.add(node.group("orders", new Registers()));
        }
        assertThat(add(orders.get(0), 1)).isEqualTo(1);
        awaitSilence(orders);
        long silenceNanos = orders.get(1).status().leaderSilenceNanos();
        assertThat(orders.get(1).status().leaderSilenceNanos()).isGreaterThan(silenceNanos);

        assertThat(add(orders.get(1), 1)).isEqualTo(2);
        awaitSilence(orders);
        RaftNode leader = orders.stream()
                .filter(group -> group.status().isLeader())
                .findFirst()
                .orElseThrow();
        leader.group().halt(new AssertionError("the test ends this node"));
        orders.remove(leader);

        await().atMost(Duration.ofMinutes(1))
                .until(() -> orders.stream().anyMatch(group -> group.status().isLeader()));
        assertThat(add(orders.get(0), 1)).isEqualTo(3);
    }

    private static void awaitSilence(List<RaftNode> group) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> group.stream().allMatch(member -> member.status().asleep()));
    }

    @Test
    void a_node_is_live_until_every_group_has_halted() throws Exception {
        HttpClient probe = HttpClient.newHttpClient();
        assertThat(get(probe, "/livez").statusCode()).isEqualTo(200);
        List<RaftNode> groups =
                List.of(nodes.get("A").store("accounts"), nodes.get("A").store("orders"));
        List<Integer> codes = new ArrayList<>();

        for (RaftNode group : groups) {
            group.group().halt(new AssertionError("the test ends this group"));
            await().atMost(Duration.ofMinutes(1)).until(group.stopped()::isDone);
            codes.add(get(probe, "/livez").statusCode());
        }

        assertThat(codes).containsExactly(200, 503);
    }

    @Test
    void groups_share_the_memory_for_open_calls_and_one_leaves_some_to_the_others() throws Exception {
        RaftNode busy = nodes.get("A").group("busy", new Registers());
        RaftNode quiet = nodes.get("A").group("quiet", new Registers());
        ByteBuffer large = ByteBuffer.allocate(1 << 20);
        ByteBudget.Share ofBusy = busy.group().engine().budgets().openCalls().open();
        while (ofBusy.take(1 << 16)) {
            // Stands for commands that wait for a leader.
        }

        assertThat(busy.submit(large)).isCompletedExceptionally();
        assertThat(quiet.submit(large)).isNotDone();

        ofBusy.charge(Long.MAX_VALUE / 2);
        assertThat(quiet.submit(large)).isCompletedExceptionally();
    }

    @Test
    void a_node_without_the_group_says_so() throws Exception {
        nodes.get("A").store("accounts");
        HttpClient browser = HttpClient.newHttpClient();

        HttpResponse<String> other = browser.send(
                HttpRequest.newBuilder(URI.create(members.get("B") + "/groups/accounts/api/v1/status"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());

        assertThat(other.statusCode()).isEqualTo(503);
        assertThat(other.body()).contains("this node has not started the group accounts");
        assertThat(other.headers().map()).containsKeys("X-Content-Type-Options", "Cross-Origin-Resource-Policy");
        assertThatThrownBy(() -> nodes.get("A").store("Accounts"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("lower-case letters");
        assertThatThrownBy(() -> nodes.get("A").store("accounts"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("the group accounts runs already");
    }

    @Test
    @Tag("long")
    void a_port_reports_which_groups_it_has_and_how_they_are() throws Exception {
        HttpClient browser = HttpClient.newHttpClient();
        assertThat(get(browser, "/readyz").statusCode()).isEqualTo(503);
        for (RaftGroups node : nodes.all()) {
            node.store("accounts");
            node.store("orders");
        }
        for (RaftNode group : nodes.get("A").groups().values()) {
            group.ready().join();
        }

        assertThat(get(browser, "/readyz").statusCode()).isEqualTo(200);
        assertThat(get(browser, "/metrics").body().lines())
                .filteredOn(line -> line.startsWith("raft_term{") || line.equals("# TYPE raft_term gauge"))
                .satisfiesExactlyInAnyOrder(
                        type -> assertThat(type).startsWith("# TYPE"),
                        first -> assertThat(first).contains("cluster=\"shop/accounts\""),
                        second -> assertThat(second).contains("cluster=\"shop/orders\""));
        HttpResponse<String> withoutGroup = get(browser, "/api/v1/status");
        assertThat(withoutGroup.statusCode()).isEqualTo(400);
        assertThat(withoutGroup.body()).contains("group-required", "/groups/NAME");
        try (RaftClient client = RaftClient.connect(List.copyOf(members.values()))) {
            assertThat(client.admin().groups()).containsExactly("accounts", "orders");
        }
    }

    @Test
    void nodes_without_any_group_are_not_healthy_and_each_group_is_examined() throws Exception {
        try (RaftClient client = RaftClient.connect(List.copyOf(members.values()))) {
            Examination empty = client.admin().examine();
            assertThat(empty.isHealthy()).isFalse();
            assertThat(empty.findings().get(0).what()).contains("have started none");

            nodes.get("A").store("accounts");

            assertThat(client.admin().examine().findings().get(0).what()).startsWith("in accounts: the quorum is lost");
        }
    }

    @Test
    void unauthenticated_clients_do_not_learn_which_groups_there_are() throws Exception {
        startGuarded(new AccessRights("boss", TokenRole.ADMIN, ""), TokenLine.newToken());
        nodes.get("A").store("accounts");
        HttpClient stranger = HttpClient.newHttpClient();

        for (String path : List.of("/groups", "/metrics", "/groups/%s", "/groups/%s/", "/groups/%s/api/v1/status")) {
            for (String group : List.of("accounts", "others")) {
                assertThat(get(stranger, path.formatted(group)).statusCode())
                        .as(path + " " + group)
                        .isEqualTo(401);
            }
        }
        assertThat(get(stranger, "/livez").statusCode()).isEqualTo(200);
    }

    @Test
    void an_administrator_of_one_group_neither_drains_the_node_nor_prunes() throws Exception {
        String token = TokenLine.newToken();
        startGuarded(
                new AccessRights(
                        "ci",
                        List.of(
                                new AccessRights.Rule(TokenRole.ADMIN, "orders", ""),
                                new AccessRights.Rule(TokenRole.WRITE, "", ""))),
                token);
        nodes.get("A").store("orders");
        HttpClient http = HttpClient.newHttpClient();

        for (String refused : List.of(
                "PUT /api/v1/drain 403",
                "DELETE /api/v1/drain 403",
                "DELETE /api/v1/leftovers/orders 403",
                "DELETE /api/v1/trash/orders 403",
                "PUT /groups/orders/api/v1/drain 404")) {
            String[] words = refused.split(" ", -1);
            HttpRequest request = HttpRequest.newBuilder(members.get("A").resolve(words[1]))
                    .header("Authorization", "Bearer " + token)
                    .method(words[0], HttpRequest.BodyPublishers.noBody())
                    .build();
            assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).statusCode())
                    .as(refused)
                    .isEqualTo(Integer.parseInt(words[2]));
        }
        assertThat(directory.resolve("guarded/drained")).doesNotExist();
    }

    private void startGuarded(AccessRights rights, String token) throws Exception {
        nodes.stop("A");
        Path tokens = directory.resolve("tokens");
        Files.writeString(tokens, TokenLine.of(rights, token, Optional.empty()).text() + "\n");
        nodes.put(
                "A",
                RaftGroups.start(NodeConfig.builder("shop", "A", members)
                        .data(directory.resolve("guarded"))
                        .tokens(tokens)
                        .build()));
    }

    @Test
    @Tag("long")
    void a_token_for_one_group_is_refused_by_the_others_and_by_the_port() throws Exception {
        String token = TokenLine.newToken();
        startGuarded(new AccessRights("ci", List.of(new AccessRights.Rule(TokenRole.WRITE, "orders", "app/"))), token);
        for (String group : List.of("accounts", "orders")) {
            nodes.get("A").group(group, Set.of("A"), new Registers()).ready().join();
        }

        assertThat(get(token, "/groups/orders/api/v1/status").statusCode()).isEqualTo(200);
        for (String path : List.of("/groups/accounts/api/v1/status", "/groups", "/metrics")) {
            HttpResponse<String> refusal = get(token, path);
            assertThat(refusal.statusCode()).as(path).isEqualTo(403);
            assertThat(refusal.body()).contains("'ci' has rights only in other groups", "\"groups\":[\"orders\"]");
        }
    }

    private HttpResponse<String> get(String token, String path) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(members.get("A") + path))
                                .header("Authorization", "Bearer " + token)
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> get(HttpClient browser, String path) throws Exception {
        return browser.send(
                HttpRequest.newBuilder(URI.create(members.get("A") + path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    @Tag("long")
    void each_node_leads_its_share_also_after_it_has_come_back() throws Exception {
        for (RaftGroups node : nodes.all()) {
            startAll(node);
        }
        awaitShares();

        nodes.get("B").close();
        start("B");
        startAll(nodes.get("B"));

        awaitShares();
    }

    @Test
    @Tag("long")
    void a_node_takes_its_share_of_leaders_while_other_state_machines_are_slow() throws Exception {
        List<String> names = List.of("one", "two", "three", "four", "five", "six");
        Semaphore applies = new Semaphore(0, true);
        for (RaftGroups node : nodes.all()) {
            for (String name : names) {
                node.group(name, pacedBy(applies));
            }
        }
        nodes.get("B").groups().values().forEach(group -> group.ready().join());
        try (RaftClient client = RaftClient.connect(List.of(members.get("A")))) {
            client.admin().drain("B", Duration.ofMinutes(1));
            // Whichever leader B asks, it also leads a group that is slow at every member.
            List<RaftNode> slow = new ArrayList<>();
            for (String leader : List.of("A", "C")) {
                List<String> led =
                        await().atMost(Duration.ofMinutes(1)).until(() -> ledBy(leader), all -> all.size() == 3);
                slow.add(nodes.get(leader).groups().get(led.get(0)));
            }
            slow.forEach(group -> submit(group, 5));

            client.admin().undrain("B");

            // Each poll lets the slow groups apply one command.
            await().pollInterval(Duration.ofMillis(250))
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> {
                        slow.forEach(group -> submit(group, 1));
                        applies.release(slow.size() * IDS.size());
                        return ledBy("B").size() == 2;
                    });
        } finally {
            applies.release(Integer.MAX_VALUE / 2);
        }
    }

    private static void submit(RaftNode group, int commands) {
        for (int i = 0; i < commands; i++) {
            var _ = group.submit(Registers.add("x", 1));
        }
    }

    /** Returns a state machine that takes a permit for each command. */
    private static StateMachine pacedBy(Semaphore applies) {
        Registers registers = new Registers();
        return new StateMachine() {
            @Override
            public ByteBuffer apply(long index, ByteBuffer command) {
                applies.acquireUninterruptibly();
                return registers.apply(index, command);
            }

            @Override
            public Snapshot snapshot() {
                return registers.snapshot();
            }

            @Override
            public void restore(InputStream snapshot) throws IOException {
                registers.restore(snapshot);
            }
        };
    }

    private List<String> ledBy(String id) {
        Map<String, RaftNode> groups = nodes.get(id).groups();
        return groups.keySet().stream()
                .filter(name -> groups.get(name).status().isLeader())
                .toList();
    }

    private static void startAll(RaftGroups node) throws NodeException {
        for (String group : List.of("one", "two", "three")) {
            node.store(group);
        }
    }

    /** Waits until each node leads one of the three groups. */
    private void awaitShares() {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> Stream.of("A", "B", "C").allMatch(id -> ledBy(id).size() == 1));
    }

    @Test
    @Tag("long")
    void the_port_is_open_until_each_group_has_ended_whoever_closes_it() throws Exception {
        RaftNode group = nodes.get("A").group("alone", Set.of("A"), new Registers());
        CountDownLatch leads = new CountDownLatch(1);
        CountDownLatch closing = new CountDownLatch(1);
        CountDownLatch end = new CountDownLatch(1);
        group.whileLeading(leadership -> {
            leads.countDown();
            try {
                end.await();
            } catch (InterruptedException over) {
                closing.countDown();
                end.await();
            }
        });
        leads.await();
        Thread closer = new Thread(group::close);
        closer.start();
        closing.await();

        nodes.get("A").close();

        assertThat(group.stopped()).isDone();
        end.countDown();
        closer.join();
    }

    @Test
    @Tag("long")
    void a_group_keeps_its_data_until_it_is_deleted() throws Exception {
        RaftGroups node = nodes.get("A");
        RaftNode sums = node.group("sums", Set.of("A"), new Registers());
        assertThat(add(sums, 3)).isEqualTo(3);
        assertThatThrownBy(() -> node.deleteLocalData("sums")).hasMessage("the group sums runs: close it first");
        assertThatThrownBy(() -> node.deleteLocalData("..")).hasMessageContaining("lower-case letters");
        sums.close();
        sums = node.group("sums", Set.of("A"), new Registers());
        assertThat(add(sums, 4)).isEqualTo(7);
        sums.close();

        node.deleteLocalData("sums");

        assertThat(node.groups()).isEmpty();
        assertThat(directory.resolve("A/groups/sums")).doesNotExist();
        assertThat(node.purge("sums")).isOne();
        assertThat(directory.resolve("A/groups")).isEmptyDirectory();
        assertThat(add(node.group("sums", Set.of("A"), new Registers()), 1)).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void groups_whose_state_machines_block_hold_up_no_other() throws Exception {
        RaftGroups node = nodes.get("A");
        CompletableFuture<Void> end = new CompletableFuture<>();
        int slow = 2 * Runtime.getRuntime().availableProcessors() + 4;
        CountDownLatch blocked = new CountDownLatch(slow);
        for (int i = 0; i < slow; i++) {
            var _ = node.group("slow" + i, Set.of("A"), new Registers()).read(() -> {
                blocked.countDown();
                return end.join();
            });
        }
        blocked.await();

        assertThat(add(node.group("quick", Set.of("A"), new Registers()), 1)).isEqualTo(1);

        end.complete(null);
    }

    @Test
    @Tag("long")
    void a_group_may_have_some_of_the_members_and_end_alone() throws Exception {
        Set<String> two = Set.of("B", "C");
        nodes.get("B").group("sums", two, new Registers());
        RaftNode sums = nodes.get("C").group("sums", two, new Registers());
        for (RaftGroups node : nodes.all()) {
            node.store("accounts");
        }
        assertThat(add(sums, 3)).isEqualTo(3);
        assertThatThrownBy(() -> nodes.get("A").group("sums", two, new Registers()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("A is not among the members [B, C]");

        sums.close();

        try (RaftClient client = RaftClient.connect(List.copyOf(members.values()))) {
            client.group("accounts").set("x", "1").join();
        }
        RaftNode again = nodes.get("C").group("sums", two, new Registers());
        assertThat(add(again, 4)).isEqualTo(7);
    }
}
