package io.raftlite.sim.explore;

import io.raftlite.Entry;
import io.raftlite.Proposal;
import java.nio.ByteBuffer;

/** Numbers the requests of an exploration from 0 to 63 by their kinds. A command contains its number. */
final class RequestNumbers {
    private static final int EACH = 16;

    private RequestNumbers() {}

    /** Returns the number of the {@code count}-th request of a kind, counted from 0. */
    static long number(ActionKind kind, int count) {
        int group = switch (kind) {
            case PROPOSE -> 0;
            case READ -> 1;
            case CHANGE -> 2;
            default -> 3;
        };
        return (long) group * EACH + count;
    }

    static boolean isProposal(long request) {
        return request < EACH;
    }

    static Proposal command(long request) {
        return Proposal.command(ByteBuffer.wrap(new byte[] {(byte) request}));
    }

    /** Returns the number of the request for a command; one that no request has if the entry was in an initial log. */
    static long of(Entry command) {
        ByteBuffer payload = command.payload();
        return payload.remaining() == 1 ? payload.get() : Long.SIZE - 1;
    }
}
