package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.common.Release;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive that {@code mvn package} makes for machines that run nodes. */
@Tag("packaging")
class ArchiveTest {
    /** Matches a relative Markdown link, without its fragment. */
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s:]+)(?:#[^)]*)?\\)");

    @TempDir
    Path directory;

    private String run(Path program, String... arguments) throws InterruptedException {
        List<String> command = Stream.concat(Stream.of(program.toString()), Stream.of(arguments))
                .toList();
        RunningProcess process =
                RunningProcess.start(directory, command, Map.of("JAVA_HOME", System.getProperty("java.home")));
        assertThat(process.awaitExit(Duration.ofSeconds(60))).as(process.text()).isZero();
        return process.text();
    }

    @Test
    void its_programs_run_where_it_was_unpacked() throws Exception {
        Path archive = Jars.root().resolve("raft-node/target/raft-lite-" + Release.version() + ".tar.gz");
        Path installDirectory = Files.createDirectory(directory.resolve("a place"));
        SystemCommand.run("tar", "-xzf", archive.toString(), "-C", installDirectory.toString(), "--strip-components=1");
        SystemCommand.run("chmod", "-R", "a-w", installDirectory.toString());

        assertThat(installDirectory.resolve("LICENSE")).isNotEmptyFile();
        assertThat(installDirectory.resolve("LIBRARIES.txt")).isNotEmptyFile();
        assertThat(installDirectory.resolve("deploy/raft-node.service")).isNotEmptyFile();
        assertThat(installDirectory.resolve("deploy/Dockerfile"))
                .content()
                .contains("ARG VERSION=" + Release.version() + "\n");
        assertThat(run(installDirectory.resolve("bin/raft-client"), "--help")).contains("Usage");
        assertThat(run(
                        installDirectory.resolve("bin/raft-node"),
                        "--config",
                        installDirectory.resolve("conf/node.conf").toString(),
                        "--port",
                        String.valueOf(FreePorts.next()),
                        "--data",
                        directory.resolve("data").toString(),
                        "--check"))
                .contains("could start");
        assertThat(run(installDirectory.resolve("bin/raft-node"), "certs", "--out", "certs", "A=localhost"))
                .startsWith("java -jar 'a place/lib/raft-node.jar' --id A");
        assertThat(deadLinks(installDirectory.resolve("manual"))).isEmpty();
        SystemCommand.run("chmod", "-R", "u+w", installDirectory.toString());
    }

    /** Returns the links of the manual's pages to files that it does not have. */
    private static List<String> deadLinks(Path manual) throws IOException {
        List<String> dead = new ArrayList<>();
        try (Stream<Path> files = Files.walk(manual)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                Matcher link = LINK.matcher(Files.readString(page));
                while (link.find()) {
                    if (!Files.exists(page.resolveSibling(link.group(1)))) {
                        dead.add(manual.relativize(page) + ": " + link.group(1));
                    }
                }
            }
        }
        return dead;
    }
}
