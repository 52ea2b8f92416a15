package io.raftlite.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.sim.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs all scenarios, and the examples in their manual, and compares the transcripts.
 *
 * <p>{@code -Draft.scenarios.rewrite=true} writes the transcripts again, for review as a diff.
 */
class GoldenScenariosTest {
    private static final Path SCENARIOS = Path.of("src/test/resources/scenarios");
    private static final Path MANUAL = Path.of("../raft-node/docs/internals/scenarios.md");
    private static final boolean REWRITES = Boolean.getBoolean("raft.scenarios.rewrite");
    private static final Pattern EXAMPLE = Pattern.compile("```scenario\n(.*?)```", Pattern.DOTALL);
    private static final Pattern TABLE_ROW = Pattern.compile("(?m)^\\| `([a-z-]+)");
    private static final Pattern INDEX_ROW =
            Pattern.compile("\\(\\.\\./\\.\\./\\.\\./raft-tests/src/test/resources/scenarios/([^)]+)\\)");

    @TestFactory
    Stream<DynamicTest> each_scenario_gives_its_expected_transcript() throws IOException {
        return scenarios().stream()
                .map(file -> DynamicTest.dynamicTest(name(file), () -> {
                    String text = Files.readString(file);

                    accept(file, text, Scenario.of(name(file), text).run());
                }));
    }

    @Test
    void the_examples_of_the_manual_are_true() throws IOException {
        String manual = Files.readString(MANUAL);

        String actual = EXAMPLE.matcher(manual)
                .replaceAll(example -> Matcher.quoteReplacement("```scenario\n"
                        + Scenario.of("scenarios.md", example.group(1)).run() + "```"));

        accept(MANUAL, manual, actual);
    }

    @Test
    void the_manual_explains_every_command_in_order() throws IOException {
        List<String> explained = TABLE_ROW
                .matcher(Files.readString(MANUAL))
                .results()
                .map(row -> row.group(1))
                .toList();

        assertThat(explained).isEqualTo(Scenario.commands());
    }

    @Test
    void every_command_is_used_somewhere() throws IOException {
        StringBuilder all = new StringBuilder(Files.readString(MANUAL));
        for (Path file : scenarios()) {
            all.append(Files.readString(file));
        }

        Set<String> used = new TreeSet<>();
        all.toString().lines().forEach(line -> used.add(line.split(" ", 2)[0]));

        assertThat(used).containsAll(Scenario.commands());
    }

    @Test
    void the_manual_lists_every_scenario() throws IOException {
        List<String> listed = INDEX_ROW
                .matcher(Files.readString(MANUAL))
                .results()
                .map(row -> row.group(1))
                .toList();

        assertThat(listed)
                .containsExactlyInAnyOrderElementsOf(
                        scenarios().stream().map(GoldenScenariosTest::name).toList());
    }

    private static List<Path> scenarios() throws IOException {
        try (Stream<Path> files = Files.list(SCENARIOS)) {
            return files.filter(file -> name(file).endsWith(".scenario"))
                    .sorted()
                    .toList();
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private static void accept(Path file, String written, String actual) throws IOException {
        if (REWRITES) {
            Files.writeString(file, actual);
        } else {
            assertThat(actual)
                    .as("%s; to accept what it tells now, run with -Draft.scenarios.rewrite=true", file)
                    .isEqualTo(written);
        }
    }
}
