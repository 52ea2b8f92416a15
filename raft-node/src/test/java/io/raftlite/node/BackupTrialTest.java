package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.backup.Backup;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.TypedMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A backup that the state machine cannot use is refused before its first command. */
@Execution(ExecutionMode.CONCURRENT)
class BackupTrialTest {

    private static final long NEWER = 13;

    @TempDir
    Path directory;

    private final List<RaftNode> nodes = new ArrayList<>();

    /** A sum in memory that fails for some states, after it has taken them. */
    private static final class PickySum implements StateMachine {
        private final LongPredicate refuses;
        private final Throwable failure;
        private long value;

        PickySum(LongPredicate refuses, Throwable failure) {
            this.refuses = refuses;
            this.failure = failure;
        }

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            value += command.getLong();
            return Sum.number(value);
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return Sum.number(value);
        }

        @Override
        public Snapshot snapshot() {
            byte[] now = Sum.number(value).array();
            return Snapshot.of(now);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            value = new DataInputStream(in).readLong();
            if (refuses.test(value)) {
                raise(failure);
            }
        }
    }

    private static void raise(Throwable failure) throws IOException {
        if (failure instanceof IOException checked) {
            throw checked;
        }
        if (failure instanceof Error error) {
            throw error;
        }
        throw (RuntimeException) failure;
    }

    static Stream<Throwable> failures() {
        return Stream.of(
                new IOException("a newer schema"),
                new IllegalStateException("a newer schema"),
                new NoClassDefFoundError("a newer schema"));
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(RaftNode::close);
    }

    private RaftNode start(String id, Map<String, URI> members, StateMachine machine) throws NodeException {
        NodeConfig config = NodeConfig.builder("sum", id, members)
                .data(directory.resolve(id))
                .build();
        nodes.add(RaftNode.start(config, machine));
        return nodes.get(nodes.size() - 1);
    }

    private static Map<String, URI> members(String... ids) {
        Map<String, URI> members = new TreeMap<>();
        for (String id : ids) {
            members.put(id, URI.create("http://localhost:" + FreePorts.next()));
        }
        return members;
    }

    private static long add(RaftNode node, long number) throws Exception {
        return node.submit(Sum.number(number)).get(1, MINUTES).result().getLong(0);
    }

    private Path streamBackup() throws IOException {
        try (OutputStream out = Files.newOutputStream(directory.resolve("backup"))) {
            new Backup("sum", "", content -> content.write(Sum.number(NEWER).array())).writeTo(out);
        }
        return directory.resolve("backup");
    }

    private Path databaseBackup() throws Exception {
        try (RaftNode node = start("old", members("old"), new DurableSum(true))) {
            add(node, NEWER);
            node.backup(directory.resolve("backup"));
        }
        return directory.resolve("backup");
    }

    private void assertRefused(StateMachine machine, Path backup, String reason) throws Exception {
        RaftNode node = start("A", members("A"), machine);
        long index = node.submit(Sum.number(1)).get(1, MINUTES).index();

        assertThatThrownBy(() -> node.restore(backup))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("nothing has changed", reason);

        assertThat(node.status().commitIndex()).isEqualTo(index);
        assertThat(add(node, 1)).isEqualTo(2);
        try (Stream<Path> files = Files.walk(directory.resolve("A"))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .noneMatch(name -> name.startsWith("temporary") || name.startsWith("upload"));
        }
    }

    @ParameterizedTest
    @MethodSource("failures")
    @Tag("long")
    void a_machine_in_memory_keeps_its_state_whatever_it_throws(Throwable failure) throws Exception {
        assertRefused(new PickySum(value -> value == NEWER, failure), streamBackup(), "a newer schema");
    }

    @ParameterizedTest
    @MethodSource("failures")
    @Tag("long")
    void a_database_that_cannot_be_opened_is_refused_and_its_space_is_free(Throwable failure) throws Exception {
        List<FileChannel> leaked = new ArrayList<>();
        DurableSum older = new DurableSum(true) {
            @Override
            public void open(Path files) throws IOException {
                super.open(files);
                if (query(Sum.number(0)).getLong(0) == NEWER) {
                    leaked.add(FileChannel.open(files.resolve("sum")));
                    raise(failure);
                }
            }
        };

        assertRefused(older, databaseBackup(), "a newer schema");

        try (FileChannel file = leaked.get(0)) {
            assertThat(file.size()).isZero();
        }
    }

    @ParameterizedTest
    @MethodSource("failures")
    @Tag("long")
    void a_stream_that_cannot_fill_a_database_is_refused(Throwable failure) throws Exception {
        DurableSum older = new DurableSum(true) {
            @Override
            public void restore(InputStream in) throws IOException {
                super.restore(in);
                raise(failure);
            }
        };

        assertRefused(older, streamBackup(), "a newer schema");
    }

    private static final class Positive extends TypedMachine<Long, Long, Long> {
        private long value;

        @Override
        protected Long apply(Long amount) {
            value += amount;
            return value;
        }

        @Override
        protected Long state() {
            return value;
        }

        @Override
        protected void restore(Long state) {
            value = state;
            if (state < 0) {
                throw new IllegalArgumentException("a negative sum");
            }
        }
    }

    @Test
    void a_typed_machine_that_refuses_the_decoded_state_keeps_its_own() throws Exception {
        Positive sum = new Positive();
        RaftNode node = start("A", members("A"), sum);
        node.submit(sum, -1L).get(1, MINUTES);
        node.backup(directory.resolve("backup"));
        node.submit(sum, 5L).get(1, MINUTES);

        assertThatThrownBy(() -> node.restore(directory.resolve("backup")))
                .hasMessageContainingAll("nothing has changed", "a negative sum");

        assertThat(node.submit(sum, 1L).get(1, MINUTES)).isEqualTo(5);
    }

    @Test
    void a_machine_that_does_not_get_its_state_back_halts_and_has_it_after_a_restart() throws Exception {
        Map<String, URI> members = members("A");
        RaftNode node = start("A", members, new PickySum(value -> true, new IOException("out of order")));
        add(node, 1);

        assertThatThrownBy(() -> node.restore(streamBackup())).hasMessageContaining("nothing has changed");

        assertThatThrownBy(() -> node.stopped().get(1, MINUTES)).hasMessageContaining("start the node again");
        node.close();
        assertThat(add(start("A", members, new Sum()), 1)).isEqualTo(2);
    }

    @ParameterizedTest
    @MethodSource("failures")
    @Tag("long")
    void a_member_with_an_older_program_halts_and_takes_the_backup_after_its_upgrade(Throwable failure)
            throws Exception {
        Map<String, URI> members = members("A", "B", "C");
        RaftNode a = start("A", members, new Sum());
        start("B", members, new Sum());
        add(a, 1);
        RaftNode older = start("C", members, new PickySum(value -> value == NEWER, failure));
        older.ready().get(1, MINUTES);

        a.restore(streamBackup());

        assertThatThrownBy(() -> older.stopped().get(1, MINUTES))
                .hasMessageContainingAll("a newer schema", "the same version of the program");
        older.close();
        RaftNode upgraded = start("C", members, new Sum());
        assertThat(upgraded.read(Sum.number(0)).get(1, MINUTES).result().getLong(0))
                .isEqualTo(NEWER);
    }
}
