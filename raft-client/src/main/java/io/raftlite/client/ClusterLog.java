package io.raftlite.client;

import com.google.gson.JsonElement;
import io.raftlite.client.admin.AdminRequests;
import io.raftlite.client.admin.GroupHost;
import io.raftlite.client.admin.StatusCollector;
import io.raftlite.client.doctor.NodeStatuses;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ApiRoute;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The logs of all nodes, merged into one. Not thread-safe. */
public final class ClusterLog {
    /**
     * A line of a log.
     *
     * @param node the name of the node
     * @param text its time, its level and what it says, in several lines if it has a stack trace
     */
    public record Line(String node, String text) {
        private String time() {
            int end = text.indexOf(' ');
            return end < 0 ? text : text.substring(0, end);
        }
    }

    private record Source(String id, String name, URI url) {}

    private final AdminRequests cluster;
    /** The number of the last line that each node has sent. */
    private final Map<String, Long> lastLines = new HashMap<>();

    ClusterLog(AdminRequests cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns what the nodes have logged since the last call, at first their latest 500 lines, in the order of time. A node
     * that does not respond sends its lines later. The lines have no text of commands, and no level below info.
     */
    public List<Line> next() {
        List<Line> lines = new ArrayList<>();
        for (Source node : sources()) {
            long last = lastLines.getOrDefault(node.id(), 0L);
            cluster.callIfReachable(node.url(), ClientRequest.get(ApiRoute.LOG, "?after=" + last))
                    .ifPresent(log -> {
                        for (JsonElement line : Json.array(log, "lines")) {
                            lines.add(new Line(node.name(), line.getAsString()));
                        }
                        lastLines.put(node.id(), Json.number(log, "last"));
                    });
        }
        lines.sort(Comparator.comparing(Line::time));
        return lines;
    }

    /**
     * Sets the level of all logs, until each node stops: {@code error}, {@code warn}, {@code info}, {@code debug} or {@code
     * trace}.
     *
     * @return for each node why it has not done so; empty if it has
     */
    public SortedMap<String, String> setLevel(String level) {
        SortedMap<String, String> problems = new TreeMap<>();
        for (Source node : sources()) {
            String problem = "";
            try {
                cluster.call(node.url(), ClientRequest.post(ApiRoute.LOG, Json.of("level", level)));
            } catch (RaftClientException failure) {
                problem = String.valueOf(failure.getMessage());
            }
            problems.put(node.name(), problem);
        }
        return problems;
    }

    /** A node has one log for all its groups. */
    private List<Source> sources() {
        ClusterStatus status = StatusCollector.status(cluster);
        return status.needsGroup()
                ? GroupHost.all(cluster).stream()
                        .filter(GroupHost::isReachable)
                        .map(host -> new Source(host.port().toString(), host.name(), host.anyGroup()))
                        .toList()
                : NodeStatuses.reachable(status).stream()
                        .map(node -> new Source(node.id(), node.name(), node.url()))
                        .toList();
    }
}
