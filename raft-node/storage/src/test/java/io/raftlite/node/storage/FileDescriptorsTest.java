package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.Storage;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Tag("jvm")
class FileDescriptorsTest {
    private static final int LIMIT = 400;
    private static final Birth BIRTH =
            new Birth("shop/orders", "1", NodeId.of("A"), Configuration.ofVoters(List.of(NodeId.of("A"))));
    private static final SnapshotMeta SNAPSHOT = new SnapshotMeta(new EntryId(1, 1), 0, 0, BIRTH.initial());

    /** A log with one request in flight. */
    private static final class Client implements Storage.Listener {
        private final WriteAheadLog log;
        private volatile CompletableFuture<Object> result = new CompletableFuture<>();
        private long index;

        private Client(DataDirectory directory) {
            log = directory.log();
            log.start(this);
        }

        private CompletableFuture<Object> request(Runnable request) {
            result = new CompletableFuture<>();
            request.run();
            return result;
        }

        private CompletableFuture<Object> write(int bytes) {
            Entry entry = Entry.of(new EntryId(++index, 1), 0, Entry.Type.COMMAND, ByteBuffer.allocate(bytes));
            return request(
                    () -> log.persist(new Ready.Persist(index, new HardState(1, NodeId.NONE), 0, 0, List.of(entry))));
        }

        @Override
        public void persisted(long upTo) {
            result.complete(upTo);
        }

        @Override
        public void persistFailed(long from, Throwable cause) {
            result.completeExceptionally(cause);
        }

        @Override
        public void loaded(long id, List<Entry> entries) {
            result.complete(entries);
        }

        @Override
        public void loadFailed(long id, Throwable cause) {
            result.completeExceptionally(cause);
        }

        @Override
        public void saved(SnapshotMeta snapshot, long sizeBytes) {
            result.complete(snapshot);
        }

        @Override
        public void saveFailed(SnapshotMeta snapshot, Throwable cause) {
            result.completeExceptionally(cause);
        }
    }

    @TempDir
    Path root;

    @Test
    void logs_wait_for_file_descriptors_and_groups_hold_none() throws Exception {
        Path output = root.resolve("output");
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n " + LIMIT + " && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FileDescriptorsTest.class.getName(),
                        root.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Runs in a process of its own, because it takes all file descriptors. */
    public static void main(String[] arguments) {
        try {
            loadClasses();
            run(Path.of(arguments[0]));
            System.exit(0);
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    private static void run(Path root) throws Exception {
        GroupsDirectory node = GroupsDirectory.open(
                root.resolve("node"), "A", GroupsDirectory.Sizes.defaults(Long.MAX_VALUE, Duration.ofDays(1)));
        Client group = new Client(node.open("orders", BIRTH, "A", task -> new Thread(task).start()));
        Client plain = new Client(DataDirectory.open(root.resolve("plain"), BIRTH, "A", 1));
        for (Client client : List.of(group, plain)) {
            client.write(10).join();
            client.request(() -> client.log.save(SNAPSHOT, out -> {})).join();
        }
        Runnable read = () -> group.log.load(new Ready.Load(1, 1, 1));
        group.request(read).join();
        awaitClosedFiles();

        withoutDescriptors(() -> group.write(40_000), group.log::isFull);
        withoutDescriptors(() -> plain.write((int) DataDirectory.SEGMENT_BYTES), plain.log::isFull);
        group.write(10).join();
        awaitClosedFiles();
        withoutDescriptors(() -> group.request(read), group.log::isFull);
        CompletableFuture<Object> opened = new CompletableFuture<>();
        Thread applier = new Thread(() -> open(plain.log, opened));
        withoutDescriptors(
                () -> {
                    applier.start();
                    return opened;
                },
                () -> applier.getState() == Thread.State.TIMED_WAITING);
    }

    /** A group closes its files right after it has reported a result, also if it is never quiet. */
    private static void awaitClosedFiles() throws IOException {
        while (openFiles().stream().anyMatch(file -> file.contains("orders/"))) {
            Thread.onSpinWait();
        }
    }

    private static void open(WriteAheadLog log, CompletableFuture<Object> opened) {
        try (InputStream content = log.open(SNAPSHOT)) {
            opened.complete(content.read());
        } catch (IOException failure) {
            opened.completeExceptionally(failure);
        }
    }

    /** Takes all descriptors until a request waits; the request must then succeed. */
    private static void withoutDescriptors(Supplier<CompletableFuture<Object>> request, BooleanSupplier waits)
            throws IOException {
        List<InputStream> taken = new ArrayList<>();
        takeAll(taken);
        CompletableFuture<Object> result = request.get();
        while (!result.isDone() && !waits.getAsBoolean()) {
            Thread.onSpinWait();
        }
        for (InputStream file : taken) {
            file.close();
        }
        result.join();
    }

    private static void takeAll(List<InputStream> taken) {
        try {
            while (taken.size() < LIMIT) {
                taken.add(new FileInputStream("/dev/null"));
            }
        } catch (IOException none) {
            // That is the aim.
        }
    }

    private static List<String> openFiles() throws IOException {
        List<String> files = new ArrayList<>();
        for (File link : new File("/proc/self/fd").listFiles()) {
            files.add(link.getCanonicalPath());
        }
        return files;
    }

    /** A class in a directory needs a descriptor to be loaded; one in the node's jar does not. */
    private static void loadClasses() throws Exception {
        for (Class<?> type : List.of(FileDisk.class, Entry.class, FileDescriptorsTest.class)) {
            URL url = type.getResource(type.getSimpleName() + ".class");
            if (url.getProtocol().equals("file")) {
                for (String name : Path.of(url.toURI()).getParent().toFile().list()) {
                    if (name.endsWith(".class") && !name.contains("-")) {
                        Class.forName(
                                type.getPackageName() + "." + name.replace(".class", ""), false, type.getClassLoader());
                    }
                }
            }
        }
    }
}
