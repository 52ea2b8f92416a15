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

    private static final String OF_PROGRAM = ", program version ";

    /** Returns the {@code version} of a member with a state machine of the user. */
    public static String version(String release, long knownByProgram, String codeFingerprint) {
        return release + OF_PROGRAM + knownByProgram + ", code " + codeFingerprint;
    }

    /** Returns whether another member has the same hash and release, whichever version its program knows. */
    public boolean agreesWith(DigestResponse other) {
        return isKnown() && sha256.equals(other.sha256) && release().equals(other.release());
    }

    private String release() {
        int end = version.lastIndexOf(OF_PROGRAM);
        return end < 0 ? version : version.substring(0, end);
    }

    public boolean isKnown() {
        return sha256.isPresent();
    }
}
