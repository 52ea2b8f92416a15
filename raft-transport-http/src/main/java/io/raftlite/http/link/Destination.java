package io.raftlite.http.link;

import io.raftlite.http.codec.WireHeaders;
import java.net.URI;

/**
 * Where a channel leads.
 *
 * @param address that of a member, with the path of its group
 * @param incarnation the one that the member must have, or {@link WireHeaders#UNBOUND}
 */
public record Destination(URI address, long incarnation) {
    /** Returns the group that the address names, or the empty text for a node without groups. */
    String group() {
        String path = address.getPath();
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns whether a message of this incarnation may come from this member. */
    public boolean admits(long other) {
        return incarnation == WireHeaders.UNBOUND || incarnation == other;
    }
}
