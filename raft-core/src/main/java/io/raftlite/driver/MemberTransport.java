package io.raftlite.driver;

import io.raftlite.Ready;
import io.raftlite.Status;
import io.raftlite.Transport;
import io.raftlite.bootstrap.DiskProbe;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/**
 * A transport that starts and ends with its member, and follows its configuration. {@code HttpMemberTransport} of the artifact
 * {@code raft-transport-http} is one. A simpler transport needs only {@link ReplicaDriver.Builder#transport(Transport,
 * ReplicaDriver.SnapshotOpener)}.
 */
public interface MemberTransport extends Transport, Closeable {

    /** Starts the transport of a member. */
    @FunctionalInterface
    interface Opener {

        /** Returns the transport. The member has not started yet: it takes messages, which wait, and knows its {@link ReplicaDriver#config}. */
        MemberTransport open(ReplicaDriver member) throws IOException;
    }

    /** Writes what the peer's {@link ReplicaDriver#openSnapshot} returns. Blocks, but must fail if the peer stays silent. */
    void download(Ready.Fetch fetch, OutputStream to) throws IOException;

    /** Receives the member's status before the first message, and after each step. Must not block. */
    default void follow(Status status) {}

    @Override
    default void close() throws IOException {}

    /**
     * For this library only: returns what asks the members whether they were recovered.
     *
     * @hidden
     */
    default Optional<DiskProbe> diskProbe() {
        return Optional.empty();
    }
}
