package io.raftlite.sim;

import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.DurableState;
import io.raftlite.replica.SnapshotFetcher;
import java.io.ByteArrayInputStream;
import java.util.Optional;

/**
 * Downloads (pulls) snapshots for one process: copies them part by part, in simulated time, from the peer's storage to
 * its own. A pull fails if the link is cut, or if the peer ends or no longer has the snapshot.
 */
final class SimSnapshotFetcher implements SnapshotFetcher {
    private static final long MAX_PARTS = 6;

    private final Simulation world;
    private final SimServer server;
    private final Lots random;
    private long pulls;
    private Optional<Ready.Fetch> current = Optional.empty();

    /** The copy of the peer's database, if the snapshot refers to that. */
    private Optional<DatabaseProcess.Export> export = Optional.empty();

    SimSnapshotFetcher(Simulation world, SimServer server, Lots random) {
        this.world = world;
        this.server = server;
        this.random = random;
    }

    boolean isPulling() {
        return current.isPresent();
    }

    @Override
    public void fetch(Ready.Fetch fetch) {
        stop();
        current = Optional.of(fetch);
        pull(pulls, fetch, random.between(1, MAX_PARTS));
    }

    private void pull(long mine, Ready.Fetch fetch, long parts) {
        long min = world.faults().minDelay().toNanos();
        long max = world.faults().maxDelay().toNanos();
        long extra = world.limits().pullDelay().toNanos();
        world.eventQueue().in(extra + random.between(2 * min, 2 * max), () -> {
            if (pulls != mine) {
                return;
            }
            Optional<byte[]> content = content(fetch);
            if (content.isEmpty() || (isReference(content.get()) && !pullDatabase(fetch, parts == 1))) {
                fail(fetch);
            } else if (parts > 1) {
                pull(mine, fetch, parts - 1);
            } else {
                store(mine, fetch, content.get());
            }
        });
    }

    private Optional<byte[]> content(Ready.Fetch fetch) {
        boolean cut = world.network().isCut(fetch.from(), server.id())
                || world.network().isCut(server.id(), fetch.from());
        SimServer peer = world.reached(fetch.from());
        return cut || !peer.isRunning()
                ? Optional.empty()
                : peer.storage().snapshots().pull(fetch.snapshot());
    }

    private static boolean isReference(byte[] content) {
        return MachineCalls.call("a snapshot", () -> DurableState.isReference(new ByteArrayInputStream(content)));
    }

    /**
     * Downloads one part of a peer's database, and returns false if that fails. The peer's export begins with the first
     * part, and copies the files at a random part.
     */
    private boolean pullDatabase(Ready.Fetch fetch, boolean isLastPart) {
        long snapshot = fetch.snapshot().index();
        if (export.isEmpty() && server.database().isPresent()) {
            export = world.reached(fetch.from()).database().flatMap(peer -> peer.export(snapshot));
        }
        if (export.isEmpty() || !(isLastPart || random.happens(0.3))) {
            return export.isPresent();
        }
        Optional<SimDatabase.State> state = export.get().finish();
        if (isLastPart && state.isPresent()) {
            server.storage().database().receive(snapshot, state.get());
            closeExport();
        }
        return state.isPresent();
    }

    private void closeExport() {
        export.ifPresent(DatabaseProcess.Export::close);
        export = Optional.empty();
    }

    private void store(long mine, Ready.Fetch fetch, byte[] content) {
        SnapshotMeta snapshot = fetch.snapshot();
        server.storage().receive(snapshot, content, failure -> {
            if (pulls != mine) {
                return;
            }
            if (failure == null) {
                current = Optional.empty();
                server.perform(
                        process -> process.snapshotReceived(fetch.from(), fetch.session(), snapshot),
                        () -> server.id() + " has pulled the snapshot of " + snapshot.last() + " from " + fetch.from(),
                        9);
            } else {
                fail(fetch);
            }
        });
    }

    private void fail(Ready.Fetch fetch) {
        stop();
        server.perform(
                process -> process.fetchFailed(fetch.from(), fetch.session()),
                () -> server.id() + " could not pull the snapshot of "
                        + fetch.snapshot().last() + " from " + fetch.from(),
                10);
    }

    /** Breaks the connection of the current pull, if there is one. */
    void cut() {
        current.ifPresent(this::fail);
    }

    /** Ends the current pull, because its process ended. */
    void stop() {
        pulls++;
        closeExport();
        current = Optional.empty();
    }
}
