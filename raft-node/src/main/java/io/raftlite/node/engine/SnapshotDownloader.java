package io.raftlite.node.engine;

import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import io.raftlite.http.SnapshotPuller;
import io.raftlite.node.storage.DiskBudget;
import io.raftlite.replica.Replica;
import io.raftlite.replica.SnapshotFetcher;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads the snapshots that the protocol requests from other nodes into this node's storage. A new offer of the same snapshot,
 * as after an election during an outage, continues with the bytes that have arrived.
 */
public final class SnapshotDownloader implements SnapshotFetcher {
    private static final Logger logger = LoggerFactory.getLogger(SnapshotDownloader.class);

    private final String name;
    private final Supplier<SnapshotPuller> puller;
    private final SnapshotStore store;
    private final DiskBudget disk;
    private final Function<NodeId, Optional<URI>> addresses;
    private final Consumer<Consumer<Replica>> loop;
    private final LongSupplier commitIndex;
    private final AtomicReference<@Nullable Pull> pull = new AtomicReference<>();

    /**
     * @param addresses returns the address of a member, or of a leader that has announced it
     * @param loop runs a call on the replica's thread
     * @param commitIndex returns the replica's commit index, on any thread
     */
    public SnapshotDownloader(
            String name,
            Supplier<SnapshotPuller> puller,
            SnapshotStore store,
            DiskBudget disk,
            Function<NodeId, Optional<URI>> addresses,
            Consumer<Consumer<Replica>> loop,
            LongSupplier commitIndex) {
        this.name = name;
        this.puller = puller;
        this.store = store;
        this.disk = disk;
        this.addresses = addresses;
        this.loop = loop;
        this.commitIndex = commitIndex;
    }

    @Override
    public void fetch(Ready.Fetch fetch) {
        Optional<URI> address = address(fetch);
        if (address.isEmpty()) {
            failed(fetch, "its address is not known");
            return;
        }
        SnapshotMeta snapshot = fetch.snapshot();
        Pull former = pull.get();
        SnapshotStore.Incoming incoming;
        try {
            incoming = former != null && former.fetch.snapshot().equals(snapshot) && former.takeSink()
                    ? former.incoming
                    : new ReservedDownload(store.incoming(snapshot), disk);
        } catch (IOException full) {
            failed(fetch, String.valueOf(full.getMessage()));
            return;
        }
        Pull begun = new Pull(fetch, incoming);
        pull.set(begun);
        puller.get()
                .pull(
                        new SnapshotPuller.Target(fetch.from(), address.get(), fetch.session(), snapshot.last()),
                        incoming,
                        begun);
    }

    /** Returns the progress of the current download, if any. Thread-safe. */
    public Optional<SnapshotReport.Receiving> receiving() {
        return Optional.ofNullable(pull.get()).map(begun -> begun.progress);
    }

    /** One download of a snapshot, with its progress. */
    private final class Pull implements SnapshotPuller.Listener {
        private final Ready.Fetch fetch;
        private final SnapshotStore.Incoming incoming;
        private final AtomicBoolean hasSink = new AtomicBoolean(true);
        private volatile SnapshotReport.Receiving progress;

        private Pull(Ready.Fetch fetch, SnapshotStore.Incoming incoming) {
            this.fetch = fetch;
            this.incoming = incoming;
            this.progress =
                    new SnapshotReport.Receiving(fetch.from(), fetch.snapshot().last(), 0, 0);
        }

        @Override
        public void progress(long receivedBytes, long totalBytes) {
            progress =
                    new SnapshotReport.Receiving(fetch.from(), fetch.snapshot().last(), receivedBytes, totalBytes);
        }

        /** Returns true to one caller only: the end of this download, or the download that continues it. */
        private boolean takeSink() {
            return hasSink.getAndSet(false);
        }

        /** Another leader may have brought this node up to date with entries. */
        @Override
        public boolean isNeeded() {
            return commitIndex.getAsLong() < fetch.snapshot().index();
        }

        @Override
        public void done() {
            if (!takeSink()) {
                return;
            }
            try {
                incoming.finish();
                loop.accept(replica -> replica.snapshotReceived(fetch.from(), fetch.session(), fetch.snapshot()));
            } catch (IOException bad) {
                SnapshotDownloader.this.failed(fetch, String.valueOf(bad.getMessage()));
            } catch (Throwable unexpected) {
                abandon(unexpected.toString());
                throw unexpected;
            }
            pull.compareAndSet(this, null);
        }

        @Override
        public void failed(String reason) {
            if (takeSink()) {
                abandon(reason);
            }
        }

        private void abandon(String reason) {
            // A newer download may have replaced this one already, and must stay.
            pull.compareAndSet(this, null);
            try {
                // An incomplete snapshot must not use disk space when nobody continues it.
                incoming.abandon();
            } catch (Exception failure) {
                logger.warn("{} [SNAPSHOT] could not remove an incomplete snapshot", name, failure);
            }
            SnapshotDownloader.this.failed(fetch, reason);
        }
    }

    /** The address in the snapshot's configuration is the last resort: the sender may have moved since it took the snapshot. */
    private Optional<URI> address(Ready.Fetch fetch) {
        Optional<URI> known = addresses.apply(fetch.from());
        return known.isPresent()
                ? known
                : fetch.snapshot().configuration().member(fetch.from()).map(member -> URI.create(member.address()));
    }

    private void failed(Ready.Fetch fetch, String reason) {
        logger.warn(
                "{} [SNAPSHOT] could not fetch {} from {}: {}",
                name,
                fetch.snapshot().last(),
                fetch.from(),
                reason);
        loop.accept(replica -> replica.fetchFailed(fetch.from(), fetch.session()));
    }
}
