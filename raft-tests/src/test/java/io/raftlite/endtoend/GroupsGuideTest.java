package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.Groups;
import io.raftlite.client.RaftClient;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shop of the page on groups, and kills the leader of one of them. */
@Tag("manual")
class GroupsGuideTest {
    private static final String GUIDE = "raft-node/docs/guide/groups.md";
    private static final String REFERENCE = "raft-node/docs/reference/groups.md";

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(Counters.IDS.size() + 1);
    private final Map<String, RunningProcess> nodes = new TreeMap<>();

    @AfterEach
    void stop() {
        nodes.values().forEach(RunningProcess::close);
    }

    @Test
    @Tag("smoke")
    void both_groups_continue_when_the_leader_of_one_is_killed() throws Exception {
        Readme guide = Readme.read(REFERENCE).onPorts(ports);
        JavaPrograms programs = JavaPrograms.compile(guide.blocks("java"), directory);
        Counters.IDS.forEach(id -> nodes.put(id, programs.run("Shop", id)));
        List<URI> endpoints = ports.stream()
                .limit(Counters.IDS.size())
                .map(port -> URI.create("http://localhost:" + port))
                .toList();
        try (RaftClient client = RaftClient.builder()
                        .endpoints(endpoints)
                        .timeout(RunningProcess.LIMIT)
                        .build();
                RaftClient accounts = client.group("accounts");
                RaftClient orders = client.group("orders")) {
            accounts.set("ben", "1").join();
            orders.set("2", "a chair").join();
            run(guide);
            awaitHealth();
            String killed = orders.admin().status().leader().orElseThrow().id();

            nodes.get(killed).kill();

            accounts.increment("ann", -20).join();
            orders.set("1", "sent").join();
            ClientRun doctor = client(List.of("doctor"));
            assertThat(doctor.exitCode()).as(doctor.text()).isOne();
            assertThat(doctor.text()).containsOnlyOnce("problem: ").contains("it is a member of 2 groups");
            nodes.put(killed, programs.run("Shop", killed));
            assertThat(accounts.get("ann").join()).contains("80");
            assertThat(orders.get("2").join()).contains("a chair");
        }
    }

    @Test
    void counters_in_32_parts_survive_the_end_of_all_nodes() throws Exception {
        Readme guide = Readme.read(REFERENCE).onPorts(ports);
        JavaPrograms programs = JavaPrograms.compile(guide.blocks("java"), directory);
        nodes.put("A", programs.run("Visits", "A", "/home", "/shop", "/home"));
        nodes.put("B", programs.run("Visits", "B"));
        nodes.get("A").awaitLine("the second visit", line -> line.equals("/home 2"));

        nodes.get("A").kill();
        nodes.get("B").kill();

        nodes.put("B", programs.run("Visits", "B"));
        nodes.put("C", programs.run("Visits", "C", "/home", "/shop"));
        nodes.get("C").awaitLine("the last page", line -> line.startsWith("/shop "));
        assertThat(nodes.get("C").lines()).contains("/home 3", "/shop 2");
    }

    @Test
    void a_cluster_with_zones_grows_and_shrinks_and_then_says_what_its_groups_tolerate() throws Exception {
        follow(Readme.read(GUIDE).onPorts(ports));
        follow(Readme.read(REFERENCE).onPorts(ports).section("Create, move, delete"));
        run(List.of("members", "remove", "D", "--yes"), Optional.empty());
        List<String> remove = List.of("members", "remove", "C", "--yes");

        ClientRun removal = client(remove);

        assertThat(removal.exitCode()).as(removal.text()).isZero();
        assertThat(removal.text()).contains("left with 2 voters, and tolerating 0 failures: carts, _catalog");
        ClientRun again = client(remove);
        assertThat(again.exitCode()).isEqualTo(5);
        assertThat(again.text()).startsWith("error: C is no member of any group; nothing was done");
    }

    private void follow(Readme guide) throws Exception {
        for (Readme.Line line : guide.shellLines()) {
            List<String> arguments = line.words().subList(1, line.words().size());
            if (line.starts("raft-node")) {
                List<String> command = Jars.nodeCommand();
                command.addAll(arguments);
                nodes.put(arguments.get(arguments.indexOf("--id") + 1), RunningProcess.start(directory, command));
            } else if (line.starts("curl")) {
                await().atMost(RunningProcess.LIMIT).until(() -> curl(arguments).contains("\"done\":true"));
            } else {
                awaitNodes();
                run(arguments, line.prints());
            }
        }
    }

    /** The catalog lists a node before it runs, or serves. */
    private void awaitNodes() throws InterruptedException {
        try (RaftClient client = RaftClient.connect("localhost:" + ports.get(0))) {
            await().atMost(RunningProcess.LIMIT)
                    .ignoreExceptions()
                    .until(() ->
                            client.group("_catalog").admin().members().all().size() == nodes.size());
        }
        awaitHealth();
    }

    private void awaitHealth() throws InterruptedException {
        run(List.of("health", "--wait", "1m", "--all"), Optional.empty());
    }

    /** Sends what {@code curl -X METHOD [-d BODY] URL} does. */
    private static String curl(List<String> words) throws Exception {
        String body = words.get(2).equals("-d") ? words.get(3) : "";
        HttpRequest request = HttpRequest.newBuilder(URI.create(words.get(words.size() - 1)))
                .method(words.get(1), HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void a_program_creates_a_tenant_and_a_dead_node_is_replaced_in_all_groups() throws Exception {
        Readme guide = Readme.read(GUIDE).onPorts(ports);
        String joining = guide.blocks("java")
                .get(0)
                .replace("Tenants", "Joining")
                .replace(
                        "NodeConfig.builder(\"tenants\", args[0], NODES)",
                        "NodeConfig.joining(args[0], URI.create(\"http://localhost:" + ports.get(3)
                                + "\"), NODES.get(\"A\"))");
        JavaPrograms programs =
                JavaPrograms.compile(List.of(guide.blocks("java").get(0), joining), directory);
        nodes.put("B", programs.run("Tenants", "B"));
        nodes.put("C", programs.run("Tenants", "C"));
        nodes.put("A", programs.run("Tenants", "A", "acme"));
        nodes.get("C").awaitLine("the group", line -> line.equals("hosts acme"));
        assertThat(curl(List.of("-X", "GET", "http://localhost:" + ports.get(2) + "/tenants")))
                .isEqualTo("[acme]");

        nodes.get("C").kill();
        nodes.put("D", programs.run("Joining", "D"));
        List<String> replace = List.of("members", "replace", "C", "D", "http://localhost:" + ports.get(3), "--yes");
        run(replace, Optional.empty());
        run(replace, Optional.of("C is no member of any group; nothing was done"));

        try (RaftClient client = RaftClient.connect("localhost:" + ports.get(0))) {
            assertThat(client.admin().listGroups().all())
                    .hasSize(2)
                    .allSatisfy(group -> assertThat(group.members())
                            .extracting(Groups.Node::id)
                            .containsExactly("A", "B", "D"));
        }
    }

    private ClientRun client(List<String> words) throws InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("--timeout=50s"));
        arguments.addAll(words);
        String endpoints = String.join(
                ",",
                ports.stream()
                        .limit(Counters.IDS.size())
                        .map(port -> "http://localhost:" + port)
                        .toList());
        return ClientRun.of(directory, arguments, Map.of("RAFT_ENDPOINTS", endpoints));
    }

    private void run(Readme guide) throws InterruptedException {
        for (Readme.Line line : guide.shellLines()) {
            if (line.starts("raft-client.jar")) {
                run(line.words().subList(3, line.words().size()), line.prints());
            }
        }
    }

    private void run(List<String> words, Optional<String> prints) throws InterruptedException {
        ClientRun client = client(words);
        assertThat(client.exitCode()).as("%s: %s", words, client.text()).isZero();
        prints.ifPresent(text -> assertThat(client.text()).isEqualTo(text));
    }
}
