package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SplitArgumentTest {
    @ParameterizedTest
    @CsvSource({
        "DEL|plan old,true",
        "incr|room 5,true",
        "CAS|a b|c,true",
        "submit|DEL|plan old,true",
        "DEL plan old,false",
        "INCR|room|5,false",
        "SET|a=b c,false"
    })
    void only_an_argument_that_the_store_splits_is_refused(String arguments, boolean isRefused) {
        try (FakeNode node = new FakeNode().on("/submit", FakeNode.ok("1", 1, 1))) {
            CliRunner cli = new CliRunner(node.url());

            assertThat(cli.run(arguments.split("\\|", -1))).isEqualTo(isRefused ? 2 : 0);

            assertThat(cli.out()).isEqualTo(isRefused ? "" : "1\n");
            assertThat(cli.err().contains("as separate words")).isEqualTo(isRefused);
        }
    }
}
