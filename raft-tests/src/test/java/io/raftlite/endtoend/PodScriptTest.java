package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks with which settings {@code raft-pod} starts a node. {@link ScalingTest} runs the script with real nodes. */
@Tag("packaging")
class PodScriptTest {
    private static final String START = "raft-pod start https://raft:5000";
    private static final String SHORT = "raft-0.raft-nodes";
    private static final String FULL = "raft-0.raft-nodes.shop.svc";

    @TempDir
    Path volume;

    private ScriptRunner scripts;

    @BeforeEach
    void prepare() throws IOException {
        scripts = new ScriptRunner(volume);
        scripts.set("RAFT_ID", "raft-0");
        scripts.set("RAFT_DATA", volume.resolve("node").toString());
        scripts.set("RAFT_ADVERTISE", "https://" + FULL + ":5000");
        scripts.set(
                "RAFT_PEERS",
                "raft-1=https://raft-1.raft-nodes.shop.svc:5000, raft-2=https://raft-2.raft-nodes.shop.svc:5000");
        scripts.substitute("raft-node", "mkdir -p node; echo \"at $RAFT_ADVERTISE peers=$RAFT_PEERS join=$RAFT_JOIN\"");
        scripts.substitute("raft-client", "exit 3");
    }

    private void issueCertificate(String hosts) throws InterruptedException {
        scripts.succeed("rm -rf certs && java -jar '" + Jars.nodeJar() + "' certs --out certs 'pod=" + hosts + "'");
        scripts.set("RAFT_TLS_CERT", "certs/pod.pem");
    }

    private static int maxReplicas() throws IOException {
        return JsonParser.parseString(Files.readString(Jars.root().resolve("raft-node/deploy/values.schema.json")))
                .getAsJsonObject()
                .getAsJsonObject("properties")
                .getAsJsonObject("replicas")
                .get("maximum")
                .getAsInt();
    }

    private void assertStartsAs(String host) throws InterruptedException {
        String domain = host.substring(host.indexOf('.'));
        assertThat(scripts.succeed(START))
                .contains("at https://" + host + ":5000 peers=raft-1=https://raft-1" + domain
                        + ":5000, raft-2=https://raft-2" + domain + ":5000 ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        false |                                              | raft-0.raft-nodes.shop.svc
        false | *.raft-nodes.shop.svc,raft                   | raft-0.raft-nodes.shop.svc
        false | raft-0.raft-nodes.shop.svc,raft-0.raft-nodes | raft-0.raft-nodes.shop.svc
        false | raft-0.raft-nodes,raft.shop.svc              | raft-0.raft-nodes
        true  |                                              | raft-0.raft-nodes
        true  | raft-0.raft-nodes,raft                       | raft-0.raft-nodes
        true  | raft-0.raft-nodes.shop.svc,raft-0.raft-nodes | raft-0.raft-nodes
        true  | raft-0.raft-nodes.shop.svc                   | raft-0.raft-nodes.shop.svc
        """)
    void a_pod_has_its_full_name_unless_its_data_or_certificate_is_of_release_1_9(
            boolean hasOldData, String certificate, String host) throws Exception {
        if (hasOldData) {
            Files.createDirectory(volume.resolve("node"));
        }
        if (certificate != null) {
            issueCertificate(certificate);
        }

        assertStartsAs(host);
        assertStartsAs(host);
    }

    @Test
    void a_pod_of_release_1_9_changes_its_name_when_the_operator_asks_and_its_certificate_allows() throws Exception {
        Files.createDirectory(volume.resolve("node"));
        issueCertificate(SHORT);
        Files.createFile(volume.resolve("full-names"));
        assertStartsAs(SHORT);

        issueCertificate(FULL + "," + SHORT);

        assertStartsAs(FULL);
    }

    @Test
    void an_empty_founder_joins_a_cluster_that_serves_whatever_options_the_node_has() throws Exception {
        scripts.set("JAVA_OPTS", "-Dcom.sun.management.jmxremote.port=9010");
        scripts.set("JAVA_TOOL_OPTIONS", "-XX:+AlwaysPreTouch");
        scripts.substitute("raft-client", "[ -z \"$JAVA_OPTS$JAVA_TOOL_OPTIONS\" ]");
        assertThat(scripts.succeed(START)).endsWith("peers= join=https://raft:5000");

        scripts.substitute("raft-client", "exit 3");

        assertThat(scripts.succeed(START)).endsWith("peers= join=https://raft:5000");
    }

    @Test
    void an_empty_founder_that_has_seen_a_survivor_joins_even_while_the_survivor_restarts() throws Exception {
        String furtherPods = IntStream.range(3, maxReplicas())
                .mapToObj(number -> "https://raft-" + number + ".raft-nodes.shop.svc:5000")
                .collect(Collectors.joining(","));
        scripts.substitute(
                "raft-client", "case $2 in " + furtherPods + ") echo '{\"reachable\":true}' ;; esac; exit 3");

        assertThat(scripts.succeed(START)).endsWith("peers= join=https://raft:5000");

        scripts.substitute("raft-client", "echo '{\"reachable\":false}'; exit 3");

        assertThat(scripts.succeed(START)).contains("only joins").endsWith("peers= join=https://raft:5000");
    }

    @Test
    void a_founder_with_data_starts_without_asking_anybody() throws Exception {
        Files.createDirectory(volume.resolve("node"));
        scripts.substitute("raft-client", "exit 137");

        assertStartsAs(SHORT);
    }

    @Test
    void an_empty_founder_bootstraps_if_no_further_pod_responds() throws Exception {
        scripts.substitute("raft-client", "echo '{\"reachable\":false}'; exit 3");

        assertStartsAs(FULL);
    }

    /**
     * The client prints the field {@code reachable} only as JSON, and on nodes with groups only for one group. A small pod needs
     * more than the default timeout.
     */
    @ParameterizedTest
    @CsvSource({"false, -o json", "true, --group _catalog", "false, --timeout 8s"})
    void an_empty_founder_asks_so_that_a_survivor_shows(String hasGroups, String option) throws Exception {
        scripts.set("RAFT_GROUPS", hasGroups);
        scripts.substitute(
                "raft-client", "case $* in *raft-3.*'" + option + "'*) echo '{\"reachable\":true}' ;; esac; exit 3");

        assertThat(scripts.succeed(START)).endsWith("peers= join=https://raft:5000");
    }

    @ParameterizedTest
    @CsvSource({"health", "status"})
    void an_empty_founder_does_not_take_a_failed_client_for_an_absent_cluster(String command) throws Exception {
        scripts.substitute("raft-client", "case $* in *" + command + "*) echo out of memory; exit 137 ;; esac; exit 3");

        ScriptRunner.Result start = scripts.run(START);

        assertThat(start.exitCode()).isEqualTo(1);
        assertThat(start.output()).contains("cannot find out whether a cluster runs", "out of memory");
        assertThat(volume.resolve("node")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"echo raft-30 voter, 0", "echo raft-3 voter, 1", "exit 3, 3"})
    void a_refused_removal_counts_only_if_the_cluster_lacks_the_member(String members, int exitCode) throws Exception {
        scripts.substitute("raft-client", "[ \"$2\" != remove ] || exit 5; " + members);

        assertThat(scripts.run("raft-pod remove raft-3").exitCode()).isEqualTo(exitCode);
    }
}
