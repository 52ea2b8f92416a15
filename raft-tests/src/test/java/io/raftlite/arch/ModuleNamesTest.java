package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the module names and packages that programs with a {@code module-info.java} rely on. */
class ModuleNamesTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern NAME =
            Pattern.compile("<Automatic-Module-Name>(.+)</Automatic-Module-Name>|^module (\\S+)", Pattern.MULTILINE);
    private static final Map<String, String> NAMES = Map.of(
            "raft-client", "io.raftlite.client",
            "raft-client/common", "io.raftlite.common",
            "raft-core", "io.raftlite.core",
            "raft-node", "io.raftlite.node",
            "raft-node/storage", "io.raftlite.node.storage",
            "raft-tests", "io.raftlite.sim",
            "raft-transport-http", "io.raftlite.http");

    @Test
    void the_names_of_the_modules_stay() throws IOException {
        Map<String, String> names = new TreeMap<>();
        for (String module : NAMES.keySet()) {
            Path declaration = sources(module).resolve("module-info.java");
            Path file = Files.exists(declaration)
                    ? declaration
                    : ROOT.resolve(module).resolve("pom.xml");
            Matcher name = NAME.matcher(Files.readString(file));
            assertThat(name.find()).as(file.toString()).isTrue();
            names.put(module, name.group(1) == null ? name.group(2) : name.group(1));
        }

        assertThat(names).isEqualTo(NAMES);
    }

    /** The BOM has no parent POM from which it could inherit the version. */
    @Test
    void the_bom_has_the_version_of_this_build_and_every_module() throws IOException {
        String bom = Files.readString(ROOT.resolve("raft-core/bom/pom.xml"));

        assertThat(version(bom)).isEqualTo(version(Files.readString(ROOT.resolve("pom.xml"))));
        assertThat(bom)
                .contains(NAMES.keySet().stream()
                        .map(module -> "<artifactId>" + module.replaceFirst("[a-z]+/", "") + "</artifactId>")
                        .toList());
    }

    private static String version(String project) {
        return project.lines()
                .filter(line -> line.contains("<version>"))
                .findFirst()
                .orElseThrow();
    }

    /** Java refuses to start with two modules that have a package of one name. */
    @Test
    void no_package_is_in_two_modules() throws IOException {
        List<String> packages = new ArrayList<>();
        for (String module : NAMES.keySet()) {
            Path sources = sources(module);
            try (Stream<Path> files = Files.walk(sources)) {
                files.filter(file -> file.toString().endsWith(".java") && !sources.equals(file.getParent()))
                        .map(file -> sources.relativize(file.getParent()).toString())
                        .distinct()
                        .forEach(packages::add);
            }
        }

        assertThat(packages).contains("io/raftlite").doesNotHaveDuplicates();
    }

    private static Path sources(String module) {
        return ROOT.resolve(module).resolve("src/main/java");
    }
}
