package io.raftlite.sim.client;

import static io.raftlite.sim.client.HolderChecker.HOLDERS;
import static io.raftlite.sim.client.HolderChecker.LOCKS;
import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.Permit;
import io.raftlite.client.recipes.ReadWriteLock;
import io.raftlite.client.recipes.Registration;
import io.raftlite.client.recipes.Semaphore;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimJvm;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** The leases and recipes of a program. */
final class LockWorkload {
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    /** An acquisition returns a second after its wait. Its cleanup shares that second. */
    private static final long ACQUIRE_GRACE_NANOS = SECOND + ClientProgram.GRACE_NANOS;

    /** What a program holds. */
    private record Held(
            String what, Duration ttl, BooleanSupplier isHeld, Consumer<Runnable> onLost, BooleanSupplier isTrue) {}

    private final ClientProgram program;
    private final ClientRun run;
    private final Lots random;

    LockWorkload(ClientProgram program) {
        this.program = program;
        this.run = program.run;
        this.random = program.random;
    }

    void start() {
        program.maybe("keep", this::keepLock);
        program.loop("lock", 2 * SECOND, this::lock);
        program.loop("rival", 4 * SECOND, this::lock);
        program.loop(
                "share",
                3 * SECOND,
                () -> random.oneOf(List.<Runnable>of(this::permit, this::read, this::write))
                        .run());
        program.loop(
                "lease",
                6 * SECOND,
                () -> random.oneOf(List.<Runnable>of(this::lease, this::lease, this::loseKey))
                        .run());
        program.loop("elect", 3 * SECOND, this::elect);
        program.maybe("register", this::register);
    }

    private Duration anyTtl() {
        return random.happens(0.6) ? DEFAULT_TTL : Duration.ofSeconds(random.between(1, 6));
    }

    /** Calls a recipe, which must return in time, and in calm times fail only because of other holders. */
    private <T> T acquire(Function<Duration, T> recipe) {
        Duration wait = Duration.ofSeconds(random.oneOf(List.of(0L, 1L, 4L, 12L)));
        long begunNanos = run.now();
        long begunOwnNanos = SimJvm.nanoTime();
        long pauses = program.host.pauses();
        try {
            return recipe.apply(wait);
        } catch (RaftClientException failure) {
            program.require(
                    ClientRule.PROGRESS,
                    !program.isCalm(begunNanos)
                            || List.of(ClientCodes.LOCK_HELD, ClientCodes.INTERRUPTED)
                                    .contains(failure.code()),
                    () -> "a lock cannot be acquired although the cluster works: " + failure.getMessage());
            throw failure;
        } finally {
            long limitNanos = (wait.isZero() ? 10 * SECOND : wait.toNanos())
                    + ACQUIRE_GRACE_NANOS
                    + ClockFaults.timerSlackNanos(run);
            program.require(
                    ClientRule.PROGRESS,
                    SimJvm.nanoTime() - begunOwnNanos <= limitNanos || program.host.pauses() != pauses,
                    () -> "a call does not end by its timeout: an acquisition that may wait " + wait);
        }
    }

    /** Begins to judge a holder, and returns the step that ends that before the release. */
    private Runnable observe(Held held) {
        AtomicBoolean isNotified = new AtomicBoolean();
        AtomicBoolean wasDenied = new AtomicBoolean();
        BooleanSupplier believes = () -> {
            boolean wasLost = wasDenied.get() || isNotified.get();
            boolean isHeld = held.isHeld.getAsBoolean();
            program.require(ClientRule.LOCKS, !(isHeld && wasLost), () -> "a lost lease comes back: " + held.what);
            wasDenied.compareAndSet(false, !isHeld);
            return isHeld;
        };
        HolderChecker.Claim claim = run.holders().claim(program, held.what, believes, held.isTrue);
        held.onLost.accept(() -> {
            isNotified.set(true);
            program.require(
                    ClientRule.PROGRESS,
                    !held.ttl.equals(DEFAULT_TTL)
                            || program.isClosed()
                            || !run.progress().mustKeepLeases(program.host),
                    () -> "a lease is lost although a majority works: " + held.what);
        });
        var _ = claim.ask();
        return () -> {
            boolean isHeld = claim.ask();
            run.count(ClientSituation.LEASE_EXPIRED_UNDER_A_HOLDER, !held.isTrue.getAsBoolean());
            long pauses = program.host.pauses();
            program.require(
                    ClientRule.LOCKS,
                    isHeld
                            || program.eventually(isNotified::get, 2 * SECOND + ClockFaults.timerSlackNanos(run))
                            || program.host.pauses() != pauses,
                    () -> "a holder is not notified of its loss: " + held.what);
            claim.drop();
        };
    }

    private void hold(Held held, Runnable last) {
        Runnable end = observe(held);
        try {
            program.work(random.between(0, random.happens(0.1) ? 20 * SECOND : SECOND));
            last.run();
        } finally {
            end.run();
        }
    }

    private Held held(StoreLedger store, Lock lock, Duration ttl) {
        run.holders().acquired(program, store, lock.name(), lock.token());
        Optional<String> key = Optional.of(HolderChecker.key(lock.name(), lock.token()));
        return new Held(
                key.get(),
                ttl,
                lock::isHeld,
                lock::onLost,
                () -> HolderChecker.first(store, lock.name(), store.index()).equals(key)
                        && HolderChecker.followsNoReader(store, lock.name(), lock.token()));
    }

    /** This lock keeps the shared lease alive, and with it any place that the client forgets. */
    private void keepLock() {
        StoreLedger store = program.anyStore();
        Lock lock = Lock.acquire(program.client(store), store.key("kept/" + program.name()), Duration.ofSeconds(10));
        program.keep(lock, observe(held(store, lock, DEFAULT_TTL)));
    }

    private void lock() {
        StoreLedger store = program.anyStore();
        String name = store.key(LOCKS + "exclusive");
        Duration ttl = anyTtl();
        try (Lock lock = acquire(wait -> Lock.acquire(program.client(store), name, wait, ttl))) {
            hold(held(store, lock, ttl), () -> writeFenced(store, lock));
        }
    }

    /** A paused holder cannot know that it has lost the lock, so its token must stop the write. */
    private void writeFenced(StoreLedger store, Lock lock) {
        if (random.happens(0.5)) {
            return;
        }
        String value = run.writes().next();
        String key = HolderChecker.key(lock.name(), lock.token());
        boolean isDone = run.writes()
                .attempt(
                        value,
                        () -> program.call(
                                "fenced write",
                                () -> lock.transaction()
                                        .set(store.data() + "fenced", value)
                                        .submit()))
                .isDone();
        run.count(ClientSituation.FENCED_WRITE_REFUSED, !isDone);
        if (!isDone) {
            run.writes().notDone(value);
        }
        program.require(
                ClientRule.LOCKS,
                isDone
                        ? store.valueAt(key, run.writes().acknowledged(value).index())
                                .isPresent()
                        : !store.has(key),
                () -> "the token does not decide a write: " + key);
    }

    private void write() {
        StoreLedger store = program.anyStore();
        try (Lock lock =
                acquire(wait -> ReadWriteLock.write(program.client(store), store.key(LOCKS + "shared"), wait))) {
            hold(held(store, lock, DEFAULT_TTL), () -> {});
        }
    }

    private void read() {
        StoreLedger store = program.anyStore();
        String name = store.key(LOCKS + "shared");
        holdPermit(store, name, wait -> ReadWriteLock.read(program.client(store), name, wait));
    }

    private void permit() {
        StoreLedger store = program.anyStore();
        String name = store.key(HolderChecker.SEMAPHORE);
        holdPermit(store, name, wait -> Semaphore.acquire(program.client(store), name, HolderChecker.PERMITS, wait));
    }

    private void holdPermit(StoreLedger store, String name, Function<Duration, Permit> recipe) {
        String thread = ClientWiring.process();
        long from = store.index();
        try (Permit permit = acquire(recipe)) {
            // The key of an earlier permit of this thread may still wait for its removal.
            BooleanSupplier hasKey = () -> store.current(name + HOLDERS).entrySet().stream()
                    .anyMatch(holder -> holder.getValue().equals(thread)
                            && holder.getKey().compareTo(HolderChecker.key(name + "/held-by", from)) > 0
                            && HolderChecker.followsNoWriter(store, name, holder.getKey()));
            hold(new Held(name, DEFAULT_TTL, permit::isHeld, permit::onLost, hasKey), () -> {});
        }
    }

    private void lease() {
        StoreLedger store = program.anyStore();
        RaftClient client = program.client(store);
        String key = store.key("leased/" + run.writes().next());
        try (Lease lease = client.lease(anyTtl())) {
            var _ = program.call("open a lease", lease::opened);
            var _ = program.call(
                    "set with a lease",
                    () -> client.transaction().set(key, "", lease).submit());
            hold(new Held(key, lease.ttl(), lease::isAlive, lease::onLost, () -> store.has(key)), () -> {
                long from = store.index();
                boolean hasTtl = program.call("ttl", () -> client.ttl(key)).isPresent();
                program.require(
                        ClientRule.DATA,
                        store.anyStateSince(from, at -> store.valueAt(key, at).isPresent() == hasTtl),
                        () -> "a result is not linearizable: ttl of " + key);
            });
        }
    }

    /** A holder learns at its next renewal that somebody has deleted its key. Other users of its lease keep that. */
    private void loseKey() {
        StoreLedger store = program.anyStore();
        RaftClient client = program.client(store);
        String name = store.key(LOCKS + program.name());
        try (Lock lock = acquire(wait -> Lock.acquire(client, name, wait))) {
            var _ = program.call("delete", () -> client.delete(HolderChecker.key(name, lock.token())));
            long deletedNanos = run.now();
            program.require(
                    ClientRule.LOCKS,
                    program.eventually(() -> !lock.isHeld(), 7 * SECOND) || !program.isCalm(deletedNanos),
                    () -> "a holder does not notice that its key is deleted: " + name);
        }
    }

    private void elect() {
        StoreLedger store = program.anyStore();
        String name = store.key(LOCKS + "election");
        String candidate = program.name() + "-" + run.writes().next();
        AtomicBoolean isRunning = new AtomicBoolean();
        Consumer<Long> begin = token -> {
            run.count("terms of elections");
            run.holders().acquired(program, store, name, token);
            program.require(
                    ClientRule.LOCKS,
                    !isRunning.getAndSet(true),
                    () -> "a candidate leads twice at a time: " + candidate);
        };
        LeaderElection.Task task = token -> {
            begin.accept(token);
            program.work(random.between(0, 10 * SECOND));
            isRunning.set(false);
        };
        RaftClient client = program.client(store);
        try (LeaderElection election = random.happens(0.5)
                ? new LeaderElection(client, name, candidate, task, anyTtl())
                : LeaderElection.withCallbacks(
                        client, name, candidate, begin::accept, () -> isRunning.set(false), anyTtl())) {
            BooleanSupplier isFirst =
                    () -> store.current(name + "/0").values().stream().limit(1).anyMatch(candidate::equals);
            HolderChecker.Claim claim = run.holders().claim(program, candidate, election::isLeading, isFirst);
            program.work(random.between(0, 20 * SECOND));
            long askedNanos = run.now();
            program.require(
                    ClientRule.PROGRESS,
                    program.eventually(() -> claim.ask() || !isFirst.getAsBoolean(), 2 * SECOND)
                            || !program.isCalm(askedNanos),
                    () -> "the first candidate does not lead: " + candidate);
            claim.drop();
        }
    }

    private void register() {
        StoreLedger store = program.anyStore();
        String key = store.key("services/" + program.name());
        AtomicReference<String> latest = new AtomicReference<>("0");
        Registration registration =
                Registration.withValue(program.client(store), store.key("services"), program.name(), "0", anyTtl());
        HolderChecker.Claim claim = run.holders().claim(program, key, registration::isRegistered, () -> store.has(key));
        BooleanSupplier isPublished = () ->
                store.valueAt(key, store.index()).equals(Optional.of(latest.get())) && registration.isRegistered();
        Runnable requirePublished = () -> program.require(
                ClientRule.LOCKS,
                program.eventually(isPublished, 20 * SECOND),
                () -> "a registration does not have its last value: " + key + " " + latest.get());
        program.keep(registration, () -> {
            requirePublished.run();
            if (random.happens(0.2)) {
                claim.drop();
                var _ = program.call("delete", () -> program.client(store).delete(key));
                requirePublished.run();
                run.count(ClientSituation.DELETED_REGISTRATION_CAME_BACK, true);
            }
        });
        program.loop("update", 10 * SECOND, () -> {
            latest.set(run.writes().next());
            update(registration, latest.get());
        });
    }

    /** A value that a proxy refuses is dropped. After any other failure, it must arrive by itself. */
    private static void update(Registration registration, String value) {
        try {
            registration.update(value);
        } catch (RaftClientException.Refused refusal) {
            if (!refusal.code().equals(ClientCodes.NO_NODE)) {
                throw refusal;
            }
            update(registration, value);
        }
    }
}
