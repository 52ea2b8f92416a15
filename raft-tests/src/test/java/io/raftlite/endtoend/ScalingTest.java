package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.Members;
import io.raftlite.client.RaftClient;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs real nodes by {@code raft-pod}, with the settings of the Kubernetes manifests, as {@code kubectl scale} lets them run. */
@Tag("deploy")
class ScalingTest {
    private static final Pattern STARTUP_PROBE = Pattern.compile("startupProbe:\\s+httpGet:\\s+path: (\\S+)");
    private static final Pattern VARIABLE = Pattern.compile("- name: (RAFT_\\w+)\\s+value: (/\\S+)");
    private static final String STOP = "raft-pod stop";
    private static final int FOUNDERS = 3;

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(FOUNDERS + 1);
    private final Map<Integer, RunningProcess> pods = new HashMap<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private boolean hasGroups;

    /** The variables that the secured form adds; empty for the plain one. */
    private final Map<String, String> secured = new HashMap<>();

    /** The pod to which the service leads. */
    private int service;

    private String startupProbe;

    @BeforeEach
    void readManifests() throws IOException {
        String manifests = Files.readString(Jars.root().resolve("raft-node/deploy/kubernetes.yaml"));
        startupProbe = STARTUP_PROBE
                .matcher(manifests)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    @AfterEach
    void stop() {
        pods.values().forEach(RunningProcess::close);
    }

    private String url(int pod) {
        return (secured.isEmpty() ? "http" : "https") + "://localhost:" + ports.get(pod);
    }

    private RunningProcess run(String script, int pod) throws IOException {
        Path data = Files.createDirectories(directory.resolve("raft-lite-" + pod));
        String path = Jars.root().resolve("raft-node/bin") + ":" + Jars.root().resolve("raft-client/bin") + ":"
                + System.getenv("PATH");
        String founders = IntStream.range(0, FOUNDERS)
                .mapToObj(founder -> "raft-lite-" + founder + "=" + url(founder))
                .collect(Collectors.joining(","));
        Map<String, String> environment = new HashMap<>(Map.of(
                "PATH",
                path,
                "JAVA_HOME",
                System.getProperty("java.home"),
                "RAFT_NODE_JAVA_OPTS",
                Jars.C1_ONLY,
                "RAFT_ID",
                "raft-lite-" + pod,
                "RAFT_PORT",
                String.valueOf(ports.get(pod)),
                "RAFT_ADVERTISE",
                url(pod),
                "RAFT_PEERS",
                founders,
                "RAFT_DATA",
                data.resolve("node").toString()));
        // Kubernetes gives a pod without the zone label an empty variable.
        environment.put("RAFT_ZONE", "");
        environment.put("RAFT_GROUPS", String.valueOf(hasGroups));
        environment.putAll(securedVariables(pod));
        environment.put("RAFT_ENDPOINTS", url(pod));
        environment.put("TMPDIR", data.toString());
        return RunningProcess.start(directory, List.of("sh", "-c", script), environment);
    }

    private RunningProcess start(int pod) throws IOException {
        return run("exec raft-pod start " + url(service), pod);
    }

    private Map<String, String> securedVariables(int pod) {
        Map<String, String> variables = new HashMap<>(secured);
        variables.replaceAll((name, value) -> value.replace("$(RAFT_ID)", "raft-lite-" + pod)
                .replace("/etc/raft-lite", directory + "/secret")
                .replace("/backups", directory + "/backups"));
        return variables;
    }

    private static void awaitVoters(ClusterAdmin admin, int voters) {
        await(voters + " voters")
                .atMost(RunningProcess.LIMIT)
                .until(() -> admin.members().all().stream()
                                .filter(Members.Member::isVoter)
                                .count()
                        == voters);
    }

    private void startPods() throws Exception {
        for (int pod = 0; pod < ports.size(); pod++) {
            pods.put(pod, start(pod));
            if (pod == FOUNDERS - 1) {
                RestartLoad.awaitReady(List.of(URI.create(url(0))));
            }
        }
    }

    private void stopLastPod() throws Exception {
        requireSuccess(run(STOP, FOUNDERS));
        assertThat(pods.get(FOUNDERS).terminate()).isZero();
    }

    private void runClient(String command) throws Exception {
        requireSuccess(run("raft-client -e " + url(service) + " " + command, service));
        SettledCheck.awaitMembers(
                ClusterProbe.of(securedVariables(service)), List.of(url(service)), () -> "after " + command);
    }

    private static void requireSuccess(RunningProcess script) throws InterruptedException {
        assertThat(script.awaitExit(RunningProcess.LIMIT)).as(script::text).isZero();
    }

    private int statusCode(int pod, String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(url(pod) + path)).build();
        return http.send(request, BodyHandlers.discarding()).statusCode();
    }

    private void awaitProbe(int pod, String path) {
        await(path).atMost(RunningProcess.LIMIT).ignoreExceptions().until(() -> statusCode(pod, path) == 200);
    }

    private static List<String> voters(ClusterAdmin admin) {
        return admin.members().all().stream()
                .filter(Members.Member::isVoter)
                .map(member -> member.name().replaceFirst("/.*", ""))
                .toList();
    }

    @Test
    void a_cluster_with_groups_scales_to_four_pods_and_back_and_each_group_keeps_three_voters() throws Exception {
        hasGroups = true;
        for (int pod = 0; pod < FOUNDERS; pod++) {
            // The first two pods share a zone, so the fourth gets a replica of every group.
            Path volume = Files.createDirectories(directory.resolve("raft-lite-" + pod));
            Files.writeString(volume.resolve("zone"), pod < 2 ? "a\n" : "b\n");
            pods.put(pod, start(pod));
        }
        for (int pod = 0; pod < FOUNDERS; pod++) {
            awaitProbe(pod, startupProbe);
        }
        try (RaftClient client = RaftClient.connect(url(0))) {
            List<RaftClient> groups = List.of(client.group("orders"), client.group("carts"));
            runClient("groups create orders --replicas 3");
            runClient("groups create carts --replicas 3");
            groups.forEach(group -> group.set("x", "1").join());

            pods.put(FOUNDERS, start(FOUNDERS));
            awaitProbe(FOUNDERS, startupProbe);
            runClient("groups rebalance --yes");
            assertThat(groups)
                    .allSatisfy(group ->
                            assertThat(voters(group.admin())).hasSize(3).contains("raft-lite-2", "raft-lite-3"));

            runClient("members remove raft-lite-3 --yes");
            stopLastPod();
            assertThat(voters(client.group("_catalog").admin())).hasSize(FOUNDERS);
            assertThat(groups).allSatisfy(group -> {
                assertThat(voters(group.admin()))
                        .containsExactlyInAnyOrder("raft-lite-0", "raft-lite-1", "raft-lite-2");
                assertThat(group.get("x").join()).contains("1");
            });
        }
    }

    @Test
    void a_pod_with_groups_stays_in_them_until_it_is_removed_and_returns_only_on_an_empty_volume() throws Exception {
        hasGroups = true;
        startPods();
        try (RaftClient client = RaftClient.connect(url(0))) {
            ClusterAdmin catalog = client.group("_catalog").admin();
            ClusterAdmin orders = client.group("orders").admin();
            awaitVoters(catalog, FOUNDERS + 1);
            assertThat(client.admin().createGroup("orders", "store", List.of(), RunningProcess.LIMIT))
                    .isTrue();

            stopLastPod();
            assertThat(orders.members().all()).hasSize(FOUNDERS + 1);
            assertThat(catalog.members().all()).hasSize(FOUNDERS + 1);

            runClient("members remove raft-lite-3 --yes");
            pods.put(FOUNDERS, start(FOUNDERS));
            awaitProbe(FOUNDERS, "/livez");
            // The script rejoins in a child process, which ends only when the pod is a member.
            assertThat(ProcessHandle.of(pods.get(FOUNDERS).pid()).orElseThrow().children())
                    .isEmpty();
            assertThat(statusCode(FOUNDERS, startupProbe)).isEqualTo(503);
            assertThat(catalog.members().all()).hasSize(FOUNDERS);

            stopLastPod();
            Files.move(directory.resolve("raft-lite-3"), directory.resolve("deleted"));
            pods.put(FOUNDERS, start(FOUNDERS));
            awaitVoters(catalog, FOUNDERS + 1);
            assertThat(orders.members().all()).hasSize(FOUNDERS);
        }
    }

    @Test
    void a_pod_with_groups_that_was_removed_for_scaling_down_returns_with_its_volume() throws Exception {
        hasGroups = true;
        startPods();
        try (RaftClient client = RaftClient.connect(url(0))) {
            ClusterAdmin catalog = client.group("_catalog").admin();
            awaitVoters(catalog, FOUNDERS + 1);

            // These are the steps of "raft-rollout shrink", which an operator may repeat.
            requireSuccess(run("raft-pod remove raft-lite-3 && raft-pod remove raft-lite-3", 0));
            Files.createFile(directory.resolve("raft-lite-3/left"));
            assertThat(catalog.members().all()).hasSize(FOUNDERS);
            stopLastPod();
            pods.put(FOUNDERS, start(FOUNDERS));

            awaitVoters(catalog, FOUNDERS + 1);
            awaitProbe(FOUNDERS, startupProbe);
        }
    }

    @Test
    void founders_on_empty_volumes_join_a_cluster_that_was_recovered_without_them() throws Exception {
        startPods();
        try (RaftClient client = RaftClient.connect(url(0))) {
            awaitVoters(client.admin(), FOUNDERS + 1);
        }
        for (int pod = 0; pod < FOUNDERS; pod++) {
            pods.get(pod).kill();
            Files.move(directory.resolve("raft-lite-" + pod), directory.resolve("lost-" + pod));
        }
        service = FOUNDERS;
        // The cluster settles only after the restart.
        requireSuccess(run("raft-client recover --lost raft-lite-0,raft-lite-1,raft-lite-2 --yes", service));
        pods.get(service).kill();
        pods.put(service, start(service));
        RestartLoad.awaitReady(List.of(URI.create(url(service))));

        pods.put(0, start(0));
        pods.put(1, start(1));

        try (RaftClient client = RaftClient.connect(url(service))) {
            awaitVoters(client.admin(), 3);
        }
    }

    private void startFounders() throws IOException {
        for (int pod = 0; pod < FOUNDERS; pod++) {
            pods.put(pod, start(pod));
        }
        for (int pod = 0; pod < FOUNDERS; pod++) {
            awaitProbe(pod, startupProbe);
        }
    }

    private void loseVolume(int pod) throws Exception {
        pods.get(pod).kill();
        Files.move(
                directory.resolve("raft-lite-" + pod),
                Files.createTempDirectory(directory, "lost").resolve("volume"));
    }

    private String awaitDoctor(String advice) {
        return await(advice)
                .atMost(RunningProcess.LIMIT)
                .until(
                        () -> {
                            try (RunningProcess doctor = run("raft-client -e " + url(service) + " doctor", service)) {
                                doctor.awaitExit(RunningProcess.LIMIT);
                                return doctor.text();
                            }
                        },
                        text -> text.contains(advice));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_founder_on_an_empty_volume_is_refused_until_it_is_removed_and_then_joins(boolean groups) throws Exception {
        hasGroups = groups;
        startFounders();
        if (groups) {
            runClient("groups create orders --replicas 3");
        }
        runClient("health --wait 1m --all");

        loseVolume(2);
        pods.put(2, start(2));
        awaitDoctor("members repair raft-lite-2");
        assertThat(statusCode(2, startupProbe)).isEqualTo(503);

        // The pod asks to be added once a second, so after the removal it would join with the volume that it is about
        // to lose.
        loseVolume(2);
        runClient("members remove raft-lite-2 --yes --force");
        pods.put(2, start(2));

        awaitProbe(2, startupProbe);
        try (RaftClient client = RaftClient.connect(url(0))) {
            awaitVoters(groups ? client.group("_catalog").admin() : client.admin(), FOUNDERS);
        }
    }

    @Test
    void the_advice_of_doctor_brings_a_founder_on_an_empty_volume_back() throws Exception {
        startFounders();
        runClient("health --wait 1m --all");
        loseVolume(2);
        pods.put(2, start(2));

        awaitDoctor("members repair raft-lite-2");
        runClient("members repair raft-lite-2 --yes");

        awaitProbe(2, startupProbe);
        try (RaftClient client = RaftClient.connect(url(0))) {
            awaitVoters(client.admin(), FOUNDERS);
        }
    }

    @Test
    void with_tls_and_tokens_pods_leave_and_return_and_a_lost_volume_is_replaced() throws Exception {
        String secret = Readme.read("raft-node/docs/reference/kubernetes.md")
                .blocks("sh")
                .get(1)
                .replace("=raft-lite-$pod.raft-lite-nodes.default.svc", "=localhost");
        requireSuccess(run("unset RAFT_ID RAFT_PEERS; set -e\n" + secret, 0));
        VARIABLE.matcher(Files.readString(Jars.root().resolve("raft-node/deploy/kubernetes-secure.yaml")))
                .results()
                .forEach(variable -> secured.put(variable.group(1), variable.group(2)));
        for (int pod = 0; pod < FOUNDERS; pod++) {
            pods.put(pod, start(pod));
        }
        runClient("health --wait 1m --all");
        pods.put(FOUNDERS, start(FOUNDERS));
        try (RaftClient client = RaftClient.builder()
                .endpoints(List.of(URI.create(url(0))))
                .authorities(directory.resolve("secret/ca.pem"))
                .tokenFile(directory.resolve("app.token"))
                .timeout(RunningProcess.LIMIT)
                .build()) {
            awaitVoters(client.admin(), FOUNDERS + 1);
            client.set("x", "1").join();
            stopLastPod();
            assertThat(client.admin().members().all()).hasSize(FOUNDERS);
            pods.put(FOUNDERS, start(FOUNDERS));
            awaitVoters(client.admin(), FOUNDERS + 1);
            stopLastPod();

            pods.get(2).kill();
            runClient("members remove raft-lite-2 --yes --force");
            Files.move(directory.resolve("raft-lite-2"), directory.resolve("lost"));
            pods.put(2, start(2));

            awaitVoters(client.admin(), FOUNDERS);
            runClient("health --wait 1m --all");
            assertThat(client.get("x").join()).contains("1");
            assertThat(directory.resolve("backups")).isDirectory();
        }
    }

    @Test
    void a_pod_beyond_the_first_three_gives_up_its_vote_and_gets_it_back() throws Exception {
        startPods();
        try (RaftClient client = RaftClient.connect(url(0))) {
            awaitVoters(client.admin(), FOUNDERS + 1);
            client.submit("SET x=1").join();

            Path announcement = Files.createFile(directory.resolve("raft-lite-3/restarts"));
            requireSuccess(run(STOP, FOUNDERS));
            assertThat(client.admin().members().all()).hasSize(FOUNDERS + 1);
            Files.delete(announcement);

            stopLastPod();
            assertThat(client.admin().members().all()).hasSize(FOUNDERS);

            pods.put(FOUNDERS, start(FOUNDERS));
            awaitVoters(client.admin(), FOUNDERS + 1);
        }
    }
}
