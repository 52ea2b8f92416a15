package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlite.client.FakeNode;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the program handles a standard output that cannot be written. */
class StandardOutputTest {
    private static final Path FULL = Path.of("/dev/full");

    private final FakeNode node = new FakeNode()
            .on("/api/v1/kv/x", new FakeNode.Response(200, "{\"key\":\"x\",\"value\":\"1\"}"))
            .on("/submit", FakeNode.ok("OK", 7, 2))
            .on(
                    "/api/v1/kv",
                    new FakeNode.Response(
                            200, "{\"items\":[{\"key\":\"a\",\"value\":\"1\",\"version\":3}],\"next\":\"a\"}"));

    private final StringWriter err = new StringWriter();

    @AfterEach
    void close() {
        node.close();
    }

    private int run(OutputStream target, Path path, String... arguments) {
        StandardOutput output = new StandardOutput(target, path);
        Terminal terminal = new Terminal(
                List.of(arguments),
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                new PrintWriter(output, false, StandardCharsets.UTF_8),
                new PrintWriter(err),
                Map.of("RAFT_ENDPOINTS", node.url().toString()),
                false,
                false,
                () -> false);
        return ClientProgram.checkOutput(CliRunner.run(terminal), terminal, output);
    }

    private int runOnFullDisk(String... arguments) throws IOException {
        try (OutputStream full = Files.newOutputStream(FULL)) {
            return run(full, FULL, arguments);
        }
    }

    @Test
    void output_to_a_full_disk_is_reported_as_a_failure() throws IOException {
        assumeTrue(Files.exists(FULL), "skipped: only Linux has a device that is always full");

        assertThat(runOnFullDisk("get", "x")).isEqualTo(ExitCode.OUTCOME_UNKNOWN);
        assertThat(err.toString())
                .startsWith("error: the result is lost or incomplete, standard output cannot be written: ")
                .hasLineCount(1);
        assertThat(runOnFullDisk("INCR", "x")).isEqualTo(ExitCode.OUTCOME_UNKNOWN);
        assertThat(runOnFullDisk("--help")).isEqualTo(ExitCode.OUTCOME_UNKNOWN);
        assertThat(runOnFullDisk("bench", "--duration", "1000s")).isEqualTo(ExitCode.OUTCOME_UNKNOWN);
    }

    @Test
    void a_csv_file_on_a_full_disk_is_reported() throws IOException {
        assumeTrue(Files.exists(FULL), "skipped: only Linux has a device that is always full");
        node.on("/api/v1/kv", new FakeNode.Response(200, "{\"items\":[],\"next\":null}"));

        int exitCode = run(
                OutputStream.nullOutputStream(),
                FULL,
                "bench",
                "--clients=1",
                "--warmup=1ms",
                "--duration=10ms",
                "--csv=" + FULL);

        assertThat(exitCode).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("error: a file cannot be read or written: /dev/full is incomplete");
    }

    @Test
    void pipe_that_nobody_reads_any_more_ends_a_long_list_without_a_word(@TempDir Path directory) throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        // Opening one end of a named pipe blocks until the other end is opened.
        CompletableFuture<InputStream> reader = CompletableFuture.supplyAsync(() -> open(pipe));
        try (OutputStream unread = new FileOutputStream(pipe.toFile())) {
            reader.join().close();

            assertThat(run(unread, pipe, "scan", "--limit", "0")).isEqualTo(ExitCode.DONE);
        }

        assertThat(err.toString()).isEmpty();
        assertThat(node.received("/api/v1/kv")).hasSize(1);
    }

    private static InputStream open(Path pipe) {
        try {
            return new FileInputStream(pipe.toFile());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
