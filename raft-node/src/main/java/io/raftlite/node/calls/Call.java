package io.raftlite.node.calls;

import io.raftlite.ConfigurationChange;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import io.raftlite.replica.Replica;
import io.raftlite.replica.Sender;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** A request to the cluster through one of its nodes. All but a {@link Read} need the leader. */
public sealed interface Call {
    /** Executes the call at a replica, on its thread. */
    void execute(Replica replica, CompletableFuture<Applied> result);

    /** Returns whether it may be sent again when its outcome is unknown. */
    default boolean isRepeatable() {
        return false;
    }

    /** Returns its approximate size. */
    default int sizeBytes() {
        return 64;
    }

    /**
     * Submits a command.
     *
     * @param owner the client that owns its idempotency key, or 0 if all clients share the key
     */
    record Submit(ByteBuffer command, Origin origin, long owner) implements Call {
        public Submit(ByteBuffer command, Origin origin) {
            this(command, origin, SessionOwners.ANYBODY);
        }

        /** Returns whether its idempotency key belongs to a client. */
        public boolean isOwned() {
            return owner != SessionOwners.ANYBODY;
        }

        /** {@inheritDoc} The future should be a {@link ResultRelay}, because the result may be large. */
        @Override
        public void execute(Replica replica, CompletableFuture<Applied> result) {
            if (!isOwned() || !(origin instanceof Origin.Keyed key)) {
                replica.submit(command, origin, result);
                return;
            }
            // The program that embeds the node is exempt from the quota of a client.
            long client = owner == SessionOwners.PROGRAM ? SessionOwners.ANYBODY : owner;
            // An earlier command with the same key counts too: a leader of release 1.0 or 1.1 may have logged it
            // without an owner.
            replica.submit(command, new Sender(key.ownedBy(owner), key, client), result);
        }

        @Override
        public boolean isRepeatable() {
            return !(origin instanceof Origin.Anonymous);
        }

        @Override
        public int sizeBytes() {
            return 64 + command.remaining();
        }
    }

    /** Opens a session. It may be retried, because an unused session does no harm. */
    record Register(long owner) implements Call {
        /** Returns whether a client with a token opens it. */
        public boolean isOfClient() {
            return owner != SessionOwners.ANYBODY && owner != SessionOwners.PROGRAM;
        }

        @Override
        public void execute(Replica replica, CompletableFuture<Applied> result) {
            replica.register(owner, result);
        }

        @Override
        public boolean isRepeatable() {
            return true;
        }
    }

    /** Changes the members. */
    record Change(ConfigurationChange change) implements Call {
        @Override
        public void execute(Replica replica, CompletableFuture<Applied> result) {
            replica.change(change, result);
        }
    }

    /** Transfers leadership. */
    record Transfer(NodeId target) implements Call {
        @Override
        public void execute(Replica replica, CompletableFuture<Applied> result) {
            replica.transferLeadership(target, result);
        }
    }

    /** Makes the log continue above an index and a time. */
    record Jump(long index, long timeMillis) implements Call {
        public Jump {
            EntryId.requireInRange("index", index);
            EntryId.requireInRange("log time", timeMillis);
        }

        @Override
        public void execute(Replica replica, CompletableFuture<Applied> result) {
            replica.jump(index, timeMillis, result);
        }

        @Override
        public boolean isRepeatable() {
            return true;
        }
    }

    /** Raises the version of the group. */
    record Raise(int version) implements Call {
        @Override
        public void execute(Replica replica, CompletableFuture<Applied> result) {
            replica.raiseVersion(version, result);
        }

        @Override
        public boolean isRepeatable() {
            return true;
        }
    }

    /** Asks this node for the owner of a session. */
    record Owner(long session) implements Call {
        @Override
        public void execute(Replica replica, CompletableFuture<Applied> result) {
            replica.sessionOwner(session, result);
        }

        @Override
        public boolean isRepeatable() {
            return true;
        }
    }

    /** Queries the state machine of this node, after it has applied {@code minIndex}. */
    record Read(ByteBuffer query, Consistency consistency, long minIndex, boolean isRepeatable) implements Call {
        public Read(ByteBuffer query, Consistency consistency, long minIndex) {
            this(query, consistency, minIndex, true);
        }

        @Override
        public void execute(Replica replica, CompletableFuture<Applied> result) {
            replica.read(query, consistency, minIndex, new ResultRelay(result));
        }

        @Override
        public int sizeBytes() {
            return 64 + query.remaining();
        }
    }
}
