package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlite.client.Answer;
import io.raftlite.client.Applied;
import io.raftlite.client.Consistency;
import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.ReadOptions;
import io.raftlite.client.TransactionResult;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimJdk;
import io.raftlite.sim.jvm.SimJvm;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The writes and reads of a program. Each result must be what the {@link StoreLedger} had at some moment of its call. */
final class KeyWorkload {
    private final ClientProgram program;
    private final WriteChecker writes;
    private final Lots random;

    KeyWorkload(ClientProgram program) {
        this.program = program;
        this.writes = program.run.writes();
        this.random = program.random;
    }

    void start() {
        program.loop(
                "write",
                2 * SECOND,
                () -> random.oneOf(List.<Runnable>of(this::set, this::setWithKey, this::increment, this::burst))
                        .run());
        program.loop(
                "compare",
                3 * SECOND,
                () -> random.oneOf(List.<Runnable>of(this::compareAndSet, this::transaction, this::delete))
                        .run());
        program.loop(
                "read",
                2 * SECOND,
                () -> random.oneOf(List.<Runnable>of(this::get, this::get, this::scan, this::readInTransaction))
                        .run());
        if (program.run.plan().hasGroups()) {
            program.loop("machine", 3 * SECOND, this::useRegister);
        }
        if (program.run.plan().floods()) {
            program.loop("flood", 3 * SECOND, this::flood);
        }
        // The other readers wait for a leader during that fault.
        if (program.run.plan().strikes().stream().anyMatch(strike -> strike.fault() == ClientFault.MAJORITY_HANGS)) {
            program.loop("stale read", SECOND, this::getStale);
        }
    }

    /** Makes a write and a read, each of which needs one request. A read with a minimum index needs two if its node lags. */
    void writeAndRead() {
        random.oneOf(List.<Runnable>of(
                        this::set, this::setWithKey, this::increment, this::compareAndSet, this::transaction))
                .run();
        random.oneOf(List.<Runnable>of(this::getLatest, this::getStale, this::scan, this::readInTransaction))
                .run();
    }

    private String anyKey(StoreLedger store) {
        return store.data() + "k" + random.between(1, 3);
    }

    private <T> T write(String what, String value, Supplier<CompletableFuture<T>> call) {
        return writes.attempt(value, () -> program.call(what + " " + value, call));
    }

    private void require(boolean holds, String what, Object result) {
        program.require(ClientRule.DATA, holds, () -> "a result is not linearizable: " + what + " returns " + result);
    }

    private void set() {
        StoreLedger store = program.anyStore();
        String value = writes.next();
        requireApplied(value, write("set", value, () -> program.client(store).set(anyKey(store), value)));
    }

    private void setWithKey() {
        StoreLedger store = program.anyStore();
        String value = writes.next();
        String command = "SET " + anyKey(store) + "=" + value;
        requireApplied(
                value, write("keyed set", value, () -> program.client(store).submit(command, "key-" + value)));
    }

    private void requireApplied(String value, Applied result) {
        program.run.count(ClientSituation.WRITE_REPLAYED, result.replayed());
        require(writes.acknowledged(value).index() == result.index(), "set " + value, result);
    }

    private void increment() {
        StoreLedger store = program.anyStore();
        String summand = writes.next();
        long sum = write(
                "increment",
                summand,
                () -> program.client(store).increment(store.data() + WriteChecker.COUNTER, Long.parseLong(summand)));
        require(writes.acknowledged(summand).value().equals(Long.toString(sum)), "increment " + summand, sum);
    }

    /** Has several writes in flight, so that they share batches. */
    private void burst() {
        StoreLedger store = program.anyStore();
        RaftClient client = program.client(store);
        setAll(store, client, nextValues(random.between(2, 5)));
    }

    /** Keeps the windows of several sessions full. In calm times the writes keep their order, also if a session is refused or has expired. */
    private void flood() {
        // Without a pause, the program itself would exceed the limits of the CostChecker.
        SimJvm.current().sleep(4 * SECOND);
        StoreLedger store = program.anyStore();
        List<String> values = nextValues(random.between(2, 20) * SessionFaults.WINDOW);
        long begunNanos = program.run.now();
        setAll(store, program.client(store), values);
        if (program.isCalm(begunNanos)) {
            List<Long> indexes = values.stream()
                    .map(value -> writes.acknowledged(value).index())
                    .toList();
            program.require(
                    ClientRule.DATA,
                    indexes.equals(indexes.stream().sorted().toList()),
                    () -> "the writes of a thread are reordered without a fault: " + indexes);
            program.run.count(ClientSituation.FLOOD_KEPT_ITS_ORDER, true);
        }
    }

    private List<String> nextValues(long count) {
        return Stream.generate(writes::next).limit(count).toList();
    }

    private void setAll(StoreLedger store, RaftClient client, List<String> values) {
        List<CompletableFuture<Applied>> results =
                values.stream().map(value -> client.set(anyKey(store), value)).toList();
        CompletableFuture<Void> all = CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new));
        try {
            var _ = program.call("burst", () -> all);
        } finally {
            for (int i = 0; i < values.size() && all.isDone(); i++) {
                judge(values.get(i), results.get(i));
            }
        }
    }

    private void judge(String value, CompletableFuture<Applied> result) {
        try {
            requireApplied(value, writes.attempt(value, () -> joined(result)));
        } catch (RaftClientException recorded) {
            // The burst as a whole fails with one of these.
        }
    }

    private static <T> T joined(CompletableFuture<T> call) {
        try {
            return SimJdk.join(call);
        } catch (CompletionException failure) {
            throw (RuntimeException) failure.getCause();
        }
    }

    private void compareAndSet() {
        StoreLedger store = program.anyStore();
        RaftClient client = program.client(store);
        String key = anyKey(store);
        String value = writes.next();
        long from = store.index();
        Optional<String> expected = store.valueAt(key, from - random.between(0, 2));
        boolean isSet = write(
                "compare and set",
                value,
                () -> expected.isEmpty()
                        ? client.setIfAbsent(key, value)
                        : client.compareAndSet(key, expected.get(), value));
        if (isSet) {
            require(
                    Objects.equals(writes.acknowledged(value).before(), expected.orElse(null)),
                    "compare " + value,
                    true);
        } else {
            writes.notDone(value);
            require(
                    store.anyStateSince(from, at -> !store.valueAt(key, at).equals(expected)),
                    "compare " + value,
                    false);
        }
    }

    private static long versionAt(StoreLedger store, String key, long index) {
        return store.changeAt(key, index).map(StoreLedger.Change::index).orElse(0L);
    }

    private void transaction() {
        StoreLedger store = program.anyStore();
        String key = anyKey(store);
        String other = anyKey(store);
        String first = writes.next();
        String second = writes.next();
        long from = store.index();
        long version = versionAt(store, key, from - random.between(0, 2));
        TransactionResult result = write(
                "transaction",
                first,
                () -> program.client(store)
                        .transaction()
                        .ifVersion(key, version)
                        .get(other)
                        .set(key, first)
                        .set(store.data() + "second", second)
                        .submit());
        if (result.isDone()) {
            long index = result.index();
            require(
                    writes.acknowledged(first).index() == index
                            && writes.acknowledged(second).index() == index
                            && versionAt(store, key, index - 1) == version
                            && result.value(other).equals(store.valueAt(other, index - 1)),
                    "transaction " + first,
                    result);
        } else {
            writes.notDone(first);
            require(
                    store.anyStateSince(from, at -> versionAt(store, key, at) != version),
                    "transaction " + first,
                    result);
        }
    }

    /** A delete that is applied twice would report the result of the second one. */
    private void delete() {
        StoreLedger store = program.anyStore();
        RaftClient client = program.client(store);
        String value = writes.next();
        String key = store.data() + "own-" + value;
        requireApplied(value, write("set", value, () -> client.setBytes(key, value.getBytes(UTF_8))));
        boolean existed = program.call("delete", () -> client.delete(key));
        List<StoreLedger.Change> changes = store.changesOf(key);
        boolean wasDeleted = changes.stream().anyMatch(change -> change.value() == null && !change.isRestore());
        require(existed == wasDeleted && changes.size() > 1, "delete " + key, existed);
    }

    private void get() {
        StoreLedger store = program.anyStore();
        RaftClient client = program.client(store);
        String key = anyKey(store);
        long from = store.index();
        ReadOptions options =
                new ReadOptions(random.oneOf(List.of(Consistency.values())), random.happens(0.3) ? from : 0);
        get(store, client, key, options);
    }

    private void getLatest() {
        get(Consistency.LINEARIZABLE);
    }

    private void getStale() {
        get(Consistency.STALE);
    }

    private void get(Consistency consistency) {
        StoreLedger store = program.anyStore();
        get(store, program.client(store), anyKey(store), new ReadOptions(consistency, 0));
    }

    private void get(StoreLedger store, RaftClient client, String key, ReadOptions options) {
        long from = store.index();
        boolean isStale = options.consistency() == Consistency.STALE;
        // A node that lags serves stale reads well, so only one with a minimum index shows the client that it should
        // leave.
        boolean isTimed =
                !(isStale && options.minIndex() > 0 && program.run.nemesis().hasLaggingNode());
        Supplier<Optional<String>> read = () -> random.happens(0.7)
                ? program.call("get " + options, isTimed, () -> client.get(key, options))
                : program.call("getBytes " + options, isTimed, () -> client.getBytes(key, options))
                        .map(bytes -> new String(bytes, UTF_8));
        Optional<String> value =
                isStale && options.minIndex() == 0 ? program.run.staleReads().timed(program, store, read) : read.get();
        LongPredicate hasValue = at -> store.valueAt(key, at).equals(value);
        program.run.count(ClientSituation.STALE_READ_WAS_STALE, isStale && !store.anyStateSince(from, hasValue));
        require(
                store.anyStateSince(isStale ? options.minIndex() : from, hasValue),
                "get " + key + " " + options,
                value);
    }

    private void scan() {
        StoreLedger store = program.anyStore();
        RaftClient client = program.client(store);
        long from = store.index();
        if (random.happens(0.5)) {
            long count = program.call("count", () -> client.count(store.data()));
            require(
                    store.anyStateSince(
                            from, at -> store.valuesAt(store.data(), at).size() == count),
                    "count",
                    count);
            return;
        }
        Map<String, String> found = program.call("scan", () -> client.scan(store.data(), "", 1_000)).items().stream()
                .collect(Collectors.toMap(KeyPage.Item::key, KeyPage.Item::value));
        require(store.anyStateSince(from, at -> store.valuesAt(store.data(), at).equals(found)), "scan", found);
    }

    private void readInTransaction() {
        StoreLedger store = program.anyStore();
        String key = anyKey(store);
        String other = store.data() + "second";
        long from = store.index();
        TransactionResult result = program.call(
                "reading transaction",
                () -> program.client(store).transaction().get(key).get(other).submit());
        require(
                store.anyStateSince(
                        from,
                        at -> store.valueAt(key, at).equals(result.value(key))
                                && store.valueAt(other, at).equals(result.value(other))),
                "a reading transaction",
                result);
    }

    private void useRegister() {
        StoreLedger register = program.run.ledgerOf(SimRegister.KEY);
        RaftClient client = program.client(register);
        long from = register.index();
        String last = register.valueAt(SimRegister.KEY, from).orElse("");
        if (random.happens(0.5)) {
            String value = writes.next();
            String before = text(write("submit", value, () -> client.submit(UTF_8.encode(value))));
            require(
                    Objects.requireNonNullElse(writes.acknowledged(value).before(), "")
                            .equals(before),
                    "submit " + value,
                    before);
            return;
        }
        ByteBuffer query = UTF_8.encode("last");
        String found;
        try {
            found = text(
                    random.happens(0.5)
                            ? program.call("read", () -> client.read(query))
                            : joined(
                                    client.awaitState(query, next -> !text(next).equals(last), Duration.ofSeconds(4))));
        } catch (RaftClientException.Unavailable failure) {
            if (!failure.code().equals(ClientCodes.CONDITION_UNMET)) {
                throw failure;
            }
            found = last;
        }
        String result = found;
        require(
                register.anyStateSince(
                        from,
                        at -> register.valueAt(SimRegister.KEY, at).orElse("").equals(result)),
                "read",
                result);
    }

    private static String text(Answer answer) {
        return UTF_8.decode(answer.result().duplicate()).toString();
    }
}
