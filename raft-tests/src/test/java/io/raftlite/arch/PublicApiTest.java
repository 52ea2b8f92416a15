package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Raft;
import io.raftlite.client.RaftClient;
import io.raftlite.http.HttpTransport;
import io.raftlite.node.RaftNode;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.sim.Simulation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the public API of each module with its {@code api.txt}.
 *
 * <p>All public types in the packages for programs are promised; in other packages, those types that the file names.
 * A new type fails the test until somebody adds its line to the file. New members fail it until
 * {@code -Draft.api.rewrite} has added theirs.
 */
class PublicApiTest {
    private static final Set<String> PACKAGES = Set.of(
            "io.raftlite",
            "io.raftlite.driver",
            "io.raftlite.replica",
            "io.raftlite.typed",
            "io.raftlite.wire",
            "io.raftlite.http",
            "io.raftlite.node",
            "io.raftlite.client",
            "io.raftlite.client.recipes",
            "io.raftlite.sim",
            "io.raftlite.testing");
    private static final Pattern TYPE = Pattern.compile(": [a-z ]*(class|interface|enum|record)\\b");
    private static final Pattern SOURCES = Pattern.compile("<include>(io/raftlite/.*\\.java)</include>");
    private static final String SITUATION = "io.raftlite.sim.Situation";

    static Stream<Arguments> modules() {
        return Stream.of(
                Arguments.of("raft-core", Raft.class),
                Arguments.of("raft-transport-http", HttpTransport.class),
                Arguments.of("raft-node/storage", DataDirectory.class),
                Arguments.of("raft-node", RaftNode.class),
                Arguments.of("raft-client", RaftClient.class),
                Arguments.of("raft-tests", Simulation.class));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("modules")
    void programs_that_use_a_module_still_compile_and_link(String module, Class<?> one) throws Exception {
        Path file = Path.of("..", module, "api.txt").toAbsolutePath().normalize();
        SortedSet<String> promised = new TreeSet<>(Files.readAllLines(file));
        Set<String> types = types(promised, "");

        SortedSet<String> today =
                PublicApi.of(one, type -> PACKAGES.contains(type.getPackageName()) || types.contains(type.getName()));
        SortedSet<String> lost = without(promised, today);
        lost.removeIf(line -> isLonger(line, today));
        SortedSet<String> more = without(today, promised);

        assertThat(lost)
                .as(
                        "%s promises this to programs, and it is gone or has changed. Bring it back. Delete a line"
                                + " only if it was never on the main branch",
                        file)
                .isEmpty();
        Set<String> sealed = types(promised, " permits ");
        assertThat(more)
                .as("Programs that implement this type lack the new method; give it a default")
                .noneMatch(line -> line.contains(": public abstract ")
                        && line.contains("(")
                        && types.contains(type(line))
                        && !sealed.contains(type(line)));
        assertThat(more)
                .as(
                        "A public type here is promised to programs for good. Make it package-private, or add its line to %s",
                        file)
                .noneMatch(line -> TYPE.matcher(line).find() && !types.contains(type(line)));
        if (Boolean.getBoolean("raft.api.rewrite")) {
            Files.write(file, today);
            return;
        }
        assertThat(more)
                .as(
                        "This is new to programs. To promise it for good, add it to %s:%n"
                                + "mvn test -Dtest=PublicApiTest -Draft.api.rewrite",
                        file)
                .isEmpty();
    }

    /** The other modules export only their API, or have no other public types. */
    @ParameterizedTest
    @ValueSource(strings = {"raft-transport-http", "raft-node/storage", "raft-node"})
    void the_javadoc_shows_the_promised_types_and_no_others(String module) throws Exception {
        Path directory = Path.of("..", module);
        Set<String> promised = types(Set.copyOf(Files.readAllLines(directory.resolve("api.txt"))), "").stream()
                .map(PublicApiTest::sourceOf)
                .collect(Collectors.toSet());

        Stream<String> shown = SOURCES.matcher(Files.readString(directory.resolve("pom.xml")))
                .results()
                .map(include -> include.group(1));

        assertThat(shown).as("sourceFileIncludes in %s/pom.xml", module).hasSameElementsAs(promised);
    }

    /** Returns the pattern for the file of a type, or for all files of its package if the whole package is promised. */
    private static String sourceOf(String type) {
        String inPackage = type.substring(0, type.lastIndexOf('.'));
        String name = PACKAGES.contains(inPackage) ? inPackage + ".*" : type.replaceAll("\\$.*", "");
        return name.replace('.', '/') + ".java";
    }

    /**
     * Returns whether a record only has more components at its end: its earlier constructor has a line of its own, and
     * must stay. The enum Situation may grow too, because programs only count its constants. So may the subclasses
     * of a sealed class that is not abstract: a switch over it has a case for the class itself.
     */
    private static boolean isLonger(String line, Set<String> today) {
        boolean mayGrow =
                line.contains(" extends java.lang.Record with ") || type(line).equals(SITUATION);
        if (line.contains(": public class ") && line.contains(" permits ")) {
            String[] parts = line.split(" permits ", 2);
            return today.stream().anyMatch(now -> now.startsWith(parts[0] + " permits ") && now.contains(parts[1]));
        }
        return mayGrow && today.stream().anyMatch(now -> now.startsWith(line + ", "));
    }

    /** Returns the names of the types whose lines contain a text. */
    private static Set<String> types(Set<String> lines, String text) {
        return lines.stream()
                .filter(line -> line.contains(text))
                .map(PublicApiTest::type)
                .collect(Collectors.toSet());
    }

    private static String type(String line) {
        return line.substring(0, line.indexOf(':'));
    }

    private static SortedSet<String> without(SortedSet<String> lines, SortedSet<String> others) {
        SortedSet<String> rest = new TreeSet<>(lines);
        rest.removeAll(others);
        return rest;
    }
}
