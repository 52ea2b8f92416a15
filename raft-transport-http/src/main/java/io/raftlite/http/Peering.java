package io.raftlite.http;

import io.raftlite.EntryId;
import io.raftlite.http.admission.PeerAddresses;
import io.raftlite.http.codec.Quote;
import io.raftlite.http.codec.UriInterner;
import io.raftlite.http.codec.WireHeaders;
import java.net.URI;

/**
 * How to reach and identify another member.
 *
 * @param address {@code http://HOST:PORT} or {@code https://HOST:PORT}; with {@code /groups/NAME} if the port serves
 *     several clusters
 * @param incarnation the incarnation that the member must have, so that a node with the same id and a wiped disk is
 *     refused; 0 if unknown
 */
public record Peering(URI address, long incarnation) {
    /** @throws IllegalArgumentException naming the invalid address */
    public Peering {
        if (!PeerAddresses.isSupported(address)) {
            throw new IllegalArgumentException(
                    "peer address " + Quote.of(address.toString()) + " must be http://HOST:PORT or https://HOST:PORT");
        }
        EntryId.requireInRange("incarnation", incarnation);
        address = UriInterner.intern(address);
    }

    /** Returns a peering for a member of which only the address is known. */
    public static Peering at(URI address) {
        return new Peering(address, WireHeaders.UNBOUND);
    }
}
