package io.raftlite.sim;

import io.raftlite.Ready;
import io.raftlite.node.storage.SnapshotFiles;
import io.raftlite.replica.SnapshotFetcher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Stands in for the HTTP download of a snapshot: copies the file from the directory of a peer to that of this group. It fails
 * if the peer cannot be reached, or no longer has the file.
 */
final class FileFetcher implements SnapshotFetcher {
    private final GroupProcess.GroupContext context;
    private final GroupProcess own;
    private long pulls;
    private ByteBuffer received;

    FileFetcher(GroupProcess.GroupContext context, GroupProcess own) {
        this.context = context;
        this.own = own;
    }

    @Override
    public void fetch(Ready.Fetch fetch) {
        long pull = ++pulls;
        Simulation group = context.group();
        long nanos = group.limits().pullDelay().toNanos()
                + 4 * group.faults().maxDelay().toNanos();
        context.jvm().enterIn(nanos, () -> {
            if (pull == pulls) {
                finish(fetch);
            }
        });
    }

    private void finish(Ready.Fetch fetch) {
        boolean isStored = download(fetch) && store(fetch);
        own.perform(
                replica -> {
                    if (isStored) {
                        replica.snapshotReceived(fetch.from(), fetch.session(), fetch.snapshot());
                    } else {
                        replica.fetchFailed(fetch.from(), fetch.session());
                    }
                },
                () -> context.server()
                        + (isStored ? " has pulled " : " could not pull ")
                        + fetch.snapshot().last(),
                9);
    }

    private boolean download(Ready.Fetch fetch) {
        SimNetwork network = context.group().network();
        received = null;
        if (!context.host().areDownloadsCut()
                && !network.isCut(fetch.from(), context.host().id())
                && !network.isCut(context.host().id(), fetch.from())) {
            context.world()
                    .process(context.group(), fetch.from())
                    .ifPresent(peer -> peer.context().jvm().run(() -> read(peer, fetch)));
        }
        return received != null;
    }

    private void read(GroupProcess peer, Ready.Fetch fetch) {
        try {
            Optional<SnapshotFiles.Outgoing> found =
                    peer.snapshots().outgoing(fetch.snapshot().last());
            if (found.isPresent()) {
                ByteBuffer bytes = ByteBuffer.allocate((int) found.get().sizeBytes());
                found.get().read(0, bytes);
                found.get().close();
                received = bytes.flip();
            }
        } catch (IOException failure) {
            peer.context().host().note(() -> "cannot send a snapshot: " + failure);
        }
    }

    private boolean store(Ready.Fetch fetch) {
        try {
            SnapshotFiles.Incoming incoming = own.snapshots().incoming(fetch.snapshot());
            incoming.write(received);
            incoming.finish();
            return true;
        } catch (IOException failure) {
            return false;
        }
    }
}
