package io.raftlite.client.isolation;

import static io.raftlite.client.isolation.Clusters.TICK;
import static io.raftlite.client.isolation.Clusters.bytes;
import static io.raftlite.client.isolation.Clusters.unique;
import static io.raftlite.client.isolation.Waits.NEVER;

import io.raftlite.client.Consistency;
import io.raftlite.client.KeyChange;
import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.ReadOptions;
import io.raftlite.client.ScanOption;
import io.raftlite.client.TypedClient;
import io.raftlite.client.Watch;
import io.raftlite.client.recipes.CachedKeys;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.Semaphore;
import io.raftlite.client.recipes.WorkDivision;
import io.raftlite.protocol.ErrorCodes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Every public method of the client that returns a future or takes a function. {@link Trial} and {@link RepeatedRows} say what is done
 * with a row.
 */
final class CallbackTable {
    private static final ReadOptions STALE = new ReadOptions(Consistency.STALE, 0);
    private static final String NEEDS_RESULT = "it runs only on a result";

    private CallbackTable() {}

    static List<Row> rows() {
        return Stream.of(
                        leases(),
                        places(),
                        divisions(),
                        watches(),
                        store(),
                        counter().map(Row::onCounter),
                        builder(),
                        onCallersThread())
                .flatMap(rows -> rows)
                .toList();
    }

    @SuppressWarnings("deprecation") // A deprecated method needs its row too.
    private static Stream<Row> store() {
        return Stream.of(
                future("RaftClient.submit(String)", t -> t.store.submit("INCR n")),
                future("RaftClient.submit(String,String)", t -> t.store.submit("INCR n", unique())),
                future("RaftClient.set(String,String)", t -> t.store.set("k", "v")),
                future("RaftClient.setBytes(String,byte[])", t -> t.store.setBytes("binary", new byte[] {-1})),
                future("RaftClient.setIfAbsent(String,String)", t -> t.store.setIfAbsent("k", "v")),
                future("RaftClient.compareAndSet(String,String,String)", t -> t.store.compareAndSet("k", "v", "w")),
                future("RaftClient.increment(String,long)", t -> t.store.increment("n", 1)),
                future("RaftClient.delete(String)", t -> t.store.delete("k")),
                future("RaftClient.deletePrefix(String)", t -> t.store.deletePrefix("k")),
                future("RaftClient.get(String)", t -> t.store.get("k")),
                future("RaftClient.get(String,ReadOptions)", t -> t.store.get("k", STALE)),
                future("RaftClient.getBytes(String)", t -> t.store.getBytes("k")),
                future("RaftClient.getBytes(String,ReadOptions)", t -> t.store.getBytes("k", STALE)),
                future("RaftClient.ttl(String)", t -> t.store.ttl("k")),
                future("RaftClient.scan(String,String,int)", t -> t.store.scan("k", "", 1)),
                future(
                        "RaftClient.scan(String,String,int,ScanOption[])",
                        t -> t.store.scan("k", "", 1, ScanOption.KEYS)),
                future("RaftClient.count(String,ScanOption[])", t -> t.store.count("k")),
                future("RaftClient.holder(String)", t -> t.store.holder("k")),
                future("RaftClient.status()", t -> t.store.status()),
                future(
                        "Transaction.submit()",
                        t -> t.store.transaction().get("k").set("k", "v").submit()));
    }

    private static Stream<Row> counter() {
        String await = "RaftClient.awaitState(ByteBuffer,Predicate,Duration)";
        String typedAwait = "TypedClient.awaitState(Object,Predicate,Duration)";
        return Stream.of(
                future("RaftClient.submit(ByteBuffer)", t -> t.counter.submit(bytes(1))),
                future("RaftClient.submit(ByteBuffer,String)", t -> t.counter.submit(bytes(1), unique())),
                future("RaftClient.read(ByteBuffer)", t -> t.counter.read(bytes(0))),
                future("RaftClient.read(ByteBuffer,ReadOptions)", t -> t.counter.read(bytes(0), STALE)),
                future("TypedClient.submit(Object)", t -> t.typed().submit(1L)),
                future("TypedClient.submit(Object,String)", t -> t.typed().submit(1L, unique())),
                future("TypedClient.submitIndexed(Object)", t -> t.typed().submitIndexed(1L)),
                future(
                        "TypedClient.submitIndexed(Object,String)",
                        t -> t.typed().submitIndexed(1L, unique())),
                future(
                        "TypedClient.readIndexed(Object,ReadOptions)",
                        t -> t.typed().readIndexed(0L, STALE)),
                new Row("TypedClient.watch(Object,Consumer)", t -> {
                            CompletableFuture<Callback> attached = new CompletableFuture<>();
                            t.own(t.typed().watch(0L, _ -> attached.join().run()));
                            return attached::complete;
                        })
                        .onlyAtSuccess(NEEDS_RESULT),
                future("TypedClient.read(Object)", t -> t.typed().read(0L)),
                future("TypedClient.read(Object,ReadOptions)", t -> t.typed().read(0L, STALE)),
                future(await, t -> t.counter.awaitState(bytes(0), atThirdResult(() -> {}), t.timeout)),
                future(typedAwait, t -> t.typed().awaitState(0L, atThirdResult(() -> {}), t.timeout)),
                function(await, (t, callback) -> t.counter.awaitState(bytes(0), atThirdResult(callback), NEVER))
                        .variant("condition")
                        .onlyAtSuccess(NEEDS_RESULT),
                function(typedAwait, (t, callback) -> t.typed().awaitState(0L, atThirdResult(callback), NEVER))
                        .variant("condition")
                        .onlyAtSuccess(NEEDS_RESULT),
                decoder("submit", typed -> typed.submit(1L)),
                decoder("read", typed -> typed.read(0L)),
                decoder("awaitState", typed -> typed.awaitState(0L, result -> true, NEVER)));
    }

    /** Returns a condition that holds when the wait is past its first read. */
    private static <T> Predicate<T> atThirdResult(Runnable then) {
        AtomicInteger results = new AtomicInteger();
        return result -> {
            if (results.incrementAndGet() < 3) {
                return false;
            }
            then.run();
            return true;
        };
    }

    private static Row decoder(String name, Function<TypedClient<Long, ByteBuffer>, CompletableFuture<?>> call) {
        return function(
                        "RaftClient.typed(Function,Function)",
                        (t, callback) -> call.apply(t.counter.typed(Clusters::bytes, callback::returning)))
                .variant("decoder of " + name)
                .onlyAtSuccess(NEEDS_RESULT);
    }

    private static Stream<Row> leases() {
        return Stream.of(
                loss("Permit.onLost(Runnable)", (t, name) -> t.own(Semaphore.acquire(t.store, name, 1, NEVER))::onLost)
                        .once()
                        .exempt(
                                "its TTL is always 15 seconds, and the listener is that of Lease.onLost",
                                Outcome.TIMEOUT),
                loss("Lock.onLost(Runnable)", (t, name) -> t.own(Lock.acquire(t.store, name, NEVER, t.ttl))::onLost),
                loss("Lease.onLost(Runnable)", (t, name) -> {
                    Waits.await("the required key", t.store.set(name, "v"));
                    Lease lease = t.openLease(t.ttl);
                    lease.requireKey(name);
                    return lease::onLost;
                }),
                new Row("Lease.monitorKey(String,Consumer)", t -> {
                            Lease lease = t.openLease(t.ttl);
                            return callback -> {
                                lease.monitorKey(unique(), exists -> callback.run());
                                // On a busy machine the short TTL may run out, and a lost lease has no reports.
                                lease.onLost(() -> callback.giveUp(new RaftClientException.Refused(
                                        "the lease is lost", ErrorCodes.LEASE_EXPIRED, "")));
                            };
                        })
                        .atRenewal()
                        .onlyAtSuccess("only a renewal has a report"),
                new Row(
                                "LeaderElection.withCallbacks(RaftClient,String,String,LongConsumer,Runnable)",
                                t -> callback -> t.own(LeaderElection.withCallbacks(
                                        t.store, unique(), "me", token -> callback.run(), () -> {})))
                        .onlyAtSuccess("only a leader gets a callback"),
                new Row(
                                "LeaderElection.withCallbacks(RaftClient,String,String,LongConsumer,Runnable,Duration)",
                                t -> callback -> t.own(LeaderElection.withCallbacks(
                                        t.store,
                                        unique(),
                                        "me",
                                        token -> {
                                            throw new IllegalStateException("ends the term");
                                        },
                                        callback,
                                        NEVER)))
                        .onlyAtSuccess("only a leader gets a callback"),
                future("Lease.opened()", t -> t.own(t.store.lease(NEVER)).opened()),
                future("Lease.closeAsync()", t -> t.openLease(NEVER), Lease::closeAsync),
                new Row(
                                "LeaderElection(RaftClient,String,String,Task)",
                                t -> callback ->
                                        t.own(new LeaderElection(t.store, unique(), "me", token -> callback.run())))
                        .onlyAtSuccess("only a leader runs the task"),
                new Row(
                                "LeaderElection(RaftClient,String,String,Task,Duration)",
                                t -> callback -> t.own(
                                        new LeaderElection(t.store, unique(), "me", token -> callback.run(), NEVER)))
                        .onlyAtSuccess("only a leader runs the task"));
    }

    private static Stream<Row> divisions() {
        return Stream.of(
                division(
                        "WorkDivision(RaftClient,String,String,int,Task)",
                        (store, code) -> new WorkDivision(store, unique(), "me", 1, (_, _) -> code.run())),
                division(
                        "WorkDivision(RaftClient,String,String,int,Task,Duration)",
                        (store, code) -> new WorkDivision(store, unique(), "me", 1, (_, _) -> code.run(), NEVER)),
                division(
                        "WorkDivision.withCallbacks(RaftClient,String,String,int,Granted,IntConsumer)",
                        (store, code) ->
                                WorkDivision.withCallbacks(store, unique(), "me", 1, (_, _) -> code.run(), _ -> {})),
                division(
                        "WorkDivision.withCallbacks(RaftClient,String,String,int,Granted,IntConsumer,Duration)",
                        (store, code) -> WorkDivision.withCallbacks(
                                store,
                                unique(),
                                "me",
                                1,
                                (_, _) -> {
                                    throw new IllegalStateException("ends the term");
                                },
                                _ -> code.run(),
                                NEVER)));
    }

    /** An instance joins before the proxy pauses, because its constructor waits for the cluster. */
    private static Row division(String method, BiFunction<RaftClient, Runnable, WorkDivision> join) {
        return new Row(method, t -> {
                    CompletableFuture<Callback> attached = new CompletableFuture<>();
                    t.own(join.apply(t.store, () -> attached.join().run()));
                    return attached::complete;
                })
                .onlyAtSuccess("only the owner of a part gets a callback");
    }

    /** With a node that responds, the cause of the loss is a deleted key. */
    private static Row loss(String method, BiFunction<Program, String, Consumer<Runnable>> acquire) {
        return new Row(method, t -> {
                    String name = unique();
                    Consumer<Runnable> onLost = acquire.apply(t, name);
                    return callback -> {
                        onLost.accept(callback);
                        t.mustEnd("deletePrefix", t.store.deletePrefix(name));
                    };
                })
                .atRenewal();
    }

    private static Stream<Row> places() {
        return Stream.of(
                place("Place.first()", Place::first, Place::taken),
                place("Place.taken()", Place::taken, Place::first),
                new Row("Place.first()", t -> {
                            String queue = unique();
                            Place holder = t.enqueue(queue);
                            Place waiter = t.enqueue(queue);
                            return callback -> {
                                callback.attachTo(waiter.first());
                                t.mustEnd("the holder's release", holder.closeAsync());
                            };
                        })
                        .variant("behind a holder"),
                future(
                        "Place.moveTo(String,String)",
                        t -> {
                            String queue = unique();
                            return Map.entry(queue + "/moved", t.enqueue(queue));
                        },
                        place -> place.getValue().moveTo(place.getKey(), "me")),
                future("Place.closeAsync()", t -> t.enqueue(unique()), Place::closeAsync));
    }

    private static Row place(
            String method, Function<Place, CompletableFuture<?>> blocked, Function<Place, CompletableFuture<?>> other) {
        return new Row(method, t -> {
            Lease lease = t.openLease(NEVER);
            return callback -> {
                Place place = t.own(t.store.takePlace(unique(), "me", lease, t.timeout));
                callback.attachTo(blocked.apply(place));
                t.mustEnd("the other future of the place", other.apply(place));
            };
        });
    }

    private static Stream<Row> watches() {
        String endless = "a watch has neither a result nor a timeout";
        return Stream.of(
                watch("RaftClient.watch(String,Consumer)", (store, to) -> store.watch(TICK, to)),
                watch("RaftClient.watch(String,long,Consumer)", (store, to) -> store.watch(TICK, 0, to)),
                watch("RaftClient.watch(String,String,Consumer)", (store, to) -> store.watch(TICK, "0", to)),
                watch("RaftClient.watchPrefix(String,Consumer)", (store, to) -> store.watchPrefix(TICK, to)),
                watch("RaftClient.watchPrefix(String,long,Consumer)", (store, to) -> store.watchPrefix(TICK, 0, to)),
                watch(
                        "RaftClient.watchPrefix(String,String,Consumer)",
                        (store, to) -> store.watchPrefix(TICK, "0", to)),
                watch("CachedKeys(RaftClient,String,Consumer)", (store, to) -> new CachedKeys(store, TICK, to)),
                future("Watch.failure()", t -> t.own(t.store.watch(TICK, change -> {})), Watch::failure)
                        .exempt(endless, Outcome.SUCCESS, Outcome.TIMEOUT),
                future("CachedKeys.failure()", t -> t.own(new CachedKeys(t.store, TICK)), CachedKeys::failure)
                        .exempt(endless, Outcome.SUCCESS, Outcome.TIMEOUT));
    }

    private static Row watch(String method, BiFunction<RaftClient, Consumer<KeyChange>, AutoCloseable> begin) {
        return new Row(method, t -> {
                    List<Callback> attached = new CopyOnWriteArrayList<>();
                    t.own(begin.apply(t.store, change -> attached.forEach(Callback::run)));
                    return attached::add;
                })
                .onlyAtSuccess("the listener receives only changes");
    }

    private static Stream<Row> builder() {
        return Stream.of(
                function("Builder.onCall(BiConsumer)", (t, callback) -> {
                    t.listeners.onCall.add(callback);
                    return t.store.set("k", "v");
                }),
                function("Builder.executor(Executor)", (t, callback) -> {
                    t.listeners.onExecute.add(callback);
                    return t.store.set("k", "v");
                }),
                function("Builder.onSessionExpired(LongConsumer)", (t, callback) -> {
                            t.listeners.onSessionExpired.add(callback);
                            t.expireSession.run();
                            return t.store.set("k", "v");
                        })
                        .once()
                        .onlyAtSuccess("only a response says that a session has expired"));
    }

    private static Stream<Row> onCallersThread() {
        return Stream.of(
                onCallersThread("RaftClient.typed(Function,Function)").variant("encoder"),
                onCallersThread("ClusterAdmin.reportingTo(Consumer)"),
                onCallersThread("ClusterAdmin.replace(String,String,URI,Duration,Consumer)"),
                onCallersThread("ClusterAdmin.replaceNode(String,String,URI,Duration,Consumer)"),
                onCallersThread("ClusterAdmin.removeNode(String,Duration,Consumer)"),
                onCallersThread("ClusterAdmin.repair(String,Duration,Consumer)"),
                onCallersThread("ClusterAdmin.moveGroups(MovePlan,int,Duration,Consumer)"),
                onCallersThread("KeyExport.reportingTo(Consumer)"),
                onCallersThread("KeyImport.reportingTo(Consumer)"),
                onCallersThread("KeyImport.notingTo(Consumer)"));
    }

    private static Row onCallersThread(String method) {
        return new Row(method, t -> callback -> {}).exempt("it runs only on the caller's thread", Outcome.values());
    }

    private static Row future(String method, Function<Program, CompletableFuture<?>> call) {
        return future(method, t -> t, call);
    }

    private static <T> Row future(String method, Function<Program, T> prepare, Function<T, CompletableFuture<?>> call) {
        return new Row(method, t -> {
            T prepared = prepare.apply(t);
            return callback -> callback.attachTo(call.apply(prepared));
        });
    }

    private static Row function(String method, BiFunction<Program, Callback, CompletableFuture<?>> call) {
        return new Row(method, t -> callback -> {
            var _ = call.apply(t, callback);
        });
    }
}
