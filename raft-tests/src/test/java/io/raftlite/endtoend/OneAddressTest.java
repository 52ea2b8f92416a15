package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import okio.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the client's commands through the load balancers of the manual, while a firewall swallows what it sends to the members. */
@Tag("deploy")
class OneAddressTest {
    private static final String TOKEN = "raft_of_the_operator";

    @TempDir
    Path directory;

    private final ProxyLinks links = new ProxyLinks();
    private final List<NodeProxy> firewalls = new ArrayList<>();
    private final Map<String, String> environment = new TreeMap<>();
    private final List<RunningProcess> balancers = new ArrayList<>();

    @AfterEach
    void stop() throws IOException, InterruptedException {
        for (RunningProcess balancer : balancers) {
            balancer.terminate();
        }
        links.close();
        for (NodeProxy firewall : firewalls) {
            firewall.close();
        }
    }

    @ParameterizedTest(name = "{0}, TLS {1}")
    @CsvSource({"nginx, false", "nginx, true", "haproxy, false", "haproxy, true"})
    void every_command_works_through_one_address(String program, boolean hasTls) throws Exception {
        DeployFilesTest.require(program, "it is a package of most systems");
        assumeTrue(SocketOwners.isSupported(), "skipped: the firewall needs /proc of Linux");
        try (RealCluster cluster = new RealCluster(directory, 3)) {
            startNodes(cluster, hasTls);
            startBalancer(program, cluster, hasTls);

            useGroup();
            backUpAndRestore();
            administer(hasTls ? "https:" : "http:");
            // The same without any probe.
            environment.put("RAFT_ONLY_ENDPOINTS", "true");
            run("groups move orders B A");
            run("groups delete orders --yes");
            // B may not yet have noticed that it was moved away.
            await().atMost(RunningProcess.LIMIT).untilAsserted(() -> run("groups purge orders --yes"));
            run("doctor");
            assertThat(exit("recover --lost C").text()).contains("responds");
            recover(cluster);
        }
    }

    /** No node is ready without a majority. */
    private void recover(RealCluster cluster) throws InterruptedException {
        cluster.process("B").kill();
        cluster.process("C").kill();
        // The balancer may send a request to a lost node before it notices the loss.
        await().atMost(RunningProcess.LIMIT.multipliedBy(2))
                .untilAsserted(() -> assertThat(run("recover --lost B,C --yes")).contains("restart A"));
        cluster.process("A").terminate();
        cluster.start("A");
        run("health --wait 1m --all");
    }

    /** The group runs on two of the three nodes. */
    private void useGroup() throws InterruptedException {
        run("groups create orders --on B,C");
        run("health --wait 1m --all");
        assertThat(run("groups")).contains("orders").doesNotContain("unavailable");
        try (RunningProcess watch = begin("--group orders scan --watch")) {
            run("--group orders set lamp 1");
            watch.awaitLine("the first value", line -> line.contains("lamp"));
            run("--group orders set desk 2");
            watch.awaitLine("the change", line -> line.contains("desk"));
        }
        assertThat(run("--group orders get lamp")).contains("1");
        run("--group orders del desk");
        run("--group orders submit -f " + directory.resolve("commands"));
        assertThat(run("--group orders lock nightly -- echo locked")).contains("locked");
        assertThat(run("--group orders elect scheduler -- echo elected")).contains("elected");
        run("--group orders bench --clients 4 --warmup 1s --duration 5s");
    }

    private void backUpAndRestore() throws InterruptedException {
        run("--group orders backup orders.raft");
        run("--group orders del lamp");
        run("--group orders restore orders.raft --force --yes");
        run("--group orders get lamp");
        run("backup all");
        run("groups delete orders --yes");
        run("restore all --yes");
        run("--group orders get lamp");
    }

    private void administer(String scheme) throws InterruptedException {
        assertThat(run("--group orders status")).doesNotContain("unreachable");
        run("--group orders transfer C");
        assertThat(run("--group orders leader")).contains("C");
        assertThat(run("--group orders members")).contains("B", "C");
        run("--group orders snapshot B");
        run("--group orders logs");
        run("--group orders usage");
        run("check data");
        run("drain C");
        // The problem is that the group has two voters.
        assertThat(exit("doctor").text()).contains("C is drained", "1 problem");
        run("drain --undo C");
        assertThat(exit("doctor --bundle report.zip").text()).contains("/status/");
        assertThat(exit("groups prune orders B --yes").text()).contains("B is a member");
        run("--group orders members add A --url " + firewalls.get(0).url().replace("http:", scheme));
        run("--group orders members remove A --yes");
    }

    private void startNodes(RealCluster cluster, boolean hasTls) throws Exception {
        Files.writeString(directory.resolve("commands"), "SET a=1\nSET b=2\n");
        cluster.useIds();
        for (String name : cluster.names()) {
            NodeProxy firewall = new NodeProxy(name, cluster.port(name), links, cluster::pids);
            firewalls.add(firewall);
            links.set(NodeProxy.CLIENT, name, ProxyLinks.Link.CUT);
            cluster.advertise(name, hasTls ? firewall.url().replace("http:", "https:") : firewall.url());
        }
        if (hasTls) {
            cluster.tool("certs", "--out", ".", "A=localhost", "B=localhost", "C=localhost", "balancer=localhost");
            Files.copy(directory.resolve("balancer.key"), directory.resolve("balancer.pem.key"));
            String hash = ByteString.encodeUtf8(TOKEN).sha256().hex();
            Files.writeString(directory.resolve("tokens"), "ops admin sha256:" + hash + "\n");
            Files.writeString(directory.resolve("token"), TOKEN);
            environment.putAll(Map.of("RAFT_TLS_CA", "ca.pem", "RAFT_TOKEN_FILE", "token"));
        }
        for (String name : cluster.names()) {
            String tls =
                    " --tls-cert NAME.pem --tls-key NAME.key --tls-ca ca.pem --tokens tokens".replace("NAME", name);
            cluster.options(("--groups --election-timeout 2s" + (hasTls ? tls : "")).split(" ", -1));
            cluster.start(name);
        }
        cluster.await(
                "the ports to open",
                () -> cluster.names().stream().allMatch(name -> BalancerOfManual.isOpen(cluster.port(name))));
    }

    private void startBalancer(String program, RealCluster cluster, boolean hasTls) throws Exception {
        int port = FreePorts.next();
        RunningProcess balancer = BalancerOfManual.start(
                program,
                directory,
                port,
                cluster.names().stream().map(cluster::port).toList(),
                hasTls);
        balancers.add(balancer);
        environment.put("RAFT_ENDPOINTS", (hasTls ? "https" : "http") + "://localhost:" + port);
        run("health --wait 1m --all");
    }

    private RunningProcess begin(String arguments) {
        List<String> command = Jars.clientCommand();
        command.addAll(List.of(arguments.split(" ", -1)));
        return RunningProcess.start(directory, command, environment);
    }

    /** The proxy chooses another node for each request, so its address cannot show whether one node has settled. */
    private ClientRun exit(String arguments) throws InterruptedException {
        return ClientRun.withoutSettling(directory, List.of(arguments.split(" ", -1)), environment);
    }

    /** Runs a command that must succeed, and returns its output. */
    private String run(String arguments) throws InterruptedException {
        ClientRun client = exit(arguments);
        assertThat(client.exitCode()).as("%s: %s", arguments, client.text()).isZero();
        return client.text();
    }
}
