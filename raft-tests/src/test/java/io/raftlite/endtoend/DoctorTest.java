package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.RaftClient;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A user who knows only {@code raft-client doctor} finds the right command for each fault. Faults that need their own
 * disk are in {@link DiskFullTest}, those that need an old copy of the data in {@link ClusterMaintenanceTest}.
 */
@Tag("operations")
class DoctorTest {
    private static final List<String> NAMES = List.of("A", "B", "C");

    @TempDir
    Path directory;

    /** Returns what doctor prints, without starting a process for it. */
    private static String advice(RaftClient client) {
        return client.admin().examine().findings().stream()
                .filter(Finding::isProblem)
                .map(finding -> finding.what() + " -> " + finding.adviceForShell())
                .collect(Collectors.joining("\n"));
    }

    private static void await(RealCluster cluster, RaftClient client, String... words) {
        cluster.await("the advice " + String.join(" … ", words), () -> {
            String advice = advice(client);
            for (String word : words) {
                if (!advice.contains(word)) {
                    return false;
                }
            }
            return true;
        });
    }

    @Test
    void faults_of_members_lead_to_the_command_that_repairs_them() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3);
                RaftClient client = RaftClient.connect(cluster.urls())) {
            cluster.useIds();
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            String one = cluster.otherThan(leader);
            String two = cluster.names().stream()
                    .filter(name -> !name.equals(leader) && !name.equals(one))
                    .findFirst()
                    .orElseThrow();
            ClientRun healthy = cluster.client("doctor");
            assertThat(healthy.exitCode()).as(healthy.text()).isZero();
            assertThat(healthy.text()).contains("healthy: 3 nodes examined");

            cluster.pause(one);
            await(cluster, client, "its process is suspended or overloaded: resume it with kill -CONT PID");

            cluster.process(one).kill();
            await(cluster, client, "start " + one, "raft-client members replace " + one + " NEW-ID NEW-URL");
            assertThat(cluster.client("doctor").exitCode()).isEqualTo(1);

            cluster.options("--election-timeout", "700ms");
            cluster.start(one);
            await(cluster, client, one + " 700 ms", "restart them with the same --election-timeout");

            cluster.process(one).kill();
            cluster.wipe(one);
            cluster.options();
            cluster.start(one);
            await(cluster, client, "raft-client members repair " + one);

            cluster.process(one).kill();
            cluster.process(leader).kill();
            await(cluster, client, "the quorum is lost: 1 of 3 voters respond", "start ", leader + " (http");
            assertThat(client.admin().examine().findings())
                    .extracting(Finding::adviceForShell)
                    .anyMatch(advice -> advice.contains("raft-client recover --lost ") && !advice.contains(two));

            assertThat(cluster.client("usage").text())
                    .contains("there is no leader: the locks are those that " + two + " knows");

            cluster.process(two).kill();
            RunningProcess recovery = cluster.tool(
                    "recover", "--members", two, "--data", cluster.data(two).toString(), "--yes");
            assertThat(recovery.exitCode()).as(recovery.text()).isZero();
            cluster.start(two);
            await(
                    cluster,
                    client,
                    "one member is left since the recovery",
                    "add two new ones: raft-node --id NEW-ID --port PORT --join " + cluster.url(two));

            cluster.start(leader);
            await(cluster, client, "the one from before the recovery", "stop it, and keep its directory");
        }
    }

    /** All members were restarted at new addresses, and each knows only the old addresses of the others. */
    @Test
    void members_that_do_not_find_each_other_get_advice() throws Exception {
        List<Integer> ports = FreePorts.find(6);
        List<Integer> before = ports.subList(0, 3);
        List<Integer> now = ports.subList(3, 6);
        String moved = "A=http://localhost:" + now.get(0) + ",B=http://localhost:" + now.get(1) + ",C=http://localhost:"
                + now.get(2);
        restart(before, before, client -> client.set("x", "1").join());

        restart(
                now,
                before,
                client -> Awaitility.await("the advice")
                        .atMost(RunningProcess.LIMIT)
                        .until(() ->
                                advice(client).contains("restart each of them with the new ones: --peers " + moved)));
        restart(now, now, client -> assertThat(client.get("x").join()).contains("1"));
    }

    /** Runs three members at these ports while a client does something. */
    private void restart(List<Integer> ports, List<Integer> ofPeers, Consumer<RaftClient> task) {
        List<RunningProcess> nodes = new ArrayList<>();
        try (RaftClient client = RaftClient.builder()
                .endpoints(ports.stream()
                        .map(port -> URI.create("http://localhost:" + port))
                        .toList())
                .timeout(RunningProcess.LIMIT)
                .build()) {
            for (int i = 0; i < ports.size(); i++) {
                List<String> command = Jars.nodeCommand();
                StringJoiner peers = new StringJoiner(",");
                for (int k = 0; k < ports.size(); k++) {
                    if (k != i) {
                        peers.add(NAMES.get(k) + "=http://localhost:" + ofPeers.get(k));
                    }
                }
                command.addAll(List.of("--id", NAMES.get(i), "--port", "" + ports.get(i), "--peers", peers.toString()));
                nodes.add(RunningProcess.start(directory, command));
            }
            task.accept(client);
        } finally {
            nodes.forEach(RunningProcess::close);
        }
    }

    @Test
    void a_client_without_the_files_for_a_protected_node_learns_which_to_give() throws Exception {
        Path tokens = directory.resolve("tokens");
        String token = TokenLine.newToken();
        Files.writeString(
                tokens,
                TokenLine.of(new AccessRights("ops", TokenRole.ADMIN, ""), token, Optional.empty())
                        .text());
        try (RealCluster cluster = new RealCluster(directory, 1)) {
            RunningProcess certificates = cluster.tool("certs", "--out", "certs", "A=localhost");
            assertThat(certificates.exitCode()).as(certificates.text()).isZero();
            cluster.options(
                    "--tls-cert",
                    "certs/A.pem",
                    "--tls-key",
                    "certs/A.key",
                    "--tls-ca",
                    "certs/ca.pem",
                    "--tokens",
                    "tokens");
            RunningProcess node = cluster.startAll();
            node.awaitLine("a leader", line -> line.contains("became leader"));
            node.awaitLine("its port", line -> line.contains("listening on"));
            URI url = URI.create(cluster.url("A").replace("http:", "https:"));

            assertThat(adviceFor(RaftClient.builder(), URI.create(cluster.url("A"))))
                    .contains("correct the addresses: --endpoints");
            assertThat(adviceFor(RaftClient.builder(), url))
                    .contains("give the CA certificate of the nodes: --tls-ca FILE");
            RaftClient.Builder trusting = RaftClient.builder().authorities(directory.resolve("certs/ca.pem"));
            assertThat(adviceFor(trusting, url)).contains("give a token that the nodes know: --token-file FILE");
            trusting.tokenFile(Files.writeString(directory.resolve("token"), token));
            assertThat(adviceFor(trusting, url)).isEmpty();
        }
    }

    private static String adviceFor(RaftClient.Builder settings, URI url) throws IOException {
        try (RaftClient client = settings.endpoints(List.of(url)).build()) {
            return advice(client);
        }
    }
}
