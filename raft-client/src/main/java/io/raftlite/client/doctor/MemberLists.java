package io.raftlite.client.doctor;

import com.google.gson.JsonObject;
import io.raftlite.client.Members;
import io.raftlite.client.Members.Member;
import io.raftlite.client.text.Endpoint;
import io.raftlite.client.text.Json;
import io.raftlite.health.GroupHealth;
import io.raftlite.health.MemberHealth;
import io.raftlite.health.Observation;
import io.raftlite.protocol.MemberInfo;
import io.raftlite.protocol.MembersResponse;
import io.raftlite.protocol.RecordJson;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads and searches the member lists in responses. */
public final class MemberLists {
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

    /**
     * Judges the members of a list.
     *
     * @param reported what is known beyond the list, by id. A leader does not see that the disk of a follower is full
     */
    public static GroupHealth health(Members members, Map<String, MemberHealth> reported) {
        List<MemberInfo> recorded = Json.object(members.json())
                .map(json -> RecordJson.read(MembersResponse.class, json).members())
                .orElse(List.of());
        List<Observation> observations = members.all().stream()
                .map(member -> {
                    MemberHealth state = reported.getOrDefault(member.id(), MemberHealth.OK);
                    // The list knows better who responds: the client may not reach every member.
                    return Observation.of(StatusReport.hasVote(member), List.of())
                            .with(state, state != MemberHealth.DOWN)
                            .with(
                                    MemberHealth.DOWN,
                                    !member.reachable() && !member.leader() && state != MemberHealth.STARTING)
                            .with(MemberHealth.LAGGING, member.installing())
                            .withDisk(
                                    find(recorded, member.id(), MemberInfo::id, MemberInfo::name),
                                    OptionalLong.empty());
                })
                .toList();
        // The response to the removal of a leader names none, although the group serves.
        return GroupHealth.of(observations, /* hasLeader= */ true);
    }

    /** Returns whether a state says something about a member even during a change, which may cause an election and a catch-up. */
    public static boolean outlastsChange(MemberHealth state) {
        return state != MemberHealth.NO_LEADER && state != MemberHealth.LAGGING && state != MemberHealth.STARTING;
    }
}
