package io.raftlite.client.doctor;

import com.google.gson.JsonObject;
import io.raftlite.client.Members;
import io.raftlite.client.Members.Member;
import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.MemberInfo;
import io.raftlite.protocol.MembersResponse;
import io.raftlite.protocol.RecordJson;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads and searches the member lists in responses. */
public final class MemberLists {
    private static final String WIPED = "wiped";

    /** A node of release 1.2 sends no code, but these words in the same refusals. */
    private static final String WIPED_IN_RELEASE_12 = "remove the member and add it again";

    private MemberLists() {}

    public static Members of(JsonObject json) {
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

    public static <T> Optional<T> find(List<T> all, String wanted, Function<T, String> id, Function<T, String> name) {
        return Stream.of(id, name)
                .flatMap(key -> all.stream().filter(one -> key.apply(one).equals(wanted)))
                .findFirst();
    }

    /** Returns whether it is refused because its data is lost or old. That lasts until it is repaired. */
    static boolean hasLostData(Member member) {
        return member.refusalCode().isEmpty()
                ? member.refusal().contains(WIPED_IN_RELEASE_12)
                : member.refusalCode().equals(WIPED);
    }
}
