package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.Watch;
import io.raftlite.client.recipes.CachedKeys;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimJvm;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The watches and caches of a program. Some last for the whole run, and others begin and end among the faults. */
final class WatchWorkload {
    /** A watch leaves a silent node after ten seconds, and a lagging one after twelve. */
    private static final long MAX_LAG_NANOS = 18 * SECOND;

    private final ClientProgram program;
    private final Lots random;

    WatchWorkload(ClientProgram program) {
        this.program = program;
        this.random = program.random;
    }

    void start() {
        program.maybe("keep a watch", this::keepWatch);
        program.maybe("cache", this::keepCache);
        program.loop("watch", 3 * SECOND, this::watchBriefly);
        program.loop("watch again", 3 * SECOND, this::watchBriefly);
    }

    private String anyPrefix(StoreLedger store) {
        return random.oneOf(
                List.of(store.data(), store.data() + WriteChecker.COUNTER, store.key("services/"), store.key("")));
    }

    private Watch begin(StoreLedger store, String prefix, WatchChecker checker, Supplier<Watch> call) {
        long begunNanos = program.run.now();
        try {
            Watch watch = call.get();
            checker.begun(watch.index());
            var _ = watch.failure()
                    .thenAccept(reason -> program.require(
                            ClientRule.WATCHES,
                            program.isClosed() || checker.mayEndAt(watch.index()),
                            () -> "a watch ends by itself: " + reason.getMessage()));
            return watch;
        } catch (RaftClientException failure) {
            program.require(
                    ClientRule.PROGRESS,
                    !program.isCalm(begunNanos)
                            || List.of(ClientCodes.INTERRUPTED, ErrorCodes.HISTORY_GONE)
                                    .contains(failure.code()),
                    () -> "a watch cannot begin although the cluster works: " + prefix + " of " + store.group());
            throw failure;
        }
    }

    private Watch begin(StoreLedger store, String prefix, WatchChecker checker, boolean reportsAll) {
        RaftClient client = program.client(store);
        boolean isKey = prefix.endsWith(WriteChecker.COUNTER);
        return begin(
                store,
                prefix,
                checker,
                () -> reportsAll
                        ? isKey ? client.watch(prefix, 0, checker) : client.watchPrefix(prefix, 0, checker)
                        : isKey ? client.watch(prefix, checker) : client.watchPrefix(prefix, checker));
    }

    private void keepWatch() {
        StoreLedger store = program.anyStore();
        String prefix = anyPrefix(store);
        boolean reportsAll = random.happens(0.5);
        WatchChecker checker = new WatchChecker(program, store, prefix, reportsAll ? 0 : -1);
        Watch watch = begin(store, prefix, checker, reportsAll);
        program.keep(watch, () -> {
            requireCatchesUp(store, watch::index);
            checker.requireComplete(watch.index());
        });
        while (program.isWorking()) {
            long begunNanos = program.run.now();
            long index = store.index();
            boolean hasCaughtUp =
                    program.eventually(() -> watch.index() >= index || !program.isWorking(), MAX_LAG_NANOS);
            program.require(
                    ClientRule.PROGRESS,
                    hasCaughtUp || !program.isCalm(begunNanos),
                    () -> "a watch lags although the cluster works: " + prefix);
            checker.requireComplete(watch.index());
            SimJvm.current().sleep(3 * SECOND);
        }
    }

    private void requireCatchesUp(StoreLedger store, LongSupplier index) {
        long last = store.index();
        program.require(
                ClientRule.WATCHES,
                program.eventually(() -> index.getAsLong() >= last, 2 * MAX_LAG_NANOS),
                () -> "a watch is stuck: at " + index.getAsLong() + " of " + last);
    }

    private void keepCache() {
        StoreLedger store = program.anyStore();
        WatchChecker checker = new WatchChecker(program, store, store.data(), 0);
        CachedKeys cache = new CachedKeys(program.client(store), store.data(), checker);
        checker.begun(cache.index());
        program.keep(cache, () -> {
            requireCatchesUp(store, cache::index);
            program.require(
                    ClientRule.WATCHES,
                    program.eventually(() -> cache.all().equals(store.current(store.data())), 2 * SECOND),
                    () -> "a cache does not converge: " + cache.all());
        });
    }

    private void watchBriefly() {
        StoreLedger store = program.anyStore();
        String prefix = anyPrefix(store);
        boolean reportsAll = random.happens(0.5);
        WatchChecker first = new WatchChecker(program, store, prefix, reportsAll ? 0 : -1);
        String position = follow(begin(store, prefix, first, reportsAll), first);
        long index = Long.parseLong(position.replaceAll("-.*", ""));
        if (index > 0 && random.happens(0.5)) {
            program.work(random.between(0, 5 * SECOND));
            WatchChecker next = new WatchChecker(program, store, prefix, index);
            Watch resumed =
                    begin(store, prefix, next, () -> program.client(store).watchPrefix(prefix, position, next));
            program.run.count(ClientSituation.WATCH_RESUMED_FROM_A_POSITION, true);
            var _ = follow(resumed, next);
        }
    }

    /** Closes a watch after a while, and returns its position. */
    private String follow(Watch watch, WatchChecker checker) {
        try (watch) {
            program.work(random.between(0, 6 * SECOND));
            checker.requireComplete(watch.index());
            return watch.position();
        }
    }
}
