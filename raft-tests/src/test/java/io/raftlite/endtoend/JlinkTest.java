package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs node and client with the modules that the manual names for jlink; {@code --limit-modules} hides the others. */
@Tag("packaging")
class JlinkTest {

    private final int port = FreePorts.next();
    private final String node = "--id A --port " + port + " --data A --advertise https://localhost:" + port
            + " --tls-cert certs/A.pem --tls-key certs/A.key --tls-ca certs/ca.pem";
    private final String client = "-e https://localhost:" + port
            + " --tls-cert certs/client.pem --tls-key certs/client.key --tls-ca certs/ca.pem --timeout 60s set x 1";

    @TempDir
    Path directory;

    private static String modules() throws IOException {
        return Files.readAllLines(Jars.root().resolve("raft-node/docs/reference/platforms.md")).stream()
                .filter(line -> line.startsWith("jlink "))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> command(String modules, Path jar, String arguments) {
        List<String> command =
                new ArrayList<>(List.of(Jars.java(), Jars.C1_ONLY, Jars.HEAP, "--limit-modules", modules));
        command.addAll(List.of("-jar", jar.toString()));
        command.addAll(List.of(arguments.split(" ", -1)));
        return command;
    }

    @BeforeEach
    void createCertificates() throws Exception {
        OtherClientsTest.run(directory, command(modules(), Jars.nodeJar(), "certs --out certs A=localhost client"));
    }

    @Test
    void the_modules_of_the_manual_are_enough_for_a_write_with_tls() throws Exception {
        try (RunningProcess running = RunningProcess.start(directory, command(modules(), Jars.nodeJar(), node))) {
            OtherClientsTest.run(directory, command(modules(), Jars.clientJar(), client));

            assertThat(running.text()).doesNotContain("NoClassDefFoundError", "ClassNotFoundException");
        }
    }
}
