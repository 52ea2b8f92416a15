package io.raftlite.client.doctor;

import io.raftlite.protocol.StatusResponse;

/**
 * Why a node has halted. Nodes report that only in a sentence, which {@link #of} alone searches.
 *
 * @param reason the sentence, for people
 */
record Halt(Cause cause, String reason) {
    static final Halt NONE = new Halt(Cause.NONE, "");

    enum Cause {
        NONE,
        STATE_MACHINE,
        OTHER
    }

    /** @param hasField whether the response has the field {@code halted}, even without a value */
    static Halt of(StatusResponse response, boolean hasField) {
        String reason = hasField ? response.halted().orElse("") : reasonOfRelease11(response);
        if (reason.isEmpty()) {
            return NONE;
        }
        return new Halt(reason.contains("the state machine failed") ? Cause.STATE_MACHINE : Cause.OTHER, reason);
    }

    /** Release 1.1 has no field for a halt. Its halted node says in a sentence that it is about to stop, and knows no leader. */
    private static String reasonOfRelease11(StatusResponse response) {
        boolean hasHalted = response.unready().orElse("").equals("the node is about to stop")
                && response.leader().isEmpty();
        return hasHalted ? "it was stopped, or its log says why" : "";
    }
}
