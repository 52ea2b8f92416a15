package io.raftlite.client.cli;

import com.google.gson.JsonObject;
import io.raftlite.client.ClusterStatus;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.doctor.NodeStatuses;
import io.raftlite.common.Invisible;
import io.raftlite.health.MemberHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats the status of a cluster as text or JSON. */
final class StatusView {
    static final String NO_COLOUR = "\u001b[0m";

    private StatusView() {}

    /** @param protection sentences about certificates and open ports */
    static List<String> lines(ClusterStatus status, List<String> protection, boolean coloured) {
        List<String> lines = new ArrayList<>(
                table(status, status.nodes(), node -> "no response").lines());
        Stream.concat(remarks(status).stream(), protection.stream())
                .map(Invisible::inLine)
                .forEach(lines::add);
        String verdict = Invisible.inLine(status.verdictForShell());
        lines.add(coloured ? colour(status.health()) + verdict + NO_COLOUR : verdict);
        return lines;
    }

    /**
     * Returns a table of these nodes.
     *
     * @param unreachableReason describes the health of an unreachable node
     */
    static Table table(ClusterStatus status, List<NodeStatus> nodes, Function<NodeStatus, String> unreachableReason) {
        Table table = new Table("NODE", "URL", "ROLE", "TERM", "COMMIT", "APPLIED", "LAG", "HEALTH", "VERSION");
        boolean hasLeader = status.leader().filter(NodeStatus::reachable).isPresent();
        for (NodeStatus node : nodes) {
            if (node.reachable()) {
                table.row(
                        node.name(),
                        node.url(),
                        node.role(),
                        node.term(),
                        node.commitIndex(),
                        node.appliedIndex(),
                        hasLeader ? status.lag(node) : "-",
                        health(node),
                        node.version().isEmpty() ? "-" : node.version());
            } else {
                String role = node.isVouchedFor() ? node.role() : "-";
                MemberHealth health = NodeStatuses.health(node);
                boolean isUnopened = health == MemberHealth.DAMAGED
                        || health == MemberHealth.FAILED
                        || health == MemberHealth.OUTDATED;
                String state = isUnopened ? words(health) : unreachableReason.apply(node);
                table.row(node.name(), node.url(), role, "-", "-", "-", "-", state, "-");
            }
        }
        return table;
    }

    private static String health(NodeStatus node) {
        MemberHealth health = NodeStatuses.health(node);
        // A full store is no fault of a member.
        return health.isReliable() && !node.problem().isEmpty() ? node.problem() : words(health);
    }

    /** Returns a state as all tables show it. */
    static String words(MemberHealth health) {
        return switch (health) {
            case DOWN -> "does not respond";
            case DISCONNECTED -> "refused";
            default -> health.code().replace('-', ' ');
        };
    }

    /** Returns why nodes are unreachable, and which operations are in progress on the others. */
    static List<String> remarks(ClusterStatus status) {
        List<String> lines = new ArrayList<>();
        status.nodes().stream()
                .filter(node -> !node.reachable())
                .forEach(node -> lines.add(node.name() + " does not respond: " + node.problem()));
        status.nodes().stream()
                .filter(node -> !node.underWay().isEmpty())
                .forEach(node -> lines.add(node.name() + " " + node.underWay()));
        return lines;
    }

    static String colour(ClusterStatus.Health health) {
        return switch (health) {
            case HEALTHY -> "\u001b[32m";
            case DEGRADED -> "\u001b[33m";
            case UNAVAILABLE -> "\u001b[31m";
        };
    }

    static Object json(ClusterStatus status, List<String> protection) {
        record Cluster(
                String health,
                String verdict,
                @Nullable String leader,
                List<JsonObject> nodes,
                List<String> security) {}
        return new Cluster(
                health(status),
                status.verdictForShell(),
                status.leader().map(NodeStatus::name).orElse(null),
                status.nodes().stream().map(node -> json(status, node)).toList(),
                protection);
    }

    static String health(ClusterStatus status) {
        return status.health().name().toLowerCase(Locale.ROOT);
    }

    /** Returns the highest index that any node knows to be committed. */
    static long commitIndex(ClusterStatus status) {
        return status.nodes().stream().mapToLong(NodeStatus::commitIndex).max().orElse(0);
    }

    private static JsonObject json(ClusterStatus status, NodeStatus node) {
        JsonObject json = new JsonObject();
        json.addProperty("name", node.name());
        json.addProperty("id", node.id());
        json.addProperty("url", node.url().toString());
        json.addProperty("reachable", node.reachable());
        json.addProperty("health", node.health());
        if (!node.reachable()) {
            json.addProperty("problem", node.problem());
            return json;
        }
        json.addProperty("voter", node.voter());
        json.addProperty("role", node.role());
        json.addProperty("term", node.term());
        json.addProperty("commitIndex", node.commitIndex());
        json.addProperty("appliedIndex", node.appliedIndex());
        json.addProperty("lag", status.lag(node));
        json.addProperty("diskFull", node.diskFull());
        json.addProperty("problem", node.problem());
        json.addProperty("refusal", node.refusal());
        json.addProperty("underWay", node.underWay());
        json.addProperty("version", node.version());
        return json;
    }
}
