package io.raftlite.client.cli;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.client.ClusterStatus;
import io.raftlite.client.Members;
import io.raftlite.client.Members.Member;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.doctor.GroupVersions;
import io.raftlite.client.doctor.MemberLists;
import io.raftlite.client.doctor.NodeStatuses;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Json;
import io.raftlite.health.GroupHealth;
import io.raftlite.health.MemberHealth;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats the members of a cluster as text or JSON. */
final class MembersView {
    private MembersView() {}

    /** Prints the result of a change. */
    static void print(CommandContext context, Members members) {
        Map<String, MemberHealth> states =
                context.isJson() ? new HashMap<>() : states(context.admin().status());
        states.values().removeIf(state -> !MemberLists.outlastsChange(state));
        print(context, members, MemberLists.health(members, states), Map.of(), new GroupVersions(List.of(), false));
    }

    static void print(CommandContext context, Members members, ClusterStatus status, GroupVersions versions) {
        Map<String, String> releases = status.nodes().stream()
                .filter(node -> !node.version().isEmpty())
                .collect(Collectors.toMap(NodeStatus::id, NodeStatus::version, (one, same) -> one));
        print(context, members, MemberLists.health(members, states(status)), releases, versions);
    }

    /** @param releases the known versions, by member id; if there are none, the column is omitted */
    private static void print(
            CommandContext context,
            Members members,
            GroupHealth health,
            Map<String, String> releases,
            GroupVersions versions) {
        if (context.isJson()) {
            context.print(releases.isEmpty() ? members.json() : json(members, releases, versions));
            return;
        }
        boolean hasIds = !members.areKnownByAddress();
        Table table = new Table(hasIds ? "ID" : "URL", "NAME", "URL", "KIND", "LAG", "STATE", "VERSION", "KNOWS");
        for (Member member : members.all()) {
            String name = member.name().equals(member.id()) && !hasIds ? "-" : member.name();
            Object lag = member.lag().isPresent() ? member.lag().getAsLong() : "-";
            table.row(
                    member.id(),
                    name,
                    member.url(),
                    member.kind(),
                    lag,
                    state(
                            member,
                            health.members().get(members.all().indexOf(member)).state()),
                    releases.getOrDefault(member.id(), "-"),
                    versions.knownBy(member.id())
                            .map(known -> known == 0 ? "none" : known.toString())
                            .orElse("-"));
        }
        if (!hasIds) {
            table.remove("URL");
        }
        if (releases.isEmpty()) {
            table.remove("VERSION");
        }
        if (!versions.areSeveral()) {
            table.remove("KNOWS");
        }
        context.print(table);
        if (context.format() == CommandContext.Format.text) {
            context.print(summary(members, health)
                    + (versions.areSeveral() ? "; version " + versions.inForce() + " is in force" : ""));
        }
    }

    private static Map<String, MemberHealth> states(ClusterStatus status) {
        Map<String, MemberHealth> states = new HashMap<>();
        status.nodes().forEach(node -> states.putIfAbsent(node.id(), NodeStatuses.health(node)));
        return states;
    }

    private static String json(Members members, Map<String, String> releases, GroupVersions versions) {
        JsonObject json = JsonParser.parseString(members.json()).getAsJsonObject();
        for (JsonObject member : Json.objects(json, "members")) {
            member.addProperty("version", releases.get(member.get("id").getAsString()));
            versions.knownBy(member.get("id").getAsString())
                    .filter(known -> known > 0)
                    .ifPresent(known -> member.addProperty("knowsVersion", known));
        }
        if (versions.inForce() > 0) {
            json.addProperty("versionInForce", versions.inForce());
        }
        return json.toString();
    }

    private static String summary(Members members, GroupHealth health) {
        return DisplayText.count(health.voters(), "voter") + ", configuration of index " + members.index()
                + (members.joint() ? ", joint: a change is in progress" : "") + "; " + faultTolerance(health);
    }

    private static String faultTolerance(GroupHealth health) {
        int failures = health.tolerates();
        String tolerates =
                "tolerates " + (failures <= 0 ? "no failure" : failures == 1 ? "one failure" : failures + " failures");
        int absent = health.voters(voter -> !voter.state().isReliable());
        if (absent > 0) {
            return tolerates + "; " + absent + " not taking part";
        }
        int voters = health.voters();
        return voters > 0 && voters % 2 == 0
                ? tolerates + ", like " + DisplayText.count(voters - 1, "voter") + ": use an odd number"
                : tolerates;
    }

    private static String state(Member member, MemberHealth health) {
        if (member.leader()) {
            return health == MemberHealth.OK ? "leader" : "leader, " + StatusView.words(health);
        }
        if (!member.waitsFor().isEmpty() && member.refusal().isEmpty()) {
            return "no vote yet: " + member.waitsFor();
        }
        return member.installing() && health.isReliable() ? "receives a snapshot" : StatusView.words(health);
    }
}
