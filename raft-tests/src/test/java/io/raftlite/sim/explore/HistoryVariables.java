package io.raftlite.sim.explore;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import java.util.ArrayList;
import java.util.List;

/**
 * What an execution has done so far, and later steps must not contradict: the committed entries, the leader of each
 * term, and the results of requests.
 *
 * <p>It is part of the state: two equal clusters with different histories are different states.
 */
final class HistoryVariables {
    private static final int MAX_TERMS = 16;
    private static final int MAX_REQUESTS = 64;

    /** A committed entry, and the term of the first server that committed it. */
    private record Committed(Entry entry, long observedTerm) {}

    private final List<Committed> committed;
    private final byte[] leaders;
    private final byte[] readIndexes;
    private long requested;
    private long completed;
    private long refused;
    private CopyHistory copies = CopyHistory.NONE;

    HistoryVariables() {
        this.committed = new ArrayList<>();
        this.leaders = new byte[MAX_TERMS];
        this.readIndexes = new byte[MAX_REQUESTS];
    }

    private HistoryVariables(HistoryVariables other) {
        this.committed = new ArrayList<>(other.committed);
        this.leaders = other.leaders.clone();
        this.readIndexes = other.readIndexes.clone();
        this.requested = other.requested;
        this.completed = other.completed;
        this.refused = other.refused;
        this.copies = other.copies;
    }

    HistoryVariables copy() {
        return new HistoryVariables(this);
    }

    long hash() {
        long hash = Hash.with(Hash.with(Hash.with(committed.size(), requested), completed), refused);
        for (Committed known : committed) {
            EntryId id = known.entry.id();
            hash = Hash.with(Hash.with(Hash.with(hash, id.term()), known.entry.hashCode()), known.observedTerm);
        }
        for (int i = 0; i < MAX_TERMS; i += Long.BYTES) {
            hash = Hash.with(hash, packed(leaders, i));
        }
        for (int i = 0; i < MAX_REQUESTS; i += Long.BYTES) {
            hash = Hash.with(hash, packed(readIndexes, i));
        }
        return Hash.with(hash, copies.hash());
    }

    CopyHistory copies() {
        return copies;
    }

    void copies(CopyHistory next) {
        copies = next;
    }

    /** Frees the numbers of all requests, none of which may be open. */
    void forgetRequests() {
        requested = 0;
        completed = 0;
    }

    /** Returns the index of the latest committed configuration. */
    long configurationIndex() {
        long index = lastIndex();
        while (index > 0 && entry(index).type() != Entry.Type.CONFIGURATION) {
            index--;
        }
        return index;
    }

    private static long packed(byte[] bytes, int from) {
        long packed = 0;
        for (int i = from; i < from + Long.BYTES; i++) {
            packed = (packed << 8) | bytes[i];
        }
        return packed;
    }

    long lastIndex() {
        return committed.size();
    }

    Entry entry(long index) {
        return committed.get((int) index - 1).entry;
    }

    void commit(Entry entry, long observedTerm) {
        committed.add(new Committed(entry, observedTerm));
    }

    /** Returns the number of entries that were committed in terms before {@code term}. */
    long committedBefore(long term) {
        long index = committed.size();
        while (index > 0 && committed.get((int) index - 1).observedTerm >= term) {
            index--;
        }
        return index;
    }

    /** Records the leader of a term, and returns whether it is the only one so far. */
    boolean leads(long term, int server) {
        if (term >= MAX_TERMS) {
            throw new IllegalStateException("an exploration goes to term " + (MAX_TERMS - 1) + " at most");
        }
        boolean first = leaders[(int) term] == 0;
        leaders[(int) term] = (byte) (server + 1);
        return first;
    }

    /** Returns the number of terms that had a leader. */
    int termsLed() {
        int led = 0;
        for (byte leader : leaders) {
            led += leader != 0 ? 1 : 0;
        }
        return led;
    }

    void recordRequest(long request) {
        requested |= 1L << request;
        readIndexes[(int) request] = (byte) committed.size();
    }

    /** Returns the last committed index at the time of a request. */
    long committedAt(long request) {
        return readIndexes[(int) request];
    }

    /** Records the outcome of a request, and returns whether the request exists and had no outcome yet. */
    boolean complete(long request) {
        boolean open = (requested & ~completed & (1L << request)) != 0;
        completed |= 1L << request;
        return open;
    }

    /** Records that a request was rejected, so that it must never take effect. */
    void refuse(long request) {
        refused |= 1L << request;
    }

    boolean isRefused(long request) {
        return (refused & (1L << request)) != 0;
    }
}
