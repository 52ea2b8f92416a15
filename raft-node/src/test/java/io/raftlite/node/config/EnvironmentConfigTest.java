package io.raftlite.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.Bootstrap;
import io.raftlite.node.NodeConfig;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class EnvironmentConfigTest {
    private final Map<String, String> variables = new HashMap<>(Map.of(
            "RAFT_ID", "A",
            "RAFT_ADVERTISE", "http://a:5000",
            "RAFT_PEERS", "A=http://a:5000, B=http://b:5000, C=http://c:5000",
            "RAFT_BOOTSTRAP", "all",
            "RAFT_DATA", "/data/raft",
            "RAFT_ENDPOINTS", "http://for-the-client:5000",
            "RAFT_GROUPS", "false",
            "PATH", "/bin"));

    @Test
    void a_program_gets_the_configuration_of_the_command_line() {
        NodeConfig config = NodeConfig.fromEnvironment(variables).build();

        assertThat(config)
                .isEqualTo(NodeConfigReader.read(
                        Settings.resolve(Map.of(), variables, Map.of(), warning -> {}), new ArrayList<>()));
        assertThat(config.members()).hasSize(3);
        assertThat(config.data()).isEqualTo(Path.of("/data/raft"));
        assertThat(config.settings().bootstrap()).isEqualTo(Bootstrap.ALL);
    }

    @Test
    @Tag("jvm")
    void an_unknown_variable_is_not_dropped_in_silence() {
        variables.put("RAFT_SOMETHING_NEW", "1");
        Logger logger = (Logger) LoggerFactory.getLogger(NodeConfig.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);

        var _ = NodeConfig.fromEnvironment(variables);

        assertThat(lines.list).singleElement().asString().contains("RAFT_SOMETHING_NEW is ignored");
    }

    @Test
    void a_node_can_join() {
        variables.remove("RAFT_PEERS");
        variables.put("RAFT_JOIN", "http://b:5000");

        assertThat(NodeConfig.fromEnvironment(variables).build().join()).contains(URI.create("http://b:5000"));
    }

    @Test
    void the_program_can_complete_settings_that_are_invalid_alone() {
        variables.put("RAFT_HEARTBEAT", "1s");

        NodeConfig config = NodeConfig.fromEnvironment(variables)
                .electionTimeout(Duration.ofSeconds(5))
                .build();

        assertThat(config.heartbeat()).hasSeconds(1);
        assertThat(config.electionTimeout()).hasSeconds(5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        RAFT_ID         | ""    | --id is missing: give this node a name, as in --id A (in the environment, --id is RAFT_ID)
        RAFT_PORT       | many  | --port: 'many' is not a port in 1..65535 (in the environment, --port is RAFT_PORT)
        RAFT_PEER       | B     | did you mean RAFT_PEERS?
        RAFT_BACKUP_KEEP| 0     | (in the environment, --backup-keep is RAFT_BACKUP_KEEP)
        RAFT_GROUPS     | true  | RAFT_GROUPS is only for the command raft-node
        RAFT_LOG_LEVEL  | debug | RAFT_LOG_LEVEL is only for the command raft-node
        RAFT_LOG_FORMAT | json  | RAFT_LOG_FORMAT is only for the command raft-node
        RAFT_LOG_WRITES | true  | WriteLog to DEBUG
        """)
    void a_variable_that_cannot_be_used_is_named(String variable, String value, String message) {
        variables.put(variable, value);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.fromEnvironment(variables))
                .withMessageContaining(message);
    }
}
