package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.admin.BackupFileTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code restore} and {@code backup --verify} with directories of scheduled backups. */
class RestoreDirectoryTest {
    private static final FakeNode.Response RESTORED = new FakeNode.Response(200, "{\"index\":99}");

    @TempDir
    Path directory;

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner(node.url());

    @AfterEach
    void close() {
        node.close();
    }

    private String backup(String file, String origin) throws IOException {
        Path path = directory.resolve(file);
        Files.createDirectories(path.getParent());
        return Files.write(path, BackupFileTest.backup(origin)).toString();
    }

    /** Returns the directory of a node that has one of two groups. */
    private String nodeWith(String name, String group, long log) throws IOException {
        backup(name + "/" + group + "/" + name + "-c-20260301T120000Z.raft", group + " log=" + log + " index=9");
        String manifest = """
                {"node":"NODE","origin":"k log=11 index=5","groups":[
                {"name":"accounts","id":"accounts","kind":"bank","nodes":["A"]},
                {"name":"orders","id":"orders","kind":"bank","nodes":["B"]}]}""";
        Files.writeString(
                directory.resolve(name).resolve("groups-" + name + "-11.json"), manifest.replace("NODE", name));
        node.on("/groups", new FakeNode.Response(200, "{\"groups\":[{\"name\":\"accounts\"},{\"name\":\"orders\"}]}"));
        node.on("/groups/" + group + "/api/v1/restore", RESTORED);
        return directory.resolve(name).toString();
    }

    @Test
    void a_missing_group_stops_the_restore_before_it_changes_anything() throws IOException {
        String a = nodeWith("A", "accounts", 1);

        assertThat(cli.run("backup", "--verify", a)).isEqualTo(ExitCode.NEGATIVE_RESULT);
        assertThat(cli.run("restore", a)).isEqualTo(ExitCode.USAGE);

        assertThat(cli.err()).contains("orders: hint: add the directory of the node B", "add --partial");
        assertThat(node.received("/groups/accounts/api/v1/restore")).isEmpty();
    }

    @Test
    void a_new_group_that_is_changing_its_leader_causes_no_warning_about_fencing_tokens() throws IOException {
        backup("accounts/A-c-20260301T120000Z.raft", "accounts log=1 index=9");
        Files.writeString(directory.resolve("groups-A-11.json"), """
            {"node":"A","origin":"k log=11 index=5","groups":[{"name":"accounts","id":"accounts","kind":"bank","nodes":["A"]}]}""");
        node.on("/groups", new FakeNode.Response(200, "{\"groups\":[],\"catalogIndex\":5}"));
        node.on("/api/v1/groups", new FakeNode.Response(200, "{\"index\":5,\"groups\":[]}"));
        node.on("/api/v1/restore/accounts", new FakeNode.Response(200, "{\"done\":true}"));
        node.on("/groups/accounts/api/v1/status", new FakeNode.Response(200, "{\"id\":\"A\",\"role\":\"follower\"}"));

        assertThat(cli.run("restore", directory.toString())).as(cli::err).isZero();

        assertThat(cli.out() + cli.err()).contains("index 1000000000009").doesNotContain("fencing tokens");
    }

    @Test
    void a_partial_restore_says_what_it_has_left_out() throws IOException {
        assertThat(cli.run("restore", nodeWith("A", "accounts", 1), "--partial"))
                .isZero();

        assertThat(cli.err()).contains("restored 1 of 2 groups; left out: orders");
    }

    @Test
    void the_directories_of_all_nodes_restore_all_groups() throws IOException {
        String a = nodeWith("A", "accounts", 1);
        String b = nodeWith("B", "orders", 3);

        assertThat(cli.run("backup", "--verify", a, b)).isZero();
        assertThat(cli.run("restore", a, b)).isZero();

        assertThat(cli.out()).contains("orders: restored, index 99, from " + b, "(index 9, ");
        assertThat(cli.err()).contains("2 groups can be restored", "restored 2 of 2 groups");
    }

    @Test
    void a_damaged_manifest_is_not_taken_for_a_missing_one() throws IOException {
        String a = nodeWith("A", "accounts", 1);
        Files.writeString(Path.of(a, "groups-A-11.json"), "{");

        assertThat(cli.run("backup", "--verify", a)).isEqualTo(ExitCode.USAGE);

        assertThat(cli.err()).contains("groups-A-11.json: it is damaged");
    }

    private static void cut(String file, long keptBytes) throws IOException {
        Files.write(Path.of(file), Arrays.copyOf(Files.readAllBytes(Path.of(file)), (int) keptBytes));
    }

    @Test
    void a_missing_file_and_a_damaged_one_have_the_exit_codes_of_release_1_2() throws IOException {
        String saved = directory.toString();
        assertThat(cli.run("backup", "--verify", saved)).as("empty").isEqualTo(ExitCode.USAGE);

        Files.writeString(directory.resolve("groups.json"), "{\"groups\":[{\"name\":\"orders\"}]}");
        assertThat(cli.run("backup", "--verify", saved, "-o", "json")).isEqualTo(ExitCode.USAGE);
        assertThat(cli.out()).contains("{\"group\":\"orders\",\"exitCode\":2,");
        assertThat(cli.run("--group", "orders", "restore", saved)).isEqualTo(ExitCode.USAGE);

        String file = backup("orders.raft", "orders log=1 index=9");
        cut(file, Files.size(Path.of(file)) - 1);
        assertThat(cli.run("backup", "--verify", saved, "-o", "json")).isEqualTo(ExitCode.NEGATIVE_RESULT);
        assertThat(cli.out()).contains("{\"group\":\"orders\",\"exitCode\":1,", "orders.raft");
        assertThat(cli.run("--group", "orders", "restore", saved)).isEqualTo(ExitCode.REFUSED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_damaged_backup_fails_the_check_until_a_later_one_is_good(boolean hasHeader) throws IOException {
        backup("orders/A-c-20260301T120000Z.raft", "c log=1 index=5");
        String damaged = backup("orders/A-c-20260302T120000Z.raft", "c log=1 index=7");
        cut(damaged, hasHeader ? Files.size(Path.of(damaged)) - 1 : 3);

        assertThat(cli.run("backup", "--verify", directory.toString())).isEqualTo(ExitCode.NEGATIVE_RESULT);

        backup("orders/A-c-20260303T120000Z.raft", "c log=1 index=9");
        assertThat(cli.run("backup", "--verify", directory.toString())).isZero();
    }

    private String backupAged(String file, Duration age) throws IOException {
        return backup(file, "c log=1 index=5 time=" + Instant.now().minus(age));
    }

    @ParameterizedTest
    @CsvSource({"47, 0, a good backup", "73, 1, it is 3 days old", "-2, 1, its age is unknown"})
    void max_age_applies_to_a_file_and_to_a_directory(int hours, int exitCode, String verdict) throws IOException {
        String file = backupAged("monday.raft", Duration.ofHours(hours));

        for (String path : List.of(file, directory.toString())) {
            CliRunner one = new CliRunner(node.url());
            assertThat(one.run("backup", "--verify", "--max-age", "2d", path)).isEqualTo(exitCode);
            assertThat(one.out() + one.err()).contains(verdict);
            assertThat(one.run("backup", "--verify", path)).isZero();
        }
    }

    @Test
    void max_age_fails_only_the_group_without_a_recent_backup() throws IOException {
        backupAged("accounts/old.raft", Duration.ofDays(9));
        // An idle group has the same index in each backup.
        backupAged("accounts/recent.raft", Duration.ofHours(1));
        backupAged("orders/old.raft", Duration.ofDays(9));

        assertThat(cli.run("backup", "--verify", "--max-age", "2d", directory.toString(), "-o", "json"))
                .isEqualTo(ExitCode.NEGATIVE_RESULT);

        assertThat(cli.out())
                .containsOnlyOnce("{\"group\":\"orders\"")
                .contains("{\"group\":\"accounts\",\"exitCode\":0,", "{\"group\":\"orders\",\"exitCode\":1,");
    }

    @Test
    void max_age_does_not_trust_the_time_of_a_copied_file() throws IOException {
        assertThat(cli.run("backup", "--verify", "--max-age", "2d", backup("copy.raft", "c index=5")))
                .isEqualTo(ExitCode.NEGATIVE_RESULT);

        assertThat(cli.out()).contains("it has no date");
    }

    @Test
    void a_replayed_backup_does_not_pass_for_a_recent_one_under_the_name_of_a_scheduled_one() throws IOException {
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
        String file = backup("A-c-" + now + ".raft", "c log=1 logTime=9 index=5");

        assertThat(cli.run("backup", "--verify", "--max-age", "2d", file)).isEqualTo(ExitCode.NEGATIVE_RESULT);

        assertThat(cli.out()).contains("it has no date");
    }

    @Test
    void max_age_without_verify_makes_no_backup() {
        Path file = directory.resolve("monday.raft");

        assertThat(cli.run("backup", "--max-age", "2d", file.toString())).isEqualTo(ExitCode.USAGE);

        assertThat(cli.err()).contains("--max-age is only for --verify");
        assertThat(file).doesNotExist();
    }

    @Test
    void a_plain_node_gets_the_best_good_backup_of_its_directory() throws IOException {
        String good = backup("A-c-20260301T120000Z.raft", "c log=1 index=5");
        Path cut = Path.of(backup("A-c-20260302T120000Z.raft", "c log=1 index=9"));
        Files.write(cut, Arrays.copyOf(Files.readAllBytes(cut), (int) Files.size(cut) - 1));
        backup("A-c-20260303T120000Z.raft", "c empty=true log=3 index=20");
        node.on("/groups", FakeNode.problem(404, "no-such-path", "not-applied", false));
        node.on("/api/v1/restore", RESTORED);

        assertThat(cli.run("restore", directory.toString())).isZero();

        assertThat(cli.out()).contains("from " + good);
        assertThat(cli.err()).contains("left out: " + cut + ": it is incomplete");
    }

    @Test
    void the_files_from_before_a_restore_do_not_fail_the_check_but_a_restore_still_asks() throws IOException {
        String old = backup("A-c-20260301T120000Z.raft", "c log=1 index=9");
        String restored = backup("A-c-20260302T120000Z.raft", "c log=2 index=1000000000020");

        assertThat(cli.run("backup", "--verify", directory.toString())).isZero();

        assertThat(cli.out()).contains(restored);
        assertThat(cli.err()).contains("1 file from before a restore, such as " + old);
        node.on("/groups", FakeNode.problem(404, "no-such-path", "not-applied", false));
        assertThat(cli.run("restore", directory.toString())).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void a_log_that_was_bootstrapped_after_a_restored_one_fails_the_check() throws IOException {
        backup("A-c-20260301T120000Z.raft", "c log=2 index=1000000000020");
        backup("A-c-20260302T120000Z.raft", "c log=3 index=9");

        assertThat(cli.run("backup", "--verify", directory.toString())).isEqualTo(ExitCode.NEGATIVE_RESULT);
    }

    @Test
    void the_manifest_of_a_cluster_whose_groups_were_restored_elsewhere_does_not_fail_the_check() throws IOException {
        String manifest = """
                {"node":"A","origin":"k log=%s index=5","groups":[{"name":"orders","id":"%s","kind":"bank","nodes":["A"]}]}""";
        backup("orders/A-c-20260301T120000Z.raft", "old log=1 index=9 group=old catalog=11@5");
        Files.writeString(directory.resolve("groups-A-11.json"), manifest.formatted(11, "old"));
        backup("orders/A-c-20260302T120000Z.raft", "new log=2 index=1000000000020 group=new catalog=12@5");
        Files.writeString(directory.resolve("groups-A-12.json"), manifest.formatted(12, "new"));

        assertThat(cli.run("backup", "--verify", directory.toString())).isZero();

        assertThat(cli.err()).contains("2 files from before a restore", "1 group can be restored");
    }
}
