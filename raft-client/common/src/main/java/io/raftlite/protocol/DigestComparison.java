package io.raftlite.protocol;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The rules by which clients and nodes compare the data of all members, without anything new in the log.
 *
 * <ol>
 *   <li>The first attempt asks each member for its hash at the highest index that is known to be committed.
 *   <li>If no command comes after that index, the member hashes its present state. Else it captures the state before the
 *       next command.
 *   <li>A member may have applied a later command before it was asked. Then the next attempt asks all members for an index
 *       so far ahead that the request arrives first.
 * </ol>
 */
public final class DigestComparison {
    /** The path of a request, to which the index is appended. */
    public static final String PATH = ApiRoute.DIGEST.path() + "?index=";

    public static final int ATTEMPTS = 10;

    private DigestComparison() {}

    /**
     * Returns how far the next attempt must be ahead of the commit index; 0 if no member had passed the index of this attempt.
     *
     * @param ahead how far this attempt was ahead
     */
    public static long nextAhead(long ahead, long index, List<DigestResponse> responses) {
        long passed = responses.stream()
                .filter(response -> !response.isKnown())
                .mapToLong(response -> response.appliedIndex() - index)
                .max()
                .orElse(0);
        // In proportion to the commands that came meanwhile, because a member waits only briefly for its index.
        return passed > 0 ? 2 * (ahead + passed) : 0;
    }

    /** Returns the hash that more than half of a number of members have. */
    public static Optional<String> majority(List<String> hashes, int members) {
        return hashes.stream()
                .filter(hash -> Collections.frequency(hashes, hash) * 2 > members)
                .findFirst();
    }
}
