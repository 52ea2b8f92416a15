package io.raftlite.endtoend;

import static io.raftlite.endtoend.DeployFilesTest.require;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Uses a node with other people's tools: clients that are generated from {@code openapi.json}, and OpenSSL. */
@Tag("clients")
@ExtendWith(SkipReason.class)
class OtherClientsTest {
    private static final String NPM = "install it: npm install --global openapi-typescript openapi-fetch typescript@5";
    private static final String SEEN = """
            get say "hi"
            missing not-found
            transaction app/a
            again compare-failed
            watch 2
            quiet 0
            holder ann ahead 1
            released, ahead 0
            """;

    @TempDir
    Path directory;

    /** Runs a command line without quotes in the test's directory, and returns what it printed. */
    private String run(String line, String... more) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of(line.split(" ", -1)));
        command.addAll(List.of(more));
        return run(directory, command);
    }

    /** Runs a command that must succeed, and returns what it printed. */
    static String run(Path directory, List<String> command) throws InterruptedException {
        try (RunningProcess process = RunningProcess.start(directory, command, Map.of("NO_COLOR", "1"))) {
            assertThat(process.awaitExit(RunningProcess.LIMIT))
                    .as("%s: %s", command, process.text())
                    .isZero();
            return process.text();
        }
    }

    /** Starts the node, saves the document that it serves or that of the release, and returns its address. */
    private String start(RealCluster cluster, ClientSources sources) throws IOException, InterruptedException {
        cluster.startSettled();
        if (sources == ClientSources.RELEASED) {
            sources.copyDocument(directory);
        } else {
            cluster.download(cluster.awaitLeader(), "/openapi.json", directory.resolve("openapi.json"));
        }
        return cluster.url("A");
    }

    @ParameterizedTest
    @EnumSource
    void a_generated_python_client_puts_gets_transacts_watches_and_locks(ClientSources sources) throws Exception {
        require("openapi-python-client", "install it: pip install openapi-python-client");
        sources.copySample("walk.py", directory);
        try (RealCluster cluster = new RealCluster(directory, 1)) {
            String url = start(cluster, sources);

            run("openapi-python-client generate --path openapi.json --meta none --output-path raft_lite");

            assertThat(run("python3 walk.py", url)).isEqualToIgnoringNewLines(SEEN);
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_generated_typescript_client_puts_gets_transacts_watches_and_locks(ClientSources sources) throws Exception {
        require("openapi-typescript", NPM);
        require("tsc", NPM);
        // The program is node_modules/openapi-typescript/bin/cli.js, wherever npm has installed it.
        Path modules = Path.of(run("sh -c", "command -v openapi-typescript").strip())
                .toRealPath()
                .resolve("../../..")
                .normalize();
        assumeTrue(Files.exists(modules.resolve("openapi-fetch")), "skipped: there is no openapi-fetch; " + NPM);
        Files.createSymbolicLink(directory.resolve("node_modules"), modules);
        sources.copySample("walk.mts", directory);
        try (RealCluster cluster = new RealCluster(directory, 1)) {
            String url = start(cluster, sources);

            run("openapi-typescript openapi.json --output raft-lite.d.ts");
            run("tsc --strict --module nodenext --target es2022 walk.mts");

            assertThat(run("node walk.mjs", url)).isEqualToIgnoringNewLines(SEEN);
        }
    }

    @Test
    void openssl_accepts_the_certificates_of_both_cas_during_a_change_in_its_strict_mode() throws Exception {
        require("openssl", "install it: apt install openssl");
        try (RealCluster cluster = new RealCluster(directory, 1)) {
            cluster.tool("certs", "--out", "old", "A=localhost", "client");
            cluster.tool("certs", "--out", "new", "A=localhost", "client");
        }
        Files.writeString(directory.resolve("both.pem"), run("cat old/ca.pem new/ca.pem"));

        String verify = "openssl verify -x509_strict -CAfile both.pem -purpose ";
        run(verify + "sslserver -verify_hostname localhost -verify_ip 127.0.0.1 old/A.pem new/A.pem");
        run(verify + "sslclient old/A.pem new/A.pem old/client.pem new/client.pem");
    }
}
