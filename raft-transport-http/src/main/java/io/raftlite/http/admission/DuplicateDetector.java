package io.raftlite.http.admission;

import io.raftlite.http.codec.WireHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Detects two processes with one member's identity, which exist when a data directory was copied and both copies run.
 * Together they could vote twice in a term. The process that responds at the address in the configuration is the member; the
 * other one is the copy.
 *
 * <p>A member must never be taken for the copy. So a configuration is no evidence against a process that may know a newer
 * one: the member may have moved since, and the copy may run at its old address.
 */
public final class DuplicateDetector {
    /** Stands for a configuration that may not be committed. */
    public static final long NOT_COMMITTED = -1;

    private static final Requester NONE = new Requester(WireHeaders.NO_RUN, 0, 0);

    /** A process that sends requests as the member, with the index of the newest configuration that it knows. */
    private record Requester(long run, long configuration, long sinceNanos) {}

    /** A process that was found to be the copy, with the index of the configuration that proves it. */
    private record Copy(long run, long configuration) {}

    private Requester requester = NONE;
    private volatile @Nullable Copy copy;

    /** Records a request from a process that claims to be the member. */
    public synchronized void onRequest(WireHeaders headers, long now) {
        if (headers.run() == WireHeaders.NO_RUN) {
            return;
        }
        boolean isSame = headers.run() == requester.run;
        long configuration =
                isSame ? Math.max(requester.configuration, headers.configuration()) : headers.configuration();
        requester = new Requester(headers.run(), configuration, isSame ? requester.sinceNanos : now);
    }

    /**
     * Records that a process responded at the member's address, to a request started at {@code startedNanos}.
     *
     * @param configuration the committed one that names this address, or {@link #NOT_COMMITTED}
     */
    public synchronized void onResponse(long run, long startedNanos, long configuration) {
        Requester other = requester;
        boolean isOther = run != WireHeaders.NO_RUN && other.run != WireHeaders.NO_RUN && run != other.run;
        // If the request started before the other process was first seen, the responder may have exited since.
        if (isOther && startedNanos - other.sinceNanos > 0 && other.configuration <= configuration) {
            copy = new Copy(other.run, configuration);
        }
    }

    /** Returns whether this process is the copy. That stays so while the member is unreachable for a while. */
    public boolean isCopy(WireHeaders headers) {
        Copy known = copy;
        return known != null && headers.run() == known.run && headers.configuration() <= known.configuration;
    }
}
