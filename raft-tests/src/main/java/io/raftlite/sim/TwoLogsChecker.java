package io.raftlite.sim;

import static io.raftlite.sim.SafetyChecker.require;

import io.raftlite.Entry;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.Status;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the servers of a cluster that was founded twice, whichever of the logs each one takes. It compares servers by the id of
 * their logs, while a {@link SafetyChecker} expects one log at all of its servers.
 */
final class TwoLogsChecker implements Observer {
    private record Position(long logId, long index) {}

    private final Map<Position, Entry> committed = new HashMap<>();

    /** A committed log id, and the last index of the server before it learned that id. */
    private record Known(long logId, long lastIndexBefore) {}

    /** The committed log id of each disk, by its incarnation. */
    private final Map<Long, Known> logIds = new HashMap<>();

    /** Begins with what a simulation has committed so far, and follows it from now on. */
    void follow(Simulation world) {
        follow(world, Long.MAX_VALUE);
    }

    /** @param lostIndex the first of the committed entries that the log may lose */
    void follow(Simulation world, long lostIndex) {
        CommittedLog log = world.committedLog();
        for (long index : log.between(0, lostIndex)) {
            committed.put(new Position(log.configuration().logId(), index), log.entry(index));
        }
        world.observers().add(this);
    }

    /** Checks that a server never stores a command without the knowledge that the id of its log is committed. */
    @Override
    public void onWrite(NodeId server, SimStorage storage, Ready.Persist persist) {
        if (persist.commitHint() > 0 || persist.install().isPresent()) {
            return;
        }
        for (Entry entry : persist.entries()) {
            require(
                    entry.type() == Entry.Type.NO_OP || isLogId(entry, storage.log()),
                    () -> "a log has its id before its first command: " + server + " writes " + entry);
        }
    }

    /** Returns whether an entry is the first configuration of a log, or repeats it. */
    private static boolean isLogId(Entry entry, ModelLog log) {
        return entry.type() == Entry.Type.CONFIGURATION
                && entry.payload().equals(log.entry(1).payload());
    }

    @Override
    public void onIteration(SimServer server, Status before, Status now) {
        if (now.logId() == 0) {
            // The commit of the id is stored with the next entry. A server that restarts without one has no command.
            logIds.computeIfPresent(
                    server.incarnation(), (disk, known) -> now.lastIndex() <= known.lastIndexBefore ? null : known);
            return;
        }
        require(
                logIds.computeIfAbsent(server.incarnation(), disk -> new Known(now.logId(), before.lastIndex())).logId
                        == now.logId(),
                () -> "logs are never spliced: " + server + " has committed a second log id");
        ModelLog log = server.storage().log();
        for (long index = Math.max(before.commitIndex(), log.cut().index()) + 1; index <= now.commitIndex(); index++) {
            Entry entry = log.entry(index);
            Entry known = committed.putIfAbsent(new Position(now.logId(), index), entry);
            require(
                    known == null || known.equals(entry),
                    () -> "logs are never spliced: " + server + " has committed " + entry + " where its log has "
                            + known);
        }
    }
}
