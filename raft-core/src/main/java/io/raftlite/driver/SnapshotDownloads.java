package io.raftlite.driver;

import io.raftlite.Ready;
import io.raftlite.replica.SnapshotFetcher;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the snapshots that a replica needs from the transport into the storage, one at a time. Thread-safe. */
final class SnapshotDownloads implements SnapshotFetcher {

    private static final Logger logger = LoggerFactory.getLogger(SnapshotDownloads.class);

    private final String name;
    private final MemberTransport transport;
    private final MemberStorage storage;
    private final ReplicaLoop loop;
    private final Executor serial;

    /** Any other download ends with its next bytes. */
    private volatile Ready.@Nullable Fetch wanted;

    SnapshotDownloads(
            String name, MemberTransport transport, MemberStorage storage, ReplicaLoop loop, Executor serial) {
        this.name = name;
        this.transport = transport;
        this.storage = storage;
        this.loop = loop;
        this.serial = serial;
    }

    @Override
    public void fetch(Ready.Fetch fetch) {
        wanted = fetch;
        serial.execute(() -> download(fetch));
    }

    void cancel() {
        wanted = null;
    }

    private void download(Ready.Fetch fetch) {
        try {
            requireWanted(fetch);
            storage.receive(fetch.snapshot(), out -> {
                transport.download(fetch, whileWanted(fetch, out));
                requireWanted(fetch);
            });
            loop.call(replica -> replica.snapshotReceived(fetch.from(), fetch.session(), fetch.snapshot()));
        } catch (Exception failure) {
            logger.warn(
                    "{} [SNAPSHOT] could not fetch {} from {}: {}",
                    name,
                    fetch.snapshot().last(),
                    fetch.from(),
                    failure.toString());
            loop.call(replica -> replica.fetchFailed(fetch.from(), fetch.session()));
        }
    }

    private OutputStream whileWanted(Ready.Fetch fetch, OutputStream out) {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one});
            }

            @Override
            public void write(byte[] bytes, int offset, int count) throws IOException {
                requireWanted(fetch);
                out.write(bytes, offset, count);
            }
        };
    }

    private void requireWanted(Ready.Fetch fetch) throws IOException {
        if (!fetch.equals(wanted)) {
            throw new IOException("it is no longer needed");
        }
    }
}
