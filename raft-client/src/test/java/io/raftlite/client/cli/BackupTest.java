package io.raftlite.client.cli;

import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.admin.BackupFileTest;
import io.raftlite.protocol.ApiRoute;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backups that go to and come from something else than a plain file. */
class BackupTest {
    @TempDir
    Path directory;

    private final FakeNode node = new FakeNode().on("/api/v1/backup", new FakeNode.Response(200, "hello"));
    private final CliRunner cli = new CliRunner(node.url());

    @AfterEach
    void close() {
        node.close();
    }

    private Path pipe() throws IOException, InterruptedException {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        return pipe;
    }

    @Test
    void standard_output_gets_the_backup_and_nothing_else() {
        assertThat(cli.run("backup", "-")).isZero();
        assertThat(cli.run("backup", "/dev/stdout", "--force")).isZero();

        assertThat(new String(cli.bytes(), StandardCharsets.UTF_8)).isEqualTo("hellohello");
        assertThat(cli.out()).isEmpty();
        assertThat(cli.err()).contains("-: 5 bytes, sha-256 2cf24d");
    }

    @Test
    void named_pipe_is_written_to_and_stays_one() throws Exception {
        Path pipe = pipe();
        CompletableFuture<String> received = CompletableFuture.supplyAsync(() -> read(pipe));

        assertThat(cli.run("backup", pipe.toString(), "--force")).isZero();

        assertThat(received.join()).isEqualTo("hello");
        assertThat(Files.isRegularFile(pipe)).isFalse();
        assertThat(directory).isDirectoryContaining(pipe::equals);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void device_is_written_to_and_stays_one() {
        assertThat(cli.run("backup", "/dev/null")).isZero();
        assertThat(cli.run("backup", "/dev/full")).isEqualTo(2);

        assertThat(Path.of("/dev/null")).exists();
        assertThat(Files.isRegularFile(Path.of("/dev/null"))).isFalse();
        assertThat(cli.out()).startsWith("/dev/null: 5 bytes");
        assertThat(cli.err()).contains("/dev/full cannot be written");
    }

    @Test
    void force_replaces_the_file_behind_a_link_and_not_the_link() throws IOException {
        Path file = Files.writeString(directory.resolve("monday"), "old");
        Path link = Files.createSymbolicLink(directory.resolve("last"), file);

        assertThat(cli.run("backup", link.toString())).isEqualTo(2);
        assertThat(cli.run("backup", link.toString(), "--force")).isZero();

        assertThat(link).isSymbolicLink().hasContent("hello");
        assertThat(file).hasContent("hello");
        assertThat(cli.run("backup", directory.toString(), "--force")).isEqualTo(2);
    }

    @Test
    void pipe_and_standard_input_can_be_restored_from() throws Exception {
        node.on("/api/v1/restore", new FakeNode.Response(200, "{\"keys\":3,\"index\":12}"));
        Path pipe = pipe();
        CompletableFuture<Void> written = CompletableFuture.runAsync(() -> write(pipe));

        assertThat(cli.with("one").run("restore", "-")).isZero();
        assertThat(cli.run("restore", pipe.toString())).isZero();
        written.join();

        assertThat(node.received("/api/v1/restore"))
                .extracting(FakeNode.Received::body)
                .containsExactly("one", "two");
        assertThat(cli.run("restore", directory.toString())).isEqualTo(2);
    }

    private static void write(Path file) {
        try {
            Files.writeString(file, "two");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void node_that_cannot_give_a_backup_leaves_standard_output_empty() {
        node.on("/api/v1/backup", problem(503, "overloaded", "not-applied", true));

        assertThat(cli.run("backup", "-", "--timeout", "200ms")).isEqualTo(3);

        assertThat(cli.bytes()).isEmpty();
    }

    @Test
    void a_restore_with_an_unknown_outcome_is_never_repeated() throws IOException {
        List<FakeNode.Response> unknown = List.of(
                FakeNode.broken(),
                problem(504, "outcome-unknown", "unknown", true),
                problem(307, "not-leader", "unknown", true),
                new FakeNode.Response(502, "<html>"));
        for (FakeNode.Response response : unknown) {
            node.on("/api/v1/restore", problem(503, "no-leader", "not-applied", true), response);

            assertThat(cli.run("restore", backup("id", "abc"))).isEqualTo(4);
        }

        assertThat(node.received("/api/v1/restore")).hasSize(2 * unknown.size());
    }

    @Test
    void a_node_that_is_silent_at_first_does_not_count_as_one_without_groups() {
        node.on(ApiRoute.GROUPS_OF_NODE.path(), FakeNode.broken(), new FakeNode.Response(200, "{\"groups\":[]}"));

        assertThat(cli.run("backup", directory.resolve("all").toString())).isZero();

        assertThat(directory.resolve("all")).isDirectory();
    }

    private String backup(String origin, String content) throws IOException {
        return Files.write(directory.resolve("b"), BackupFileTest.backup(origin, content))
                .toString();
    }

    @Test
    void verify_counts_the_keys_of_a_store_with_binary_values() throws IOException {
        assertThat(cli.run("backup", "--verify", backup("id", "RLKV\2\0\0\0\0\0\0\0\3keys")))
                .isZero();

        assertThat(cli.out()).endsWith(", 3 keys\n");
    }

    @Test
    void verify_prints_index_time_and_keys_as_far_as_the_backup_has_them() throws IOException {
        String store = backup("id log=7 time=2026-03-01T12:00:00Z index=57", "RLKV\1\0\0\0\0\0\0\0\3keys");

        assertThat(cli.run("backup", "--verify", store)).isZero();
        assertThat(cli.run("backup", "--verify", store, "-o", "json")).isZero();
        assertThat(cli.run("backup", "--verify", backup("id", "of release 1.0 and another machine")))
                .isZero();

        assertThat(cli.out())
                .contains(": a good backup of the cluster größer, index 57, made 2026-03-01T12:00:00Z, 3 keys\n")
                .contains("\"index\":57,\"time\":\"2026-03-01T12:00:00Z\",\"keys\":3")
                .endsWith(": a good backup of the cluster größer\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "größer | id | a backup of this cluster, 'größer', index 57",
                "größer | other | a backup of another cluster that is also named 'größer'",
                "raft/users | id | a backup of another cluster, 'größer' (this one is 'raft/users'), index 57"
            })
    void the_confirmation_says_whose_backup_it_is(String name, String id, String expected) throws IOException {
        node.on(
                "/api/v1/cluster",
                new FakeNode.Response(200, "{\"members\":[],\"name\":\"" + name + "\",\"clusterId\":\"" + id + "\"}"));

        assertThat(cli.with(BackupFileTest.backup("id index=57")).run("restore", "-", "--force"))
                .isEqualTo(2);

        assertThat(cli.err()).contains(expected);
        assertThat(node.received("/api/v1/restore")).isEmpty();
    }

    /** A node of release 1.1 may ask for {@code --force} without saying that the backup is of another cluster. */
    @Test
    void a_restore_without_a_question_notes_that_the_backup_is_of_another_cluster() throws IOException {
        node.on(
                "/api/v1/cluster",
                new FakeNode.Response(200, "{\"members\":[],\"name\":\"raft\",\"clusterId\":\"other\"}"));
        node.on("/api/v1/restore", problem(409, "not-empty", "not-applied", false));

        assertThat(cli.run("restore", backup("id", "abc"))).isEqualTo(5);

        assertThat(cli.err()).contains("is a backup of another cluster, 'größer' (this one is 'raft')");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void only_its_owner_can_read_the_copy_of_standard_input() {
        String backup = UUID.randomUUID().toString();
        Map<Path, String> copies = new ConcurrentHashMap<>();
        node.serving("/api/v1/restore", request -> {
            copies.putAll(permissionsOfCopies(backup));
            return new FakeNode.Response(200, "{\"keys\":3,\"index\":12}");
        });

        assertThat(cli.with(backup).run("restore", "-")).isZero();

        assertThat(copies.values()).containsExactly("rw-------");
        assertThat(copies.keySet()).noneMatch(Files::exists);
    }

    private static Map<Path, String> permissionsOfCopies(String content) {
        Map<Path, String> found = new HashMap<>();
        for (File file : new File(System.getProperty("java.io.tmpdir"))
                .listFiles((parent, name) -> name.startsWith("raft-client"))) {
            Path path = file.toPath();
            try {
                if (file.length() == content.length() && Files.readString(path).equals(content)) {
                    found.put(path, PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
                }
            } catch (IOException ofAnotherTest) {
                // That test may have deleted its file.
            }
        }
        return found;
    }
}
