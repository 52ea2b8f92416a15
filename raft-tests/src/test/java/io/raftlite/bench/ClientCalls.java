package io.raftlite.bench;

import io.raftlite.client.Applied;
import io.raftlite.client.Consistency;
import io.raftlite.client.KeyChange;
import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.ReadOptions;
import io.raftlite.client.ScanOption;
import io.raftlite.client.Transaction;
import io.raftlite.client.TypedClient;
import io.raftlite.client.Watch;
import io.raftlite.client.recipes.CachedKeys;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.ReadWriteLock;
import io.raftlite.client.recipes.Registration;
import io.raftlite.client.recipes.Semaphore;
import io.raftlite.node.RaftNode;
import io.raftlite.replica.Origin;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The rows of {@link ClientCallsBenchmark}. Each call in flight has a slot, and each slot has its own keys. */
final class ClientCalls {
    private static final String VALUE = "v".repeat(128);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final ReadOptions STALE = new ReadOptions(Consistency.STALE, 0);
    private static final ReadOptions LEASE = new ReadOptions(Consistency.LEASE, 0);

    interface Call extends AutoCloseable {
        CompletableFuture<?> begin(int slot);

        @Override
        default void close() {}
    }

    /** One line of the result; {@code open} prepares a measurement, and is not timed. */
    record Row(String name, Supplier<Call> open) {}

    private interface BlockingCall {
        void run(int slot) throws IOException;
    }

    private final RaftClient parent;
    private final RaftClient store;
    private final RaftClient echo;
    private final TypedClient<Long, Long> typed;
    private final RaftNode leader;
    private final Executor threads;
    private final Lease lease;
    private final byte[] binary = new byte[VALUE.length()];
    private final AtomicLong ids = new AtomicLong();

    /** Fills the store. {@code leader} leads the group {@code echo}, and {@code threads} has a thread for each slot. */
    ClientCalls(RaftClient parent, RaftNode leader, Executor threads) {
        this.parent = parent;
        this.leader = leader;
        this.threads = threads;
        store = parent.group("store");
        echo = parent.group("echo");
        typed = echo.typed(ClientCalls::bytes, ByteBuffer::getLong);
        lease = store.lease(Duration.ofHours(1)).opened().join();
        Arrays.fill(binary, (byte) 0xFF);
        Transaction fill = store.transaction();
        for (int i = 0; i < ClientCallsBenchmark.IN_FLIGHT; i++) {
            fill = fill.set(key(i), VALUE).set("a b" + i, VALUE).setBytes("b/" + i, binary);
        }
        fill.submit().join();
        store.takePlace("held", "me", lease, MINUTE).first().join();
    }

    /** Returns {@code set}, and the rows that are compared with it. */
    List<Row> writes() {
        return Stream.of(commands(), recipes()).flatMap(rows -> rows).toList();
    }

    @SuppressWarnings("deprecation") // A deprecated call has its row too.
    private Stream<Row> commands() {
        return Stream.of(
                row("set", i -> store.set(key(i), VALUE)),
                row("group(name).set", i -> parent.group("store").set(key(i), VALUE)),
                row("set, key with a space", i -> store.set("a b" + i, VALUE)),
                row("setBytes", i -> store.setBytes("b/" + i, binary)),
                row("setIfAbsent, present", i -> store.setIfAbsent(key(i), VALUE)),
                row("compareAndSet", i -> store.compareAndSet(key(i), VALUE, VALUE)),
                row("compareAndSet, key with a space", i -> store.compareAndSet("a b" + i, VALUE, VALUE)),
                row("increment", i -> store.increment("n/" + i, 1)),
                row("delete, absent", i -> store.delete("none/" + i)),
                row("deletePrefix, absent", i -> store.deletePrefix("none/" + i + "/")),
                row("submit(String)", i -> store.submit(command(i))),
                row("submit(String), idempotency key", i -> store.submit(command(i), id())),
                row("submit(ByteBuffer)", i -> echo.submit(bytes(i))),
                row("submit(ByteBuffer), idempotency key", i -> echo.submit(bytes(i), id())),
                row("node.submit, idempotency key", i -> leader.submit(bytes(i), new Origin.Keyed(id()))),
                row("TypedClient.submit", i -> typed.submit(1L)),
                row("TypedClient.submit, idempotency key", i -> typed.submit(1L, id())),
                row(
                        "Transaction, condition and set",
                        i -> store.transaction()
                                .ifValue(key(i), VALUE)
                                .set(key(i), VALUE)
                                .submit()),
                row(
                        "Transaction, get and set",
                        i -> store.transaction().get(key(i)).set(key(i), VALUE).submit()),
                row(
                        "Transaction, get and set of one key",
                        i -> store.transaction().get(key(0)).set(key(0), VALUE).submit()),
                row(
                        "Transaction, set with a TTL",
                        i -> store.transaction()
                                .set("t/" + i, VALUE, lease.ttl())
                                .submit()),
                row(
                        "Transaction, set with a lease",
                        i -> store.transaction().set("l/" + i, VALUE, lease).submit()));
    }

    private Stream<Row> recipes() {
        byte[] export = export();
        return Stream.of(
                row("lease and closeAsync", i -> store.lease(MINUTE).opened().thenCompose(Lease::closeAsync)),
                row("takePlace and closeAsync", i -> {
                    Place place = store.takePlace("place/" + i, "me", lease, MINUTE);
                    return place.first().thenCompose(token -> place.closeAsync());
                }),
                new Row("Lock.transaction", () -> {
                    Lock lock = Lock.acquire(store, "fence", MINUTE);
                    return closing(
                            lock::close,
                            i -> lock.transaction().set(key(i), VALUE).submit());
                }),
                blocking("set, blocking", i -> store.set(key(i), VALUE).join()),
                blocking(
                        "Lock.acquire and close",
                        i -> Lock.acquire(store, "lock/" + i, MINUTE).close()),
                blocking(
                        "Lock.tryAcquire and close",
                        i -> Lock.tryAcquire(store, "lock/" + i).orElseThrow().close()),
                blocking(
                        "ReadWriteLock.read and close",
                        i -> ReadWriteLock.read(store, "rw/" + i, MINUTE).close()),
                blocking(
                        "ReadWriteLock.write and close",
                        i -> ReadWriteLock.write(store, "rw/" + i, MINUTE).close()),
                blocking(
                        "Semaphore.acquire and close",
                        i -> Semaphore.acquire(store, "permit/" + i, 2, MINUTE).close()),
                blocking("Registration and close", i -> new Registration(store, "service", "at" + i).close()),
                blocking("LeaderElection, lead and close", this::lead),
                blocking(
                        "importKeys, one key",
                        i -> store.importKeys().overwriting().from(new ByteArrayInputStream(export))),
                new Row("set, until a watch has it", this::watchedWrites));
    }

    /** Returns {@code get}, and the rows that are compared with it. */
    List<Row> reads() {
        Applied write = store.set(key(0), VALUE).join();
        var staleAfter = ReadOptions.after(write, Consistency.STALE);
        var linearizableAfter = ReadOptions.after(write, Consistency.LINEARIZABLE);
        var echoAfter =
                new ReadOptions(Consistency.STALE, echo.submit(bytes(0)).join().index());
        return List.of(
                row("get", i -> store.get(key(i))),
                row("get, STALE", i -> store.get(key(i), STALE)),
                row("get, LEASE", i -> store.get(key(i), LEASE)),
                row("get, minIndex", i -> store.get(key(i), linearizableAfter)),
                row("get, STALE with minIndex", i -> store.get(key(i), staleAfter)),
                row("get, key with a space", i -> store.get("a b" + i)),
                row("getBytes", i -> store.getBytes("b/" + i)),
                row("getBytes, STALE", i -> store.getBytes("b/" + i, STALE)),
                row("getBytes, LEASE", i -> store.getBytes("b/" + i, LEASE)),
                row("read", i -> echo.read(bytes(i))),
                row("read, STALE", i -> echo.read(bytes(i), STALE)),
                row("read, LEASE", i -> echo.read(bytes(i), LEASE)),
                row("read, STALE with minIndex", i -> echo.read(bytes(i), echoAfter)),
                row("awaitState, met", i -> echo.awaitState(bytes(i), answer -> true, MINUTE)),
                row("TypedClient.read", i -> typed.read(1L)),
                row("TypedClient.read, STALE", i -> typed.read(1L, STALE)),
                row("TypedClient.awaitState, met", i -> typed.awaitState((long) i, result -> true, MINUTE)),
                row("Transaction, get", i -> store.transaction().get(key(i)).submit()),
                row("ttl", i -> store.ttl(key(i))),
                row("scan, one key", i -> store.scan(key(i), "", 1)),
                row("scan, KEYS", i -> store.scan(key(i), "", 1, ScanOption.KEYS)),
                row("count", i -> store.count(key(i))),
                row("holder", i -> store.holder("held")),
                row("status", i -> store.status()),
                blocking(
                        "watch and close",
                        i -> store.watch(key(i), change -> {}).close()),
                blocking(
                        "watchPrefix and close",
                        i -> store.watchPrefix(key(i), change -> {}).close()),
                blocking("CachedKeys and close", i -> new CachedKeys(store, key(i)).close()),
                blocking("ClusterAdmin.members", i -> store.admin().members()),
                blocking("ClusterAdmin.locks", i -> store.admin().locks("held")),
                row("exportKeys, one at a time", i -> CompletableFuture.completedFuture(export())));
    }

    private byte[] export() {
        try {
            var output = new ByteArrayOutputStream();
            store.exportKeys(key(0)).to(output);
            return output.toByteArray();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void lead(int slot) {
        CompletableFuture<Long> leads = new CompletableFuture<>();
        var election = new LeaderElection(store, "election/" + slot, "me", token -> {
            leads.complete(token);
            new CountDownLatch(1).await();
        });
        leads.join();
        election.close();
    }

    private Call watchedWrites() {
        Map<String, CompletableFuture<KeyChange>> expected = new ConcurrentHashMap<>();
        Watch watch = store.watchPrefix(
                "w/",
                change -> Objects.requireNonNull(expected.remove(change.key())).complete(change));
        return closing(watch::close, slot -> {
            CompletableFuture<KeyChange> seen = new CompletableFuture<>();
            expected.put("w/" + slot, seen);
            return store.set("w/" + slot, VALUE + id()).thenCompose(applied -> seen);
        });
    }

    private static Call closing(Runnable end, Call call) {
        return new Call() {
            @Override
            public CompletableFuture<?> begin(int slot) {
                return call.begin(slot);
            }

            @Override
            public void close() {
                end.run();
            }
        };
    }

    private static Row row(String name, Call call) {
        return new Row(name, () -> call);
    }

    private Row blocking(String name, BlockingCall call) {
        return row(
                name,
                slot -> CompletableFuture.runAsync(
                        () -> {
                            try {
                                call.run(slot);
                            } catch (IOException failure) {
                                throw new UncheckedIOException(failure);
                            }
                        },
                        threads));
    }

    /** Returns a key that is no prefix of another. */
    private static String key(int slot) {
        return "k/" + slot + "/x";
    }

    private static String command(int slot) {
        return "SET " + key(slot) + "=" + VALUE;
    }

    private String id() {
        return new UUID(0, ids.incrementAndGet()).toString();
    }

    private static ByteBuffer bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    }
}
