package io.raftlite.endtoend;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeInternals;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.TypedGroup;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.Codec;
import io.undertow.server.HttpHandler;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * A member that counts commands, and has a {@link Fault} while the file of that fault exists. With groups, {@code /read} and {@code
 * /await} call the group through a {@link TypedGroup}.
 */
final class FaultyNode {

    static final String GROUP = "counts";
    static final Codec<String> COMMANDS = Codec.of(String.class);
    static final Codec<Long> RESULTS = Codec.of(Long.class);

    /** The faults that only the process itself can cause without root. */
    enum Fault {
        HUNG_APPLY,
        NO_THREADS,
        FROZEN_DISK,
        FULL_DISK,
        BLOCKED_OUTPUT,
        FAILING_SNAPSHOTS,
        UNREADABLE_STATE,
        /** Closes the node on an interrupted thread, and starts it again in the same process. */
        INTERRUPTED_CLOSE;

        Path file(Path directory, String node) {
            return directory.resolve(node + "." + name());
        }
    }

    /** Each new thread inherits from its creator, in its constructor. */
    private final InheritableThreadLocal<Boolean> threadLimit = new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean parent) {
            if (has(Fault.NO_THREADS)) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return parent;
        }
    };

    private final NodeConfig config;
    private final String name;
    private final CompletableFuture<Boolean> isRouteBusy = new CompletableFuture<>();

    private FaultyNode(List<String> arguments) {
        this.name = arguments.get(0);
        this.config =
                RealCluster.config("faults", arguments).snapshotBytes(1 << 20).build();
    }

    /** Takes whether it has groups, and the {@link RealCluster#arguments}. */
    public static void main(String[] args) throws Exception {
        new FaultyNode(List.of(args).subList(1, args.length)).run(Boolean.parseBoolean(args[0]));
    }

    private void run(boolean hasGroups) throws Exception {
        threadLimit.set(true);
        ((Logger) LoggerFactory.getLogger("io.raftlite")).setLevel(Level.INFO);
        System.setOut(new PrintStream(new BlockingOutput(), true, StandardCharsets.UTF_8));
        while (true) {
            Runnable close = hasGroups ? startGroups() : startPlain();
            while (!has(Fault.INTERRUPTED_CLOSE)) {
                pause();
            }
            isRouteBusy.join();
            Thread closer = new Thread(close);
            closer.start();
            while (closer.isAlive()) {
                closer.interrupt();
                pause();
            }
            Files.delete(Fault.INTERRUPTED_CLOSE.file(Path.of(""), name));
        }
    }

    private Runnable startPlain() throws Exception {
        RaftNode node = RaftNode.start(config, new Count(), (own, api) -> withBusyRoute(api));
        node.closeAtExit();
        hookDisk(node);
        return node::close;
    }

    private Runnable startGroups() throws Exception {
        RaftGroups node = RaftGroups.builder(config)
                .web((own, api) -> withBusyRoute(withTypedRoutes(() -> own.typed(GROUP, COMMANDS, RESULTS), api)))
                .start();
        node.closeAtExit();
        hookDisk(node.group(GROUP, new Count()));
        return node::close;
    }

    private HttpHandler withBusyRoute(HttpHandler next) {
        return exchange -> {
            if (!exchange.getRequestPath().equals("/busy")) {
                next.handleRequest(exchange);
                return;
            }
            exchange.dispatch(() -> {
                isRouteBusy.complete(true);
                while (!Thread.currentThread().isInterrupted()) {
                    pause();
                }
            });
        };
    }

    private static HttpHandler withTypedRoutes(Supplier<TypedGroup<String, Long>> group, HttpHandler next) {
        return exchange -> {
            String path = exchange.getRequestPath();
            if (!List.of("/read", "/await").contains(path)) {
                next.handleRequest(exchange);
                return;
            }
            exchange.dispatch(() -> {
                CompletableFuture<Long> count = path.equals("/read")
                        ? group.get().read("")
                        : group.get()
                                .awaitState(
                                        "",
                                        now -> now >= Long.parseLong(exchange.getQueryString()),
                                        Duration.ofHours(1));
                exchange.getResponseSender()
                        .send(count.handle((value, failure) -> String.valueOf(failure == null ? value : failure))
                                .join());
            });
        };
    }

    private void hookDisk(RaftNode group) {
        NodeInternals.data(group).log().beforeFlush(nanos -> {
            waitWhile(Fault.FROZEN_DISK);
            if (has(Fault.FULL_DISK)) {
                FaultyNode.<RuntimeException>throwUnchecked(diskFull());
            }
        });
    }

    private static Throwable diskFull() {
        try {
            Constructor<?> full =
                    Class.forName("io.raftlite.node.storage.DiskFullException").getDeclaredConstructor(String.class);
            full.setAccessible(true);
            return (Throwable) full.newInstance("No space left on device");
        } catch (ReflectiveOperationException renamed) {
            return renamed;
        }
    }

    @SuppressWarnings("unchecked") // The log catches the checked exception that its listener cannot declare.
    private static <T extends Throwable> void throwUnchecked(Throwable failure) throws T {
        throw (T) failure;
    }

    private boolean has(Fault fault) {
        return Files.exists(fault.file(Path.of(""), name));
    }

    private void waitWhile(Fault fault) {
        while (has(fault)) {
            pause();
        }
    }

    private static void pause() {
        LockSupport.parkNanos(50_000_000);
    }

    /** Standard output as it is when nobody reads the pipe. */
    private final class BlockingOutput extends FileOutputStream {

        private BlockingOutput() {
            super(FileDescriptor.out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            waitWhile(Fault.BLOCKED_OUTPUT);
            super.write(bytes, offset, length);
        }
    }

    private final class Count implements StateMachine {

        private long count;

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            waitWhile(Fault.HUNG_APPLY);
            return RESULTS.encode(++count);
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return RESULTS.encode(count);
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return new Snapshot() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                    write(out, captured, Fault.FAILING_SNAPSHOTS);
                }

                @Override
                public void writeCanonicalTo(OutputStream out) throws IOException {
                    write(out, captured, Fault.UNREADABLE_STATE);
                }
            };
        }

        private void write(OutputStream out, long captured, Fault preventing) throws IOException {
            if (has(preventing)) {
                throw new IOException("the fault " + preventing);
            }
            new DataOutputStream(out).writeLong(captured);
            // The middle of the file is then beyond its header.
            out.write(new byte[10_000]);
            out.close();
        }

        @Override
        public void restore(InputStream snapshot) throws IOException {
            count = new DataInputStream(snapshot).readLong();
        }
    }
}
