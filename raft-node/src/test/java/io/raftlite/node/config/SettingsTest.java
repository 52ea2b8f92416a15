package io.raftlite.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
    private final List<String> warnings = new ArrayList<>();

    private Settings resolve(
            Map<Setting, String> flags, Map<String, String> environment, Map<Setting, Settings.Value> file) {
        return Settings.resolve(flags, environment, file, warnings::add);
    }

    @Test
    void a_flag_comes_before_the_environment_before_the_file_before_the_default() {
        Map<Setting, String> flags = Map.of(Setting.PORT, "1");
        Map<String, String> environment = Map.of("RAFT_PORT", "2", "RAFT_CLUSTER", "two");
        Map<Setting, Settings.Value> file =
                Map.of(Setting.PORT, line("3"), Setting.CLUSTER, line("three"), Setting.HEARTBEAT, line("3ms"));

        Settings settings = resolve(flags, environment, file);

        assertThat(valueAndSource(settings, Setting.PORT)).isEqualTo("1 of flag");
        assertThat(valueAndSource(settings, Setting.CLUSTER)).isEqualTo("two of environment RAFT_CLUSTER");
        assertThat(valueAndSource(settings, Setting.HEARTBEAT)).isEqualTo("3ms of line 7 of node.conf");
        assertThat(valueAndSource(settings, Setting.ELECTION_TIMEOUT)).isEqualTo("500ms of default");
    }

    private static Settings.Value line(String value) {
        return new Settings.Value(value, "line 7 of node.conf");
    }

    private static String valueAndSource(Settings settings, Setting setting) {
        return settings.get(setting) + " of " + settings.source(setting);
    }

    @Test
    void a_setting_without_a_value_and_a_default_is_not_set() {
        Settings settings = resolve(Map.of(), Map.of("RAFT_BIND", ""), Map.of());

        assertThat(settings.isSet(Setting.ID)).isFalse();
        assertThat(settings.isSet(Setting.BIND)).isFalse();
        assertThat(settings.isSet(Setting.PORT)).isTrue();
    }

    @Test
    void every_setting_has_a_flag_a_variable_and_a_key_that_belong_together() {
        assertThat(Setting.ELECTION_TIMEOUT.flag()).isEqualTo("--election-timeout");
        assertThat(Setting.ELECTION_TIMEOUT.variable()).isEqualTo("RAFT_ELECTION_TIMEOUT");
        assertThat(Setting.ELECTION_TIMEOUT.key()).isEqualTo("election-timeout");
        assertThat(Arrays.stream(Setting.values()).map(Setting::key)).doesNotHaveDuplicates();
    }

    /** The value of a YAML block ends with a line break. */
    @Test
    void a_variable_may_end_with_a_line_end() {
        Settings settings = resolve(Map.of(), Map.of("RAFT_CLUSTER", "two\n"), Map.of());

        assertThat(settings.get(Setting.CLUSTER)).isEqualTo("two");
    }

    @Test
    void every_setting_can_come_from_the_environment_and_from_the_file() {
        for (Setting setting : Setting.values()) {
            Settings environment = resolve(Map.of(), Map.of(setting.variable(), "v"), Map.of());
            Settings file = resolve(Map.of(), Map.of(), Map.of(setting, line("v")));

            assertThat(environment.get(setting)).isEqualTo("v");
            assertThat(file.get(setting)).isEqualTo("v");
        }
    }

    @ParameterizedTest
    @CsvSource({"RAFT_PEER,RAFT_PEERS", "RAFT_HEARTBEET,RAFT_HEARTBEAT", "RAFT_TLS_CERTS,RAFT_TLS_CERT"})
    void an_unknown_variable_is_refused_with_the_nearest_one(String name, String nearest) {
        assertThatThrownBy(() -> resolve(Map.of(), Map.of(name, "x"), Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("unknown environment variable " + name + "; did you mean " + nearest + "?");
    }

    /** Otherwise an older release would take the new setting for a typo, and not start after a downgrade. */
    @Test
    void a_new_setting_is_not_similar_to_another() {
        List<String> similar = new ArrayList<>();
        for (Setting one : Setting.values()) {
            for (Setting other : Setting.values()) {
                if (one.compareTo(other) < 0 && Setting.distance(one.key(), other.key()) <= Setting.MAX_TYPO_DISTANCE) {
                    similar.add(one.key() + " " + other.key());
                }
            }
        }

        assertThat(similar).containsExactly("id bind");
    }

    @Test
    void variables_of_other_programs_and_of_the_client_are_left_alone() {
        Map<String, String> environment = Map.of(
                "PATH",
                "/bin",
                "RAFT",
                "x",
                "RAFT_HOME",
                "/opt",
                "RAFT_GROUP",
                "orders",
                "RAFT_ENDPOINTS",
                "http://localhost:1");

        assertThat(valueAndSource(resolve(Map.of(), environment, Map.of()), Setting.PORT))
                .isEqualTo("5000 of default");
    }

    @ParameterizedTest
    @CsvSource({
        "RAFT_PORT,tcp://10.0.0.7:5000",
        "RAFT_SERVICE_HOST,10.0.0.7",
        "RAFT_SERVICE_PORT,5000",
        "RAFT_SERVICE_PORT_HTTP,5000",
        "RAFT_PORT_5000_TCP,tcp://10.0.0.7:5000",
        "RAFT_PORT_5000_TCP_PROTO,tcp",
        "RAFT_PORT_5000_TCP_PORT,5000",
        "RAFT_PORT_5000_TCP_ADDR,10.0.0.7",
        "RAFT_PORT_53_UDP_ADDR,10.0.0.7",
        "RAFT_NODE_PORT,tcp://10.0.0.7:5000",
        "RAFT_NODE_SERVICE_HOST,10.0.0.7",
        "RAFT_DATA_PORT_5000_TCP_ADDR,10.0.0.7"
    })
    void variables_that_kubernetes_sets_for_services_are_left_alone(String name, String value) {
        assertThat(valueAndSource(resolve(Map.of(), Map.of(name, value), Map.of()), Setting.PORT))
                .isEqualTo("5000 of default");
    }

    @Test
    void a_port_that_is_no_address_of_a_service_is_a_setting() {
        assertThat(resolve(Map.of(), Map.of("RAFT_PORT", "tcp"), Map.of()).get(Setting.PORT))
                .isEqualTo("tcp");
    }

    @Test
    void a_variable_that_a_newer_release_may_know_is_ignored_with_a_warning() {
        Settings settings = resolve(Map.of(), Map.of("RAFT_NODE_PORT", "5000", "RAFT_PORT", "5001"), Map.of());

        assertThat(settings.get(Setting.PORT)).isEqualTo("5001");
        assertThat(warnings)
                .singleElement()
                .asString()
                .startsWith("unknown environment variable RAFT_NODE_PORT is ignored; ");
    }

    @Test
    void a_sentence_says_where_the_settings_that_it_names_come_from() {
        Settings settings =
                resolve(Map.of(Setting.ID, "A"), Map.of("RAFT_PORT", "0"), Map.of(Setting.HEARTBEAT, line("1s")));

        assertThat(settings.withSources("--heartbeat and --port"))
                .isEqualTo("--heartbeat and --port (--port comes from environment RAFT_PORT,"
                        + " --heartbeat comes from line 7 of node.conf)");
        assertThat(settings.withSources("--id and --election-timeout")).isEqualTo("--id and --election-timeout");
    }
}
