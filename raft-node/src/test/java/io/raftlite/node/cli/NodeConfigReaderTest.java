package io.raftlite.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Bootstrap;
import io.raftlite.NodeId;
import io.raftlite.junit.Values;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.config.NodeConfigReader;
import io.raftlite.node.config.Setting;
import io.raftlite.node.config.Settings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigReaderTest {
    private static final String B = "http://localhost:5001";
    private static final String C = "http://localhost:5002";

    private final Map<Setting, String> flags = new TreeMap<>(Map.of(Setting.ID, "A"));

    private NodeConfigReaderTest with(Setting setting, String value) {
        flags.put(setting, value);
        return this;
    }

    private record Result(NodeConfig config, List<String> warnings) {}

    private Result result() {
        List<String> warnings = new ArrayList<>();
        return new Result(NodeConfigReader.read(Settings.of(flags), warnings), warnings);
    }

    private NodeConfig config() {
        return result().config();
    }

    private AbstractThrowableAssert<?, ? extends Throwable> assertRefused() {
        return assertThatThrownBy(this::result).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_wrong_schedule_of_backups_is_refused() {
        with(Setting.BACKUP_KEEP, "0").assertRefused().hasMessageContaining("--backup-keep: '0'");
        with(Setting.BACKUP_EVERY, "1s").assertRefused().hasMessageContaining("--backup-every must be 1m or more");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"~", "~/raft", "~bob/raft", "$HOME/raft", "${HOME}/raft", "/home/$USER/raft", "%APPDATA%\\raft"})
    void a_path_that_needs_a_shell_is_refused(String path) {
        with(Setting.BACKUPS, path)
                .assertRefused()
                .hasMessageContaining("--backups: '" + path + "' has a ~ or a variable");
        with(Setting.DATA, path).assertRefused().hasMessageContaining("--data: '" + path);
    }

    @Test
    void such_a_path_is_used_if_an_earlier_release_has_created_it(@TempDir Path directory) throws IOException {
        Path data = Files.createDirectories(directory.resolve("$HOME/raft"));

        assertThat(with(Setting.DATA, data.toString()).config().data()).isEqualTo(data);
    }

    @Test
    void peers_may_stand_on_lines_of_their_own() {
        with(Setting.PEERS, B + ",\r\n" + C + "\n");

        assertThat(config().members().values()).contains(URI.create(B), URI.create(C));
    }

    @Test
    void a_name_alone_makes_a_cluster_of_one() {
        URI self = URI.create("http://localhost:5000");

        assertThat(config())
                .isEqualTo(Values.of(
                        NodeConfig.class,
                        "A",
                        NodeId.of("http://localhost:5000"),
                        "127.0.0.1",
                        5000,
                        self,
                        new TreeMap<>(Map.of(NodeId.of("http://localhost:5000"), self)),
                        "raft",
                        Path.of("data", "A"),
                        false,
                        Duration.ofMillis(100),
                        Duration.ofMillis(500),
                        Optional.empty(),
                        config().settings(),
                        config().group()));
        assertThat(result().warnings()).isEmpty();
    }

    @Test
    void tokens_without_tls_are_for_clusters_on_one_machine() {
        with(Setting.TOKENS, "tokens.txt").with(Setting.PEERS, B);
        assertThat(config().settings()).asString().contains("tokens=Optional[tokens.txt]");
        assertThat(result().warnings()).noneMatch(warning -> warning.contains("--tokens"));

        with(Setting.BIND, "0.0.0.0");
        assertThat(config().settings().isOpenByMistake()).isTrue();

        with(Setting.PEERS, "http://10.0.0.2:5000").with(Setting.ADVERTISE, "http://10.0.0.1:5000");
        assertRefused().hasMessageStartingWith("--tokens needs TLS unless every member is on this machine");
    }

    @Test
    void peers_and_a_cluster_to_join_exclude_each_other() {
        with(Setting.PEERS, C).with(Setting.JOIN, B);

        assertRefused().hasMessageStartingWith("--join and --peers exclude each other");
    }

    @Test
    void who_joins_beyond_this_machine_says_how_it_is_reached() {
        with(Setting.JOIN, "http://10.0.0.2:5000");

        assertRefused().hasMessageStartingWith("--advertise is missing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"64", "0MB", "-1MB", "64 MB", "x", "1.5GB", ""})
    void a_size_needs_a_number_and_a_unit(String size) {
        with(Setting.SNAPSHOT_BYTES, size);

        assertRefused().hasMessage("--snapshot-bytes: '" + size + "' is not a size like 20KB or 64MB");
    }

    @ParameterizedTest
    @CsvSource({
        "0,--first-index 0 is not in 1..4503599627370495",
        "-7,--first-index: '-7' is not a number from 1 on",
        "1e9,--first-index: '1e9' is not a number from 1 on"
    })
    void a_first_index_is_a_number_well_below_the_maximum(String index, String message) {
        with(Setting.FIRST_INDEX, index);

        assertRefused().hasMessage(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"101", "-1", "high", ""})
    void a_priority_is_a_number_up_to_100(String priority) {
        with(Setting.PRIORITY, priority);

        assertRefused().hasMessage("--priority: '" + priority + "' is not in 0..100");
    }

    @Test
    void a_majority_bootstraps_by_default() {
        assertThat(config().settings().bootstrap()).isEqualTo(Bootstrap.MAJORITY);
    }

    @ParameterizedTest
    @CsvSource({"majority,MAJORITY", "all,ALL"})
    void the_bootstrap_policy_is_read(String text, Bootstrap policy) {
        with(Setting.BOOTSTRAP, text);

        assertThat(config().settings().bootstrap()).isEqualTo(policy);
    }

    @Test
    void the_bootstrap_policy_is_accepted_beside_join() {
        with(Setting.JOIN, "http://localhost:5001");
        with(Setting.BOOTSTRAP, "all");

        assertThat(config().settings().bootstrap()).isEqualTo(Bootstrap.ALL);
        assertThat(result().warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "ALL", "3"})
    void a_bootstrap_policy_is_one_of_two(String policy) {
        with(Setting.BOOTSTRAP, policy);

        assertRefused().hasMessage("--bootstrap: '" + policy + "' is neither majority nor all");
    }

    @ParameterizedTest
    @ValueSource(strings = {"binary", "JSON", ""})
    void a_wire_is_one_of_two(String wire) {
        with(Setting.WIRE, wire);

        assertRefused().hasMessage("--wire: '" + wire + "' is neither stream nor json");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://raft.example.com", "raft.example.com:80", "*", "*example.com", "a..b", "[::1]"})
    void a_further_host_is_a_bare_name(String host) {
        with(Setting.HOSTS, "good," + host);

        assertRefused().hasMessage("--hosts: '" + host + "' is not a host name like raft.example.com or *.example.com");
    }

    @Test
    void what_is_likely_a_mistake_gets_a_warning() {
        with(Setting.IN_MEMORY, "true")
                .with(Setting.DATA, "x")
                .with(Setting.CLUSTER, "")
                .with(Setting.PRIORITY, "0");

        assertThat(result().warnings())
                .containsExactly(
                        "--in-memory does not use --data; omit one of them",
                        "--cluster is empty; the name must be the same at every node");
    }

    @Test
    void in_the_simple_form_an_address_is_the_identity() {
        NodeConfig config = with(Setting.PEERS, B + "," + C).config();

        assertThat(config.name()).isEqualTo("A");
        assertThat(config.self()).isEqualTo(NodeId.of("http://localhost:5000"));
        assertThat(config.members().keySet())
                .containsExactly(NodeId.of("http://localhost:5000"), NodeId.of(B), NodeId.of(C));
    }

    @Test
    void with_ids_the_id_is_the_identity() {
        NodeConfig config =
                with(Setting.PEERS, "B=" + B + ", C=HTTP://LOCALHOST:5002/").config();

        assertThat(config.self()).isEqualTo(NodeId.of("A"));
        assertThat(config.members())
                .isEqualTo(Map.of(
                        NodeId.of("A"), URI.create("http://localhost:5000"),
                        NodeId.of("B"), URI.create(B),
                        NodeId.of("C"), URI.create(C)));
    }

    @Test
    void every_setting_reaches_the_configuration() {
        NodeConfig config = with(Setting.PORT, "6000")
                .with(Setting.ADVERTISE, "http://10.0.0.1:7000")
                .with(Setting.BIND, "10.0.0.1")
                .with(Setting.DATA, "elsewhere")
                .with(Setting.IN_MEMORY, "true")
                .with(Setting.CLUSTER, "other")
                .with(Setting.HEARTBEAT, "1s")
                .with(Setting.ELECTION_TIMEOUT, "2s")
                .with(Setting.SNAPSHOT_BYTES, "20KB")
                .with(Setting.SNAPSHOT_RATE, "1GB")
                .with(Setting.LEASE_READS, "true")
                .with(Setting.PRIORITY, "7")
                .with(Setting.WIRE, "json")
                .with(Setting.HOSTS, "raft.example.com,*.local")
                .config();

        assertThat(config)
                .isEqualTo(Values.of(
                        NodeConfig.class,
                        "A",
                        NodeId.of("http://10.0.0.1:7000"),
                        "10.0.0.1",
                        6000,
                        URI.create("http://10.0.0.1:7000"),
                        new TreeMap<>(Map.of(NodeId.of("http://10.0.0.1:7000"), URI.create("http://10.0.0.1:7000"))),
                        "other",
                        Path.of("elsewhere"),
                        true,
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(2),
                        Optional.empty(),
                        config.settings(),
                        config.group()));
        assertThat(config().toString())
                .contains(
                        "snapshotBytes=20480, allowsLongLog=false, snapshotBytesPerSecond=1073741824, leaseReads=true, priority=7,"
                                + " wire=JSON, hosts=[raft.example.com, *.local]");
    }

    @Test
    void a_log_grows_beyond_the_size_for_snapshots_only_if_nobody_has_set_it() {
        assertThat(config().settings().allowsLongLog()).isTrue();

        with(Setting.SNAPSHOT_BYTES, "64MB");

        assertThat(config().settings().allowsLongLog()).isFalse();
    }

    @Test
    void a_node_with_peers_elsewhere_listens_on_every_interface() {
        with(Setting.PEERS, "http://10.0.0.2:5000,http://10.0.0.3:5000")
                .with(Setting.ADVERTISE, "http://10.0.0.1:5000");

        assertThat(config().bind()).isEqualTo("0.0.0.0");
    }

    @Test
    void a_missing_id_is_refused() {
        flags.clear();

        assertRefused().hasMessage("--id is missing: give this node a name, as in --id A");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a=b", "a/b", "ä", "a,b"})
    void an_id_of_other_characters_is_refused(String id) {
        with(Setting.ID, id)
                .assertRefused()
                .hasMessage("--id: '" + id + "' is not a name of 1 to 64 letters, digits, '.', '_' or '-'");
    }

    @Test
    void an_id_of_more_than_64_characters_is_refused() {
        assertThat(with(Setting.ID, "x".repeat(64)).config().name()).hasSize(64);
        with(Setting.ID, "x".repeat(65)).assertRefused().hasMessageStartingWith("--id: 'xxx");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "-1", "65536", "100000", "http", "80.5", " 80"})
    void a_bad_port_is_refused(String port) {
        with(Setting.PORT, port).assertRefused().hasMessage("--port: '" + port + "' is not a port in 1..65535");
    }

    @ParameterizedTest
    @CsvSource({
        "http://localhost:5001/x,it must have only host and port",
        "http://localhost:99999,the port is not in 1..65535",
        "http://node_b:1,host names of nodes cannot have an underscore; use another name or the IP address",
        "ftp://localhost:1,it must begin with http:// or https:// and a host"
    })
    void a_malformed_peer_is_refused_in_both_forms(String url, String reason) {
        String sentence = "--peers: '" + url + "' is not an address like http://localhost:5001: " + reason;

        with(Setting.PEERS, url).assertRefused().hasMessage(sentence);
        with(Setting.PEERS, "B=" + url).assertRefused().hasMessage(sentence);
    }

    @Test
    void a_malformed_own_address_is_refused() {
        with(Setting.ADVERTISE, "10.0.0.1:5000")
                .assertRefused()
                .hasMessageStartingWith("--advertise: '10.0.0.1:5000' is not an address like http://localhost:5001: ");
    }

    @Test
    void two_peers_with_one_address_are_refused() {
        with(Setting.PEERS, B + "," + B + "/").assertRefused().hasMessage("--peers names http://localhost:5001 twice");
        with(Setting.PEERS, "B=" + B + ",C=" + B)
                .assertRefused()
                .hasMessage("--peers names http://localhost:5001 twice");
    }

    @Test
    void two_peers_with_one_id_are_refused() {
        with(Setting.PEERS, "B=" + B + ",B=" + C).assertRefused().hasMessage("--peers: two members have the id B");
    }

    @Test
    void a_peer_with_the_id_of_this_node_is_refused() {
        with(Setting.PEERS, "A=" + B)
                .assertRefused()
                .hasMessage("--peers: two members have the id A; give each its own --id");
    }

    @ParameterizedTest
    @CsvSource({
        "'http://localhost:5000,http://localhost:5001', 1",
        "'A=http://localhost:5000,B=http://localhost:5001', 0"
    })
    void its_own_address_among_the_peers_is_left_out_with_a_warning_unless_they_have_ids(String peers, int warnings) {
        Result result = with(Setting.PEERS, peers + "," + third(peers)).result();

        assertThat(result.config().members()).hasSize(3);
        assertThat(result.warnings())
                .hasSize(warnings)
                .allMatch("--peers names this node itself (http://localhost:5000); only the others are needed"::equals);
    }

    private static String third(String peers) {
        return peers.startsWith("A=") ? "C=" + C : C;
    }

    @ParameterizedTest
    @CsvSource({"http://localhost:5001,'B=http://localhost:5002'", "'B=http://localhost:5002',http://localhost:5001"})
    void mixed_forms_are_refused(String first, String second) {
        with(Setting.PEERS, first + "," + second)
                .assertRefused()
                .hasMessage("--peers: 'http://localhost:5001' has no id: write every peer as ID=http://HOST:PORT, or"
                        + " every one as http://HOST:PORT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:5001", "ftp://localhost:5001", "http:/localhost:5001"})
    void a_peer_that_is_no_address_is_refused_as_such(String peer) {
        with(Setting.PEERS, peer)
                .assertRefused()
                .hasMessage("--peers: '" + peer + "' is not an address like http://localhost:5001: it must begin"
                        + " with http:// or https:// and a host");
    }

    @Test
    void an_address_for_tls_needs_certificates() {
        with(Setting.PEERS, "https://localhost:5001")
                .assertRefused()
                .hasMessage(
                        "--peers: https://localhost:5001 is an address for TLS, which needs --tls-cert, --tls-key and"
                                + " --tls-ca at every node");
    }

    @ParameterizedTest
    @CsvSource({"TLS_CLIENTS, required", "TLS_TRANSITION, true", "TLS_KEY_PASSWORD_FILE, password", "TLS_CA, ca.pem"})
    void a_setting_for_tls_is_not_ignored_without_certificates(Setting setting, String value) {
        with(setting, value)
                .assertRefused()
                .hasMessageStartingWith("--tls-cert and --tls-key")
                .hasMessageEndingWith("missing: TLS needs --tls-cert, --tls-key and --tls-ca; 'raft-node certs' creates"
                        + " the files");
    }

    @Test
    void certificates_change_the_addresses_and_no_identity() {
        NodeConfig config = with(Setting.PEERS, "http://localhost:5001")
                .with(Setting.TLS_CERT, "a.pem")
                .with(Setting.TLS_KEY, "a.key")
                .with(Setting.TLS_CA, "ca.pem")
                .config();

        assertThat(config.self()).isEqualTo(NodeId.of("http://localhost:5000"));
        assertThat(config.members().values())
                .allMatch(address -> address.getScheme().equals("https"));
    }

    @Test
    void a_peer_that_has_the_address_of_this_node_and_another_id_is_refused() {
        with(Setting.PEERS, "B=http://127.0.0.1:5000,C=" + C)
                .assertRefused()
                .hasMessage("--peers: B has the address of this node, http://localhost:5000; correct --peers, --id or"
                        + " --port");
    }

    @Test
    void its_own_address_by_another_name_of_this_machine_is_left_out_too() {
        Result result =
                with(Setting.PEERS, "http://127.0.0.1:5000," + B + "," + C).result();

        assertThat(result.config().members()).hasSize(3);
        assertThat(result.warnings())
                .containsExactly("--peers names this node itself (http://localhost:5000); only the others are needed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"B", "=http://localhost:5001"})
    void a_peer_of_no_form_is_refused(String peer) {
        with(Setting.PEERS, peer)
                .assertRefused()
                .hasMessage("--peers: '" + peer + "' has no id: write every peer as ID=http://HOST:PORT, or every one"
                        + " as http://HOST:PORT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://10.0.0.2:5000", "http://localhost:5001,http://node-c:5000", "B=http://10.0.0.2:1"})
    void peers_on_other_machines_need_an_address_of_this_one(String peers) {
        with(Setting.PEERS, peers)
                .with(Setting.PORT, "6000")
                .assertRefused()
                .hasMessage(
                        "--advertise is missing: there are peers on other machines, so give the address at which they"
                                + " reach this node, as in --advertise http://10.0.0.1:6000");
    }

    @ParameterizedTest
    @CsvSource({"0ms,500ms", "251ms,500ms", "1s,1s", "600ms,500ms"})
    void a_heartbeat_that_is_too_slow_for_the_election_timeout_is_refused(String heartbeat, String timeout) {
        with(Setting.HEARTBEAT, heartbeat)
                .with(Setting.ELECTION_TIMEOUT, timeout)
                .assertRefused()
                .hasMessageMatching(
                        "--heartbeat \\d+ms must be more than 0 and at most half of --election-timeout \\d+ms");
    }

    @Test
    void a_heartbeat_of_half_the_election_timeout_will_do() {
        with(Setting.HEARTBEAT, "250ms").with(Setting.ELECTION_TIMEOUT, "500ms");

        assertThat(config().heartbeat()).isEqualTo(Duration.ofMillis(250));
    }

    @ParameterizedTest
    @ValueSource(strings = {"600001ms", "999999999m"})
    void an_election_timeout_that_nobody_would_wait_for_is_refused(String timeout) {
        with(Setting.ELECTION_TIMEOUT, timeout)
                .assertRefused()
                .hasMessageMatching("--election-timeout \\d+ms must be at most 600000ms");
    }

    @Test
    void a_malformed_duration_is_refused() {
        with(Setting.ELECTION_TIMEOUT, "fast")
                .assertRefused()
                .hasMessage("--election-timeout: 'fast' is not a duration like 100ms or 2s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "TRUE", "1", ""})
    void in_memory_is_true_or_false(String text) {
        with(Setting.IN_MEMORY, text)
                .assertRefused()
                .hasMessage("--in-memory: '" + text + "' is neither true nor false");
    }

    @Test
    void a_data_directory_that_is_no_path_is_refused() {
        with(Setting.DATA, "a\u0000b").assertRefused().hasMessage("--data: 'a\u0000b' is not a path");
    }

    @Test
    void an_even_number_of_members_is_a_warning() {
        assertThat(with(Setting.PEERS, B).result().warnings())
                .containsExactly("2 members tolerate no failure; 3 tolerate 1 failure");
        assertThat(with(Setting.PEERS, B + "," + C).result().warnings()).isEmpty();
    }

    @Test
    void nodes_that_are_given_each_other_agree_on_the_id_of_their_cluster() {
        String a = with(Setting.PEERS, B + "," + C).config().clusterId();
        String b = with(Setting.PEERS, "http://localhost:5000," + C)
                .with(Setting.ID, "B")
                .with(Setting.PORT, "5001")
                .config()
                .clusterId();

        assertThat(b).isEqualTo(a).matches("[0-9a-f]{32}");
    }

    @Test
    void another_name_another_form_or_other_peers_make_another_cluster() {
        List<String> ids = List.of(
                with(Setting.PEERS, B + "," + C).config().clusterId(),
                with(Setting.PEERS, B).config().clusterId(),
                with(Setting.PEERS, "B=" + B + ",C=" + C).config().clusterId(),
                with(Setting.CLUSTER, "other").config().clusterId());

        assertThat(ids).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"/var/lib/raft\"", "'/var/lib/raft'"})
    void a_path_that_has_kept_its_quotes_is_refused(String path) {
        with(Setting.DATA, path);

        assertRefused().hasMessageContaining("--data: " + path + " has quotes");
    }

    @ParameterizedTest
    @ValueSource(strings = {".", ".."})
    void an_id_of_dots_names_no_directory(String id) {
        with(Setting.ID, id);

        assertRefused().hasMessageEndingWith("set the data directory with --data");
    }
}
