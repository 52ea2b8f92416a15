package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** GitHub's runners have an older Maven than the build requires. No local build runs a workflow, so this reads their text. */
class WorkflowsTest {
    private static final Path ROOT = Path.of("..");
    private static final String SETUP = ".github/actions/setup-maven";
    private static final Pattern MVN = Pattern.compile("(?<![\\w.-])mvn\\b");
    private static final Pattern SCRIPT = Pattern.compile("\\.ci/[\\w./-]*\\w");
    private static final Pattern RANGE = Pattern.compile("([\\[(])([\\d.]*),([\\d.]*)([])])");

    private record Job(String name, List<String> steps) {}

    @Test
    void the_poms_accept_the_maven_of_the_shared_step() {
        String version = versionInSharedStep("MAVEN_VERSION");

        assertThat(inPoms("<requireMavenVersion>\\s*<version>([^<]+)<"))
                .isNotEmpty()
                .allMatch(range -> includes(range, version), "includes " + version + ", the Maven of " + SETUP);
    }

    @Test
    void the_poms_accept_the_java_of_the_shared_step() {
        String version = versionInSharedStep("java-version");

        assertThat(inPoms("<requireJavaVersion>\\s*<version>([^<]+)<"))
                .isNotEmpty()
                .allMatch(range -> includes(range, version), "includes " + version + ", the Java of " + SETUP);
        assertThat(inPoms("<maven.compiler.release>([^<]+)<")).containsOnly(version);
    }

    @Test
    void each_job_checks_out_and_runs_the_shared_step_before_it_needs_maven() throws IOException {
        List<Job> jobs = jobs().stream()
                .filter(job -> job.steps().stream().anyMatch(WorkflowsTest::needsMaven))
                .toList();

        assertThat(jobs).map(Job::name).contains("build", "publish", "central", "release", "search");
        for (Job job : jobs) {
            assertThat(job.steps().stream().takeWhile(step -> !needsMaven(step)))
                    .as("the actions of the job %s before its first mvn", job.name())
                    .flatMap(step -> captures("uses: ([^@\\s]+)", step))
                    .containsSubsequence("actions/checkout", "./" + SETUP);
        }
    }

    @Test
    void a_step_that_runs_maven_as_root_keeps_the_maven_and_the_java_of_the_shared_step() throws IOException {
        assertThat(jobs())
                .flatMap(Job::steps)
                .flatMap(step -> captures("\\bsudo (.*)", step))
                .filteredOn(WorkflowsTest::needsMaven)
                .allSatisfy(command -> assertThat(command).contains("\"PATH=$PATH\"", "\"JAVA_HOME=$JAVA_HOME\""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [3.10,)  | 3.10.3 | true
            [3.10,)  | 3.9.15 | false
            [25,)    | 25     | true
            (25,)    | 25     | false
            (,3.99]  | 3.99   | true
            (,3.99]  | 4.0.0  | false
            [3,4)    | 4.0.0  | false
            """)
    void a_range_compares_versions_by_their_numbers(String range, String version, boolean isIncluded) {
        assertThat(includes(range, version)).isEqualTo(isIncluded);
    }

    private static String versionInSharedStep(String key) {
        List<String> versions = captures(key + ": \"([\\d.]+)\"", code(ROOT.resolve(SETUP + "/action.yml")));
        assertThat(versions).as("%s in %s", key, SETUP).hasSize(1);
        return versions.getFirst();
    }

    /** The BOM has rules of its own, because it has no parent. */
    private static List<String> inPoms(String regex) {
        return Stream.of("pom.xml", "raft-core/bom/pom.xml")
                .flatMap(pom -> captures(regex, code(ROOT.resolve(pom))).stream())
                .toList();
    }

    private static boolean includes(String range, String version) {
        var bounds = RANGE.matcher(range);
        assertThat(bounds.matches()).as("%s is one range with a comma", range).isTrue();
        int toLower = bounds.group(2).isEmpty() ? 1 : compare(version, bounds.group(2));
        int toUpper = bounds.group(3).isEmpty() ? -1 : compare(version, bounds.group(3));
        return (toLower > 0 || (toLower == 0 && range.startsWith("[")))
                && (toUpper < 0 || (toUpper == 0 && range.endsWith("]")));
    }

    private static int compare(String version, String other) {
        return Arrays.compare(numbers(version), numbers(other));
    }

    /** Returns major, minor and patch version; a missing number is 0. */
    private static int[] numbers(String version) {
        return Arrays.copyOf(
                Stream.of(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray(), 3);
    }

    private static List<Job> jobs() throws IOException {
        List<Job> jobs = new ArrayList<>();
        try (Stream<Path> files = Files.list(ROOT.resolve(".github/workflows"))) {
            for (Path file : files.sorted().toList()) {
                String workflow = code(file);
                assertThat(workflow).as("%s, indented by two spaces", file).containsPattern("\njobs:\n+  \\w");
                for (String job : parts(workflow.substring(workflow.indexOf("\njobs:")), "\n  (?=\\w)")) {
                    jobs.add(new Job(job.substring(0, job.indexOf(':')), parts(job, "\n +- (?=[\\w-]+:)")));
                }
            }
        }
        return jobs;
    }

    /** Returns the text after each separator, up to the next separator. */
    private static List<String> parts(String text, String separator) {
        return Stream.of(text.split(separator, -1)).skip(1).toList();
    }

    /** Returns whether these commands run mvn, directly or through scripts that they name by a path in .ci. */
    private static boolean needsMaven(String commands) {
        List<String> reached = new ArrayList<>(List.of(commands));
        for (int i = 0; i < reached.size(); i++) {
            SCRIPT.matcher(reached.get(i))
                    .results()
                    .map(script -> ROOT.resolve(script.group()))
                    .filter(Files::isRegularFile)
                    .map(WorkflowsTest::code)
                    .filter(script -> !reached.contains(script))
                    .forEach(reached::add);
        }
        return reached.stream().anyMatch(MVN.asPredicate());
    }

    private static List<String> captures(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Reads a file without the comments of YAML and the shell. */
    private static String code(Path file) {
        try {
            return String.join("\n", Files.readAllLines(file)).replaceAll("(?m)(^ *| +)# .*", "");
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
