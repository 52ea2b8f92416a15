package io.raftlite.protocol;

import java.util.Optional;

/**
 * The hash of a member's state after an index.
 *
 * @param sha256 empty if the member had applied a later command already, or has not reached the index in time
 * @param appliedIndex what the member had applied when it responded
 * @param version what members must have in common to compare their hashes
 */
public record DigestResponse(long index, Optional<String> sha256, long appliedIndex, String version) {
    /** Stands for the response of a member that has sent none. */
    public static final DigestResponse NONE = new DigestResponse(0, Optional.empty(), 0, "");

    public boolean isKnown() {
        return sha256.isPresent();
    }
}
