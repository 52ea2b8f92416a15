package io.raftlite.http.admission;

import io.raftlite.NodeId;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** What the admission of a request needs to know about another member. Thread-safe. */
public interface KnownPeer {
    NodeId id();

    /** Returns the member's display name; empty if it is unknown. */
    String name();

    /** Returns the incarnation that the member must have, or {@link WireHeaders#UNBOUND}. */
    long incarnation();

    /** Returns the member's addresses from the configuration and the settings, but not the one that it announces. */
    List<URI> assignedAddresses();

    /** Returns why this run of the member's process is refused; empty if it is accepted. */
    Optional<Refusal> refusal(WireHeaders headers);

    /** Records that a request of the member was refused. */
    void requestRefused(Refusal refusal);
}
