package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.common.Release;
import io.raftlite.node.config.Setting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what the Helm chart renders. */
@Tag("packaging")
@ExtendWith(SkipReason.class)
class ChartTest {
    /** Values that turn on every object of the chart. */
    static final String EVERYTHING =
            "--set=tls.issuer.name=ca,tokens.secret=tokens,monitoring.enabled=true,groups=true,"
                    + "backups.bucket.destination=s3:backups/shop,backups.bucket.secret=rclone,backups.volume.size=1Gi,"
                    + "image.pullSecrets={registry},hosts={raft.example.com},nodeSelector.disk=ssd,tolerations[0].operator=Exists";

    private static final String REWRITE = "raft.manifests.rewrite";
    private static final Pattern OBJECT_NAME = Pattern.compile("(?m)^metadata:\n(?:  #.*\n)?  name: (.*)");

    @TempDir
    Path directory;

    @BeforeEach
    void requireHelm() throws InterruptedException {
        Chart.requireHelm();
    }

    @ParameterizedTest
    @CsvSource({
        "kubernetes.yaml,         false, services nodes",
        "kubernetes-secure.yaml,  true,  services nodes",
        "kubernetes-backups.yaml, true,  backups-volume"
    })
    void the_chart_renders_the_plain_manifests(String name, boolean isSecured, String templates) throws Exception {
        Path file = Chart.DIRECTORY.resolve(name);
        String values = isSecured
                ? "--values=" + Chart.DIRECTORY.resolve("kubernetes-values.yaml")
                : "--set=clusterName=raft,insecure=true";
        String text = Files.readString(file);
        StringBuilder rendered = new StringBuilder(text.substring(0, text.indexOf("---\n")));
        for (String template : templates.split(" ", -1)) {
            rendered.append(Chart.render(
                    "raft-lite", values, "--set=image.tag=latest", "--show-only=templates/" + template + ".yaml"));
        }
        if (Boolean.getBoolean(REWRITE)) {
            Files.writeString(file, rendered);
        }

        assertThat(Files.readString(file))
                .as("after a change of the chart, run: mvn verify -Dtest=ChartTest -D" + REWRITE)
                .isEqualTo(rendered.toString());
    }

    @Test
    void helm_finds_no_fault_and_the_chart_has_the_version_of_the_release() throws Exception {
        assertThat(SystemCommand.run(
                        "helm", "lint", "--strict", "--kube-version=1.34.0", Chart.DIRECTORY.toString(), EVERYTHING))
                .contains("0 chart(s) failed");
        assertThat(Chart.DIRECTORY.resolve("Chart.yaml"))
                .content()
                .contains("\nversion: " + Release.version() + "\n", "\nappVersion: " + Release.version() + "\n");
    }

    @Test
    void all_names_follow_the_release_so_that_two_fit_into_one_namespace() throws Exception {
        String objects = Chart.render("orders", EVERYTHING);

        assertThat(OBJECT_NAME.matcher(objects).results().map(name -> name.group(1)))
                .hasSize(16)
                .allMatch(name -> name.startsWith("orders-raft-lite"));
        assertThat(objects.lines().map(String::strip).filter(line -> line.startsWith("app: ")))
                .containsOnly("app: orders-raft-lite");
        assertThat(objects).contains("value: \"orders-raft-lite.shop\"");
    }

    /** The services and the disruption budget would take such a pod for a node. */
    @ParameterizedTest
    @CsvSource({"rollout", "test", "backups-bucket", "backups-volume"})
    void no_other_pod_has_the_label_of_the_nodes(String template) throws Exception {
        assertThat(Chart.render("orders", EVERYTHING, "--show-only=templates/" + template + ".yaml"))
                .doesNotContain(" app: ");
    }

    @Test
    void an_upgrade_with_the_same_values_changes_nothing_and_no_key_is_part_of_a_release() throws Exception {
        assertThat(Chart.render("orders", EVERYTHING))
                .isEqualTo(Chart.render("orders", EVERYTHING, "--is-upgrade"))
                .doesNotContain("kind: Secret");
    }

    @Test
    void another_number_of_replicas_restarts_no_pod() throws Exception {
        String nodes = "--show-only=templates/nodes.yaml";

        assertThat(Chart.render("orders", EVERYTHING, nodes, "--set=replicas=5"))
                .isEqualTo(Chart.render("orders", EVERYTHING, nodes).replace("replicas: 3", "replicas: 5"));
    }

    @Test
    void the_certificate_names_the_advertised_hosts_and_only_it_is_valid_for_members() throws Exception {
        assertThat(Chart.render("orders", EVERYTHING))
                .contains("value: https://$(RAFT_ID).orders-raft-lite-nodes.$(NAMESPACE).svc:5000")
                .contains("- \"*.orders-raft-lite-nodes.shop.svc\"", "- \"raft.example.com\"", "client auth")
                .containsPattern("RAFT_TLS_MEMBERS\\s+value: \"\\*\\.orders-raft-lite-nodes\\.");
    }

    @Test
    void settings_reach_the_node_as_they_were_written() throws Exception {
        Path values = Files.writeString(
                directory.resolve("values.yaml"),
                "settings: {backup-keep: 10000000, lease-reads: true, election-timeout: 1s}\nheap: 1g\njavaOptions: -Da=b\n");

        assertThat(Chart.render("orders", "--values=" + values, "--set=insecure=true"))
                .contains(
                        "- \"RAFT_BACKUP_KEEP=10000000\"",
                        "- \"RAFT_LEASE_READS=true\"",
                        "- \"RAFT_ELECTION_TIMEOUT=1s\"")
                .containsPattern("RAFT_NODE_JAVA_OPTS\\s+value: \"-Xmx1g -Da=b\"");
    }

    @Test
    void the_schema_names_the_settings_of_a_node() throws Exception {
        JsonObject schema = JsonParser.parseString(Files.readString(Chart.DIRECTORY.resolve("values.schema.json")))
                .getAsJsonObject();

        assertThat(schema.getAsJsonObject("properties")
                        .getAsJsonObject("settings")
                        .getAsJsonObject("propertyNames")
                        .getAsJsonArray("enum"))
                .map(JsonElement::getAsString)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(Setting.values()).map(Setting::key).toList());
    }

    @Test
    void the_image_is_that_of_the_chart_unless_a_tag_is_given() throws Exception {
        assertThat(Chart.render("orders", EVERYTHING)).contains("image: \"raft-lite:" + Release.version() + "\"");
        assertThat(Chart.render("orders", EVERYTHING, "--set=image.tag=mine"))
                .doesNotContain("raft-lite:" + Release.version());
    }

    @ParameterizedTest
    @CsvSource({"nodes", "rollout", "test", "backups-bucket", "backups-volume"})
    void each_pod_takes_the_values_that_a_namespace_may_demand(String template) throws Exception {
        String objects = Chart.render(
                "orders",
                EVERYTHING,
                "--set=podLabels.team=shop,priorityClassName=high,podSecurityContext.runAsNonRoot=true",
                "--set=containerSecurityContext.privileged=false,jobResources.requests.cpu=250m",
                "--show-only=templates/" + template + ".yaml");

        assertThat(objects)
                .contains("team: shop", "priorityClassName: \"high\"", "privileged: false", "cpu: 250m")
                .doesNotContain("10001", "readOnlyRootFilesystem");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        rollout        | sidecar.istio.io/inject: "false"
        backups-volume | sidecar.istio.io/inject: "false"
        backups-bucket | sidecar.istio.io/nativeSidecar: "true"
        test           | sidecar.istio.io/nativeSidecar: "true"
        """)
    void no_sidecar_keeps_a_job_from_ending(String template, String mark) throws Exception {
        String objects = Chart.render(
                "orders",
                EVERYTHING,
                "--set-string=podLabels.sidecar\\.istio\\.io/inject=true",
                "--show-only=templates/" + template + ".yaml");

        assertThat(objects).contains(mark);
        assertThat(objects.contains("inject: \"true\"")).isNotEqualTo(objects.contains("inject: \"false\""));
    }

    @Test
    void argo_gives_both_jobs_their_permissions() throws Exception {
        assertThat(Chart.render("orders", EVERYTHING, "--show-only=templates/rollout.yaml")
                        .lines()
                        .map(String::strip))
                .filteredOn(line -> line.startsWith("argocd"))
                .map(line -> line.replace("argocd.argoproj.io/hook: ", ""))
                .containsExactlyInAnyOrder("PreSync,Sync", "PreSync,Sync", "PreSync,Sync", "PreSync", "Sync");
    }

    @Test
    void the_client_in_a_pod_gets_the_password_of_its_key() throws Exception {
        assertThat(Chart.render("orders", EVERYTHING, "--set=settings.tls-key-password-file=/etc/raft-lite/password"))
                .containsPattern("name: RAFT_TLS_KEY_PASSWORD_FILE\\s+value: \"/etc/raft-lite/password\"");
    }

    @Test
    void an_affinity_is_added_to_that_for_separate_machines() throws Exception {
        String rule = "--set=affinity.%s.preferredDuringSchedulingIgnoredDuringExecution[0].weight=1";

        assertThat(Chart.render("orders", EVERYTHING, rule.formatted("nodeAffinity")))
                .contains("nodeAffinity:", "kubernetes.io/hostname");
        assertThat(Chart.render("orders", EVERYTHING, rule.formatted("podAntiAffinity")))
                .containsOnlyOnce("podAntiAffinity:")
                .doesNotContain("kubernetes.io/hostname");
    }

    @ParameterizedTest
    @CsvSource({"test", "backups-bucket"})
    void a_job_gets_the_key_of_the_members_only_if_clients_need_a_certificate(String template) throws Exception {
        String only = "--show-only=templates/" + template + ".yaml";

        assertThat(Chart.render("orders", EVERYTHING, only))
                .contains("items: [{key: ca.crt, path: ca.crt}]", "items: [{key: ops.token, path: ops.token}]")
                .doesNotContain("RAFT_TLS_KEY");
        assertThat(Chart.render("orders", EVERYTHING, only, "--set=settings.tls-clients=required"))
                .contains("RAFT_TLS_KEY")
                .doesNotContain("items:");
    }

    @ParameterizedTest
    @CsvSource({"backups-bucket", "backups-volume"})
    void the_longest_name_fits_a_cron_job(String template) throws Exception {
        String objects = Chart.render(
                "orders", EVERYTHING, "--set=name=" + "a".repeat(35), "--show-only=templates/" + template + ".yaml");

        assertThat(objects).containsPattern("kind: CronJob\nmetadata:\n(  #.*\n)?  name: a{35}-raft-lite-[a-z]{1,6}\n");
    }

    @Test
    void an_alias_needs_a_name() throws Exception {
        Files.createSymbolicLink(
                Files.createDirectory(directory.resolve("charts")).resolve("raft-lite"), Chart.DIRECTORY);
        Files.writeString(
                directory.resolve("Chart.yaml"),
                "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: raft-lite, alias: locks, version: %s}]}"
                        .formatted(Release.version()));
        String command = "helm template shop '" + directory + "' --kube-version=1.34.0 --set=locks.insecure=true";

        assertThatIOException()
                .isThrownBy(() -> SystemCommand.run("sh", "-c", command))
                .withMessageContaining("set locks.name");
        assertThat(SystemCommand.run("sh", "-c", command + ",locks.name=locks"))
                .contains("serviceName: locks-raft-lite-nodes");
    }

    @Test
    void members_are_removed_before_an_upgrade_and_pods_restarted_after_it() throws Exception {
        String[] objects = Chart.render(
                        "orders", "--set=replicas=4,insecure=true", "--show-only=templates/rollout.yaml")
                .split("---\n", -1);

        assertThat(objects)
                .filteredOn(object -> object.contains("kind: Job"))
                .satisfiesExactlyInAnyOrder(
                        job -> assertThat(job)
                                .contains(
                                        "hook: pre-upgrade,pre-rollback\n",
                                        "[raft-rollout, shrink, orders-raft-lite, \"4\"]"),
                        job -> assertThat(job)
                                .contains(
                                        "helm.sh/hook: post-install,post-upgrade,post-rollback\n",
                                        "argocd.argoproj.io/hook: Sync\n",
                                        "[raft-rollout, restart, orders-raft-lite]"));
    }

    @ParameterizedTest
    @CsvSource({"test", "backups-bucket"})
    void the_clients_of_the_chart_get_the_address_and_the_credentials(String template) throws Exception {
        assertThat(Chart.render("orders", EVERYTHING, "--show-only=templates/" + template + ".yaml"))
                .containsPattern("RAFT_ENDPOINTS\\s+value: https://orders-raft-lite:5000")
                .containsPattern("RAFT_TLS_CA\\s+value: /etc/raft-lite/ca.crt")
                .containsPattern("RAFT_TOKEN_FILE\\s+value: /etc/raft-lite/ops.token")
                .contains("mountPath: /etc/raft-lite", "name: \"orders-raft-lite-tls\"", "name: \"tokens\"");
    }

    @ParameterizedTest
    @CsvSource({"1st", "a.b", "a-release-with-a-name-that-is-much-too-long"})
    void a_release_whose_name_no_service_can_have_is_refused(String release) {
        assertThatIOException().isThrownBy(() -> Chart.render(release)).withMessageContaining("choose another name");
    }

    @Test
    void an_uninstall_keeps_the_volumes() throws Exception {
        assertThat(Chart.render("orders", EVERYTHING, "--show-only=templates/backups-volume.yaml"))
                .contains("helm.sh/resource-policy: keep");
        assertThat(Chart.render("orders", EVERYTHING)).doesNotContain("persistentVolumeClaimRetentionPolicy");
    }

    @Test
    void the_rule_has_all_alerts() throws Exception {
        List<String> alerts = new ArrayList<>(Files.readAllLines(Chart.DIRECTORY.resolve("prometheus-rules.yml")));
        alerts.removeIf(line -> !line.contains("- alert: "));

        assertThat(Chart.render("orders", EVERYTHING, "--show-only=templates/monitoring.yaml"))
                .contains(alerts)
                .contains("{{ $labels.cluster }}", "honorLabels: true");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        replicas=1                         | replicas
        replica=5                          | replica
        heap=1Gi                           | heap
        heap=null                          | heap
        heap=4g                            | raise resources.limits.memory
        heap=1g,resources.limits.memory=1G | raise resources.limits.memory
        backups.bucket.destination=backups | destination
        tokens.secret=tokens               | tokens need TLS
        tls.secret=a,tls.issuer.name=b     | not both
        tls.perPod=true                    | set that too
        settings.groups=true               | use the value groups
        settings.log-fromat=json           | log-fromat
        podLabels.app=shop                 | app
        podSecurityContext.runAsUser=2000  | fsGroup
        settings.peers=A                   | remove it
        """)
    void a_wrong_value_is_refused_and_named(String values, String message) {
        assertThatIOException()
                .isThrownBy(() -> Chart.render("orders", "--set", values, "--set=insecure=true"))
                .withMessageMatching("(?s).*Error: .*" + message + ".*");
    }

    @Test
    void a_cluster_without_tls_and_tokens_needs_consent() {
        assertThatIOException().isThrownBy(() -> Chart.render("orders")).withMessageContaining("set insecure=true");
    }
}
