package io.raftlite.client.cli;

import static io.raftlite.client.FakeNode.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.text.Json;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every argument is either executed as typed, or refused. */
class ArgumentsTest {
    private final FakeNode node = new FakeNode().on("/submit", ok("OK", 7, 2));
    private final FakeNode other = new FakeNode().on("/submit", ok("OK", 7, 2));
    private final CliRunner cli = new CliRunner(node.url());

    @AfterEach
    void close() {
        node.close();
        other.close();
    }

    private static List<String> submitted(FakeNode asked) {
        return asked.received("/submit").stream()
                .map(request -> Json.string(Json.object(request.body()).orElseThrow(), "command"))
                .toList();
    }

    /** Makes the words of a line; {@code _} stands for a blank. */
    private static String[] words(String line) {
        return List.of(line.split(" ")).stream()
                .map(word -> word.equals("''") ? "" : word.replace('_', ' '))
                .toArray(String[]::new);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = true,
            quoteCharacter = '"',
            value = {
                "set temperature -5                | SET temperature=-5",
                "set temperature -.5               | SET temperature=-.5",
                "set temperature -5°C              | SET temperature=-5°C",
                "set x ''                          | SET x=",
                "set x -- -e                       | SET x=-e",
                "set -- x -hello                   | SET x=-hello",
                "set x -_one                       | SET x=- one",
                "set x @/etc/hostname              | SET x=@/etc/hostname",
                "set x @@y                         | SET x=@@y",
                "set status members                | SET status=members",
                "set x=-                           | SET x=-",
                "set x=John_Smith                  | SET x=John Smith",
                "INCR leader                       | INCR leader",
                "INCR x -5                         | INCR x -5",
                "DEL status                        | DEL status",
                "GET help                          | GET help",
                "Get x                             | Get x",
                "SET x=@y z                        | SET x=@y z",
                "del leader members status         | DEL leader members status",
                "submit help me                    | submit help me",
                "-- SET x=1                        | SET x=1",
            })
    void words_are_taken_as_they_are(String line, String command) {
        assertThat(cli.run(words(line))).as(cli.err()).isZero();

        assertThat(submitted(node)).containsExactly(command.replaceFirst("^submit ", ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set name John Smith",
                "set name",
                "set",
                "set '' 5",
                "set x = 5",
                "set x=1 2",
                "set x=1 y=2",
                "set greeting -hello",
                "set x -export",
                "set x 1 --time 5s",
                "set x -f",
                "get x y",
                "get",
                "del",
                "del x --prefix y",
                "del x ''",
                "del x -y",
                "scan a b",
                "status now",
                "leader who",
                "health --wait soon",
                "members C",
                "members Remove C",
                "members remove C D --yes",
                "transfer ''",
                "transfer B C",
                "snapshot A B",
                "backup",
                "backup ''",
                "backup a b",
                "restore ''",
                "check perf now",
                "bench 64",
                "submit -f x y",
                "help nobody",
                "''",
                "'' ''",
                "stat x",
                "mem add D",
                "Status",
                "-x",
                "-e",
                "--endpoints --yes get x",
            })
    void unexpected_arguments_are_refused_with_usage(String line) {
        assertThat(cli.run(words(line))).as(cli.out()).isEqualTo(2);

        assertThat(cli.err()).startsWith("error: ").contains("hint: ").doesNotContain("bug");
        assertThat(submitted(node)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "lock                               | one name comes before --",
                "elect                              | one name comes before --",
                "lock jobs ./run.sh                 | one name comes before --",
                "elect jobs ./run.sh                | one name comes before --",
                "export app/                        | did you mean 'raft-client export --prefix PREFIX'?",
                "rm cart                            | did you mean 'raft-client del'?",
                "delete cart                        | did you mean 'raft-client del'?",
                "hello world                        | there is no command 'hello'",
                "lok jobs -- date                   | did you mean 'raft-client lock NAME -- COMMAND'?",
                "LOCK jobs -- date                  | did you mean 'raft-client lock NAME -- COMMAND'?",
                "elect jobs --wait 3s -- date       | has no option '--wait'",
                "lock jobs --ttl -- date            | --ttl needs a value: DURATION",
                "submit transfer.txt --txn          | --txn needs a value: FILE",
                "submit --txn nowhere.txt           | there is no file nowhere.txt",
                "get x --watch --consistency stale  | --consistency and --min-index do not go with --watch",
                "get x --watch --min-index 5        | --consistency and --min-index do not go with --watch",
                "scan x --watch --limit 5           | --limit and --after do not go with --watch",
                "scan x --watch --after x5          | --limit and --after do not go with --watch",
                "scan x --watch --from=-5           | '-5' is not a position of a watch",
                "scan x --from 5                    | --from and --exec need --watch",
            })
    void mistake_is_named(String line, String reason) {
        assertThat(cli.run(words(line))).as(cli.out()).isEqualTo(2);

        assertThat(cli.err()).contains(reason, "hint: ").doesNotContain("--file");
        assertThat(submitted(node)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set temperature -5 -e URL",
                "set -e URL temperature -5",
                "-e URL set temperature -5",
                "-eURL set temperature -5",
                "set --endpoints=URL temperature -- -5",
                "SET temperature=-5 -e URL",
            })
    void options_may_stand_anywhere(String line) {
        assertThat(cli.run(words(line.replace("URL", other.url().toString())))).isZero();

        assertThat(submitted(other)).containsExactly("SET temperature=-5");
        assertThat(submitted(node)).isEmpty();
    }

    @Test
    void two_values_for_one_option_are_refused() {
        String url = other.url().toString();

        assertThat(cli.run("-e", url, "set", "x", "1", "-e", node.url().toString()))
                .isEqualTo(2);

        assertThat(cli.err()).contains("--endpoints is given twice", "-e http://host1:5000,http://host2:5000");
        assertThat(submitted(node)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        kv put a 1       | raft-client set KEY VALUE, raft-client del KEY
        any text         | raft-client set KEY VALUE, raft-client del KEY
        delete x         | did you mean 'raft-client del'?
        repair C         | did you mean 'raft-client members repair'?
        inc x            | did you mean 'INCR key [number]'?
        lock jobs ./run  | did you mean 'raft-client lock NAME -- COMMAND'?
        import dump      | did you mean 'raft-client import --file FILE'?
        if a is absent   | did you mean 'raft-client submit --txn FILE'?
        """)
    void text_that_is_no_command_has_a_note_or_is_refused_if_strict(String line, String advice) {
        assertThat(cli.run(words("submit --strict " + line))).isEqualTo(ExitCode.USAGE);
        assertThat(submitted(node)).isEmpty();
        assertThat(cli.err()).contains("was not sent").endsWith(advice + "\n");

        assertThat(cli.run(words("submit " + line))).isZero();
        assertThat(submitted(node)).containsExactly(line);
        assertThat(cli.out()).isEqualTo("OK\n");
        assertThat(cli.err()).contains("replicated as it is").endsWith(advice + "\n");
    }

    @Test
    void strict_variable_refuses_a_text_but_no_command_of_the_store() {
        cli.withVariable("RAFT_STRICT", "true");

        assertThat(cli.run("lock jobs ./run")).isEqualTo(ExitCode.USAGE);
        assertThat(cli.run("incr", "x")).isZero();
        assertThat(cli.with(" update\tx=1").run()).isZero();
        assertThat(cli.withVariable("RAFT_STRICT", "ture").run("set", "x", "2")).isEqualTo(ExitCode.USAGE);

        assertThat(submitted(node)).containsExactly("incr x", " update\tx=1");
        assertThat(cli.err()).contains("lock NAME -- COMMAND", "RAFT_STRICT is 'ture'");
    }

    @Test
    void shells_learn_every_command() {
        assertThat(cli.run("completion")).isZero();

        assertThat(cli.out()).startsWith("#!").contains("doctor", "--verify", "replace");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h", "--help", "--help=true", "help"})
    void each_way_to_ask_for_help_lists_commands_and_options_in_groups(String word) {
        assertThat(cli.run(word)).isZero();

        assertThat(cli.out())
                .containsSubsequence(
                        "Commands for keys and locks:",
                        "  lock ",
                        "Commands that operate the cluster:",
                        "  recover ",
                        "Options for TLS and tokens:",
                        "--tls-ca FILE",
                        "Other options:",
                        "--raw");
    }

    @Test
    void help_is_a_command() {
        assertThat(cli.run("help", "--help")).isZero();
        assertThat(cli.run("help")).isZero();
        assertThat(cli.run("help", "members", "add")).isZero();
        assertThat(cli.run("help", "check", "perf")).isZero();

        assertThat(cli.out()).startsWith("Usage: raft-client ").contains("Usage: raft-client members add ");
    }

    @Test
    void import_without_its_option_is_refused() {
        assertThat(cli.run("import", "keys.jsonl")).isEqualTo(ExitCode.USAGE);

        assertThat(cli.err()).contains("did you mean 'raft-client import --file FILE'?");
        assertThat(submitted(node)).isEmpty();
    }
}
