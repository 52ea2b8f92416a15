package io.raftlite.client.cli;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.Groups;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.cli.RestorePlan.Choice;
import io.raftlite.client.cli.RestorePlan.Problem;
import io.raftlite.client.cli.RestorePlan.Reason;
import io.raftlite.client.text.DisplayText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Restores each group of a {@link RestorePlan}, and creates the groups that are missing.
 *
 * @param all the context without a group
 * @param existing the groups of the cluster before the restore
 */
record GroupsRestore(CommandContext all, List<Groups.Group> existing, boolean isForced) {
    private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(30);

    /** A group that starts from a backup is ready when a majority of its nodes has downloaded the state. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofHours(1);

    private static final int DEFAULT_NODES = 3;

    /** Returns the plan with the problems that only the cluster shows. */
    RestorePlan check(RestorePlan chosen) {
        RestorePlan plan = chosen;
        for (Map.Entry<String, Choice> choice : chosen.choices().entrySet()) {
            String group = choice.getKey();
            if (!exists(group)
                    && (catalog().isEmpty() || kind(choice.getValue()).isEmpty())) {
                String hint = catalog().isEmpty() || !choice.getValue().nodes().isEmpty()
                        ? "let the program of the nodes start it, and restore again"
                        : "create it, and restore again: raft-client groups create " + group + " --kind KIND";
                plan = plan.with(new Problem(group, Reason.NOT_CREATABLE, "the cluster has no such group", hint));
            }
        }
        // Without a manifest, only the programs of the nodes know which fixed groups there are.
        for (Groups.Group group : others(chosen)) {
            if (!chosen.hasManifest() && group.kind().isEmpty()) {
                List<String> nodes =
                        group.members().stream().map(Groups.Node::name).toList();
                plan = plan.with(new Problem(
                        group.name(),
                        Reason.MISSING,
                        "the cluster has this group, but there is no backup of it",
                        "add the directory of the node " + String.join(" or ", nodes)));
            }
        }
        return plan;
    }

    /** Returns the groups of the cluster of which a plan says nothing. */
    private List<Groups.Group> others(RestorePlan plan) {
        List<String> failed = plan.failedGroups();
        return existing.stream()
                .filter(group -> !group.isCatalog()
                        && !plan.choices().containsKey(group.name())
                        && !failed.contains(group.name()))
                .toList();
    }

    /** Restores, says what was taken and left out, and returns the exit code. */
    int run(RestorePlan plan) {
        Map<String, OptionalInt> restored = new ConcurrentSkipListMap<>();
        int exitCode = AllGroups.run(all, List.copyOf(plan.choices().keySet()), AllGroups.CONCURRENCY, (group, one) -> {
            restore(group, Objects.requireNonNull(plan.choices().get(group)), one);
            restored.put(group, RestoreCommand.tolerates(one.admin()));
            return ExitCode.DONE;
        });
        List<String> leftOut = Stream.concat(plan.choices().keySet().stream(), plan.failedGroups().stream())
                .filter(group -> !restored.containsKey(group))
                .distinct()
                .sorted()
                .toList();
        all.note("restored " + restored.size() + " of " + DisplayText.count(restored.size() + leftOut.size(), "group")
                + (leftOut.isEmpty() ? "" : "; left out: " + String.join(", ", leftOut)));
        if (!others(plan).isEmpty()) {
            all.note("unchanged, because they have no backup here: "
                    + AllGroups.abbreviate(
                            others(plan).stream().map(Groups.Group::name).toList()));
        }
        if (!plan.hasManifest()) {
            all.note(BackupCommand.NO_MANIFEST);
        }
        noteTolerance(restored);
        return exitCode;
    }

    private void noteTolerance(Map<String, OptionalInt> restored) {
        SortedMap<Integer, List<String>> groups = new TreeMap<>();
        restored.forEach((group, failures) -> groups.computeIfAbsent(failures.orElse(0), unused -> new ArrayList<>())
                .add(group));
        if (!groups.isEmpty()) {
            List<String> weakest = Objects.requireNonNull(groups.get(groups.firstKey()));
            all.note(RestoreCommand.tolerance(groups.firstKey())
                    + (groups.size() == 1 ? "" : ", because of " + AllGroups.abbreviate(weakest)));
        }
    }

    private void restore(String group, Choice choice, CommandContext context) throws IOException {
        BackupSet.Item item = choice.item();
        if (!exists(group) && create(group, choice, context)) {
            long index = context.admin()
                    .status()
                    .leader()
                    .map(NodeStatus::commitIndex)
                    .orElse(0L);
            OptionalLong keys = item.header().keys().map(OptionalLong::of).orElse(OptionalLong.empty());
            RestoreCommand.print(context, new ClusterAdmin.Restored(index, keys), Optional.of(item));
            return;
        }
        try {
            ClusterAdmin.Restored restored =
                    (isForced ? context.admin().forced() : context.admin()).restore(item.file());
            RestoreCommand.print(context, restored, Optional.of(item));
            RestoreCommand.fencingTokenWarning(item.header(), restored).ifPresent(context::note);
        } catch (RaftClientException.Refused refused) {
            if (!refused.code().equals("not-empty")
                    || item.header().keys().isEmpty()
                    || !hasKeysOf(context.admin(), item.file())) {
                throw refused;
            }
            context.print(
                    Map.of("unchanged", true), "has the keys of this backup already: " + item.describe(Instant.now()));
        }
    }

    private boolean exists(String group) {
        return existing.stream().anyMatch(known -> known.name().equals(group));
    }

    private Optional<Groups.Group> catalog() {
        return existing.stream().filter(Groups.Group::isCatalog).findAny();
    }

    /** Returns the kind with which a group is created; empty if it is unknown. */
    private static String kind(Choice choice) {
        return choice.kind().isEmpty() && choice.item().header().keys().isPresent() ? "store" : choice.kind();
    }

    /** Creates a group, and returns whether it has started from its backup. On nodes of release 1.2 it starts empty. */
    private boolean create(String group, Choice choice, CommandContext context) throws IOException {
        String kind = kind(choice);
        List<String> nodes = chooseNodes(
                group,
                choice.nodes(),
                catalog().orElseThrow().members().stream()
                        .map(Groups.Node::name)
                        .toList());
        boolean hasBackup = true;
        boolean hasLeader;
        try {
            hasLeader =
                    all.admin().createGroup(group, kind, nodes, choice.item().file(), TRANSFER_TIMEOUT);
        } catch (RaftClientException.Refused refused) {
            if (!refused.code().equals("no-such-path") && !refused.code().equals("unsafe")) {
                throw refused;
            }
            hasBackup = false;
            hasLeader = all.admin().createGroup(group, kind, nodes, CREATE_TIMEOUT);
        }
        if (!hasLeader) {
            throw new RaftClientException.Unavailable(
                    "it was created on " + nodes + ", but has no leader",
                    "no-leader",
                    "start these nodes, and restore again; if it gets no leader, first: raft-client groups delete "
                            + group);
        }
        context.note("created on " + String.join(",", nodes));
        return hasBackup;
    }

    /** Returns a restored group's nodes: its old ones, with substitutes for missing ones chosen by its name's hash. */
    static List<String> chooseNodes(String group, List<String> old, List<String> nodes) {
        List<String> spread = new ArrayList<>(nodes);
        Collections.rotate(spread, group.hashCode());
        return Stream.concat(old.stream().filter(nodes::contains), spread.stream())
                .distinct()
                .limit(old.isEmpty() ? DEFAULT_NODES : old.size())
                .sorted()
                .toList();
    }

    /** Returns whether a store has exactly the keys and values of a backup, as after an earlier attempt. */
    private static boolean hasKeysOf(ClusterAdmin admin, Path backup) throws IOException {
        Path current = Files.createTempFile("raft-client", ".backup");
        try {
            admin.backup(current, StandardCopyOption.REPLACE_EXISTING);
            return BackupFile.hashOfKeys(current).equals(BackupFile.hashOfKeys(backup));
        } finally {
            Files.deleteIfExists(current);
        }
    }
}
