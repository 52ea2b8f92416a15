package io.raftlite.client.cli;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.NodeStatus;
import io.raftlite.common.Invisible;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Formats the screen of {@code status --watch}. Successive samples give the commit rate and each node's downtime. */
final class LiveStatusView {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);
    private static final int MIN_ROWS = 3;
    private static final int MAX_VERDICT_LINES = 3;
    private static final long MAX_SHOWN_SECONDS = 120;

    /**
     * A status and when it was taken.
     *
     * @param remarks sentences that are shown if they fit on the screen
     * @param nanos the time by the monotonic clock
     * @param time the wall-clock time, for display
     */
    record Sample(ClusterStatus status, List<String> remarks, long nanos, LocalTime time) {}

    /** When each unreachable node first failed to respond. */
    private final Map<String, Long> unreachableSince = new HashMap<>();

    private long lastNanos;
    private long lastCommitIndex;

    /** Returns the lines, at most as many and as long as the screen can show. */
    List<String> lines(Sample now, AlternateScreen.Size size, boolean coloured) {
        for (NodeStatus node : now.status.nodes()) {
            if (node.reachable()) {
                unreachableSince.remove(key(node));
            } else {
                unreachableSince.putIfAbsent(key(node), now.nanos);
            }
        }
        List<String> lines = new ArrayList<>();
        lines.add(Table.cut(TIME.format(now.time) + rate(now), size.columns()));
        String colour = coloured ? StatusView.colour(now.status.health()) : "";
        String end = coloured ? StatusView.NO_COLOUR : "";
        verdict(now.status, size).forEach(line -> lines.add(colour + line + end));
        lines.add("");
        lines.addAll(table(now, size.columns(), Math.max(MIN_ROWS, size.lines() - lines.size() - 1)));
        StatusView.remarks(now.status).forEach(remark -> lines.addAll(wrap(remark, size.columns())));
        now.remarks.forEach(remark -> lines.addAll(wrap(remark, size.columns())));
        return lines.subList(0, Math.min(lines.size(), size.lines()));
    }

    /** Returns the verdict in few lines, because one that names many nodes would push the table off the screen. */
    private static List<String> verdict(ClusterStatus status, AlternateScreen.Size size) {
        List<String> lines = wrap(status.verdictForShell(), size.columns());
        int maxLines = Math.max(1, Math.min(MAX_VERDICT_LINES, size.lines() / 4));
        if (lines.size() <= maxLines) {
            return lines;
        }
        List<String> first = new ArrayList<>(lines.subList(0, maxLines));
        first.set(maxLines - 1, Table.cut(first.get(maxLines - 1) + " …", size.columns()));
        return first;
    }

    private static String key(NodeStatus node) {
        return node.id().isEmpty() ? node.url().toString() : node.id();
    }

    /** Returns the commits per second since the previous sample; empty for the first sample. */
    private String rate(Sample now) {
        long commitIndex = StatusView.commitIndex(now.status);
        long nanos = now.nanos - lastNanos;
        // The commit index is 0 if no node responded. A rate needs a known index in both samples.
        String rate = lastCommitIndex == 0 || commitIndex == 0 || nanos <= 0
                ? ""
                : "  " + Math.round(Math.max(0, commitIndex - lastCommitIndex) * 1e9 / nanos) + " commits/s";
        lastNanos = now.nanos;
        lastCommitIndex = commitIndex;
        return rate;
    }

    /** Returns a row for each node. If there are too many, the leader and unhealthy nodes are kept. */
    private List<String> table(Sample now, int columns, int rows) {
        List<NodeStatus> nodes = now.status.nodes();
        boolean fits = nodes.size() <= rows;
        Set<NodeStatus> shown = nodes.stream()
                .sorted(Comparator.comparing(node -> !node.isLeader() && isHealthy(node)))
                .limit(fits ? rows : rows - 1)
                .collect(Collectors.toSet());
        Table table = StatusView.table(
                now.status,
                nodes.stream().filter(shown::contains).toList(),
                node -> "no response for " + duration(now.nanos - unreachableSince.getOrDefault(key(node), now.nanos)));
        List<String> lines = table.lines(columns, "VERSION", "URL", "APPLIED", "TERM", "COMMIT");
        if (!fits) {
            lines.add(Table.cut("and " + (nodes.size() - shown.size()) + " more", columns));
        }
        return lines;
    }

    private static boolean isHealthy(NodeStatus node) {
        return node.reachable() && node.problem().isEmpty() && !node.diskFull();
    }

    private static String duration(long nanos) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nanos);
        return seconds < MAX_SHOWN_SECONDS ? seconds + " s" : TimeUnit.SECONDS.toMinutes(seconds) + " min";
    }

    /** Breaks a sentence between words; a word that is longer than a line is cut. */
    private static List<String> wrap(String sentence, int columns) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String word : Invisible.inLine(sentence).split(" ", -1)) {
            if (line.length() > 0 && line.length() + 1 + word.length() > columns) {
                lines.add(Table.cut(line.toString(), columns));
                line.setLength(0);
            }
            line.append(line.length() == 0 ? "" : " ").append(word);
        }
        lines.add(Table.cut(line.toString(), columns));
        return lines;
    }
}
