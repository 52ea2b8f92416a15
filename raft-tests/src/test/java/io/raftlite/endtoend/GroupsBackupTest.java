package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for all groups, with real processes and a member down. */
@Tag("operations")
class GroupsBackupTest {
    @TempDir
    Path directory;

    @Test
    void all_groups_are_saved_recovered_and_restored_into_a_new_cluster() throws Exception {
        String saved = directory.resolve("monday").toString();
        Path scheduled = directory.resolve("scheduled");
        try (RealCluster old = new RealCluster(Files.createDirectory(directory.resolve("old")), 3, "--groups")) {
            old.startSettled();
            done(old, "groups", "create", "accounts");
            done(old, "groups", "create", "orders", "--on", "B");
            done(old, "--group", "accounts", "set", "ann", "100");
            done(old, "--group", "orders", "set", "1", "lamp");
            old.process("A").kill();

            assertThat(done(old, "backup", saved))
                    .contains("accounts: ", "orders: ")
                    .doesNotContain("_catalog");
            assertThat(done(old, "check", "data"))
                    .contains("accounts: 2 members have the same", "orders: there are no two", "_catalog: 2 members");
            assertThat(done(old, "snapshot", "C"))
                    .contains("accounts: snapshot")
                    .doesNotContain("orders");
            assertThat(done(old, "usage", "--for", "100ms")).contains("accounts: NODE", "orders: NODE");
            assertThat(done(old, "logs").lines().filter(line -> line.contains("listening on")))
                    .hasSize(2);
            assertThat(done(old, "doctor", "--bundle", "report.zip"))
                    .contains("raft-report/B/status/", "orders.json", "threads.txt", "missing: A");

            old.process("B").kill();
            old.process("C").kill();
            RunningProcess recovery = old.tool(
                    "recover", "--members", "B", "--data", old.data("B").toString(), "--yes");
            assertThat(recovery.text()).contains("accounts: recovered", "orders: unchanged");
            old.options("--groups", "--backups", scheduled.toString());
            old.start("B");
            assertThat(done(old, "--group", "accounts", "get", "ann")).isEqualTo("100");
            old.process("B").awaitLine("a backup", line -> line.contains("B/accounts [SNAPSHOT] made a backup"));
            old.process("B").awaitLine("a backup", line -> line.contains("B/orders [SNAPSHOT] made a backup"));
        }
        try (RealCluster fresh = new RealCluster(Files.createDirectory(directory.resolve("new")), 1, "--groups")) {
            fresh.startSettled();

            assertThat(done(fresh, "restore", saved)).contains("orders: created on A", "accounts: 1 key restored");
            assertThat(done(fresh, "restore", scheduled.toString())).contains("orders: has the keys of this backup");

            done(fresh, "--group", "accounts", "set", "ann", "80");
            ClientRun again = fresh.client("restore", saved);
            assertThat(again.exitCode()).as(again.text()).isEqualTo(5);
            assertThat(again.text()).contains("1 of 2 groups failed: accounts");
            Files.delete(Path.of(saved, "orders.raft"));
            assertThat(fresh.client("backup", "--verify", saved).text())
                    .contains("accounts.raft (", "1 of 2 groups cannot be restored: orders");
        }
    }

    private static String done(RealCluster cluster, String... arguments) throws InterruptedException {
        ClientRun client = cluster.client(
                Stream.concat(Stream.of("--timeout=50s"), Stream.of(arguments)).toArray(String[]::new));
        assertThat(client.exitCode()).as(client.text()).isZero();
        return client.text();
    }
}
