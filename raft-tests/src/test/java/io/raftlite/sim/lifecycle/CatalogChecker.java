package io.raftlite.sim.lifecycle;

import io.raftlite.NodeId;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Checks that the catalog of a {@link LifecycleRun} changes only the groups that the operators mean. */
final class CatalogChecker {
    /**
     * What a client has read before its first attempt.
     *
     * @param id of the group that it moves or deletes; empty if there was none
     * @param index of the catalog, for a create
     */
    record Target(String id, long index) {}

    /** One request to create, move or delete a group, from the moment when a node begins to execute it. */
    static final class Attempt {
        private final String method;
        private final String name;
        private final Target target;

        /**
         * Whether its target was still current when it began. The commands that create and move a group cannot name a target, so
         * only a later request must be refused.
         */
        private boolean isTimely;

        /** Whether a late registration has freed its name while the node executed it. */
        private boolean sawFreedName;

        private boolean isRefused;

        private Attempt(String method, String name, Target target) {
            this.method = method;
            this.name = name;
            this.target = target;
        }
    }

    /** One log of the catalog. */
    private static final class Log {
        private Catalog.State latest = new Catalog(() -> {}).state();
        private final NavigableMap<Long, Catalog.State> states = new TreeMap<>(Map.of(0L, latest));

        /** The last index before a recovery. The requests up to it have ended, and may be applied once more. */
        private long lostIndex;

        /** For each name, the index by which its last group was deleted. */
        private final Map<String, Long> deleteIndexes = new HashMap<>();
    }

    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final Map<Long, Log> logs = new HashMap<>();

    /** The attempts that may still have an effect. */
    private final List<Attempt> attempts = new ArrayList<>();

    CatalogChecker(LifecycleRun run, LifecycleChecker checker) {
        this.run = run;
        this.checker = checker;
    }

    private Log log(long id) {
        return logs.computeIfAbsent(id, none -> new Log());
    }

    /** Returns the newest state that any node has applied in the first log. */
    Catalog.State latest() {
        return log(checker.root() == null ? 0 : checker.root().firstLog()).latest;
    }

    /** Returns the state of the first log at an index. */
    Catalog.State stateAt(long index) {
        return log(checker.root().firstLog()).states.floorEntry(index).getValue();
    }

    boolean isLatest(LifecycleHost host) {
        Catalog.State own = host.program() == null ? null : host.program().catalog();
        return own != null && own.index() == latest().index();
    }

    /** Records that a node begins to execute a request. */
    Attempt executes(LifecycleHost host, String method, String name, Target target) {
        GroupCopy catalog = host.copy(Catalog.NAME);
        Log log = log(catalog == null || catalog.logId == 0 ? checker.root().firstLog() : catalog.logId);
        Optional<String> id = log.latest.group(name).map(GroupEntry::id);
        Attempt attempt = new Attempt(method, name, target);
        attempt.isTimely = target == null
                || (method.equals("PUT")
                        ? id.isPresent() || log.deleteIndexes.getOrDefault(name, 0L) <= target.index()
                        : id.equals(Optional.of(target.id())));
        run.count(
                LifecycleSituation.DELETE_EXECUTED_AT_A_LATER_GROUP,
                method.equals("DELETE") && id.isPresent() && !attempt.isTimely);
        attempt.sawFreedName = isFreed(log.latest, name);
        attempts.add(attempt);
        return attempt;
    }

    /** Records that an attempt can have no more effect. */
    void ended(Attempt attempt) {
        attempts.remove(attempt);
    }

    /** Records that the node has refused an attempt for good, so that it excuses no later create. */
    void refused(Attempt attempt) {
        attempt.isRefused = true;
        attempt.sawFreedName = false;
    }

    /** Records that the catalog is recovered, and must keep its log up to an index. Later deletes may be lost. */
    void rewind(long keptIndex) {
        Log log = log(checker.root().firstLog());
        log.lostIndex = log.latest.index();
        log.states.tailMap(keptIndex, false).clear();
        log.latest = log.states.lastEntry().getValue();
        checker.oldCommands().rewind(keptIndex);
        log.deleteIndexes.values().removeIf(index -> index > log.latest.index());
        for (GroupHistory group : checker.groups()) {
            if (group.isRunTime && group.createdIndex > log.latest.index()) {
                checker.forgetName(group);
            }
            if (group.isRunTime
                    && log.latest
                            .group(group.name)
                            .filter(entry -> entry.id().equals(group.id) && !entry.isFounded())
                            .isPresent()) {
                // No survivor has the record of its founding, so the founders that start on empty disks found it.
                group.isFounded = false;
                group.mayHaveSecondLog |= group.copies.stream().anyMatch(copy -> copy.isFounder && !copy.isKept());
            }
            if (group.isDeleted && group.deletedIndex > log.latest.index()) {
                group.isDeleted = false;
                group.isDeleteDone = false;
                group.copies.stream()
                        .filter(copy -> copy.state == GroupCopy.State.GIVEN_UP)
                        .forEach(copy -> copy.state = GroupCopy.State.WIPED);
            }
        }
    }

    private static boolean hasFixed(Catalog.State state, String name) {
        return state.nodes().values().stream().anyMatch(node -> node.kinds().contains("fixed:" + name));
    }

    private boolean isFreed(Catalog.State state, String name) {
        return !hasFixed(state, name) && checker.oldCommands().hasFreedName(state, name);
    }

    /** Checks a state that a node has applied. */
    void applied(GroupCopy copy, Catalog.State state) {
        if (copy.isInFork || (!copy.isCurrent() && copy.logId == copy.group.firstLog())) {
            return;
        }
        Log log = log(copy.logId);
        Catalog.State known = log.states.putIfAbsent(state.index(), state);
        checker.require(
                known == null || known.equals(state),
                copy.group,
                "members of one log have different data",
                copy + " at index " + state.index());
        if (state.index() <= log.latest.index()) {
            return;
        }
        Catalog.State before = log.latest;
        log.latest = state;
        if (checker.oldCommands().isOfCluster(copy)) {
            checker.oldCommands().check(state);
        }
        attempts.forEach(attempt -> attempt.sawFreedName |= !attempt.isRefused && isFreed(state, attempt.name));
        boolean isReplayed = before.index() < log.lostIndex;
        for (GroupEntry old : before.groups().values()) {
            if (state.group(old.name()).filter(now -> now.id().equals(old.id())).isEmpty()) {
                log.deleteIndexes.put(old.name(), before.index() + 1);
                deleted(checker.runTimeGroup(old.name(), old.id()), state.index(), isReplayed);
            }
        }
        for (GroupEntry entry : state.groups().values()) {
            GroupHistory group = checker.runTimeGroup(entry.name(), entry.id());
            Optional<GroupEntry> old =
                    before.group(entry.name()).filter(same -> same.id().equals(entry.id()));
            if (old.isEmpty()) {
                run.count(LifecycleSituation.NAME_USED_AGAIN, log.deleteIndexes.containsKey(entry.name()));
                group.hadFixedRival = hasFixed(state, entry.name());
                // A node checks the name before it submits the create, so the corrected registration may enter the log
                // in between.
                group.followsLateRegistration = isFreed(state, entry.name())
                        || attempts.stream()
                                .anyMatch(attempt -> attempt.name.equals(entry.name()) && attempt.sawFreedName);
                // A group reports itself to a recovered catalog that lacks it.
                created(group, entry, isReplayed || (log.lostIndex > 0 && group.createdIndex > 0));
                group.createdIndex = state.index();
            } else if (entry.move().isPresent()
                    && !entry.move().equals(old.get().move())) {
                run.note(
                        () -> "the catalog moves " + group + ": " + entry.move().get());
                old.get().move().ifPresent(canceled -> checker.voters().canceled(group, NodeId.of(canceled.to())));
                checker.voters().moves(group, NodeId.of(entry.move().get().to()));
                checker.require(isReplayed || isWanted("POST", group), group, "a late move hits a later group", group);
            }
            group.isFounded |= entry.isFounded();
        }
    }

    private void deleted(GroupHistory group, long index, boolean isReplayed) {
        run.note(() -> "the catalog deletes " + group);
        run.count(LifecycleSituation.GROUP_DELETED, true);
        group.isDeleted = true;
        group.deletedIndex = index;
        group.votersAtDelete = group.committed.voters();
        group.deletedNanos = run.eventQueue().now();
        boolean isMeant = attempts.stream()
                .filter(attempt -> attempt.method.equals("DELETE") && attempt.name.equals(group.name))
                .anyMatch(
                        attempt -> attempt.target == null || attempt.target.id().equals(group.id));
        checker.require(isMeant || isReplayed, group, "a delete hits another group than its target", group);
    }

    private void created(GroupHistory group, GroupEntry entry, boolean isKnown) {
        run.note(
                () -> "the catalog creates " + group + " on " + entry.founders().keySet());
        run.count(LifecycleSituation.GROUP_CREATED, true);
        checker.require(!group.isDeleted, group, "a deleted group has come back", group);
        checker.require(isKnown || isWanted("PUT", group), group, "a late create brings a deleted name back", group);
        for (GroupHistory earlier : checker.groups()) {
            boolean isRival = earlier.isDeleted
                    && earlier.name.equals(group.name)
                    && checker.root().logs.size() == 1;
            checker.require(
                    !isRival || !checker.hasAllVoters(earlier),
                    earlier,
                    "a name is used again while its deleted group may serve",
                    earlier);
        }
        entry.founders().keySet().forEach(node -> group.founders.add(NodeId.of(node)));
        // A create passes its check while a group has the name, and may be applied after that one is deleted.
        attempts.stream()
                .filter(attempt -> attempt.method.equals("PUT") && attempt.name.equals(group.name))
                .forEach(attempt -> attempt.isTimely = true);
    }

    private boolean isWanted(String method, GroupHistory group) {
        return attempts.stream()
                .anyMatch(attempt ->
                        attempt.isTimely && attempt.method.equals(method) && attempt.name.equals(group.name));
    }
}
