package io.raftlite;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Turns the proposals of one leader into entries, while the bytes that wait to be applied are below the limit.
 *
 * <p>Small commands, such as the renewal of a lease, must neither be refused because of large ones, nor time out behind them. So large
 * commands are refused from seven eighths of the limit on. While commands are slow, they get only what is applied in half a disk
 * stall timeout, between a 64th and a quarter of the limit. Groups that share a disk thus divide it without knowing of each other.
 */
final class ProposalWindow {
    /** The largest payload of a small command. {@code ProposalBatcher} has the same number. */
    private static final int SMALL_BYTES = 8 << 10;

    /** Fewer bytes do not explain a slow write, even if many groups share the disk. */
    private static final int BACKLOG_BYTES = 64 << 10;

    /** @param aheadBytes the bytes that were waiting when this batch was admitted */
    private record Pending(long lastIndex, long bytes, long aheadBytes, long sinceNanos) {}

    private final Server server;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private long pendingBytes;

    /** Until when commands count as slow. */
    private long slowUntilNanos = Long.MIN_VALUE;

    /** The limit for large commands while commands are slow. */
    private long slowLimitBytes;

    ProposalWindow(Server server) {
        this.server = server;
    }

    ProposalWindow copy(Server copyOfServer) {
        ProposalWindow copy = new ProposalWindow(copyOfServer);
        copy.pending.addAll(pending);
        copy.pendingBytes = pendingBytes;
        copy.slowUntilNanos = slowUntilNanos;
        copy.slowLimitBytes = slowLimitBytes;
        return copy;
    }

    void hash(StateHash hash, long now) {
        hash.add(Math.max(slowUntilNanos, now) - now).add(slowLimitBytes);
        pending.forEach(batch -> hash.add(batch.lastIndex).add(batch.bytes));
    }

    /** Appends proposals, each for its own request; one above the size limit fails alone. */
    void propose(long firstRequest, List<Proposal> proposals, long timeMillis) {
        int from = 0;
        for (int i = 0; i < proposals.size(); i++) {
            int bytes = proposals.get(i).payloadBytes();
            if (bytes > server.config().maxCommandBytes()) {
                append(firstRequest + from, proposals.subList(from, i), timeMillis);
                server.fail(
                        firstRequest + i,
                        1,
                        new RaftException.Rejected(
                                RaftException.Rejected.Reason.TOO_LARGE,
                                "the command has " + bytes + " bytes, at most "
                                        + server.config().maxCommandBytes() + " are allowed"));
                from = i + 1;
            }
        }
        append(firstRequest + from, proposals.subList(from, proposals.size()), timeMillis);
    }

    private void append(long firstRequest, List<Proposal> batch, long timeMillis) {
        if (batch.isEmpty()) {
            return;
        }
        long bytes = 0;
        boolean hasLarge = false;
        for (Proposal proposal : batch) {
            bytes += proposal.payloadBytes() + Entry.OVERHEAD_BYTES;
            hasLarge |= proposal.payloadBytes() > SMALL_BYTES;
        }
        long now = server.now();
        long limit = server.config().maxPendingBytes();
        if (hasLarge) {
            boolean isSlow = updateSlowness(now);
            long largeLimit = isSlow ? slowLimitBytes : limit - limit / 8;
            if (pendingBytes > largeLimit) {
                refuse(
                        firstRequest,
                        batch.size(),
                        largeLimit + " for large commands" + (isSlow ? " while commands are slow" : ""));
                return;
            }
        }
        // A batch above the limit is accepted if nothing else waits; otherwise it never would be.
        if (pendingBytes > 0 && pendingBytes + bytes > limit) {
            refuse(firstRequest, batch.size(), Long.toString(limit));
            return;
        }
        server.track(firstRequest, server.nextId(), batch.size());
        EntryAllocator allocator = new EntryAllocator(bytes);
        for (Proposal proposal : batch) {
            server.append(Entry.encode(
                    server.nextId(), timeMillis, proposal.type(), proposal.head(), proposal.command(), allocator));
        }
        pending.add(new Pending(server.log().lastIndex(), bytes, pendingBytes, now));
        pendingBytes += bytes;
    }

    /**
     * Returns whether commands are slow. That begins when both the commits and our writes take half a disk stall timeout, or with a standing
     * queue. Late commits alone may be due to distance, which needs a large window.
     *
     * <p>It ends when one of the two has been twice as fast for a while: the smaller window itself makes them faster. But it goes on while
     * that window is full, and four times as much would be slow. If only our writes are late, it ends all the same, or the short queue
     * would hide from {@link DiskHandover} that another server should lead.
     */
    private boolean updateSlowness(long now) {
        long slowNanos = slowNanos();
        long commitNanos = server.stalls().commit().nanos(now);
        long writeNanos = server.writeLatencyNanos(now);
        long bothNanos = Math.min(commitNanos, writeNanos);
        boolean begins = now >= slowUntilNanos;
        if (begins) {
            if (bothNanos < slowNanos && !hasStandingQueue(now)) {
                return false;
            }
            slowLimitBytes = server.config().maxPendingBytes() / 4;
        }
        boolean areOnlyOurWritesLate = writeNanos >= slowNanos / 2 && commitNanos < writeNanos / 4;
        boolean staysFull = pendingBytes > slowLimitBytes && oldestWaitNanos(now) >= slowNanos / 4;
        if (begins || bothNanos >= slowNanos / 2 || (staysFull && !areOnlyOurWritesLate)) {
            slowUntilNanos = now + 2 * slowNanos;
        }
        return true;
    }

    /**
     * Returns whether a command behind many bytes has used a quarter of its timeout, as when the CPU, the state machine or the disks of the
     * followers are the limit. With the defaults, a full window takes four round trips, so distance counts only above 300 ms.
     */
    private boolean hasStandingQueue(long now) {
        return !pending.isEmpty()
                && pending.element().aheadBytes > server.config().maxPendingBytes() / 4
                && oldestWaitNanos(now) >= server.config().requestTimeout().toNanos() / 4;
    }

    private long oldestWaitNanos(long now) {
        return pending.isEmpty() ? 0 : now - pending.element().sinceNanos;
    }

    private long slowNanos() {
        return server.config().diskStallTimeout().toNanos() / 2;
    }

    private void refuse(long firstRequest, int count, String limit) {
        server.fail(
                firstRequest,
                count,
                new RaftException.Overloaded(
                        pendingBytes + " bytes of commands wait to be applied, the limit is " + limit));
    }

    /** Returns whether so many bytes wait that a working disk may need long for them. */
    boolean hasBacklog() {
        return pendingBytes >= BACKLOG_BYTES;
    }

    /** Returns whether a command has waited for the request timeout. */
    boolean hasExpired(long now) {
        return !pending.isEmpty()
                && now - pending.element().sinceNanos
                        >= server.config().requestTimeout().toNanos();
    }

    /** Records that the state machine is getting everything up to {@code index}. */
    void applying(long index) {
        long now = server.now();
        while (!pending.isEmpty() && pending.element().lastIndex <= index) {
            Pending batch = pending.remove();
            pendingBytes -= batch.bytes;
            if (now < slowUntilNanos) {
                adaptSlowLimit(batch.aheadBytes + batch.bytes, now - batch.sinceNanos);
            }
        }
    }

    /** Follows the rate at which a queue was applied. A queue that took little time may have been too short to show the whole rate. */
    private void adaptSlowLimit(long bytes, long nanos) {
        long limit = server.config().maxPendingBytes();
        long provenBytes = (long) ((double) bytes * slowNanos() / Math.max(1, nanos));
        long leastBytes = nanos < slowNanos() ? slowLimitBytes : limit / 64;
        slowLimitBytes = Math.min(limit / 4, Math.max(leastBytes, provenBytes));
    }

    void check() {
        long bytes = pending.stream().mapToLong(Pending::bytes).sum();
        Checks.check(bytes == pendingBytes, "the bytes that wait to be applied are counted", pendingBytes);
    }
}
