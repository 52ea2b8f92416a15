package io.raftlite.http.admission;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * What a node demands of the connections of its peers.
 *
 * @param isOffered whether the certificate of an encrypted connection is checked
 * @param isRequired whether other connections are refused
 * @param members names of which each member's certificate needs one; {@code *.} stands for all names below. If there are none,
 *     all names are accepted
 */
public record TlsPolicy(boolean isOffered, boolean isRequired, List<String> members) {
    /** Returns whether a member may have a certificate with these names. */
    public boolean isForMembers(Set<String> names) {
        return members.isEmpty()
                || members.stream().anyMatch(member -> names.stream().anyMatch(name -> matches(member, name)));
    }

    private static boolean matches(String member, String name) {
        return member.startsWith("*.")
                ? name.toLowerCase(Locale.ROOT).endsWith(member.substring(1).toLowerCase(Locale.ROOT))
                : name.equalsIgnoreCase(member);
    }
}
