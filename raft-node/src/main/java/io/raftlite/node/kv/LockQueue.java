package io.raftlite.node.kv;

import io.raftlite.protocol.Content;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.StoreTransaction;
import java.nio.ByteBuffer;
import java.util.Iterator;

/** Reads the waiters of one lock from the store, for a {@link Query#queue}. */
final class LockQueue {
    /** The most keys that one query counts or reads. */
    private static final int MAX_AHEAD = 1_000;

    private static final int MAX_READ_WAITERS = 16;
    private static final int MAX_OWN_TOKENS = 100;
    private static final Reply GONE = new Reply(Reply.Outcome.NOT_FOUND, "", 0);

    private final Keyspace keys;
    private final QueueQuery query;
    private final String prefix;

    /** The key that the token has in the queue. */
    private final String key;

    private LockQueue(QueueQuery query, Keyspace keys) {
        this.keys = keys;
        this.query = query;
        this.prefix = query.name() + "/";
        this.key = query.key();
    }

    static ByteBuffer answer(QueueQuery query, Keyspace keys) {
        LockQueue queue = new LockQueue(query, keys);
        return switch (query.question()) {
            case WAITERS_AHEAD -> queue.rank().encode();
            case WRITERS_AHEAD -> queue.rankOfReader().encode();
            case OWN_TOKENS -> QueueQuery.result(queue.ownTokens());
        };
    }

    private Reply rank() {
        if (!keys.isWaiter(key, prefix)) {
            return GONE;
        }
        if (query.lease() != 0 && keys.lease(key) != query.lease()) {
            return new Reply(Reply.Outcome.NOT_EQUAL, "", 0);
        }
        return keys.waiterBefore(key, prefix)
                .map(before -> new Reply(Reply.Outcome.OK, before, waitersAhead()))
                .orElseGet(() -> new Reply(Reply.Outcome.OK, "", 0));
    }

    /** Reads the first few waiters, and lets the tree count the rest. Only in a long queue are other keys between them counted too. */
    private long waitersAhead() {
        Iterator<byte[]> queue = fromFront();
        byte[] own = PackedItem.probe(key);
        byte[] item = queue.next();
        long ahead = 0;
        for (; ahead < MAX_READ_WAITERS && KeyOrder.compare(item, own) < 0; item = queue.next()) {
            ahead += isWaiter(item) ? 1 : 0;
        }
        return Math.min(MAX_AHEAD, ahead + keys.count(item, own));
    }

    private Iterator<byte[]> fromFront() {
        return keys.from(PackedItem.probe(StoreTransaction.appendedKey(prefix, 0)));
    }

    private boolean isWaiter(byte[] item) {
        return PackedItem.isOfLease(item) && StoreTransaction.isAppended(PackedItem.key(item), prefix);
    }

    private Reply rankOfReader() {
        String holders = query.name() + QueueQuery.HELD_BY + "/";
        return keys.isWaiter(StoreTransaction.appendedKey(holders, query.token()), holders)
                ? new Reply(Reply.Outcome.OK, "", mayFollowWriter() ? 1 : 0)
                : GONE;
    }

    /** A queue that is too long to read counts as a writer. The reader then joins it, which is always safe. */
    private boolean mayFollowWriter() {
        byte[] own = PackedItem.probe(key);
        // The reader's key among the holders comes after the whole queue, so the iterator does not end.
        Iterator<byte[]> queue = fromFront();
        for (int read = 0; read < MAX_AHEAD; read++) {
            byte[] item = queue.next();
            if (KeyOrder.compare(item, own) >= 0) {
                return false;
            }
            if (isWaiter(item) && !isShared(PackedItem.content(item))) {
                return true;
            }
        }
        return true;
    }

    private static boolean isShared(Content text) {
        return !text.isBinary() && text.text().endsWith(QueueQuery.SHARED);
    }

    private long[] ownTokens() {
        Content text = Content.of(query.text());
        return keys.leases()
                .keysBelow(query.lease(), prefix)
                .filter(other -> other.compareTo(key) > 0 && isAppendedWith(other, text))
                .limit(MAX_OWN_TOKENS)
                .mapToLong(keys::version)
                .toArray();
    }

    /** The version of a key that was appended, and never changed, is its token. */
    private boolean isAppendedWith(String other, Content text) {
        Value found = keys.get(other);
        return found != null
                && other.equals(StoreTransaction.appendedKey(prefix, found.version()))
                && found.content().equals(text);
    }
}
