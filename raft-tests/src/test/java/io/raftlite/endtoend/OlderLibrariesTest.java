package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import okhttp3.EventListener;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs nodes and a client beside the old libraries that the profile {@code libraries} fetches. */
@Tag("libraries")
class OlderLibrariesTest {
    /** With the versions that Maven resolves if an application names OkHttp before Raft Lite. */
    private static final String OKHTTP_4 = "okhttp-4.12.0 okio-jvm-3.6.0 kotlin-stdlib-1.8.21";

    private static final String OKHTTP_5 = "okhttp-jvm-5.0.0 okio-jvm-3.15.0 kotlin-stdlib-2.2.0";

    private static final String MINIMUM = OKHTTP_4 + " gson-2.11.0 undertow-core-2.2.37.Final jboss-threads-3.1.0.Final"
            + " slf4j-api-1.7.36 logback-classic-1.2.13 logback-core-1.2.13 prometheus-metrics-model-1.0.0";

    @TempDir
    static Path certificates;

    @TempDir
    Path directory;

    @BeforeAll
    static void createCertificates() throws InterruptedException {
        java(
                certificates,
                JavaPrograms.jars(),
                0,
                "io.raftlite.node.Main",
                "certs",
                "--out",
                ".",
                "A=localhost",
                "B=localhost",
                "C=localhost",
                "client");
    }

    @ParameterizedTest
    @ValueSource(strings = {MINIMUM, OKHTTP_5})
    void every_reference_links_unless_it_is_guarded(String old) throws IOException {
        List<Path> classPath = new ArrayList<>(classPath(old));
        classPath.removeAll(JavaPrograms.jars("okhttp-jvm"));
        List<String> unresolved = new ArrayList<>();

        try (Linker linker = new Linker(classPath)) {
            for (Path ours : JavaPrograms.jars(
                    "raft-core", "raft-common", "raft-storage", "raft-transport-http", "raft-node", "raft-client")) {
                unresolved.addAll(linker.unresolved(ours));
            }
        }

        assertThat(unresolved)
                // The command lines run from jars that contain their libraries.
                .filteredOn(line -> !line.matches("io/raftlite/\\w+/cli/.*"))
                .isNotEmpty()
                .isSubsetOf(
                        "io/raftlite/common/HttpUpgrade needs okhttp3/Response.socket:()Lokio/Socket;",
                        "io/raftlite/common/HttpUpgrade needs okio/Socket");
    }

    /** OkHttp would never call a method that overrides one of a later version, and nothing would fail to link. */
    @Test
    void every_event_that_we_listen_for_exists_in_the_oldest_okhttp() throws IOException {
        try (Linker linker = new Linker(classPath(MINIMUM))) {
            JavaClasses ours = new ClassFileImporter()
                    .importPaths(Stream.of(
                                    "raft-client",
                                    "raft-client/common",
                                    "raft-node/storage",
                                    "raft-node",
                                    "raft-transport-http")
                            .map(module -> Path.of("..", module, "target", "classes"))
                            .toList());
            assertThat(ours.stream()
                            .filter(type -> type.isAssignableTo(EventListener.class))
                            .flatMap(type -> type.getMethods().stream()))
                    .filteredOn(method -> method.getDescriptor().startsWith("(Lokhttp3/Call;"))
                    .filteredOn(method -> !method.getModifiers().contains(JavaModifier.STATIC))
                    .isNotEmpty()
                    .noneMatch(method ->
                            linker.lacks("okhttp3/EventListener", method.getName() + ":" + method.getDescriptor(), ""));
        }
    }

    @ParameterizedTest
    @CsvSource({"http," + MINIMUM, "https," + MINIMUM, "https," + OKHTTP_5})
    void nodes_and_client_work(String scheme, String old) throws InterruptedException {
        assertThat(host(classPath(old), scheme, 0))
                .contains("everything works")
                .doesNotContain("NoSuchMethod", "NoClassDef", "leaked");
    }

    @Test
    void nodes_and_client_work_with_okhttp_4_behind_okhttp_5() throws InterruptedException {
        List<Path> classPath = new ArrayList<>(classPath("kotlin-stdlib-1.8.21"));
        classPath.add(jar("okhttp-4.12.0"));

        assertThat(host(classPath, "https", 0)).contains("everything works");
    }

    @ParameterizedTest
    @CsvSource({
        "Gson,gson-2.10.1",
        "OkHttp,okhttp-3.14.9",
        "Okio,okio-1.17.2",
        "Okio,okio-jvm-3.6.0",
        "Kotlin,kotlin-stdlib-1.6.21"
    })
    void node_and_client_name_a_library_that_is_too_old(String library, String old) throws InterruptedException {
        String problem = library + " in \\S+" + old + ".jar is too old: use ";

        assertThat(host(classPath(old), "http", 1))
                .containsPattern("no node: " + problem)
                .containsPattern("IllegalStateException: " + problem);
    }

    @Test
    void an_old_undertow_stops_the_node_but_not_the_client() throws InterruptedException {
        assertThat(host(classPath("undertow-core-2.0.42.Final"), "http", 0)).contains("no node: Undertow in ");
    }

    @Test
    void the_manual_has_the_tested_versions() throws IOException {
        String manual = Files.readString(Path.of("../raft-node/docs/reference/platforms.md"));

        assertThat(MINIMUM.split(" ", -1))
                .filteredOn(jar -> !jar.startsWith("jboss-threads") && !jar.startsWith("logback-core"))
                .allSatisfy(jar -> assertThat(manual).contains(jar.replaceFirst("-(\\d)", "` | $1")));
    }

    /** Puts old jars first, and removes other versions of the same artifacts, as Maven does. */
    private static List<Path> classPath(String old) {
        List<Path> first =
                Stream.of(old.split(" ", -1)).map(OlderLibrariesTest::jar).toList();
        List<String> replaced = first.stream().map(JavaPrograms::artifact).toList();
        return Stream.concat(
                        first.stream(),
                        JavaPrograms.jars().stream().filter(jar -> !replaced.contains(JavaPrograms.artifact(jar))))
                .toList();
    }

    private static Path jar(String name) {
        Path jar = Path.of("target", "libraries", name + ".jar").toAbsolutePath();
        assertThat(jar).exists();
        return jar;
    }

    private String host(List<Path> classPath, String scheme, int exitCode) throws InterruptedException {
        return java(directory, classPath, exitCode, HostProgram.class.getName(), scheme, certificates.toString());
    }

    private static String java(Path directory, List<Path> classPath, int exitCode, String... arguments)
            throws InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Jars.java(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", JavaPrograms.path(classPath)));
        command.addAll(List.of(arguments));
        try (RunningProcess program = RunningProcess.start(directory, command)) {
            assertThat(program.awaitExit(RunningProcess.LIMIT.multipliedBy(2)))
                    .as(program::text)
                    .isEqualTo(exitCode);
            return program.text();
        }
    }
}
