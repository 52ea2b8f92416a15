package io.raftlite.client.isolation;

import static io.raftlite.client.isolation.Clusters.bytes;
import static io.raftlite.client.isolation.Clusters.unique;
import static io.raftlite.client.isolation.Waits.NEVER;
import static io.raftlite.client.isolation.Waits.await;
import static io.raftlite.client.isolation.Waits.retry;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tries one row at one outcome, with a client of its own behind a proxy.
 *
 * <p>The proxy is paused while the callbacks are attached, so that no future is complete before. Three callbacks of the row then
 * block at the same time: whichever the client runs first, the others must not wait for it. After a success they end with a checked exception, which must stop nothing either.
 */
final class Trial implements AutoCloseable {
    private static final Duration SHORT = Duration.ofSeconds(2);

    private final Clusters clusters;
    private final PausingProxy proxy;
    private final RaftClient client;
    private final RaftClient store;
    private final RaftClient counter;
    private final Program program;
    private final Row row;
    private final Outcome outcome;
    private final boolean isClosing;
    private final List<Callback> blocked = new ArrayList<>();

    Trial(Clusters clusters, Row row, Outcome outcome) throws IOException {
        this.clusters = clusters;
        this.row = row;
        this.outcome = outcome;
        isClosing = outcome == Outcome.CLOSE || outcome == Outcome.GROUP_CLOSE;
        boolean hasGroups = row.needsCounter || outcome == Outcome.GROUP_CLOSE;
        proxy = new PausingProxy(hasGroups ? clusters.groups : clusters.store);
        Duration timeout = outcome == Outcome.TIMEOUT ? SHORT : NEVER;
        Program.Listeners listeners = new Program.Listeners();
        RaftClient.Builder builder =
                Clusters.client(proxy.url()).timeout(timeout).attemptTimeout(timeout);
        client = listeners
                .addTo(builder, row.method.startsWith("Builder.executor"))
                .build();
        store = hasGroups ? client.group("store") : client;
        counter = row.needsCounter ? client.group("counter") : store;
        program =
                new Program(store, counter, isClosing ? NEVER : SHORT, listeners, () -> proxy.redirect(clusters.spare));
    }

    /** Returns which failures a busy machine causes: a trial of a close has neither a short timeout nor a short TTL. */
    static Predicate<RaftClientException> expectedAt(Outcome outcome) {
        return switch (outcome) {
            case TIMEOUT, SUCCESS -> Trial::isLate;
            case CLOSE, GROUP_CLOSE -> failure -> false;
        };
    }

    /** A short TTL explains a timeout too: it limits the renewal that follows a late opening. */
    private static boolean isLate(RaftClientException failure) {
        return Waits.isTimeout(failure) || Waits.isExpiredLease(failure);
    }

    /** Returns false if a callback was attached too late to block the client. */
    boolean run() throws Exception {
        await("the first write", store.set(unique(), "v"));
        List<Consumer<Callback>> calls = Stream.generate(() -> row.prepare.apply(program))
                .limit(row.isOnce ? 1 : 3)
                .toList();
        proxy.pause();
        for (Consumer<Callback> call : calls) {
            Callback callback = new Callback();
            blocked.add(callback);
            call.accept(callback);
        }
        // A listener of the builder could block any of those calls in place of the row's own.
        if (!row.method.startsWith("Builder.")) {
            beginOtherCalls();
        }

        CompletableFuture<?> caused = Waits.start(this::causeOutcome);
        if (outcome == Outcome.GROUP_CLOSE) {
            // The parent keeps its connections, so a request that was sent may still end with its response.
            var _ = caused.thenRun(proxy::resume);
            blocked.forEach(callback -> callback.onEntry(proxy::resume));
        }
        for (Callback callback : blocked) {
            if (!callback.awaitEntry("callback " + (blocked.indexOf(callback) + 1) + " of " + blocked.size())) {
                return false;
            }
            if (outcome == Outcome.SUCCESS) {
                assertThat(callback.failure()).isEmpty();
            }
        }

        program.awaitOthers();
        proxy.resume();
        CompletableFuture<?> otherClient = Waits.start(() -> assertContinues(clusters.other));
        if (!isClosing) {
            retry("a later call of the same kind", expectedAt(outcome), this::callAgain);
            assertContinues(store);
        } else if (outcome == Outcome.GROUP_CLOSE) {
            assertContinues(client.group("store"));
        }
        await("another client", otherClient);
        if (outcome == Outcome.SUCCESS) {
            blocked.forEach(Callback::fail);
            retry("a call of the same kind after an exception", expectedAt(outcome), this::callAgain);
            assertContinues(store);
        }
        blocked.forEach(Callback::close);
        await("the return of close()", caused);
        return true;
    }

    private void beginOtherCalls() {
        program.mustEnd("set", store.set(unique(), "v"));
        program.mustEnd("get", store.get(unique()));
        program.mustEnd(
                "a transaction",
                store.transaction().get(unique()).delete(unique()).submit());
        Lease lease = store.lease(NEVER);
        program.mustEnd("Lease.opened", lease.opened());
        program.mustEnd(
                "Place.first",
                store.takePlace(unique(), "me", lease, program.timeout).first());
        if (row.needsCounter) {
            program.mustEnd("awaitState", counter.awaitState(bytes(0), answer -> true, program.timeout));
        }
    }

    /** Runs on a thread of its own, because a close may run the callbacks of the futures that it fails. */
    private void causeOutcome() {
        switch (outcome) {
            case SUCCESS -> proxy.resume();
            case TIMEOUT -> {}
            case CLOSE -> client.close();
            case GROUP_CLOSE -> {
                if (row.needsCounter) {
                    Waits.daemon(store::close).start();
                }
                counter.close();
            }
        }
    }

    private boolean callAgain() {
        if (row.isOnce) {
            return true;
        }
        Callback later = Callback.observer();
        row.prepare.apply(program).accept(later);
        later.awaitEntry("a later callback of the same kind");
        if (later.failure().orElse(null) instanceof RaftClientException failure) {
            throw failure;
        }
        assertThat(later.failure()).isEmpty();
        return true;
    }

    private static void assertContinues(RaftClient client) throws Exception {
        Predicate<RaftClientException> isShortTimeout =
                failure -> client.timeout().equals(SHORT) && Waits.isTimeout(failure);
        retry("later calls", isShortTimeout, () -> {
            String key = unique();
            await("a later set", client.set(key, "v"));
            await(
                    "a later transaction",
                    client.transaction().get(key).set(key, "w").submit());
            return await("a later get", client.get(key)).isPresent();
        });
        retry("a renewal", Trial::isLate, () -> renews(client, SHORT));
    }

    /** Waits for the next renewal of a shared lease: only a renewal ends one user for a missing key, and leaves the other alive. */
    static boolean renews(RaftClient client, Duration ttl) {
        try (Lease kept = client.sharedLease(ttl);
                Lease probe = client.sharedLease(ttl)) {
            await("a later lease", probe.opened());
            Callback lost = Callback.observer();
            probe.onLost(lost);
            probe.requireKey(unique());
            lost.awaitEntry("a renewal");
            return kept.isAlive();
        }
    }

    @Override
    public void close() throws IOException {
        blocked.forEach(Callback::close);
        client.close();
        proxy.close();
    }
}
