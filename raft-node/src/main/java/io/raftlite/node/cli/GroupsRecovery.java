package io.raftlite.node.cli;

import io.raftlite.NodeId;
import io.raftlite.RecoveredState;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.recovery.Copy;
import io.raftlite.node.recovery.GroupDecision;
import io.raftlite.node.recovery.GroupDecision.Outcome;
import io.raftlite.node.recovery.GroupOrder;
import io.raftlite.node.recovery.HoldFile;
import io.raftlite.node.recovery.RecoveryPlanner;
import io.raftlite.node.recovery.StagedPlan;
import io.raftlite.node.recovery.SurvivorReport;
import io.raftlite.node.storage.DirectoryRecovery;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.OfflineData;
import io.raftlite.node.storage.OfflineGroups;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine;

/**
 * {@code raft-node recover} at a node with groups. The planner sees one directory, and assumes that the other survivors have the same.
 * So the node is left a plan by which it checks that at its start, before a recovered group starts an election.
 */
final class GroupsRecovery {

    private final Path directory;
    private final SortedSet<String> survivors = new TreeSet<>();
    private final SortedSet<String> lost = new TreeSet<>();
    private final boolean isConfirmed;
    private final boolean isDrill;
    private final PrintWriter out;

    GroupsRecovery(RecoverCommand.Request request, Set<NodeId> survivors, Set<NodeId> lost, PrintWriter out) {
        this.directory = request.directory();
        survivors.forEach(id -> this.survivors.add(Copy.nodeOf(id)));
        lost.forEach(id -> this.lost.add(Copy.nodeOf(id)));
        this.isConfirmed = request.isConfirmed();
        this.isDrill = request.isDrill();
        this.out = out;
    }

    /** Prints a line for each group, and returns the exit code. */
    int run(OfflineGroups groups) throws IOException {
        Map<String, Copy> copies = new TreeMap<>();
        List<String> failed = new ArrayList<>(
                groups.forEach((group, data) -> copies.put(group, copy(group, data)), this::printFailure));
        Map<String, GroupOrder> orders = new TreeMap<>();
        for (GroupDecision decision : plan(List.copyOf(copies.values()))) {
            Copy copy = Objects.requireNonNull(copies.get(decision.group()));
            boolean isChanged =
                    decision.order().forcedOn(copy.birth(), copy.incarnation()).isPresent();
            out.println(decision.group() + ": "
                    + (isChanged ? change(decision, copy) : "unchanged: " + reason(decision, copy)));
            if (isChanged) {
                orders.put(decision.group(), decision.order());
            }
        }

        List<Path> held = copies.keySet().stream()
                .map(group -> GroupsDirectory.of(directory, group))
                .filter(HoldFile::existsIn)
                .toList();
        if (isConfirmed) {
            if (!orders.isEmpty()) {
                apply(groups, orders, failed);
            }
            for (Path copy : held) {
                HoldFile.lift(copy);
            }
        }
        out.println(summary(!orders.isEmpty(), !held.isEmpty()));
        if (!failed.isEmpty()) {
            out.println("These groups cannot be recovered here: " + String.join(", ", failed));
        }
        return failed.isEmpty() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private String summary(boolean hasOrders, boolean wasHeld) {
        if (isDrill) {
            return isConfirmed ? RecoverCommand.DRILL : RecoverCommand.UNMARKED;
        }
        if (hasOrders) {
            return isConfirmed
                    ? "Done. Start all remaining nodes with their usual flags: a recovered group waits until they confirm its members."
                            + " Never start the lost nodes again with their old data."
                    : "Nothing was changed. First check that every lost node is lost for good; then add --yes to make the change.";
        }
        if (wasHeld) {
            return isConfirmed ? RecoverCommand.LIFTED : RecoverCommand.HELD;
        }
        return "Nothing was changed: there is no group to recover here.";
    }

    private void printFailure(String group, String reason) {
        out.println(group + ": failed: " + reason);
    }

    private static Copy copy(String group, OfflineData data) throws IOException {
        RecoveredState state =
                data.state().orElseThrow(() -> new IOException(data.damage().get(0)));
        return Copy.ofDirectory(group, "", data.birth(), data.incarnation(), state, DirectoryRecovery.isPending(data));
    }

    private List<GroupDecision> plan(List<Copy> copies) {
        if (copies.isEmpty()) {
            return List.of();
        }
        String self = Copy.nodeOf(copies.get(0).birth().self());
        SurvivorReport own = new SurvivorReport(
                new SurvivorReport.Node(self, self, ""),
                true,
                copies,
                List.of(),
                Optional.empty(),
                List.of(),
                List.of(),
                Set.of());
        Set<String> unseen = new TreeSet<>(survivors);
        unseen.remove(self);
        return RecoveryPlanner.plan(List.of(own), lost, unseen);
    }

    private String change(GroupDecision decision, Copy copy) {
        Set<String> removed = new TreeSet<>(decision.former().ids());
        removed.removeAll(decision.members().ids());
        return (isConfirmed ? "recovered" : "to recover") + ": members "
                + decision.members().ids() + ", removed " + removed + ", last entry "
                + copy.log().last() + ", new cluster " + decision.order().cluster();
    }

    private static String reason(GroupDecision decision, Copy copy) {
        if (!decision.members().ids().contains(Copy.nodeOf(copy.birth().self()))) {
            return "this node is not a member, or has no entries";
        }
        return (decision.outcome() == Outcome.KEPT ? "it has a majority in " : "it was recovered with ")
                + decision.members().ids() + ", cluster " + copy.birth().cluster();
    }

    /** The plan is written first, so that no recovered group starts without the check. */
    private void apply(OfflineGroups groups, Map<String, GroupOrder> orders, List<String> failed) throws IOException {
        List<GroupOrder> staged = new ArrayList<>(orders.values());
        StagedPlan.read(directory).orders().stream()
                .filter(earlier -> !orders.containsKey(earlier.group()))
                .forEach(staged::add);
        // Only another survivor or a catalog can know of a move or a delete that a copy has missed.
        boolean hasWitness = survivors.size() > 1 || Files.exists(GroupsDirectory.of(directory, Catalog.NAME));
        new StagedPlan(lost, hasWitness ? survivors : new TreeSet<>(), staged).write(directory);
        DirectoryRecovery.keepOwner(directory);
        var _ = groups.forEach(
                (group, data) -> {
                    GroupOrder order = orders.get(group);
                    if (order != null) {
                        DirectoryRecovery.force(
                                data, order.cluster(), order.forced().orElseThrow());
                    }
                },
                (group, reason) -> {
                    if (!failed.contains(group)) {
                        failed.add(group);
                        printFailure(group, reason);
                    }
                });
    }
}
