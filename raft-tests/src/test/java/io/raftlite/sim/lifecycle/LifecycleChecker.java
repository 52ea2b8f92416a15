package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.replica.Applied;
import io.raftlite.sim.KitInternals;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Checks the safety of logs, copies and names in a {@link LifecycleRun}. A group is identified by its id, because a name is used again. */
final class LifecycleChecker {
    /** How long a node may need to act on what it could have learned from a member. */
    static final long LEARNING_NANOS = 15 * SECOND;

    /** A name in one cluster. A second log of the catalog is a second cluster. */
    private record Name(long catalogLog, String name) {}

    private final LifecycleRun run;
    private final CatalogChecker catalogs;
    private final DataChecker data;
    private final RecoveryChecker recoveries;
    private final FoundingChecker founders;
    private final OldCopyChecker oldCopies;
    private final OldCommandChecker oldCommands;
    private final VoterChecker voters = new VoterChecker(this);
    private final Map<String, GroupHistory> groups = new LinkedHashMap<>();

    /** The groups of each name, in the order of their first acknowledgements. */
    private final Map<Name, List<GroupHistory>> bearers = new HashMap<>();

    /** For each log, the log of the catalog under which it was founded. */
    private final Map<Long, Long> catalogLogs = new HashMap<>();

    /** Since when each node could ask a member for the catalog, without a break. */
    private final Map<NodeId, Long> connectedNanos = new HashMap<>();

    /** The nodes that have been in the catalog, and were removed from it at some time. */
    private final Set<NodeId> everRemoved = new HashSet<>();

    /** The catalog's own group, or the only group of plain nodes; null until a node has started. */
    private GroupHistory root;

    LifecycleChecker(LifecycleRun run) {
        this.run = run;
        this.catalogs = new CatalogChecker(run, this);
        this.data = new DataChecker(run, this);
        this.recoveries = new RecoveryChecker(run, this);
        this.founders = new FoundingChecker(run, this);
        this.oldCopies = new OldCopyChecker(run, this);
        this.oldCommands = new OldCommandChecker(run, this);
    }

    RecoveryChecker recoveries() {
        return recoveries;
    }

    FoundingChecker founders() {
        return founders;
    }

    OldCopyChecker oldCopies() {
        return oldCopies;
    }

    OldCommandChecker oldCommands() {
        return oldCommands;
    }

    VoterChecker voters() {
        return voters;
    }

    DataChecker data() {
        return data;
    }

    /** Begins with a new cluster, after all disks were wiped. It has the same flags, and so the same id. */
    void forgetCluster() {
        root = new GroupHistory(root.name, root.id, false);
        groups.clear();
        groups.put(root.id, root);
        everRemoved.clear();
        recoveries.forget();
        oldCommands.rewind(-1);
    }

    CatalogChecker catalogs() {
        return catalogs;
    }

    GroupHistory root() {
        return root;
    }

    Collection<GroupHistory> groups() {
        return groups.values();
    }

    GroupHistory runTimeGroup(String name, String id) {
        return groups.computeIfAbsent(id, none -> new GroupHistory(name, id, true));
    }

    /** Returns the members of the cluster, as far as they are committed. */
    List<NodeId> nodes() {
        return root == null || root.committedIndex < 0
                ? run.settings().founderIds().stream().map(NodeId::of).toList()
                : root.committed.members().stream().map(Member::id).toList();
    }

    boolean isRemoved(NodeId node) {
        return everRemoved.contains(node) && !root.committed.contains(node);
    }

    boolean wasEverRemoved(NodeId node) {
        return everRemoved.contains(node);
    }

    /** Fails the run, unless a founder of the group or of the catalog was wiped before its incarnation was recorded. */
    void require(boolean holds, GroupHistory group, String guarantee, Object facts) {
        if (holds) {
            return;
        }
        if (run.excuse(LifecycleExcuse.OLD_COPY_UNNOTICED, group.hasUnnoticedOldCopy)) {
            run.note(() -> "excused: " + guarantee + ": " + facts);
            return;
        }
        if (!group.isExcused() && !(group.isRunTime && root.isExcused())) {
            throw KitInternals.violation(guarantee + ": " + facts);
        }
        group.hasUsedExcuse = true;
        run.note(() -> "excused: " + guarantee + ": " + facts);
        run.excuse(LifecycleExcuse.UNRECORDED_FOUNDER, true);
    }

    /** Records that a node runs a copy. */
    GroupCopy opened(LifecycleHost host, String name, String id, long incarnation, List<NodeId> founders) {
        boolean isRunTime = host.volume().exists(directory(name).resolve("group"));
        GroupHistory group = recoveries
                .opened(host.copy(name), id, incarnation)
                .or(() -> isRunTime || groups.containsKey(id) || !founders.isEmpty() ? Optional.empty() : planned(name))
                .orElseGet(() -> groups.computeIfAbsent(id, none -> new GroupHistory(name, id, isRunTime)));
        group.founders.addAll(founders);
        if (isRunTime && group.copies.isEmpty() && isFromBackup(host, name)) {
            data.foundedFrom(group, run.backups().firstStateOf(name));
        }
        if (name.equals(Catalog.NAME) || name.equals(LifecycleProgram.PLAIN)) {
            if (root != null && root != group) {
                // The id of a cluster that starts from a backup depends on that file.
                groups.remove(root.id);
            }
            run.initialBackup().map(NumberList::summaryIn).ifPresent(state -> group.initial = state);
            group.beginsWithBackup |= run.initialBackup().isPresent();
            root = group;
        }
        GroupCopy before = host.copy(name);
        if (before != null && before.incarnation == incarnation) {
            return before;
        }
        if (before != null) {
            gone(before);
        }
        // A power loss may undo a deletion.
        GroupCopy copy = group.copies.stream()
                .filter(known -> known.incarnation == incarnation)
                .findAny()
                .orElseGet(() -> new GroupCopy(group, host, incarnation, !founders.isEmpty()));
        group.copies.remove(copy);
        group.copies.add(copy);
        copy.state = GroupCopy.State.KEPT;
        copy.cluster = id;
        host.add(copy);
        oldCopies.begins(copy);
        run.note(() ->
                copy + " begins as " + (copy.isFounder ? "a founder" : "a joiner") + ", incarnation " + incarnation);
        run.nemesis().aimAt(copy);
        return copy;
    }

    /** Returns the group of an empty node that joins the cluster of a stored plan, before any survivor has applied that. */
    private Optional<GroupHistory> planned(String name) {
        return groups.values().stream()
                .filter(group -> !group.isRunTime
                        && group.name.equals(name)
                        && run.recovery().isRecovering())
                .findFirst();
    }

    private static boolean isFromBackup(LifecycleHost host, String name) {
        return text(host, directory(name).resolve("group")).contains("first-index=" + GroupEntry.FROM_BACKUP + "\n");
    }

    static Path directory(String name) {
        return name.equals(LifecycleProgram.PLAIN) ? MemoryVolume.DATA : GroupsDirectory.of(MemoryVolume.DATA, name);
    }

    /** Records a new status of a copy. */
    @SuppressWarnings("ReferenceEquality") // Most steps keep the object of the configuration.
    void stepped(GroupCopy copy, Status status) {
        Status before = copy.status;
        GroupHistory group = copy.group;
        Configuration configuration = status.configuration();
        oldCopies.stepped(copy, status);
        if (copy.isInFork) {
            copy.status = status;
            return;
        }
        followOldCopy(copy, status);
        if (copy.isDamaged) {
            require(
                    status.lastIndex() >= copy.committedIndex,
                    group,
                    "a damaged copy starts without its entries",
                    copy);
            copy.isDamaged = false;
        }
        copy.ranUntil(run.eventQueue().now());
        copy.status = status;
        copy.durableIndex = Math.max(copy.durableIndex, status.durableIndex());
        if (status.configurationIndex() > 0 && status.configurationIndex() <= status.durableIndex()) {
            copy.recorded = configuration;
        }
        if (configuration != before.configuration() && configuration.logId() != 0) {
            group.proposedLogs.add(configuration.logId());
        }
        recoveries.stepped(copy, before, status);
        if (copy.isRecovered()) {
            // The survivors may derive different ids for the log that they continue.
            if (status.logId() != 0 && copy.logId == 0) {
                identified(copy, group.logs.isEmpty() ? status.logId() : group.firstLog());
            }
        } else if (status.logId() != 0 && status.logId() != copy.logId) {
            identified(copy, status.logId());
            copy.lastIndexBeforeId = before.lastIndex();
        } else if (status.logId() == 0 && status.lastIndex() <= copy.lastIndexBeforeId) {
            // The commit of the id is stored with the next entry. A copy that restarts without one has no command, and
            // may take another log.
            copy.logId = 0;
        }
        // A leader may commit one change of members and append the next in the same step.
        if (before.isLeader()
                && before.term() == status.term()
                && before.configurationIndex() < status.configurationIndex()
                && !before.configuration().isJoint()
                && isNewlyCommitted(copy, before)) {
            run.count(
                    LifecycleSituation.CHANGE_OF_VOTERS_HIDDEN_BY_THE_NEXT,
                    !before.configuration().voters().equals(group.committed.voters()));
            committed(group, before);
        }
        if (isNewlyCommitted(copy, status)) {
            boolean grows =
                    configuration.members().size() > group.committed.members().size();
            committed(group, status);
            run.rollbacks().committed(copy);
            if (grows && status.isLeader()) {
                run.nemesis().aimAt(copy);
            }
        }
        if (status.isLeader() && !(before.isLeader() && before.term() == status.term())) {
            run.note(() -> copy + " leads in term " + status.term() + " with " + status.lastIndex() + " entries");
            run.count(LifecycleSituation.ELECTION, true);
            group.hasUnnoticedOldCopy |=
                    group.copies.stream().anyMatch(other -> other.isKept() && !other.isOld && other.forgottenIndex > 0);
            founders.elected(copy, before);
            run.elected(copy);
        }
    }

    /** Notes when a copy starts without entries that it has had, and when it has them again. */
    private void followOldCopy(GroupCopy copy, Status status) {
        if (copy.mayHaveForgotten && copy.runsSinceNanos > copy.harmedNanos) {
            copy.mayHaveForgotten = false;
            boolean hasForgotten =
                    status.lastIndex() < copy.status.durableIndex() || status.term() < copy.status.term();
            copy.forgottenIndex =
                    hasForgotten ? Math.max(copy.forgottenIndex, copy.status.durableIndex()) : copy.forgottenIndex;
            copy.committedIndex = Math.min(copy.committedIndex, status.lastIndex());
        } else if (copy.forgottenIndex > 0 && status.durableIndex() >= copy.forgottenIndex) {
            copy.forgottenIndex = 0;
            run.count(LifecycleSituation.OLD_COPY_CAUGHT_UP_BY_ITSELF, true);
        }
    }

    /** Returns whether the configuration of a status is committed by now, and later than the known one. */
    private static boolean isNewlyCommitted(GroupCopy copy, Status status) {
        GroupHistory group = copy.group;
        return status.configurationIndex() > group.committedIndex
                && status.configurationIndex() <= copy.status.commitIndex()
                && copy.logId == group.firstLog()
                && copy.isCurrent()
                && status.configuration().recoveries() == group.committed.recoveries()
                && !status.configuration().members().isEmpty();
    }

    private void identified(GroupCopy copy, long logId) {
        GroupHistory group = copy.group;
        require(copy.logId == 0, group, "two logs are spliced", copy + " changes the id of its log");
        copy.logId = logId;
        if (!group.logs.contains(logId)) {
            group.logs.add(logId);
            catalogLogs.put(logId, catalogLogAt(copy.host));
            run.note(() -> copy + " knows log number " + group.logs.size() + ", with the id " + logId);
            require(group.logs.size() == 1 || group.mayHaveSecondLog, group, "a group is founded twice", copy);
            run.excuse(founders.excuseOfSecondLog(group), group.logs.size() > 1);
        }
    }

    private long catalogLogAt(LifecycleHost host) {
        GroupCopy catalog = host.copy(Catalog.NAME);
        return catalog == null || catalog.logId == 0 ? root.firstLog() : catalog.logId;
    }

    void committed(GroupHistory group, Status status) {
        Configuration next = status.configuration();
        for (Member member : group.committed.members()) {
            boolean waits = next.member(member.id())
                    .filter(now -> now.kind() == Member.Kind.JOINING)
                    .isPresent();
            Optional<Member> refused = next.member(member.id()).filter(Member::isForgetful);
            run.count(
                    LifecycleSituation.VOTE_OF_DEAD_VOTER_GIVEN_AWAY,
                    member.kind() == Member.Kind.VOTER && waits && refused.isEmpty());
            group.copyAt(member.id()).ifPresent(copy -> {
                run.count(LifecycleSituation.OLD_COPY_REFUSED, refused.isPresent() && copy.forgottenIndex > 0);
                copy.forgottenIndex = refused.isPresent() ? 0 : copy.forgottenIndex;
                copy.isBarred = !next.isVoter(member.id()) && (copy.isBarred || refused.isPresent());
            });
            if (group == root && !next.contains(member.id())) {
                everRemoved.add(member.id());
            }
        }
        voters.commits(group, next);
        group.committed = next;
        group.committedIndex = status.configurationIndex();
        run.note(() -> group + " commits at " + status.configurationIndex() + ": " + next);
    }

    /** Records that the operator wipes a copy. */
    void wiped(GroupCopy copy) {
        GroupHistory group = copy.group;
        if (run.settings().isEveryday()) {
            // Only a removed node gives up its disk, which must weaken no check.
            copy.state = GroupCopy.State.WIPED;
            return;
        }
        if (group.isUnrecorded(copy) && !group.isDeleted) {
            run.note(() -> copy + " is lost before a majority of the others has recorded it");
            run.count(LifecycleSituation.FOUNDER_WIPED_BEFORE_IT_WAS_RECORDED, true);
            group.hasUnrecordedLoss = true;
            group.proposedLogs.removeIf(id -> !group.logs.contains(id)
                    && group.copies.stream()
                            .noneMatch(other -> other.isKept()
                                    && other.status.configuration().logId() == id));
            if (copy.logId != 0 && copy.logId != group.firstLog()) {
                group.laterLogsWithUnrecordedLoss.add(copy.logId);
            }
        }
        group.mayHaveSecondLog |= copy.isFounder && !(group.isRunTime && group.isFounded);
        copy.state = GroupCopy.State.WIPED;
    }

    /** Records that a machine has the copies of an image, and has lost all later ones. */
    void rolledBack(LifecycleHost host) {
        for (GroupCopy copy : List.copyOf(host.copies())) {
            if (!isInPlace(copy)) {
                host.remove(copy);
                wiped(copy);
            }
        }
        for (GroupHistory group : groups.values()) {
            for (GroupCopy copy : group.copies) {
                if (copy.host == host && isInPlace(copy)) {
                    oldCopies.rolledBack(copy);
                    host.add(copy);
                }
            }
        }
    }

    /** Checks a copy that its node has deleted. */
    private void gone(GroupCopy copy) {
        GroupHistory group = copy.group;
        copy.ranUntil(run.eventQueue().now());
        copy.node = null;
        copy.host.remove(copy);
        if (copy.isBarred) {
            // Its identity may be the damaged file, so the trash cannot be searched for it.
            run.count(LifecycleSituation.COPY_MOVED_ASIDE, true);
            copy.state = GroupCopy.State.GIVEN_UP;
            return;
        }
        if (copy.host.isDamaged() && !isOnDisk(copy)) {
            wiped(copy);
            return;
        }
        require(
                !copy.host.isDamaged()
                        || group.isDeleted
                        || !group.committed.isVoter(copy.id())
                        || !group.isOfFirstLog(copy)
                        || run.hasFaults(),
                group,
                "a voter moves its copy aside before the others have barred it",
                copy);
        copy.state = GroupCopy.State.GIVEN_UP;
        recoveries.givenUp(copy);
        copy.host.trash().add(copy);
        run.note(() -> copy + " is given up");
        run.count(LifecycleSituation.COPY_GIVEN_UP, true);
        requireTrash(copy.host);
        long acknowledgedIndex = group.log(group.firstLog()).acknowledgedIndex;
        if (group.isDeleted || acknowledgedIndex == 0 || !group.isOfFirstLog(copy)) {
            return;
        }
        long needed = Math.min(acknowledgedIndex, copy.durableIndex);
        boolean hasOther = group.copies.stream()
                .filter(other -> other.state != GroupCopy.State.GIVEN_UP)
                .anyMatch(other -> group.isOfFirstLog(other) && other.durableIndex >= needed);
        require(hasOther, group, "the last copy of a live group is given up", copy);
    }

    /** Checks that a disk still has the copies that its node has given up. A run is shorter than the day for which it keeps them. */
    void requireTrash(LifecycleHost host) {
        for (GroupCopy copy : host.trash()) {
            if (!isOnDisk(copy)) {
                KitInternals.require(host.volume().wasEverFull(), "a copy is destroyed too early: " + copy);
                run.excuse(LifecycleExcuse.TRASH_ON_FULL_DISK, true);
            }
        }
    }

    /** Returns whether a disk still has a copy, wherever its directory is. */
    boolean isOnDisk(GroupCopy copy) {
        return copy.host.volume().tree(MemoryVolume.DATA).stream()
                .anyMatch(file -> file.endsWith("identity") && isIdentityOf(copy, file));
    }

    private static boolean isIdentityOf(GroupCopy copy, Path file) {
        return text(copy.host, file).contains("=" + copy.incarnation);
    }

    private static String text(LifecycleHost host, Path file) {
        try {
            return new String(host.volume().bytes(file), StandardCharsets.UTF_8);
        } catch (NoSuchFileException gone) {
            return "";
        }
    }

    /** Returns whether all voters of a group still have their copies, at nodes for which the catalog waits. */
    boolean hasAllVoters(GroupHistory group) {
        return group.committedIndex > 0
                && group.votersAtDelete.stream().noneMatch(everRemoved::contains)
                && group.committed.voters().stream()
                        .allMatch(node -> !everRemoved.contains(node)
                                && group.copyAt(node)
                                        .filter(LifecycleChecker::isInPlace)
                                        .isPresent())
                && !run.excuse(LifecycleExcuse.GROUP_FILE_MISSING, lacksHalfOfGroupFiles(group));
    }

    private boolean lacksHalfOfGroupFiles(GroupHistory group) {
        long lacking = group.committed.voters().stream()
                .filter(node -> run.host(node).lacksGroupFile(group.name))
                .count();
        return 2 * lacking >= group.committed.voters().size();
    }

    /** A later group with the same name may have the directory by now. */
    private static boolean isInPlace(GroupCopy copy) {
        return isIdentityOf(copy, directory(copy.group.name).resolve("identity"));
    }

    /** Called once a second. */
    void tick() {
        founders.tick();
        oldCopies.tick();
        for (LifecycleHost host : run.hosts()) {
            for (GroupCopy copy : List.copyOf(host.copies())) {
                if (copy.isKept() && !copy.runs() && !isInPlace(copy)) {
                    gone(copy);
                }
            }
            if (reachesMember(host)) {
                connectedNanos.putIfAbsent(host.id(), run.eventQueue().now());
            } else {
                connectedNanos.remove(host.id());
            }
        }
    }

    /** Returns whether a node can ask a member that it knows, and that has the latest catalog. */
    boolean reachesMember(LifecycleHost host) {
        GroupCopy own = host.copy(Catalog.NAME);
        if (own == null || !own.runs() || !host.isAwake() || run.nemesis().isNetworkSlow()) {
            return false;
        }
        for (Member known : own.status.configuration().members()) {
            LifecycleHost other = run.host(known.id());
            GroupCopy copy = other.copy(Catalog.NAME);
            if (other != host
                    && other.isAwake()
                    && copy != null
                    && copy.runs()
                    && copy.logId == own.logId
                    && root.committed.contains(other.id())
                    && (root.committed.contains(host.id())
                            ? copy.status.isLeader()
                            : !copy.status.leader().isNone())
                    && catalogs.isLatest(other)
                    && run.sockets().failure(host.id(), other.id()).isEmpty()
                    && run.sockets().failure(other.id(), host.id()).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Records that a write begins, and returns what checks its acknowledgement. */
    Consumer<Applied> writes(GroupCopy copy, long number) {
        GroupHistory group = copy.group;
        Consumer<Applied> ofData = data.writes(copy, number);
        boolean hasSuccessor = hasSuccessor(copy);
        boolean isDeleteDone = group.isDeleteDone;
        boolean mayNotKnow = mayNotKnowOfDelete(copy);
        Runnable ofFork = oldCopies.serves(copy);
        return applied -> {
            if (copy.isInFork && !data.isApplied(number)) {
                ofFork.run();
                return;
            }
            if (mayNotKnow && (isDeleteDone || hasSuccessor)) {
                run.excuse(LifecycleExcuse.REMOVED_NODE_OUT_OF_REACH, true);
            } else {
                require(
                        !isDeleteDone || !group.isDeleteDone,
                        group,
                        "a group acknowledges a write after its delete was done",
                        copy);
                require(
                        !hasSuccessor || !hasSuccessor(copy),
                        root,
                        "two groups with one name acknowledge writes",
                        copy);
            }
            // The log may not have existed when the write began.
            List<GroupHistory> known = bearers(copy);
            if (!known.contains(group) && !(mayNotKnow && !known.isEmpty())) {
                known.add(group);
            }
            ofData.accept(applied);
        };
    }

    private boolean hasSuccessor(GroupCopy copy) {
        GroupHistory group = copy.group;
        List<GroupHistory> all = bearers(copy);
        return all.contains(group)
                && all.subList(all.indexOf(group) + 1, all.size()).stream()
                        .anyMatch(later -> !hasLostName(group, later) && !hasLostName(later, group));
    }

    /** Lets the earlier groups with its name come back, because a recovery has lost a group. */
    void forgetName(GroupHistory lost) {
        bearers.values().forEach(known -> known.remove(lost));
    }

    /** Returns the groups that have had the name of a copy, in the cluster that its log was founded in. */
    private List<GroupHistory> bearers(GroupCopy copy) {
        long catalogLog = catalogLogs.getOrDefault(copy.latestLogId(), catalogLogAt(copy.host));
        return bearers.computeIfAbsent(new Name(catalogLog, copy.group.name), none -> new ArrayList<>());
    }

    /** Returns whether the catalog has forgotten the name of a fixed group. */
    private boolean hasLostName(GroupHistory fixed, GroupHistory created) {
        return run.excuse(
                        LifecycleExcuse.NAME_OF_REMOVED_FIXED_GROUP,
                        !fixed.isRunTime
                                && !created.hadFixedRival
                                && fixed.copies.stream().anyMatch(copy -> everRemoved.contains(copy.id())))
                || run.excuse(
                        LifecycleExcuse.NAME_FREED_BY_LATE_REGISTRATION,
                        !fixed.isRunTime && created.followsLateRegistration);
    }

    /** Returns whether the catalog has stopped waiting for a member of a deleted group, and this node cannot have learned of it. */
    private boolean mayNotKnowOfDelete(GroupCopy copy) {
        long now = run.eventQueue().now();
        long since = Math.max(connectedNanos.getOrDefault(copy.id(), now), copy.group.deletedNanos);
        return copy.group.isDeleted
                && now - since < LEARNING_NANOS
                && copy.group.copies.stream().anyMatch(one -> everRemoved.contains(one.id()));
    }
}
