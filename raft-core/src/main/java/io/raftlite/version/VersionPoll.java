package io.raftlite.version;

import io.raftlite.Member;
import io.raftlite.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * How a leader asks the other members which versions they know.
 *
 * @hidden
 */
public interface VersionPoll {

    /**
     * What the program and the library of a member know.
     *
     * @param existing the version that it gives to data before the first rise
     * @hidden
     */
    record Known(int existing, int latest) {
        /** Stands for a program that declares no versions. */
        public static final Known NOTHING = new Known(0, 0);
    }

    /**
     * Asks each member afresh. Must not block, and should complete within a second or two, on any thread. A member that does not respond
     * is missing in the result.
     */
    CompletableFuture<Map<NodeId, Known>> ask(List<Member> others);

    /** Returns how a refusal names a member. */
    default String name(NodeId member) {
        return member.value();
    }
}
