package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.client.ClusterStatus;
import io.raftlite.client.Examination.Finding;
import io.raftlite.client.FakeNode;
import io.raftlite.client.Members;
import io.raftlite.client.RaftClient;
import io.raftlite.client.admin.NodeRemoval;
import io.raftlite.client.doctor.GroupVersions;
import io.raftlite.client.doctor.MemberLists;
import io.raftlite.placement.Overview;
import io.raftlite.protocol.ConditionCode;
import io.raftlite.protocol.GroupsResponse;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.RecordJson;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A leads three voters, and C has a condition. The dashboard of a group prints the {@link ClusterStatus}, the cluster's page the overview. */
class HealthViewsTest {
    private static final List<String> NODES = List.of("A", "B", "C");

    private static final String MEMBERS = NODES.stream()
            .map(id ->
                    "{id: %1$s, name: %1$s, url: 'http://%1$s:1', kind: voter, incarnation: 7, reachable: true, leader: %2$s}"
                            .formatted(id, id.equals("A")))
            .collect(Collectors.joining(",", "[", "]"));

    /** @param finding words of a finding of {@code doctor} about C */
    private record Row(String health, int tolerates, String finding) {}

    private static Row expected(ConditionCode code) {
        return switch (code) {
            case OUTDATED -> new Row("outdated", 0, "may hold writes that the group lacks");
            case DATA_DAMAGED, LOG_DAMAGED -> new Row("damaged", 0, "its data is damaged");
            case OPEN_FAILED -> new Row("failed", 0, "has failed to open");
            case HALTED -> new Row("halted", 0, "has halted");
            case REFUSED -> new Row("refused", 0, "needs a repair");
            case STOPPING -> new Row("stopping", 0, "is not ready");
            case DISK_FULL -> new Row("disk-full", 0, "is full");
            case PROTOCOL_STALLED, NO_THREADS, DISK_STALLED, COMMIT_STALLED, APPLY_STALLED ->
                new Row("stalled", 0, "is not ready");
            case LEFT_BEHIND, NO_LEADER, FOUNDER_MISSING, BOOTSTRAP_BLOCKED, RECOVERED_ELSEWHERE, RECOVERY_HELD ->
                new Row("no-leader", 0, "is not ready");
            case CATCHING_UP -> new Row("lagging", 1, "is not ready");
            case RECOVERED_BESIDE,
                    SNAPSHOT_DAMAGED,
                    SNAPSHOT_FAILING,
                    REPLAY_DIFFERS,
                    DATA_DIFFERS,
                    DATA_CHECK_FAILING,
                    BACKUP_FAILING,
                    TASK_FAILING,
                    SESSION_QUOTA,
                    WAITERS_REFUSED -> new Row("warning", 1, "why");
            case STATE_UNFAITHFUL, OVERLOADED -> new Row("ok", 1, "why");
            case DATA_UNCHECKED -> new Row("ok", 1, "nothing compares");
            case DRILL -> new Row("ok", 1, "is a drill");
            case STEPPED_ASIDE -> new Row("ok", 1, "has given up leadership");
        };
    }

    @ParameterizedTest
    @EnumSource
    void every_view_gives_the_same_health(ConditionCode code) {
        Row row = expected(code);
        String words = row.health.replace('-', ' ');
        Members members = MemberLists.of(json("{members: " + MEMBERS + "}"));
        // Only notes without the names of nodes can be merged for groups on different nodes.
        boolean isAboutProgram = code == ConditionCode.STATE_UNFAITHFUL || code == ConditionCode.DATA_UNCHECKED;

        ClusterStatus status = ClusterStatus.of(
                NODES.stream()
                        .collect(Collectors.toMap(
                                id -> URI.create("http://" + id + ":1"),
                                id -> status(id, code).toString())),
                Map.of());
        OverviewResponse overview = Overview.of(
                Optional.empty(), NODES.stream().map(id -> list(id, code)).toList());

        assertThat(status.tolerates()).isEqualTo(row.tolerates);
        assertThat(status.nodes().get(2).health()).isEqualTo(row.health);
        assertThat(StatusView.health(status)).isEqualTo(row.health.equals("ok") ? "healthy" : "degraded");
        assertThat(status.findings())
                .extracting(Finding::what)
                .anyMatch(what -> what.contains("C") != isAboutProgram && what.contains(row.finding));
        assertThat(StatusView.lines(status, List.of(), false).get(3)).contains(" " + words + " ");
        assertThat(HealthCommand.hasCaughtUp(status, status.nodes().get(2), 0))
                .isEqualTo(row.tolerates == 1 && code != ConditionCode.CATCHING_UP);
        assertThat(printed(members, status))
                .containsPattern("\nC .* " + words + " ")
                .contains(row.tolerates == 0 ? "tolerates no failure" : "tolerates one failure");
        OverviewResponse.Group group = overview.groups().get(0);
        assertThat(group.tolerates()).isEqualTo(row.tolerates);
        assertThat(group.replicas())
                .extracting(OverviewResponse.Replica::health)
                .containsExactly("ok", "ok", row.health);
        // The removal of a node may itself cause an election.
        assertThat(NodeRemoval.tolerance(members, "orders", overview))
                .contains("tolerating " + (row.health.equals("no-leader") ? 1 : row.tolerates));
    }

    private static JsonObject status(String id, ConditionCode code) {
        String common = "id: %1$s, name: %1$s, version: v2, role: %2$s, leader: {id: A}, members: %3$s"
                .formatted(id, role(id), MEMBERS);
        if (!id.equals("C")) {
            return json("{" + common + "}");
        }
        if (isUnopened(code)) {
            return json("{status: 503, code: no-group, outcome: not-applied, detail: no, cause: why, condition: "
                    + code.code() + "}");
        }
        return json("{%s, conditions: [%s], unready: %s, halted: %s, diskFull: %s, memberIncarnation: %s}"
                .formatted(
                        common,
                        condition(code),
                        isUnready(code) ? "why" : "null",
                        code == ConditionCode.HALTED ? "why" : "null",
                        code == ConditionCode.DISK_FULL,
                        code == ConditionCode.REFUSED ? 8 : 7));
    }

    private static GroupsResponse list(String id, ConditionCode code) {
        String list = id.equals("C") && isUnopened(code)
                ? "{id: C, faults: [{group: orders, code: " + code.code() + "}]}"
                : "{id: %s, groups: [{name: orders, role: %s, members: %s, bytes: 1, voters: [A, B, C], conditions: [%s]}]}"
                        .formatted(id, role(id), MEMBERS, id.equals("C") ? condition(code) : "");
        return RecordJson.read(GroupsResponse.class, json(list));
    }

    private static String role(String id) {
        return id.equals("A") ? "leader" : "follower";
    }

    private static boolean isUnopened(ConditionCode code) {
        return code == ConditionCode.OPEN_FAILED || code == ConditionCode.DATA_DAMAGED;
    }

    private static boolean isUnready(ConditionCode code) {
        return code.compareTo(ConditionCode.STEPPED_ASIDE) < 0;
    }

    private static String condition(ConditionCode code) {
        return "{code: " + code.code() + ", detail: why, unready: " + isUnready(code) + "}";
    }

    private static JsonObject json(String lenient) {
        return JsonParser.parseString(lenient).getAsJsonObject();
    }

    private static String printed(Members members, ClusterStatus status) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        try (RaftClient client = FakeNode.connect(FakeNode.dead())) {
            MembersView.print(
                    new CommandContext(client, out, out, CommandContext.Format.text, false, false),
                    members,
                    status,
                    new GroupVersions(List.of(), false));
        }
        return text.toString();
    }
}
