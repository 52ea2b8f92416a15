package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which commands of the tests and of the manual keep their process, or their shell, and after which the cluster settles. */
class ClientRunTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "raft-client lock job -- echo mine",
                "raft-client scan app/ --watch",
                "raft-client backup monday",
                "raft-client doctor --bundle=report.zip"
            })
    void a_command_with_a_child_a_signal_or_a_relative_file_needs_a_process(String line) {
        assertThat(ClientRun.needsProcess(Readme.clientArguments(line).orElseThrow()))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "raft-client get x | cmp - file",
                "raft-client get x > file",
                "raft-client get \"$KEY\"",
                "raft-client get app/*",
                "raft-client get x\nraft-client get y",
                "RAFT_GROUP=orders raft-client get x"
            })
    void a_line_that_a_shell_would_change_is_left_to_the_shell(String line) {
        assertThat(Readme.clientArguments(line)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "--group orders members remove D --yes, true",
        "groups create orders, true",
        "transfer, true",
        "restore monday, true",
        "members list, false",
        "groups -o json, false",
        "recover --lost A --yes, false",
        "get drained, false"
    })
    void only_a_command_that_leaves_work_to_the_nodes_is_administrative(String line, boolean expected) {
        assertThat(ClientRun.isAdministrative(List.of(line.split(" ", -1)))).isEqualTo(expected);
    }

    @Test
    void a_plain_call_loses_its_quotes_and_its_comment() {
        assertThat(Readme.clientArguments("raft-client set \"app/full name\" 'Ann B'    # prints OK")
                        .orElseThrow())
                .containsExactly("set", "app/full name", "Ann B");
    }
}
