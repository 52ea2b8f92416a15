package io.raftlite.client.cli;

import io.raftlite.client.Groups;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code usage}: who uses the cluster, who holds its locks, and which keys are used most. */
@Command(
        name = "usage",
        description = "Shows the clients of each node, locks and their waiters, and which keys are used most.",
        footer = "raft-client usage --for 10s")
final class UsageCommand extends Subcommand {
    private static final int MAX_LISTED = 10;

    /** Groups measured in parallel. A measurement mostly waits, but its watch needs a connection. */
    private static final int CONCURRENCY = 32;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            description = "how long to count reads and changes, by the part of the key up to its first '/' [3s]")
    private Duration time = Duration.ofSeconds(3);

    @Option(names = "--by-token", description = "show instead what each token uses of each node")
    private boolean isByToken;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (isByToken) {
            // The counts are those of whole nodes, so one group suffices.
            return AllGroups.exist(context())
                    ? AllGroups.run(
                            context(),
                            AllGroups.list(context()).all().stream()
                                    .sorted(Comparator.comparing(group -> !group.isCatalog()))
                                    .limit(1)
                                    .map(Groups.Group::name)
                                    .toList(),
                            1,
                            (group, one) -> measureTokens(one))
                    : measureTokens(context());
        }
        return AllGroups.run(context(), group -> !group.isCatalog(), CONCURRENCY, (group, one) -> measure(one));
    }

    private int measureTokens(CommandContext context) throws InterruptedException {
        List<Usage.Token> before = context.admin().usageOfTokens();
        Thread.sleep(time.toMillis());
        List<Usage.Token> tokens = context.admin().usageOfTokens();
        if (context.isJson()) {
            record Tokens(List<Usage.Token> tokens) {}
            context.printJson(new Tokens(tokens));
            return ExitCode.DONE;
        }
        if (tokens.isEmpty()) {
            context.note("note: no node reports a token; nodes do so if they run with --tokens");
        }
        Table table = new Table("TOKEN", "NODE", "REQUESTS/S", "OPEN", "WAITING");
        for (Usage.Token token : tokens) {
            long earlier = before.stream()
                    .filter(old -> old.name().equals(token.name()) && old.node().equals(token.node()))
                    .mapToLong(Usage.Token::requests)
                    .sum();
            table.row(
                    token.name(),
                    token.node(),
                    perSecond(Math.max(0, token.requests() - earlier)),
                    token.open(),
                    token.waitingPercent() + " %");
        }
        context.print(table);
        return ExitCode.DONE;
    }

    private int measure(CommandContext context) throws InterruptedException {
        Usage usage = context.admin().usage();
        SortedMap<String, Long> changes = new TreeMap<>();
        if (usage.witness().isEmpty()) {
            changes = context.admin().countChanges(time);
        } else {
            // Without a leader nothing changes, and no watch begins.
            Thread.sleep(time.toMillis());
        }
        SortedMap<String, Long> reads = reads(context, usage);
        if (context.isJson()) {
            record Measured(
                    List<Usage.Node> nodes,
                    List<Usage.Lock> locks,
                    String witness,
                    Map<String, Long> changes,
                    Map<String, Long> reads,
                    double seconds) {}
            context.printJson(
                    new Measured(usage.nodes(), usage.locks(), usage.witness(), changes, reads, time.toMillis() / 1e3));
        } else {
            print(context, usage, changes, reads);
        }
        return usage.nodes().isEmpty() ? ExitCode.UNAVAILABLE : ExitCode.DONE;
    }

    /** Returns the reads per key prefix since {@code before}. A node's counters reset when it restarts. */
    private static SortedMap<String, Long> reads(CommandContext context, Usage before) {
        SortedMap<String, Long> reads = new TreeMap<>();
        List<Usage.Node> now;
        try {
            now = context.admin().usage().nodes();
        } catch (RaftClientException leaderLost) {
            return reads;
        }
        for (Usage.Node node : now) {
            Map<String, Long> known = before.nodes().stream()
                    .filter(earlier -> earlier.name().equals(node.name()))
                    .findFirst()
                    .map(Usage.Node::reads)
                    .orElse(node.reads());
            node.reads().forEach((prefix, count) -> {
                long more = count - known.getOrDefault(prefix, 0L);
                if (more > 0) {
                    reads.merge(prefix, more, Long::sum);
                }
            });
        }
        return reads;
    }

    private void print(
            CommandContext context, Usage usage, SortedMap<String, Long> changes, SortedMap<String, Long> reads) {
        Table nodes = new Table("NODE", "CONNECTIONS", "REQUESTS", "WATCHES", "SESSIONS", "FROM");
        for (Usage.Node node : usage.nodes()) {
            nodes.row(
                    node.name(),
                    node.connections(),
                    node.requests(),
                    node.watches(),
                    node.sessions(),
                    abbreviate(node.addresses().entrySet().stream()
                            .map(client -> client.getKey() + " (" + client.getValue() + ")")
                            .toList()));
        }
        context.print(nodes);
        if (!usage.witness().isEmpty()) {
            context.print("there is no leader: the locks are those that " + usage.witness() + " knows");
        }
        if (!usage.locks().isEmpty()) {
            Table locks = new Table("LOCK", "TOKEN", "HOLDER", "WAITING");
            for (Usage.Lock lock : usage.locks()) {
                locks.row(lock.name(), lock.token(), lock.holder(), abbreviate(lock.waiting()));
            }
            context.print("");
            context.print(locks);
        }
        SortedMap<String, Long> all = new TreeMap<>(changes);
        reads.forEach((prefix, count) -> all.merge(prefix, count, Long::sum));
        if (!all.isEmpty()) {
            Table keys = new Table("KEYS", "CHANGES/S", "READS/S");
            all.entrySet().stream()
                    .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                    .limit(MAX_LISTED)
                    .map(Map.Entry::getKey)
                    .forEach(prefix -> keys.row(
                            prefix.isEmpty() ? "without /" : prefix + "…",
                            perSecond(changes.getOrDefault(prefix, 0L)),
                            perSecond(reads.getOrDefault(prefix, 0L))));
            context.print("");
            context.print(keys);
        }
    }

    private String perSecond(long count) {
        return String.format(Locale.ROOT, "%.1f", count * 1e3 / time.toMillis());
    }

    private static String abbreviate(List<String> all) {
        return all.isEmpty()
                ? "-"
                : all.stream().limit(MAX_LISTED).collect(Collectors.joining(", "))
                        + (all.size() > MAX_LISTED ? " and " + (all.size() - MAX_LISTED) + " more" : "");
    }
}
