package io.raftlite.client.doctor;

import io.raftlite.client.Members.Member;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Judges by their addresses on which machines nodes run. It resolves no name, so two names count as two machines. */
final class Machines {
    private Machines() {}

    static boolean isLoopback(URI address) {
        String host = host(address);
        return host.equals("localhost") || host.startsWith("127.") || host.equals("[::1]");
    }

    static boolean areSeveral(List<Member> members) {
        return members.stream().map(member -> machine(member.url())).distinct().count() > 1;
    }

    private static String machine(URI address) {
        return isLoopback(address) ? "localhost" : host(address);
    }

    private static String host(URI address) {
        return Objects.requireNonNullElse(address.getHost(), "").toLowerCase(Locale.ROOT);
    }
}
