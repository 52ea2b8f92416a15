package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import io.raftlite.Status;
import io.raftlite.replica.Applied;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the whole cluster against the guarantees of Raft, paper Figure 3: election safety, log matching, leader
 * completeness, state machine safety. It also checks that nothing is promised before it is durable, and that nothing is
 * applied twice within a session.
 *
 * <p>It receives every write, message, snapshot, applied command and loop iteration, so that each check concerns only
 * what is new.
 */
final class SafetyChecker implements Observer {
    /**
     * The first entry seen with an index and term, and the term before it. If all servers agree on both, their logs are
     * equal up to that entry, by induction.
     *
     * @param idleMillis how long its leader had written no entry and no snapshot, by the leader's clock
     */
    private record KnownEntry(Entry entry, long previousTerm, long idleMillis) {}

    private final Function<NodeId, @Nullable CheckedServer> servers;
    private final CommittedLog committedLog;
    private final Function<NodeId, SimClock> clocks;
    private final Map<Long, NodeId> leaders = new HashMap<>();
    private final Map<EntryId, KnownEntry> knownEntries = new HashMap<>();
    private final Map<NodeId, Long> served = new HashMap<>();
    private final Map<NodeId, Long> lastWriteNanos = new HashMap<>();
    private final List<Long> queryTimes = new ArrayList<>();
    private final Set<NodeId> restored = new HashSet<>();
    private final PromiseLedger promises;
    private final DiskChecker disks = new DiskChecker();
    private boolean isRetired;

    SafetyChecker(
            Function<NodeId, @Nullable CheckedServer> servers,
            CommittedLog committedLog,
            Function<NodeId, SimClock> clocks) {
        this.clocks = clocks;
        this.servers = servers;
        this.committedLog = committedLog;
        this.promises = new PromiseLedger(servers, committedLog);
    }

    /** Ends the checks, when the servers may have two logs from now on. */
    void retire() {
        isRetired = true;
    }

    boolean isRetired() {
        return isRetired;
    }

    /** The clock of a new process may be behind the last write of the old one. Its idle time then counts from its start. */
    void started(NodeId server) {
        long now = clocks.apply(server).nanoTime();
        lastWriteNanos.computeIfPresent(server, (same, last) -> Math.min(last, now));
    }

    /** Checks log matching for each entry that a server writes. */
    @Override
    public void onWrite(NodeId server, SimStorage storage, Ready.Persist persist) {
        if (isRetired) {
            return;
        }
        long now = clocks.apply(server).nanoTime();
        long idleMillis = Math.max(0, now - lastWriteNanos.getOrDefault(server, now)) / 1_000_000;
        if (!persist.entries().isEmpty() || persist.install().isPresent()) {
            lastWriteNanos.put(server, now);
        }
        for (Entry entry : persist.entries()) {
            long previousTerm = storage.term(entry.index() - 1);
            KnownEntry known = knownEntries.putIfAbsent(entry.id(), new KnownEntry(entry, previousTerm, idleMillis));
            require(
                    known == null || (known.entry.equals(entry) && known.previousTerm == previousTerm),
                    () -> "log matching: two logs hold different entries, or follow different ones, at " + entry.id());
        }
    }

    /** Checks that a snapshot includes only committed entries, and has the configuration in effect there. */
    @Override
    public void onSnapshot(SnapshotMeta snapshot) {
        if (isRetired) {
            return;
        }
        require(
                committedLog.confirms(snapshot),
                () -> "a snapshot stands for something else than was committed: " + snapshot);
    }

    /** Checks that a captured or restored state is the result of the committed commands. */
    void state(CheckedServer server, long appliedIndex, StateMachine machine) {
        if (isRetired) {
            return;
        }
        require(
                committedLog.isStateAt(appliedIndex, machine),
                () -> server.id() + " has another state at index " + appliedIndex
                        + " than the committed commands lead to" + committedLog.compareState(appliedIndex, machine));
        committedLog.requireTimerAt(appliedIndex, machine);
    }

    @Override
    public void onSend(SimServer from, Message message) {
        sent(from.checked(), message);
    }

    /** Checks election safety, and that no message promises anything that is not durable. */
    void sent(CheckedServer from, Message message) {
        if (isRetired) {
            return;
        }
        if (message instanceof Message.PreVoteRequest || message instanceof Message.PreVoteResponse) {
            return;
        }
        promises.sent(from.id(), message);
        disks.sent(from, message);
        if (message instanceof Message.AppendRequest
                || message instanceof Message.Heartbeat
                || message instanceof Message.InstallSnapshot
                || message instanceof Message.TimeoutNow) {
            NodeId known = leaders.putIfAbsent(message.term(), from.id());
            require(
                    known == null || known.equals(from.id()),
                    () -> "election safety: " + known + " and " + from.id() + " both lead term " + message.term());
        }
    }

    @Override
    public void onIteration(SimServer server, Status before, Status now) {
        stepped(server.checked(), before, now);
    }

    /**
     * Checks that term and commit index never fall, a vote does not change within a term, a leader has all committed
     * entries, and a server uses the configuration of its log.
     */
    void stepped(CheckedServer server, Status before, Status now) {
        if (isRetired) {
            return;
        }
        require(now.term() >= before.term(), () -> server.id() + " went back from term " + before.term());
        require(now.commitIndex() >= before.commitIndex(), () -> server.id() + " took back what was committed");
        boolean votedBefore = now.term() == before.term() && !before.votedFor().isNone();
        require(
                !votedBefore || now.votedFor().equals(before.votedFor()),
                () -> server.id() + " changed its vote in one term");
        if (now.isLeader() && !(before.isLeader() && before.term() == now.term())) {
            leads(server, now.term());
        }
        commits(server, before, now);
        promises.stepped(before, now);
        // A halt drops the writes of its iteration. The server sends nothing more, and restarts from its disk.
        if (!server.isHalted()) {
            configured(server, now);
            disks.stepped(server, now);
        }
        if (now.isLeader() && now.configurationIndex() != before.configurationIndex()) {
            requireWorkingVoters(now.configuration());
        }
    }

    /**
     * Checks that no server whose state machine cannot apply the log is a voter: when it halts, the others might lack a
     * majority.
     */
    private void requireWorkingVoters(Configuration configuration) {
        for (NodeId voter : configuration.voters()) {
            CheckedServer server = servers.apply(voter);
            require(
                    server == null || !server.isMachineBroken(),
                    () -> voter + " got a vote, and its state machine cannot apply the log");
        }
    }

    /** Checks leader completeness: a new leader has all entries that were committed in earlier terms. */
    private void leads(CheckedServer server, long term) {
        committedLog
                .lastBefore(term)
                .ifPresent(committed -> require(
                        server.storage().log().holds(committed),
                        () -> "leader completeness: " + server.id() + " leads term " + term + " without the committed "
                                + committed));
    }

    /** Checks that a server uses the latest configuration of its log, committed or not. */
    private void configured(CheckedServer server, Status status) {
        long latest = server.storage().log().configurationIndex();
        boolean follows = latest > 0
                ? status.configurationIndex() == latest
                : status.configurationIndex() <= cut(server).index();
        require(
                follows,
                () -> server.id() + " acts by the configuration of index " + status.configurationIndex()
                        + " and its log holds that of index " + latest);
    }

    private static EntryId cut(CheckedServer server) {
        return server.storage().cut();
    }

    /**
     * Checks state machine safety: a committed entry never changes, is the same everywhere, and is durable at a
     * majority.
     */
    private void commits(CheckedServer server, Status before, Status now) {
        EntryId cut = cut(server);
        require(
                cut.index() <= committedLog.lastIndex()
                        && (cut.index() == 0
                                || committedLog.entry(cut.index()).id().equals(cut)),
                () -> server.id() + " holds a snapshot up to " + cut + ", which is not committed");
        if (now.commitIndex() > committedLog.lastIndex()) {
            requireOwnTerm(server, before, now);
        }
        for (long index = Math.max(before.commitIndex(), cut.index()) + 1; index <= now.commitIndex(); index++) {
            Entry entry = server.storage().log().entry(index);
            if (index <= committedLog.lastIndex()) {
                Entry known = committedLog.entry(index);
                require(
                        known.equals(entry),
                        () -> server.id() + " committed " + entry.id() + " where " + known.id() + " is committed");
            } else {
                requireMajority(server, before, now, entry.id());
                requireLogTime(entry);
                requireForgetful(entry);
                committedLog.add(entry, now.term());
            }
        }
    }

    /**
     * Checks that copies are counted only for an entry of the leader's own term; paper Figure 8. The announcement of a jump is committed
     * by counting its repetition in that term, which is never committed itself.
     */
    private static void requireOwnTerm(CheckedServer leader, Status before, Status now) {
        Entry last = leader.storage().log().entry(now.commitIndex());
        long term = last.term();
        require(
                term >= before.term() || CommittedLog.announcesJump(last),
                () -> "only an entry of the own term is committed by counting: " + leader.id()
                        + " has committed one of term " + term + " in term " + before.term());
    }

    /**
     * Checks that the timestamps of entries never fall, and that a new leader adds no more time than has passed since it got the
     * entry before its first one. Otherwise a lease that this entry renews could expire early.
     */
    private void requireLogTime(Entry entry) {
        long before =
                entry.index() == 1 ? 0 : committedLog.entry(entry.index() - 1).timeMillis();
        boolean isFirst = entry.type() == Entry.Type.NO_OP
                && !CommittedLog.announcesJump(entry)
                && !committedLog.isJumpTarget(entry.index() - 1)
                && (entry.index() == 1 || committedLog.entry(entry.index() - 1).term() < entry.term());
        KnownEntry known = knownEntries.get(entry.id());
        long latest = isFirst ? before + (known == null ? 0 : known.idleMillis) : Long.MAX_VALUE;
        require(
                before <= entry.timeMillis() && entry.timeMillis() <= latest,
                () -> "log time continues from the last entry: " + entry.id() + " has " + entry.timeMillis()
                        + " ms, and the entry before it " + before + " ms");
    }

    /** Checks that a configuration marks a member as forgetful only if that member has really lost entries, or is repaired. */
    private void requireForgetful(Entry entry) {
        if (entry.type() != Entry.Type.CONFIGURATION) {
            return;
        }
        for (Member member : Configuration.decode(entry.payload()).members()) {
            boolean isNew = member.isForgetful()
                    && committedLog
                            .configuration()
                            .member(member.id())
                            .filter(Member::isForgetful)
                            .isEmpty();
            CheckedServer server = servers.apply(member.id());
            require(
                    !isNew
                            || (server != null
                                    && (server.hasForgotten() || (member.isBarred() && server.mayBeBarred()))),
                    () -> member.id() + " is refused as forgetful, but has kept everything");
        }
    }

    /**
     * Checks that an entry is durable at a majority. The configurations before and after the loop iteration both count,
     * because the next one may be appended in the iteration that commits the previous one.
     */
    private void requireMajority(CheckedServer leader, Status before, Status now, EntryId id) {
        require(
                isAtMajority(now.configuration(), id) || isAtMajority(before.configuration(), id),
                () -> id + " is committed by " + leader.id() + ", and not durable at a majority of "
                        + now.configuration());
    }

    private boolean isAtMajority(Configuration configuration, EntryId id) {
        return isAtMajority(configuration, configuration.voters(), id)
                && (!configuration.isJoint() || isAtMajority(configuration, configuration.outgoing(), id));
    }

    private boolean isAtMajority(Configuration configuration, List<NodeId> half, EntryId id) {
        return half.stream().filter(voter -> counts(configuration, voter, id)).count() * 2 > half.size();
    }

    private boolean counts(Configuration configuration, NodeId voter, EntryId id) {
        CheckedServer server = servers.apply(voter);
        return server != null && server.heldDurably(id, configuration);
    }

    /** Checks that every server applies the committed commands in order, each once, and with the same result. */
    void applied(CheckedServer server, long before, long index, ByteBuffer command) {
        if (isRetired) {
            return;
        }
        requireNext(server, before, index);
        require(
                committedLog.command(index).isPresent(),
                () -> server.id() + " applied the command at index " + index
                        + ", which was applied before or never may be");
        require(
                committedLog.command(index).get().equals(command),
                () -> server.id() + " applied another command at index " + index + " than was committed");
    }

    /** Checks that every server migrates at each rise, once, and nowhere else. */
    void migrated(CheckedServer server, long before, long index) {
        if (!isRetired) {
            requireNext(server, before, index);
            require(
                    committedLog.versions().risesAt(index),
                    () -> server.id() + " migrated at index " + index + ", where no version begins");
        }
    }

    private void requireNext(CheckedServer server, long before, long index) {
        require(index > before, () -> server.id() + " applied index " + index + " after " + before);
        require(
                index <= committedLog.lastIndex(),
                () -> server.id() + " applied index " + index + ", which is not committed");
        for (long skipped : committedLog.between(before, index)) {
            require(
                    committedLog.command(skipped).isEmpty(),
                    () -> server.id() + " did not apply the command at index " + skipped);
            require(
                    !committedLog.versions().risesAt(skipped),
                    () -> server.id() + " did not migrate at index " + skipped);
        }
    }

    /** Checks the version with which a server calls its state machine. */
    void version(CheckedServer server, ApplyContext entry, Optional<Versions> declared) {
        if (!isRetired) {
            committedLog.versions().requireAt(server.id(), entry, declared);
        }
    }

    void returned(CheckedServer server, long index, ByteBuffer result) {
        if (isRetired) {
            return;
        }
        require(
                committedLog.result(index).filter(result::equals).isPresent(),
                () -> server.id() + "'s state machine returned a wrong result for the command at index " + index + ": "
                        + committedLog.describe(index) + committedLog.compare(index, result));
    }

    /** Checks that an acknowledged command is committed unchanged, and was applied. */
    void acknowledged(Applied applied, ByteBuffer command) {
        if (isRetired) {
            return;
        }
        long index = applied.index();
        require(index <= committedLog.lastIndex(), () -> "index " + index + " was acknowledged, and is not committed");
        Entry entry = committedLog.entry(index);
        require(
                entry.term() == applied.term() && SessionModel.command(entry).equals(command),
                () -> "index " + index + " was acknowledged for another command than was committed there");
        require(
                committedLog.result(index).filter(applied.result()::equals).isPresent(),
                () -> "index " + index + " was acknowledged with another result than the state machine's");
    }

    /**
     * Checks that a read, even a stale one, reflects only committed entries, and never an older state than the process
     * has shown before.
     */
    void served(SimServer server, long index) {
        if (isRetired) {
            return;
        }
        require(index <= committedLog.lastIndex(), () -> "a read saw index " + index + ", which is not committed");
        Long before = served.put(server.id(), index);
        require(
                before == null || index >= before,
                () -> server.id() + " showed the state at index " + before + ", and then that at index " + index);
    }

    void restored(CheckedServer server) {
        restored.add(server.id());
    }

    /** Returns whether the current process of a server has restored a snapshot. */
    boolean hasRestored(NodeId server) {
        return restored.contains(server);
    }

    void queried(long timeMillis) {
        queryTimes.add(timeMillis);
    }

    /** Returns the log time of each query that a machine has executed so far; the list grows. */
    List<Long> queryTimes() {
        return queryTimes;
    }

    @Override
    public void onRollback(SimServer server) {
        promises.rolledBack(
                server.id(),
                server.image().map(image -> image.durableState().term()).orElse(0L));
    }

    @Override
    public void onProcessEnd(SimServer server) {
        served.remove(server.id());
        restored.remove(server.id());
    }

    static void require(boolean holds, String guarantee) {
        if (!holds) {
            throw new SimulationException(guarantee);
        }
    }

    /**
     * Fails the run unless a condition holds. The message is created only then, because these checks run very often.
     */
    static void require(boolean holds, Supplier<String> guarantee) {
        if (!holds) {
            throw new SimulationException(guarantee.get());
        }
    }
}
