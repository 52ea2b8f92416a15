package io.raftlite.client.cli;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.Groups;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.RaftClient;
import io.raftlite.client.admin.GroupMover;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Endpoint;
import io.raftlite.common.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code groups}: lists the groups of the cluster, and creates, moves, rebalances and deletes them. */
@Command(
        name = "groups",
        description =
                "Lists the groups, with leader, health, members and size; its subcommands change them. Exit code 0"
                        + " if all take commands, else 3.",
        footer = "raft-client groups")
final class GroupsCommand extends Subcommand {
    /** More requests at a time would wait for connections until they time out. */
    private static final int CONCURRENCY = 8;

    /** The {@code --wait} option, shared by the commands that create, move and delete groups. */
    static final class Wait {
        @Option(
                names = "--wait",
                paramLabel = "DURATION",
                defaultValue = "10m",
                description = "how long to wait until it is done; the cluster continues afterwards [10m]")
        private Duration duration = Duration.ZERO;
    }

    /** A group as {@code -o json} prints it. */
    private record Row(
            String group,
            @Nullable String leader,
            String health,
            String verdict,
            String kind,
            List<String> members,
            List<String> standbys,
            List<String> unreachable,
            List<String> halted,
            Groups.@Nullable Move move,
            @Nullable Long bytes) {}

    @Override
    public Integer call() {
        return show(root().asSurvey().openWithoutGroup());
    }

    /** Prints all groups, and returns the exit code. */
    static int show(CommandContext context) {
        List<Row> rows = forEach(context.admin().listGroups().all(), group -> row(context.client(), group));
        if (context.isJson()) {
            context.printJson(rows);
        } else if (rows.isEmpty()) {
            context.note("these nodes have no groups");
        } else {
            Table table = new Table("GROUP", "LEADER", "HEALTH", "MEMBERS", "SIZE");
            rows.forEach(row -> table.row(
                    row.group, row.leader == null ? "-" : row.leader, health(row), members(row), size(row.bytes)));
            context.print(table);
            if (rows.stream().anyMatch(row -> !row.health.equals("healthy"))) {
                context.note("hint: see why: raft-client doctor");
            }
        }
        return rows.stream().anyMatch(GroupsCommand::isUnavailable) ? ExitCode.UNAVAILABLE : ExitCode.DONE;
    }

    /** Does blocking work for several groups at a time, and returns the results in order. A failure cancels what has not begun. */
    static <T> List<T> forEach(List<Groups.Group> groups, Function<Groups.Group, T> work) {
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENCY);
        try {
            List<CompletableFuture<T>> results = groups.stream()
                    .map(group -> CompletableFuture.supplyAsync(() -> work.apply(group), threads))
                    .toList();
            return results.stream().map(CommandContext::await).toList();
        } finally {
            threads.shutdownNow();
        }
    }

    private static Row row(RaftClient nodes, Groups.Group group) {
        try (RaftClient client = nodes.group(group.name())) {
            ClusterStatus status = client.admin().status();
            List<Groups.Node> members = group.nodes();
            return new Row(
                    group.name(),
                    status.leader().map(NodeStatus::name).orElse(null),
                    StatusView.health(status),
                    status.verdictForShell(),
                    group.kind(),
                    members.stream()
                            .filter(node -> !isStandby(group, node))
                            .map(Groups.Node::name)
                            .toList(),
                    members.stream()
                            .filter(node -> isStandby(group, node))
                            .map(Groups.Node::name)
                            .toList(),
                    names(members, status, node -> !node.reachable()),
                    names(members, status, NodeStatus::isHalted),
                    group.move().orElse(null),
                    status.leader()
                            .filter(NodeStatus::reachable)
                            .flatMap(leader -> client.admin().diskBytes(leader.url()).stream()
                                    .boxed()
                                    .findAny())
                            .orElse(null));
        }
    }

    private static boolean isStandby(Groups.Group group, Groups.Node node) {
        return group.standbys().stream().anyMatch(standby -> standby.id().equals(node.id()));
    }

    private static List<String> names(
            List<Groups.Node> members, ClusterStatus status, Predicate<NodeStatus> condition) {
        return members.stream()
                .filter(member -> status.nodes().stream()
                        .filter(node -> node.id().equals(member.id())
                                || Endpoint.withoutGroup(node.url()).equals(member.url()))
                        .anyMatch(condition))
                .map(Groups.Node::name)
                .toList();
    }

    private static boolean isUnavailable(Row row) {
        return row.health.equals("unavailable");
    }

    private static String health(Row row) {
        return isUnavailable(row) && !row.halted.isEmpty() ? "halted" : row.health;
    }

    private static String members(Row row) {
        return Stream.concat(row.members.stream(), row.standbys.stream())
                .map(name -> name
                        + (row.standbys.contains(name) ? "(standby)" : "")
                        + (row.halted.contains(name)
                                ? "(halted)"
                                : row.unreachable.contains(name) ? "(unreachable)" : "")
                        + (row.move != null && row.move.from().equals(name) ? "->" + row.move.to() : ""))
                .collect(Collectors.joining(","));
    }

    static String size(@Nullable Long bytes) {
        if (bytes == null) {
            return "-";
        }
        return DisplayText.size(bytes);
    }

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = "Creates a group; can be repeated.",
            footer = "raft-client groups create orders --replicas 3")
    int create(
            @Parameters(paramLabel = "NAME", description = "the name of the group") String name,
            @Option(
                            names = "--on",
                            paramLabel = "NODE",
                            split = ",",
                            description = "its nodes, such as A,B,C [all but standbys]")
                    @Nullable
                    List<String> nodes,
            @Option(
                            names = "--replicas",
                            paramLabel = "N",
                            description =
                                    "instead of --on: choose N nodes, in different zones and with the fewest groups")
                    @Nullable
                    Integer replicas,
            @Option(
                            names = "--kind",
                            paramLabel = "KIND",
                            defaultValue = "store",
                            description = "the kind of its state machine [store]")
                    String kind,
            @Option(names = "--restore", paramLabel = "FILE", description = "a backup with its first state") @Nullable
                    Path backup,
            @Mixin Wait wait)
            throws IOException {
        requireName(name);
        if (nodes != null && (nodes.isEmpty() || nodes.stream().anyMatch(String::isBlank))) {
            throw new UsageException("a node in --on is empty", "write it like --on A,B,C");
        }
        if (replicas != null && (nodes != null || replicas < 1)) {
            throw new UsageException("--replicas needs a number from 1 on, and no --on", "write it like --replicas 3");
        }
        CommandContext context = root().openWithoutGroup();
        if (replicas != null && backup == null) {
            return report(
                    context, name, context.admin().createGroup(name, kind, replicas, wait.duration), wait, "created");
        }
        List<String> on = replicas != null
                ? context.admin().chooseNodes(name, kind, replicas)
                : nodes == null ? List.of() : nodes;
        boolean isDone = backup == null
                ? context.admin().createGroup(name, kind, on, wait.duration)
                : context.admin().createGroup(name, kind, on, backup, wait.duration);
        return report(context, name, isDone, wait, "created");
    }

    @Command(
            name = "move",
            mixinStandardHelpOptions = true,
            description = "Moves a group's replica from one node to another. The opposite move cancels it.",
            footer = "raft-client groups move orders C D")
    int move(
            @Parameters(paramLabel = "NAME", description = "the name of the group") String name,
            @Parameters(paramLabel = "FROM", description = "the node that gives up its copy") String from,
            @Parameters(paramLabel = "TO", description = "the node that gets a copy") String to,
            @Mixin Wait wait) {
        requireName(name);
        CommandContext context = root().openWithoutGroup();
        return report(context, name, context.admin().moveGroup(name, from, to, wait.duration), wait, "moved");
    }

    @Command(
            name = "rebalance",
            mixinStandardHelpOptions = true,
            description =
                    "Prints the moves that spread the groups over zones and nodes; --yes makes them. Exit code 3 if"
                            + " groups must wait for a node.",
            footer = "raft-client groups rebalance")
    int rebalance(
            @Option(
                            names = "--parallel",
                            paramLabel = "N",
                            defaultValue = "" + GroupMover.PARALLEL,
                            description = "how many groups move at a time [" + GroupMover.PARALLEL + "]")
                    int parallel,
            @Mixin Wait wait)
            throws InterruptedException {
        if (parallel < 1 || parallel > CONCURRENCY) {
            throw new UsageException("--parallel " + parallel + " is not in 1.." + CONCURRENCY, "leave it out");
        }
        CommandContext context = root().openWithoutGroup();
        return new Moves(context, context.admin().planRebalance())
                .rebalance(root().skipsConfirmation(), parallel, wait.duration);
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = "Deletes a group; asks first. The nodes keep its files for up to a day.",
            footer = "raft-client groups delete orders")
    int delete(@Parameters(paramLabel = "NAME", description = "the name of the group") String name, @Mixin Wait wait)
            throws IOException {
        requireName(name);
        confirm("Delete the group " + name + " with all its data?");
        CommandContext context = root().openWithoutGroup();
        return report(context, name, context.admin().deleteExistingGroup(name, wait.duration), wait, "deleted");
    }

    @Command(
            name = "prune",
            mixinStandardHelpOptions = true,
            description = "Deletes the leftover of a group at one node, unless that is a member; asks first.",
            footer = "raft-client groups prune orders C")
    int prune(
            @Parameters(paramLabel = "NAME", description = "the name of the group") String name,
            @Parameters(paramLabel = "NODE", description = "the node that has the leftover") String node)
            throws IOException {
        requireName(name);
        confirm("Delete the copy of " + name + " at " + node + "?");
        CommandContext context = root().openWithoutGroup();
        boolean isDeleted = context.admin().pruneGroup(name, node);
        context.print(
                Map.of("deleted", isDeleted),
                node + (isDeleted ? " has deleted its copy of " : " has no copy of ") + name);
        return ExitCode.DONE;
    }

    @Command(
            name = "purge",
            mixinStandardHelpOptions = true,
            description =
                    "Removes the deleted copies of a group now, which the nodes otherwise keep for a day; asks first.",
            footer = "raft-client groups purge orders")
    int purge(@Parameters(paramLabel = "NAME", description = "the name of the group") String name) throws IOException {
        requireName(name);
        confirm("Remove the deleted copies of " + name + " from every node? That cannot be undone.");
        CommandContext context = root().openWithoutGroup();
        int copies = context.admin().purgeGroup(name);
        context.print(
                Map.of("purged", copies), "no node has a deleted copy of " + name + " any more; removed: " + copies);
        return ExitCode.DONE;
    }

    private static void requireName(String name) {
        var _ = UsageException.checked(() -> Endpoint.requireGroup(name), "write it like orders");
    }

    private static int report(CommandContext context, String name, boolean isDone, Wait wait, String done) {
        if (!isDone) {
            ClientProgram.printError(
                    context.err(),
                    "the group " + name + " is not " + done + " after " + Durations.format(wait.duration)
                            + "; the cluster continues with it",
                    "check that its nodes run: raft-client doctor; to wait again, repeat this command");
            return ExitCode.OUTCOME_UNKNOWN;
        }
        context.print(Map.of(done, name), "the group " + name + " is " + done);
        return ExitCode.DONE;
    }
}
