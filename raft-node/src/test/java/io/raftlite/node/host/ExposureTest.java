package io.raftlite.node.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Bootstrap;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.config.NodeTuning;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExposureTest {
    private static final String REMOTE = "ADVERTISE=http://192.0.2.1:5000";
    private static final String TLS = REMOTE + " TLS_CERT=a TLS_KEY=b TLS_CA=c";

    @TempDir
    Path directory;

    private static NodeConfig.Builder config(String settings) {
        Map<String, String> variables = new HashMap<>(Map.of("RAFT_ID", "exposure-test"));
        for (String setting : settings.split(" ", -1)) {
            variables.put("RAFT_" + setting.replaceFirst("=.*", ""), setting.replaceFirst("[^=]*=", ""));
        }
        return NodeConfig.fromEnvironment(variables);
    }

    @ParameterizedTest
    @CsvSource({
        "PORT=5000, true, false",
        "BIND=127.0.0.2, true, false",
        "BIND=0.0.0.0, false, true",
        "BIND=0.0.0.0 INSECURE=true, false, false",
        REMOTE + ", false, true",
        REMOTE + " BIND=127.0.0.1, false, true",
        "ADVERTISE=http://localhost:5000 JOIN=http://192.0.2.2:5000, false, true",
        TLS + ", false, true",
        TLS + " TOKENS=, false, true",
        TLS + " TOKENS=t, false, false",
        TLS + " TLS_CLIENTS=required, false, false",
        TLS + " TLS_CLIENTS=required TLS_TRANSITION=true, false, true"
    })
    void only_a_node_that_is_confined_to_loopback_has_the_defaults_of_a_trial(
            String given, boolean isTrial, boolean isRefused) {
        NodeTuning settings = config(given).build().settings();

        assertThat(settings.isOpenByMistake()).isEqualTo(isRefused);
        assertThat(settings.bootstrap()).isEqualTo(isTrial ? Bootstrap.MAJORITY : Bootstrap.ALL);
        assertThat(settings.hidesCommands()).isEqualTo(!isTrial);
        assertThat(settings.createsData()).isEqualTo(isTrial);
    }

    @Test
    void what_is_set_wins_over_the_safe_defaults() {
        NodeTuning settings = config(REMOTE + " BOOTSTRAP=majority HIDE_COMMANDS=false DATA=d")
                .build()
                .settings();

        assertThat(settings.bootstrap()).isEqualTo(Bootstrap.MAJORITY);
        assertThat(settings.hidesCommands()).isFalse();
        assertThat(settings.createsData()).isTrue();
    }

    @Test
    void every_start_and_check_refuses_an_open_node_before_it_writes() {
        NodeConfig open = config(REMOTE).data(directory.resolve("A")).build();

        for (ThrowingCallable start : List.<ThrowingCallable>of(
                () -> RaftNode.start(open).close(),
                () -> RaftNode.check(open),
                () -> RaftGroups.start(open).close(),
                RaftGroups.builder(open)::check)) {
            assertThatThrownBy(start)
                    .isInstanceOf(NodeException.class)
                    .hasMessageContainingAll("tls(", "tokens(", "insecure()");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void an_open_node_with_data_is_sent_through_the_transition() throws NodeException {
        RaftNode.start(NodeConfig.builder("raft", "A", Map.of("A", URI.create("http://localhost:5000")))
                        .mounted()
                        .data(directory)
                        .build())
                .close();

        assertThatThrownBy(() -> RaftNode.check(config(REMOTE).data(directory).build()))
                .hasMessageContainingAll("RAFT_INSECURE=true", "in transition");
    }

    @Test
    void beyond_loopback_no_directory_is_created_by_default() {
        NodeConfig config = config(REMOTE).insecure().build();

        assertThatThrownBy(() -> RaftNode.start(config).close())
                .hasMessageContainingAll("there is no directory", "data(...)");
        assertThat(config.data()).doesNotExist();
    }
}
