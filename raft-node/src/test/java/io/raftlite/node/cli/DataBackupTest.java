package io.raftlite.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.OfflineBackup;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.Sum;
import io.raftlite.node.state.StateDirectory;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.protocol.BackupOrigin;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.StoreBackup;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.replica.Origin;
import io.raftlite.typed.TypedMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code raft-node data backup}, and the search of {@code data dump}, on the directories of real nodes. */
class DataBackupTest {
    @TempDir
    Path directory;

    private String output = "";

    private Path data() {
        return directory.resolve("data");
    }

    private NodeConfig config() {
        return NodeConfig.builder("shop", "A", Map.of("A", URI.create("http://localhost:" + FreePorts.next())))
                .data(data())
                .retryTimeout(Duration.ofMinutes(1))
                .build();
    }

    private int run(Object... words) {
        StringWriter text = new StringWriter();
        PrintWriter lines = new PrintWriter(text, true);
        int exitCode = NodeProgram.run(
                lines, lines, Arrays.stream(words).map(String::valueOf).toArray(String[]::new));
        output = text.toString();
        return exitCode;
    }

    private static long submit(RaftNode node, String command) {
        return node.submit(UTF_8.encode(command)).join().index();
    }

    private static long submit(RaftNode node, Step... steps) {
        return node.submit(new StoreTransaction(List.of(), List.of(steps)).encoded())
                .join()
                .index();
    }

    static LongStream seeds() {
        long first = Long.getLong("raft.first", 1);
        return LongStream.range(first, first + 4);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void the_replay_equals_a_live_backup_of_the_same_index(long seed) throws Exception {
        Random random = new Random(seed);
        Map<Long, Path> live = new TreeMap<>();
        // With groups, the copy is taken from a running node, so its last records are only in the shared log.
        boolean hasGroups = seed % 2 == 0;
        Path copy = directory.resolve("copy");
        if (hasGroups) {
            try (RaftGroups groups = RaftGroups.start(config())) {
                history(groups.store("orders"), random, live);
                copy(data(), copy);
            }
        } else {
            try (RaftNode node = RaftNode.start(config())) {
                history(node, random, live);
            }
            copy(data(), copy);
        }
        Map<Path, Integer> before = checksums(copy);

        for (Map.Entry<Long, Path> backup : live.entrySet()) {
            Path file = directory.resolve("replayed-" + backup.getKey());
            Path member = hasGroups ? copy.resolve("groups/orders") : copy;
            assertThat(run("data", "backup", member, "--before", backup.getKey() + 1, file))
                    .as(output)
                    .isZero();
            assertSameBackup(file, backup.getValue());
        }

        assertThat(live).hasSizeGreaterThan(2);
        assertThat(checksums(copy)).isEqualTo(before);
    }

    /** Runs random commands, and notes live backups by their indexes. Those before a snapshot cannot be replayed. */
    private void history(RaftNode node, Random random, Map<Long, Path> live) throws IOException {
        node.ready().join();
        node.raiseVersion(StoreTransaction.EXTENDED_VERSION).join();
        int snapshotAt = random.nextInt(60);
        for (int step = 0; step < 80; step++) {
            String key = "k" + random.nextInt(3) + "/" + random.nextInt(5);
            switch (random.nextInt(7)) {
                case 0 -> submit(node, "DEL " + key);
                case 1 -> submit(node, Step.of(Action.DELETE_PREFIX, key.substring(0, 3)));
                case 2 -> submit(node, new Step(Action.SET, key, Content.of(new byte[] {-1, (byte) step}), 0, 0));
                case 3 -> submit(node, new Step(Action.SET, key, "brief", 0, 60_000));
                case 4 ->
                    // A repeated key must not be applied twice in the replay either.
                    node.submit(UTF_8.encode("INCR count"), new Origin.Keyed("key" + random.nextInt(4)))
                            .join();
                default -> submit(node, "SET " + key + "=" + step);
            }
            if (step == snapshotAt && step < 40) {
                node.takeSnapshot().join();
                live.clear();
            }
            if (random.nextInt(5) == 0) {
                Path file = directory.resolve("live-" + step);
                live.put(node.backup(file), file);
            }
        }
        // The write of a later entry records that the others are committed.
        submit(node, "SET last=1");
    }

    private static void assertSameBackup(Path replayed, Path live) throws IOException {
        BackupOrigin origin = BackupFormat.verify(replayed).fields();
        assertThat(origin)
                .usingRecursiveComparison()
                .ignoringFields("time", "logTimeMillis")
                .isEqualTo(BackupFormat.verify(live).fields());
        assertThat(origin.time()).isEmpty();
        assertThat(BackupFormat.verify(replayed).clusterName())
                .isEqualTo(BackupFormat.verify(live).clusterName());
        try (InputStream actual = BackupFormat.content(replayed);
                InputStream expected = BackupFormat.content(live)) {
            assertThat(actual.readAllBytes()).isEqualTo(expected.readAllBytes());
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private static Map<Path, Integer> checksums(Path root) throws IOException {
        Map<Path, Integer> sums = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sums.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return sums;
    }

    @Test
    void a_replay_crosses_a_restore() throws Exception {
        Path old = directory.resolve("old");
        Path live = directory.resolve("live");
        long index;
        try (RaftNode node = RaftNode.start(config())) {
            submit(node, "SET x=1");
            var _ = node.backup(old);
            submit(node, "SET x=2");
            var _ = node.restore(old);
            submit(node, "SET y=3");
            index = node.backup(live);
            submit(node, "SET z=4");
        }

        // A restore causes a snapshot. Without that, the directory is that of a member that has crashed before it.
        try (DirectoryStream<Path> snapshots = Files.newDirectoryStream(data(), "*.snap")) {
            for (Path snapshot : snapshots) {
                Files.delete(snapshot);
            }
        }

        assertThat(run("data", "backup", data(), "--before", index + 1, directory.resolve("replayed")))
                .as(output)
                .isZero();

        assertSameBackup(directory.resolve("replayed"), live);
        assertThat(run("data", "dump", data(), "--key", "never-set")).isZero();
        assertThat(output).contains("RESTORE", "1 found");
    }

    @Test
    void ages_count_back_from_the_last_entry_and_the_backup_has_the_time_of_its_own() throws Exception {
        try (RaftNode node = RaftNode.start(config())) {
            submit(node, "SET first=1");
            long firstMillis = node.readWithTime(now -> now).join();
            do {
                submit(node, "SET later=2");
            } while (node.readWithTime(now -> now).join() < firstMillis + 2);
            submit(node, "SET last=3");
        }
        JsonObject first = find("first");
        JsonObject last = find("last");
        long age = first.get("ageMillis").getAsLong();

        assertThat(age)
                .isPositive()
                .isEqualTo(last.get("timeMillis").getAsLong()
                        - first.get("timeMillis").getAsLong());
        assertThat(run("data", "dump", data(), "--key", "first", "--since", (age - 1) + "ms"))
                .isEqualTo(1);
        assertThat(run("data", "dump", data(), "--key", "first", "--since", age + "ms", "--until", age + "ms"))
                .isZero();
        assertThat(run("data", "dump", data(), "--key", "first", "--until", (age + 1) + "ms"))
                .isEqualTo(1);

        Path file = directory.resolve("backup");
        assertThat(run("data", "backup", data(), "--before", first.get("index").getAsLong() + 1, file))
                .isZero();
        assertThat(BackupFormat.verify(file).logTimeMillis())
                .isEqualTo(first.get("timeMillis").getAsLong());
    }

    private JsonObject find(String key) {
        assertThat(run("data", "dump", data(), "--json", "--key", key)).isZero();
        return JsonParser.parseString(output).getAsJsonObject();
    }

    @Test
    void the_directory_of_a_machine_on_bytes_or_of_a_database_is_refused() throws Exception {
        try (RaftNode node = RaftNode.start(config(), new Sum())) {
            for (int i = 0; i < 3; i++) {
                node.submit(ByteBuffer.allocate(Long.BYTES).putLong(0, 7)).join();
            }
        }
        Path file = directory.resolve("backup");

        assertThat(run("data", "backup", data(), file)).isEqualTo(1);
        assertThat(output).contains("the replay gives no key", "OfflineBackup.writeBefore");

        Files.createDirectory(data().resolve(StateDirectory.NAME));
        assertThat(run("data", "backup", data(), file)).isEqualTo(1);
        assertThat(output).contains("is in a database");
        assertThat(file).doesNotExist();
    }

    @Test
    void the_catalog_and_a_whole_node_with_groups_are_refused() throws Exception {
        RaftGroups.builder(config()).stores().start().close();

        assertThat(run("data", "backup", data().resolve("groups/_catalog"), directory.resolve("a")))
                .isEqualTo(1);
        assertThat(output).contains("the catalog has no backups");
        assertThat(run("data", "backup", data(), directory.resolve("a"))).isEqualTo(2);
        assertThat(output).contains("raft-node data backup", "NAME");
    }

    @Test
    void a_refusal_names_the_indexes_that_are_possible() throws Exception {
        long snapshot;
        long last;
        try (RaftNode node = RaftNode.start(config())) {
            submit(node, "SET x=1");
            snapshot = node.takeSnapshot().join().index();
            submit(node, "SET x=2");
            last = submit(node, "SET x=3");
        }
        Path file = directory.resolve("backup");
        String range = "before any index from " + (snapshot + 1) + " to ";

        assertThat(run("data", "backup", data(), "--before", snapshot, file)).isEqualTo(1);
        assertThat(output).contains("no longer has the state before index " + snapshot, range);
        assertThat(run("data", "backup", data(), "--before", last + 9, file)).isEqualTo(1);
        assertThat(output).contains("is not known to be committed", range);
        assertThat(file).doesNotExist();

        assertThat(run("data", "backup", data(), "--before", snapshot + 1, file))
                .isZero();
        assertThat(run("data", "backup", data(), file)).isEqualTo(1);
        assertThat(output).contains("the file exists");
    }

    @Test
    void the_whole_log_has_the_entries_that_are_not_known_to_be_committed() throws Exception {
        Path copy = directory.resolve("copy");
        long last;
        try (RaftNode node = RaftNode.start(config())) {
            submit(node, "SET x=1");
            last = submit(node, "SET x=2");
            copy(data(), copy);
        }

        assertThat(run("data", "backup", copy, "--before", last + 1, directory.resolve("a")))
                .isEqualTo(1);
        assertThat(run("data", "backup", copy, directory.resolve("a"))).isZero();

        assertThat(output).contains("up to index " + last, "unconfirmed entries at its end: 1");
        List<String> values = new ArrayList<>();
        StoreBackup.read(directory.resolve("a"), item -> values.add(item.value().text()));
        assertThat(values).containsExactly("2");
        assertThat(BackupFormat.header(directory.resolve("a")).logId()).isZero();
    }

    @Test
    void the_directory_of_another_state_machine_is_refused_but_can_be_searched() throws Exception {
        record Rename(String title) {}
        class Titles extends TypedMachine<Rename, Void, Long> {
            @Override
            @SuppressWarnings("NullAway") // A machine without results returns null.
            protected Void apply(Rename command) {
                return null;
            }

            @Override
            protected Long state() {
                return 0L;
            }

            @Override
            protected void restore(Long state) {}
        }
        Titles titles = new Titles();
        try (RaftNode node = RaftNode.start(config(), titles)) {
            node.submit(titles, new Rename("first")).join();
            node.submit(titles, new Rename("second")).join();
        }

        assertThat(run("data", "backup", data(), directory.resolve("a"))).isEqualTo(1);
        assertThat(output).contains("OfflineBackup.writeBefore");
        assertThatIOException()
                .isThrownBy(() -> OfflineBackup.write(data(), new Sum(), directory.resolve("a")))
                .withMessageContaining("has run a TypedMachine");
        assertThat(run("data", "dump", data(), "--text", "title=")).isZero();
        assertThat(output).contains("first", "second", "2 found");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --key app/a              | SET app/a=1, TXN DELETE_PREFIX app/
        --key app/b              | TXN SET app/b="2", TXN DELETE_PREFIX app/
        --key app                | SET app=3
        --prefix app/            | SET app/a=1, TXN SET app/b="2", TXN DELETE_PREFIX app/
        --prefix app/a/deep      | TXN DELETE_PREFIX app/
        --text DELETE            | TXN DELETE_PREFIX app/
        --text =3 --since 1d     | SET app=3
        --prefix app --text =1   | SET app/a=1
        --key app --until 1d     | ''
        --key nothing            | ''
        """)
    void a_search_finds_the_commands_that_change_a_key(String options, String commands) throws Exception {
        try (RaftNode node = RaftNode.start(config())) {
            node.raiseVersion(StoreTransaction.EXTENDED_VERSION).join();
            submit(node, "SET app/a=1");
            submit(node, Step.set("app/b", "2"));
            submit(node, "SET app=3");
            submit(node, Step.get("app/a"), Step.set("other", "4"));
            submit(node, Step.of(Action.DELETE_PREFIX, "app/"));
        }

        int exitCode = run(Stream.concat(Stream.of("data", "dump", data()), Stream.of(options.split(" ", -1)))
                .toArray());

        List<String> found = output.lines()
                .filter(line -> line.matches("\\d+\t-0:\\d\\d:\\d\\d\t.*"))
                .map(line -> line.split("\t", -1)[2])
                .toList();
        assertThat(String.join(", ", found)).isEqualTo(commands);
        assertThat(exitCode).isEqualTo(commands.isEmpty() ? 1 : 0);
        assertThat(output).contains(found.size() + " found; this member can give a backup");
    }
}
