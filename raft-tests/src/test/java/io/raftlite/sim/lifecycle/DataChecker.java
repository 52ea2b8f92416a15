package io.raftlite.sim.lifecycle;

import io.raftlite.protocol.BackupHeader;
import io.raftlite.replica.Applied;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.lifecycle.LogHistory.Step;
import io.raftlite.sim.lifecycle.NumberList.Summary;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Checks the data of the groups in a {@link LifecycleRun}: what members apply, and what writes, reads, backups and restores report.
 *
 * <p>A state machine cannot tell a restore from a snapshot. So a write may begin with the state of any backup that was sent to its
 * group, until the response says at which index that was restored, or that it was refused.
 */
final class DataChecker {
    /** A write that a member has applied. */
    private record Application(Step step, LogHistory log) {}

    private static final long KEY_MILLIS = 120_000;

    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final Map<Long, GroupHistory> submitted = new HashMap<>();

    /** By number. A client may repeat a write, which is applied again if it was undone. */
    private final Map<Long, List<Application>> applications = new HashMap<>();

    /** The write that has made each state, in any group. */
    private final Map<Summary, Step> origins = new HashMap<>();

    /** For each recovered group, the last number that was sent before. The old log may have such a write at any index. */
    private final Map<GroupHistory, Long> lastNumbers = new HashMap<>();

    /** The groups that were created from a backup. All with one name have the same. */
    private final List<GroupHistory> fromBackups = new ArrayList<>();

    /** The writes that were repeated in a group whose backup has them. */
    private final Set<Long> inherited = new HashSet<>();

    private long lastNumber;

    DataChecker(LifecycleRun run, LifecycleChecker checker) {
        this.run = run;
        this.checker = checker;
    }

    /** Checks that each member applies a number at the same index and time, and after the same numbers. */
    void applied(LifecycleHost host, Step step) {
        GroupHistory group = submitted.get(step.number());
        KitInternals.require(
                !inherited.contains(step.number()) || !has(step.before(), step.number()),
                "a log from a backup applies a write of that backup again: " + step);
        GroupCopy copy = host.copy(group.name);
        if (copy != null && copy.isInFork) {
            return;
        }
        List<Application> earlier = applications.computeIfAbsent(step.number(), none -> new ArrayList<>());
        boolean isOwn = copy != null && copy.group == group;
        LogHistory log = group.log(isOwn ? copy.latestLogId() : group.firstLog());
        Application known =
                earlier.stream().filter(one -> one.step.equals(step)).findAny().orElse(null);
        if (known == null) {
            origins.put(step.after(), step);
            earlier.add(new Application(step, log));
        }
        boolean isUndecided = group.isCutOff || (isOwn ? !copy.isCurrent() : group.isRecovered());
        if (host.isLost() || (isOwn && copy.isLost()) || (isUndecided && log == group.log(group.firstLog()))) {
            // The recovery may keep this write, or not. A lost node that has come back may also lead a group that had
            // no log yet.
            group.possibleStates.add(step.after());
            return;
        }
        if (known != null && (known.log != log || step.equals(log.steps.get(step.index())))) {
            return;
        }
        Step other = log.steps.putIfAbsent(step.index(), step);
        if (copy != null && copy.isOfExcusedLog()) {
            return;
        }
        String facts = group + " at " + host.id() + " applies " + step;
        if (fromBackups.contains(group) && !group.mayRewind) {
            checker.require(
                    fromBackups.stream()
                            .filter(sibling ->
                                    sibling != group && sibling.name.equals(group.name) && !sibling.mayRewind)
                            .noneMatch(sibling -> sibling.log(0).steps.containsKey(step.index())),
                    group,
                    "two logs from one backup use the same index",
                    facts);
        }
        checker.require(other == null, group, "members of one log have different data", facts + ", not " + other);
        checker.require(
                earlier.size() == 1 || (group.mayRewind && !has(step.before(), step.number())),
                group,
                "a write is applied twice",
                facts);
        if (earlier.size() > 1) {
            run.count("undone write applied again");
        }
        checker.require(step.index() > step.before().index(), group, "the index of a state goes back", facts);
        checker.require(
                step.after().timeMillis() >= Math.max(step.before().timeMillis(), log.timeBefore(step.index())),
                group,
                "the time of a state goes back",
                facts);
        if (log.lost != null && step.number() > lastNumbers.get(group)) {
            String lost = facts + ", after " + log.lost;
            checker.require(step.index() > log.lost.index(), group, "a recovered log uses a lost index", lost);
            // No survivor knows how far the time of the lost nodes has got, and a margin would let leases expire early.
            run.excuse(
                    LifecycleExcuse.TIME_OF_LOST_WRITE,
                    step.after().timeMillis() < log.lost.after().timeMillis());
        }
        requireUnbroken(group, log);
    }

    /** Returns whether a copy outside of a fork has applied a write. */
    boolean isApplied(long number) {
        return applications.containsKey(number);
    }

    void foundedFrom(GroupHistory group, Summary backup) {
        group.initial = backup;
        group.beginsWithBackup = true;
        fromBackups.add(group);
    }

    /**
     * Returns whether a new log must know the key of a write: the backup has its effect, and was made within two minutes of log
     * time. From then on, nobody may apply the write to a state that has it.
     */
    boolean inherits(Summary state, BackupHeader backup, long number) {
        boolean isKnown = has(state, number)
                && applications.get(number).stream()
                        .allMatch(one -> one.step.index() <= backup.index()
                                && backup.logTimeMillis() - one.step.after().timeMillis() < KEY_MILLIS);
        if (isKnown) {
            inherited.add(number);
        }
        return isKnown;
    }

    /** Records that a group is recovered, and must keep its first log up to an index. */
    void rewind(GroupHistory group, long keptIndex) {
        LogHistory log = group.log(group.firstLog());
        long lastIndex = log.steps.isEmpty() ? 0 : log.steps.lastKey();
        group.possibleStates.addAll(log.rewind(keptIndex));
        run.excuse(LifecycleExcuse.INDEXES_OF_LOST_RESTORE, lastIndex > (log.lost == null ? 0 : log.lost.index()));
        lastNumbers.put(group, lastNumber);
    }

    private void requireUnbroken(GroupHistory group, LogHistory log) {
        log.findBreak(group.possibleStates)
                .ifPresent(step -> checker.require(
                        false, group, "a state is neither that of its log nor of a restore", group + " has " + step));
    }

    private boolean has(Summary state, long number) {
        for (Step step = origins.get(state); step != null; step = origins.get(step.before())) {
            if (step.number() == number) {
                return true;
            }
        }
        return false;
    }

    /** Records that a write begins, or is repeated, and returns what checks its acknowledgement. */
    Consumer<Applied> writes(GroupCopy copy, long number) {
        GroupHistory group = copy.group;
        submitted.put(number, group);
        lastNumber = Math.max(lastNumber, number);
        boolean isLeftBehind = group.isRecovered() && !copy.isRecovered() && copy.logId == group.firstLog();
        Predicate<Predicate<Summary>> anyState = statesFromNow(group);
        return applied -> {
            Summary result = Summary.of(applied.result());
            Application own = applications.getOrDefault(number, List.of()).stream()
                    .filter(one -> one.step.index() == applied.index()
                            && one.step.after().equals(result))
                    .findAny()
                    .orElse(null);
            Object facts = copy + " acknowledges " + number + " at " + applied.index();
            boolean hasJoinedLostNodes = isLeftBehind
                    && !copy.isSurvivor
                    && checker.recoveries().hasResumed(group)
                    && group.copies.stream().anyMatch(other -> other.isLost() && other.host.hasReturned());
            if (run.excuse(LifecycleExcuse.NEW_COPY_OF_LOST_NODES, hasJoinedLostNodes)) {
                return;
            }
            checker.require(!isLeftBehind, group, "the old and the recovered log of a group acknowledge writes", facts);
            boolean isOfFirstLog = own != null && own.log == group.log(group.firstLog());
            checker.require(
                    copy.isOfExcusedLog() || (own != null && (!isOfFirstLog || anyState.test(one -> has(one, number)))),
                    group,
                    "a write is acknowledged without its effect",
                    facts);
            boolean isOtherLog = group.firstNumbers.add(result.first()) && group.firstNumbers.size() > 1;
            checker.require(
                    !isOtherLog || group.mayHaveSecondLog || group.mayRewind,
                    group,
                    "two logs of one group acknowledge writes",
                    copy);
            if (own != null && own.step.equals(own.log.steps.get(applied.index()))) {
                own.log.terms.put(applied.index(), applied.term());
                own.log.acknowledgedIndex = Math.max(own.log.acknowledgedIndex, applied.index());
            }
        };
    }

    /** Returns what tests whether the first log has had a state since this call, as far as acknowledgements tell. */
    private static Predicate<Predicate<Summary>> statesFromNow(GroupHistory group) {
        LogHistory log = group.log(group.firstLog());
        long index = log.acknowledgedIndex;
        return isWanted ->
                log.statesFrom(Math.min(index, log.acknowledgedIndex)).stream().anyMatch(isWanted)
                        || group.possibleStates.stream().anyMatch(isWanted);
    }

    /** Records that a linearizable read or a backup begins, and returns what checks its result. */
    Consumer<Summary> reads(GroupCopy copy) {
        GroupHistory group = copy.group;
        Predicate<Predicate<Summary>> anyState = statesFromNow(group);
        // A founder may get its read index in a second log, and then join the first one before it has applied that far.
        boolean mayChangeLog = copy.isFounder && copy.logId == 0;
        return result -> {
            boolean isOfOtherLog = group.mayHaveSecondLog
                    && (copy.logId != group.firstLog() || (mayChangeLog && group.logs.size() > 1));
            checker.require(
                    isOfOtherLog || anyState.test(result::equals),
                    group,
                    "a read lacks acknowledged writes",
                    copy + " returns " + result);
        };
    }

    /** Returns whether a member of the first log has applied all that was acknowledged. */
    boolean isComplete(GroupCopy copy) {
        return statesFromNow(copy.group).test(copy.machine.summary()::equals);
    }

    /**
     * Records that a node begins to restore a state, and returns what takes the index in its response, or 0 for a refusal. It is
     * not called if the outcome is unknown.
     */
    LongConsumer restores(GroupCopy copy, Summary state) {
        GroupHistory group = copy.group;
        group.mayRewind = true;
        group.possibleStates.add(state);
        return index -> {
            if (copy.isOfExcusedLog() || (index > 0 && copy.logId == 0)) {
                return;
            }
            LogHistory log = group.log(copy.latestLogId());
            group.possibleStates.remove(state);
            if (index > 0) {
                Step other = log.steps.putIfAbsent(index, new Step(0, index, null, state));
                checker.require(other == null, group, "a restore has the index of a write", copy + ": " + other);
                log.acknowledgedIndex = Math.max(log.acknowledgedIndex, index);
            }
            requireUnbroken(group, log);
        };
    }
}
