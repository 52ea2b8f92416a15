package io.raftlite.client;

import com.google.gson.JsonObject;
import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.MemberInfo;
import io.raftlite.protocol.MembersResponse;
import io.raftlite.protocol.RecordJson;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The member list of the leader; without a leader, that of one node.
 *
 * @param index the index of this configuration in the log, for {@link ClusterAdmin#onlyAt}
 * @param joint whether a change is in progress, which needs a majority of the old and of the new voters
 * @param all the members
 * @param json the whole response of the node, with fields that only newer nodes send
 */
public record Members(long index, boolean joint, List<Member> all, String json) {
    /**
     * A member, as the node that was asked sees it.
     *
     * @param id its id
     * @param name its display name; its id if the name is not known yet
     * @param url its address
     * @param kind {@code voter}, {@code learner}, {@code joining} (until it has caught up), or {@code leaving}
     * @param leader whether it is the leader
     * @param reachable whether it responds; only the leader knows this for all members
     * @param refusal why messages to or from it are refused; empty if they are not
     * @param installing whether it receives a snapshot
     * @param lag the number of entries that it still needs; empty if unknown
     * @param waitsFor why a joining member does not vote yet; empty if unknown, and for other members
     * @param refusalCode identifies the cause of {@code refusal} for programs, such as {@code wiped} for a member that has lost its
     *     data; empty if nothing is refused, and from a node of release 1.2
     */
    public record Member(
            String id,
            String name,
            URI url,
            String kind,
            boolean leader,
            boolean reachable,
            String refusal,
            boolean installing,
            OptionalLong lag,
            String waitsFor,
            String refusalCode) {
        private static final String WIPED = "wiped";

        /** A node of release 1.2 sends no code, but these words in the same refusals. */
        private static final String WIPED_IN_RELEASE_12 = "remove the member and add it again";

        public Member {
            Objects.requireNonNull(id, "id");
            Objects.requireNonNull(name, "name");
            Objects.requireNonNull(url, "url");
            Objects.requireNonNull(kind, "kind");
            Objects.requireNonNull(refusal, "refusal");
            Objects.requireNonNull(lag, "lag");
            Objects.requireNonNull(waitsFor, "waitsFor");
            Objects.requireNonNull(refusalCode, "refusalCode");
        }

        /** A member whose refusal has no code. */
        public Member(
                String id,
                String name,
                URI url,
                String kind,
                boolean leader,
                boolean reachable,
                String refusal,
                boolean installing,
                OptionalLong lag,
                String waitsFor) {
            this(id, name, url, kind, leader, reachable, refusal, installing, lag, waitsFor, "");
        }

        /** A member that waits for nothing. */
        public Member(
                String id,
                String name,
                URI url,
                String kind,
                boolean leader,
                boolean reachable,
                String refusal,
                boolean installing,
                OptionalLong lag) {
            this(id, name, url, kind, leader, reachable, refusal, installing, lag, "");
        }

        /** Returns whether it is a voter, and not about to leave. */
        public boolean isVoter() {
            return kind.equals("voter");
        }

        /** Returns whether it is refused because its data is lost or old. That lasts until it is removed. */
        boolean hasLostData() {
            return refusalCode.isEmpty() ? refusal.contains(WIPED_IN_RELEASE_12) : refusalCode.equals(WIPED);
        }
    }

    public Members {
        all = List.copyOf(all);
        Objects.requireNonNull(json, "json");
    }

    static Members of(JsonObject json) {
        MembersResponse response = RecordJson.read(MembersResponse.class, json);
        return new Members(response.index(), response.joint(), list(response.members()), json.toString());
    }

    /** Converts the members in a response, without those whose address is invalid. */
    static List<Member> list(List<MemberInfo> members) {
        return members.stream()
                .flatMap(member -> Endpoint.member(member.url()).map(url -> member(member, url)).stream())
                .toList();
    }

    private static Member member(MemberInfo member, URI url) {
        return new Member(
                member.id(),
                member.name(),
                url,
                member.kind(),
                member.leader(),
                member.reachable(),
                member.refusal(),
                member.installing().orElse(false),
                member.progress().stream().mapToLong(MemberInfo.Progress::lag).findAny(),
                member.waitsFor(),
                member.refusalCode());
    }

    /** Finds a member by its id, else by its name. */
    public Optional<Member> find(String idOrName) {
        return find(all, idOrName, Member::id, Member::name);
    }

    static <T> Optional<T> find(List<T> all, String wanted, Function<T, String> id, Function<T, String> name) {
        return Stream.of(id, name)
                .flatMap(key -> all.stream().filter(one -> key.apply(one).equals(wanted)))
                .findFirst();
    }

    /** Returns the leader, if there is one. */
    public Optional<Member> leader() {
        return all.stream().filter(Member::leader).findFirst();
    }

    /** Returns whether the id of each member is its address, as in clusters that were configured by addresses only. */
    public boolean areKnownByAddress() {
        return !all.isEmpty() && all.stream().allMatch(member -> member.id.equals(member.url.toString()));
    }
}
