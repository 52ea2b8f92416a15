package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code raft-backup} with rclone, whose remote is a local directory. */
@Tag("packaging")
@ExtendWith(SkipReason.class)
class BackupScriptTest {
    private static final String BACKUP = "raft-backup ':local:the bucket' shop.prom";

    /** Writes the file "content" as the backup; the verification fails if the file "damaged" exists. */
    private static final String CLIENT = "if [ \"$2\" = --verify ]; then [ ! -f damaged ]; else cp content \"$2\"; fi";

    @TempDir
    Path directory;

    private ScriptRunner scripts;
    private int port;

    @BeforeEach
    void prepare() throws Exception {
        DeployFilesTest.require("rclone", "see https://rclone.org");
        scripts = new ScriptRunner(directory);
        port = FreePorts.next();
        scripts.set("RAFT_ENDPOINTS", "http://localhost:" + port);
        scripts.set("RAFT_NODE_JAVA_OPTS", Jars.C1_ONLY);
        scripts.set("RCLONE_CONFIG", "/dev/null");
        scripts.set("TMPDIR", Files.createDirectory(directory.resolve("tmp")).toString());
        Files.createDirectory(directory.resolve("the bucket"));
    }

    private List<Path> objects() throws IOException {
        try (Stream<Path> objects = Files.list(directory.resolve("the bucket"))) {
            return objects.toList();
        }
    }

    private RunningProcess startNode(String data, boolean hasGroups) throws InterruptedException {
        RunningProcess node = scripts.start(
                "exec raft-node --id A --port " + port + " --data " + data + (hasGroups ? " --groups" : ""));
        node.awaitLine("its port", line -> line.contains("listening on"));
        return node;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_keys_return_from_the_bucket_into_a_new_cluster(boolean hasGroups) throws Exception {
        String client = hasGroups ? "raft-client --group orders" : "raft-client";
        try (RunningProcess node = startNode("lost", hasGroups)) {
            scripts.succeed((hasGroups ? "raft-client groups create orders && " : "") + client + " set x 100");
            scripts.succeed(BACKUP);
            node.kill();
        }
        assertThat(objects())
                .singleElement()
                .asString()
                .matches(".*/[-0-9]{10}T[0-9]{6}Z-[0-9]+\\." + (hasGroups ? "tar" : "raft"));
        assertThat(directory.resolve("shop.prom"))
                .content()
                .matches("raft_bucket_backup_timestamp_seconds\\{backup=\"shop\"} [0-9]+\n");
        assertThat(Files.getPosixFilePermissions(directory.resolve("shop.prom")))
                .contains(PosixFilePermission.OTHERS_READ);
        assertThat(directory.resolve("tmp")).isEmptyDirectory();

        try (RunningProcess node = startNode("new", hasGroups)) {
            String restore = hasGroups ? "(tar -x -C tmp && raft-client restore tmp)" : "raft-client restore -";
            scripts.succeed("rclone cat ':local:the bucket' | " + restore);

            assertThat(scripts.succeed(client + " get x")).as(node::text).isEqualTo("100");
        }
    }

    private void assertFailsWithoutTrace() throws Exception {
        assertThat(scripts.run(BACKUP).exitCode()).isNotZero();
        assertThat(objects()).isEmpty();
        assertThat(directory.resolve("shop.prom")).doesNotExist();
        assertThat(directory.resolve("tmp")).isEmptyDirectory();
    }

    @Test
    void nothing_is_stored_while_the_cluster_is_down() throws Exception {
        assertFailsWithoutTrace();
    }

    @Test
    void a_damaged_backup_is_not_stored() throws Exception {
        scripts.substitute("raft-client", CLIENT);
        scripts.succeed("echo first >content && touch damaged");

        assertFailsWithoutTrace();
    }

    @Test
    void a_failed_upload_is_no_success() throws Exception {
        scripts.substitute("raft-client", CLIENT);
        scripts.substitute("rclone", "exit 5");
        scripts.succeed("echo first >content");

        assertFailsWithoutTrace();
    }

    @Test
    void no_backup_is_replaced_by_other_data_even_if_the_clock_stands_still() throws Exception {
        scripts.substitute("raft-client", CLIENT);
        scripts.substitute("date", "echo 2030-01-01T000000Z");
        scripts.succeed("echo first >content && " + BACKUP);
        Path first = objects().get(0);

        scripts.succeed(BACKUP);
        scripts.succeed("echo other >content && " + BACKUP);

        assertThat(first).hasContent("first");
        assertThat(objects()).hasSize(2);
    }

    @Test
    void a_relative_path_without_a_remote_is_refused() throws Exception {
        assertThat(scripts.run("raft-backup backups/shop shop.prom").exitCode()).isEqualTo(2);

        assertThat(directory.resolve("backups")).doesNotExist();
        assertThat(directory.resolve("shop.prom")).doesNotExist();
    }
}
