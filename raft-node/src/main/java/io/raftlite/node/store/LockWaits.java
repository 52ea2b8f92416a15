package io.raftlite.node.store;

import io.raftlite.node.kv.ChangeListener;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.Reply;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.QueueQuery;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for a lock at this node. The thread that applies a release also finds the next holder, and responds to it.
 *
 * <p>A wait begins with a query, so it misses no command: that runs on the state machine's thread too. It then follows two keys, its own
 * and the one before it. When either is deleted, the query is repeated after that command. This is no replicated state. Thread-safe.
 */
final class LockWaits implements ChangeListener {
    /** The first byte of a query that begins a wait, with which no other query of the store begins. */
    private static final byte CODE = 12;

    private static final class Wait {
        private final long id;
        private final ByteBuffer query;
        private final String key;
        private final CompletableFuture<Reply> decided;

        /** The keys under which it is in {@link #following}. */
        private List<String> followed = List.of();

        private Wait(long id, QueueQuery rank, CompletableFuture<Reply> decided) {
            this.id = id;
            this.query = Query.queue(rank);
            this.key = rank.key();
            this.decided = decided;
        }
    }

    private final ChangeListener next;

    // Changed only under the lock of this object.
    private final Map<String, List<Wait>> following = new ConcurrentHashMap<>();
    private final Map<Long, Wait> open = new HashMap<>();
    private long lastId;
    private boolean isStopped;

    /** The waits whose keys the current command has deleted; only for the state machine's thread. */
    private final List<Wait> due = new ArrayList<>();

    /** @param next gets all changes too */
    LockWaits(ChangeListener next) {
        this.next = next;
    }

    /**
     * Returns the query that begins a wait. Its result is that of {@link Query#queue}.
     *
     * @param decided gets the result once a later command has made the waiter first, or removed it. The caller must end the wait
     *     in any other case, by completing or canceling this future
     */
    ByteBuffer open(QueueQuery rank, CompletableFuture<Reply> decided) {
        Wait wait;
        boolean isLate;
        synchronized (this) {
            wait = new Wait(++lastId, rank, decided);
            open.put(wait.id, wait);
            isLate = isStopped;
        }
        var _ = decided.whenComplete((reply, canceled) -> close(wait));
        if (isLate) {
            decided.cancel(false);
        }
        return ByteBuffer.allocate(1 + Long.BYTES + wait.query.remaining())
                .put(CODE)
                .putLong(wait.id)
                .put(wait.query.duplicate())
                .flip();
    }

    private synchronized void close(Wait wait) {
        open.remove(wait.id);
        follow(wait, List.of());
    }

    private void follow(Wait wait, List<String> keys) {
        for (String key : wait.followed) {
            following.computeIfPresent(key, (_, waits) -> waits.remove(wait) && waits.isEmpty() ? null : waits);
        }
        for (String key : keys) {
            following.computeIfAbsent(key, _ -> new ArrayList<>(2)).add(wait);
        }
        wait.followed = keys;
    }

    static boolean isQuery(ByteBuffer query) {
        return query.get(query.position()) == CODE;
    }

    /** Executes a query from {@link #open}, also if its wait has ended meanwhile. */
    ByteBuffer begin(ByteBuffer query, KeyValueMachine store) {
        long id = query.getLong(query.position() + 1);
        ByteBuffer result = store.query(query.position(query.position() + 1 + Long.BYTES));
        followBehind(id, Reply.decode(result));
        return result;
    }

    private synchronized void followBehind(long id, Reply rank) {
        Wait wait = open.get(id);
        if (wait != null && rank.version() > 0) {
            follow(wait, List.of(wait.key, rank.text()));
        }
    }

    /** Ends the waits that the last command has decided. */
    void recheck(KeyValueMachine store) {
        while (!due.isEmpty()) {
            Wait wait = due.removeLast();
            Reply rank = Reply.decode(store.query(wait.query.duplicate()));
            if (rank.version() == 0) {
                wait.decided.complete(rank);
            } else {
                followBehind(wait.id, rank);
            }
        }
    }

    /** Ends all waits and later ones, because the node stops. */
    void cancelAll() {
        List<Wait> all;
        synchronized (this) {
            isStopped = true;
            all = List.copyOf(open.values());
        }
        all.forEach(wait -> wait.decided.cancel(false));
    }

    @Override
    public void changed(long index, String key, @Nullable Content value) {
        next.changed(index, key, value);
        if (value == null && following.containsKey(key)) {
            synchronized (this) {
                due.addAll(following.getOrDefault(key, List.of()));
            }
        }
    }

    @Override
    public void set(long index, ByteBuffer command, int keyAt, int equalsAt) {
        next.set(index, command, keyAt, equalsAt);
    }

    @Override
    public boolean wantsMore() {
        return next.wantsMore();
    }

    @Override
    public void skipped(String prefix) {
        next.skipped(prefix);
        recheckAll();
    }

    @Override
    public void replaced(long index) {
        next.replaced(index);
        recheckAll();
    }

    /** A wait whose first query has not run is left out, because this state may be older than its waiter. */
    private synchronized void recheckAll() {
        due.clear();
        open.values().stream().filter(wait -> !wait.followed.isEmpty()).forEach(due::add);
    }
}
