package io.raftlite.client.admin;

import io.raftlite.client.Groups;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.admin.BackupClient.Restored;
import io.raftlite.client.admin.RestorePlan.Choice;
import io.raftlite.client.admin.RestorePlan.Problem;
import io.raftlite.client.admin.RestorePlan.Reason;
import io.raftlite.client.http.ProgressListener;
import io.raftlite.client.text.Advice;
import io.raftlite.common.TemporaryFile;
import io.raftlite.placement.Overview;
import io.raftlite.placement.Planner;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.OverviewResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Restores the groups of a {@link RestorePlan}, and creates those that are missing. Several groups may be restored at a time. */
public final class GroupsRestore {
    /**
     * What has happened to one group.
     *
     * @param restored empty if it had the keys of its backup already
     * @param createdOn the names of its nodes; empty if it has existed
     */
    public record Outcome(Optional<Restored> restored, List<String> createdOn) {}

    /** A group that starts from a backup is ready when a majority of its nodes has downloaded the state. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofHours(1);

    private static final int DEFAULT_NODES = 3;

    private final AdminRequests cluster;
    private final boolean isForced;

    /** The groups of the cluster before the restore. */
    private final List<Groups.Group> existing;

    private final RestorePlan plan;

    /** The ids of the nodes of each group that is missing. */
    private final Map<String, List<String>> placement = new TreeMap<>();

    /** Plans the restore, and changes nothing. It reads the files that it chooses. */
    public GroupsRestore(AdminRequests cluster, BackupSet backups, boolean isForced) {
        this.cluster = cluster;
        this.isForced = isForced;
        GroupRequests.Listing listing = new GroupRequests(cluster).listWithOverview();
        this.existing = listing.groups().all();
        this.plan = check(RestorePlanner.plan(backups, BackupSet::damage));
        // A node that seems down may only be busy.
        boolean asksAgain = !listing.overview().isAllUp()
                && !plan.choices().keySet().stream().allMatch(this::exists);
        place(asksAgain ? new GroupRequests(cluster).overview(Overview.RETRY_TIMEOUT) : listing.overview());
    }

    public RestorePlan plan() {
        return plan;
    }

    /** Returns the plan with the problems that only the cluster shows. */
    private RestorePlan check(RestorePlan chosen) {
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

    /** Returns the groups of the cluster of which the plan says nothing. */
    public List<String> unchanged() {
        return others(plan).stream().map(Groups.Group::name).toList();
    }

    private List<Groups.Group> others(RestorePlan plan) {
        List<String> failed = plan.failedGroups();
        return existing.stream()
                .filter(group -> !group.isCatalog()
                        && !plan.choices().containsKey(group.name())
                        && !failed.contains(group.name()))
                .toList();
    }

    /** Places all missing groups at once, because the cluster would not yet show those that are restored at the same time. */
    private void place(OverviewResponse overview) {
        Planner planner = new Planner(overview);
        plan.choices().forEach((group, choice) -> {
            if (exists(group)) {
                return;
            }
            List<Groups.Node> nodes = catalog().orElseThrow().members();
            int voters =
                    choice.nodes().isEmpty() ? DEFAULT_NODES : choice.nodes().size();
            List<String> former = nodes.stream()
                    .filter(node -> choice.nodes().contains(node.name()))
                    .map(Groups.Node::id)
                    .toList();
            List<String> chosen = planner.addGroup(group, kind(choice), voters, former::contains);
            // A node that is down is better than a missing voter.
            placement.put(
                    group,
                    Stream.concat(
                                    chosen.stream(),
                                    overview.nodes().stream()
                                            .filter(node -> node.host() && node.mayRun(kind(choice)))
                                            .map(OverviewResponse.Node::id)
                                            .sorted(Comparator.comparing(id -> !former.contains(id))))
                            .distinct()
                            .limit(voters)
                            .toList());
        });
    }

    /** Restores all groups in turn, unless the plan has a problem, and returns their names. */
    public SortedSet<String> restoreAll() throws IOException {
        if (!plan.problems().isEmpty()) {
            RestorePlan.Problem first = plan.problems().get(0);
            throw new Refused(
                    plan.verdict() + "; nothing was done: " + first.text(), ErrorCodes.BAD_BACKUP, first.hint());
        }
        return new TreeSet<>(
                EachGroup.run(plan.choices().keySet(), this::restore).keySet());
    }

    /** Restores one group of the plan. */
    public Outcome restore(String group) throws IOException {
        Choice choice = Objects.requireNonNull(plan.choices().get(group));
        BackupSet.Item item = choice.item();
        List<String> nodes = placement.getOrDefault(group, List.of());
        try (AdminRequests members = cluster.group(group)) {
            if (!exists(group)) {
                createFromBackup(group, choice, nodes);
                long index = StatusCollector.status(members)
                        .leader()
                        .map(NodeStatus::commitIndex)
                        // The leader may be changing. The group has begun above its backup in any case.
                        .orElseGet(() ->
                                BackupHeader.resumeIndexOf(item.origin().index().orElse(0L)));
                OptionalLong keys = item.header().keys().isPresent()
                        ? OptionalLong.of(BackupFile.countKeys(item.file()))
                        : OptionalLong.empty();
                return new Outcome(Optional.of(new Restored(index, keys)), names(nodes));
            }
            try {
                return new Outcome(
                        Optional.of(new BackupClient(members, ProgressListener.NONE).restore(item.file(), isForced)),
                        names(nodes));
            } catch (Refused refused) {
                if (!refused.code().equals(ErrorCodes.NOT_EMPTY)
                        || item.header().keys().isEmpty()
                        || !hasKeysOf(members, item.file())) {
                    throw refused;
                }
                return new Outcome(Optional.empty(), names(nodes));
            }
        }
    }

    private List<String> names(List<String> ids) {
        return catalog().stream()
                .flatMap(catalog -> catalog.members().stream())
                .filter(node -> ids.contains(node.id()))
                .map(Groups.Node::name)
                .sorted()
                .toList();
    }

    private void createFromBackup(String group, Choice choice, List<String> nodes) throws IOException {
        BackupClient upload = new BackupClient(cluster, ProgressListener.NONE);
        boolean hasLeader = new GroupChanges(cluster)
                .createFromBackup(
                        upload, group, kind(choice), nodes, choice.item().file(), TRANSFER_TIMEOUT);
        if (!hasLeader) {
            throw new RaftClientException.Unavailable(
                    "it was created on " + names(nodes) + ", but has no leader",
                    ErrorCodes.NO_LEADER,
                    Advice.of(
                            "start these nodes, and restore again; if it gets no leader, first: ",
                            new Advice("ClusterAdmin.deleteGroup()", "raft-client groups delete " + group)));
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

    /** Returns whether a store has exactly the keys and values of a backup, as after an earlier attempt. */
    private static boolean hasKeysOf(AdminRequests group, Path backup) throws IOException {
        try (TemporaryFile current = TemporaryFile.create(".backup")) {
            new BackupClient(group, ProgressListener.NONE).toFile(current.path(), StandardCopyOption.REPLACE_EXISTING);
            return BackupFile.hashOfKeys(current.path()).equals(BackupFile.hashOfKeys(backup));
        }
    }
}
