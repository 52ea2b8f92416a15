package io.raftlite.sim.scenario;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.Ready;
import io.raftlite.Status;
import io.raftlite.Status.RoleName;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Replica;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.Registers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A server of a scenario: the production {@link Replica}, with a disk and a network that the scenario controls. */
final class ScenarioServer {
    private static final int MAX_APPLIED = 2;

    private final ScenarioCluster cluster;
    private final RaftConfig.Builder settings;
    private final RaftConfig config;
    private final ScenarioDisk disk;
    private final ArrayDeque<Runnable> events = new ArrayDeque<>();
    private final ArrayDeque<Runnable> work = new ArrayDeque<>();
    private final List<Message> sent = new ArrayList<>();
    private final TreeMap<Long, String> applied = new TreeMap<>();
    private final List<String> results = new ArrayList<>();
    private final List<String> open = new ArrayList<>();
    private Optional<Ready.Fetch> fetch = Optional.empty();
    private @Nullable Replica replica;
    private Status seen;
    private long nextHeartbeatNanos;
    private int starts;

    ScenarioServer(ScenarioCluster cluster, RaftConfig.Builder settings, ScenarioDisk disk) {
        this.cluster = cluster;
        this.settings = settings;
        this.config = settings.build();
        this.disk = disk;
        this.seen = Status.of(config.self());
    }

    NodeId id() {
        return config.self();
    }

    boolean isRunning() {
        return replica != null;
    }

    Status status() {
        return seen;
    }

    ScenarioDisk disk() {
        return disk;
    }

    Optional<Ready.Fetch> fetch() {
        return fetch;
    }

    void start() {
        Replica.Workers workers = new Replica.Workers(events::add, work::add, Runnable::run);
        // With the same seed, a restarted server would repeat its nonces.
        RaftConfig ofRun = settings.seed(config.seed() + starts++).build();
        Replica process = new Replica(
                ofRun, disk.recover(), sent::add, cluster::now, disk, this::fetch, new TranscribingMachine(), workers);
        replica = process;
        seen = process.status();
        perform(_ -> {});
    }

    private void fetch(Ready.Fetch wanted) {
        fetch = Optional.of(wanted);
        cluster.transcript()
                .add(id() + " must pull the snapshot "
                        + TranscriptFormat.id(wanted.snapshot().last()) + " from " + wanted.from());
    }

    /** Ends the process; unfinished writes are lost. */
    void crash() {
        replica = null;
        events.clear();
        work.clear();
        disk.crash();
        fetch = Optional.empty();
        open.forEach(request -> cluster.transcript().add(id() + " never answers " + request));
        open.clear();
    }

    long deadlineNanos() {
        return process().nextDeadlineNanos();
    }

    long nextHeartbeatNanos() {
        return nextHeartbeatNanos;
    }

    private Replica process() {
        if (replica == null) {
            throw new IllegalStateException(id() + " does not run");
        }
        return replica;
    }

    /** Pulls the offered snapshot from a peer's disk; fails if the peer is unreachable or has dropped it. */
    void pull(Optional<ScenarioDisk> peer) {
        Ready.Fetch wanted = fetch.orElseThrow();
        fetch = Optional.empty();
        if (peer.isPresent() && disk.pull(wanted.snapshot(), peer.get())) {
            perform(process -> process.snapshotReceived(wanted.from(), wanted.session(), wanted.snapshot()));
        } else {
            cluster.transcript().add(id() + " cannot pull the snapshot");
            perform(process -> process.fetchFailed(wanted.from(), wanted.session()));
        }
    }

    /** Finishes the oldest unfinished write, and handles the result. */
    void finishWrite() {
        perform(_ -> cluster.transcript().add(id() + "'s disk has finished write " + disk.finishOne()));
    }

    /** Makes the oldest unfinished write fail. */
    void failWrite() {
        perform(_ -> disk.failOne());
    }

    /**
     * Returns the future of a client's request. The transcript shows the request as {@code text}, and its result
     * through {@code formatter}.
     */
    CompletableFuture<Applied> request(String text, Function<Applied, String> formatter) {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        open.add(text);
        var _ = result.whenComplete((applied, failure) -> {
            open.remove(text);
            String outcome = failure == null
                    ? formatter.apply(applied)
                    : failure.getClass().getSimpleName() + ", " + failure.getMessage();
            results.add(id() + " answers " + text + ": " + outcome);
        });
        return result;
    }

    /** Runs an action in the process, and everything that follows from it. */
    void perform(Consumer<Replica> action) {
        Replica process = process();
        action.accept(process);
        do {
            while (!events.isEmpty()) {
                events.remove().run();
            }
            process.flush();
            observe(process);
            while (!work.isEmpty()) {
                work.remove().run();
            }
            reportApplied();
            disk.proceed();
        } while (!events.isEmpty());
        if (process.halted().isPresent()) {
            halt(process.halted().get());
        } else {
            // Ask for the next deadline, as a real event loop does: the core measures from this call how long it was
            // stalled.
            process.nextDeadlineNanos();
        }
    }

    private void halt(Throwable cause) {
        if (!disk.hasFailed()) {
            throw new IllegalStateException(id() + " halted: " + cause.getMessage(), cause);
        }
        cluster.transcript().add(id() + " halts: " + cause.getMessage());
        crash();
    }

    private void observe(Replica process) {
        process.check();
        Status before = seen;
        seen = process.status();
        cluster.checkSafety(this, before, seen);
        reportRole(before, seen);
        disk.takeNewWrites().forEach(this::reportWrite);
        if (seen.commitIndex() > before.commitIndex()) {
            cluster.transcript()
                    .add(id() + " commits " + TranscriptFormat.range(before.commitIndex() + 1, seen.commitIndex()));
        }
        reportSent();
        results.forEach(cluster.transcript()::add);
        results.clear();
    }

    private void reportRole(Status before, Status now) {
        Transcript transcript = cluster.transcript();
        if (now.role() != before.role()) {
            transcript.add(id() + " " + roleChange(before.role(), now));
        } else if (now.term() > before.term()) {
            transcript.add(id() + " enters term " + now.term());
        }
        boolean hasVoted = !now.votedFor().equals(id()) && !now.votedFor().isNone();
        if (hasVoted && (now.term() > before.term() || !now.votedFor().equals(before.votedFor()))) {
            transcript.add(id() + " votes for " + now.votedFor());
        }
        if (!now.leader().equals(before.leader())
                && !now.leader().equals(id())
                && !now.leader().isNone()) {
            transcript.add(id() + " follows " + now.leader());
        }
        if (now.parked() && !before.parked()) {
            transcript.add(id() + " learns that it was removed, and starts no more elections");
        }
    }

    private static String roleChange(RoleName before, Status now) {
        return switch (now.role()) {
            case PRE_CANDIDATE -> "becomes pre-candidate: could it win term " + (now.term() + 1) + "?";
            case CANDIDATE -> "becomes candidate in term " + now.term() + " and votes for itself";
            case LEADER -> "becomes leader of term " + now.term();
            case LEARNER -> before == RoleName.FOLLOWER ? "is a learner now" : "becomes learner in term " + now.term();
            case FOLLOWER ->
                before == RoleName.LEARNER
                        ? "is a voter now"
                        : "is no longer " + before + ", but follower in term " + now.term();
        };
    }

    private void reportWrite(Ready.Persist persist) {
        String changes = TranscriptFormat.changes(persist);
        if (disk.isHeld()) {
            String vote = persist.hardState().votedFor().isNone()
                    ? ""
                    : ", vote " + persist.hardState().votedFor();
            cluster.transcript()
                    .add(id() + "'s disk is given write " + persist.sequence() + ": term "
                            + persist.hardState().term() + vote + (changes.isEmpty() ? "" : ", " + changes));
        } else if (!changes.isEmpty()) {
            cluster.transcript().add(id() + " " + changes);
        }
    }

    /** Hands the sent messages to the network. The transcript has one line for equal messages to several servers. */
    private void reportSent() {
        Map<String, List<String>> receivers = new LinkedHashMap<>();
        for (Message message : sent) {
            String to = message.envelope().to() + (cluster.network().isCut(message) ? " (cut off)" : "");
            receivers
                    .computeIfAbsent(MessageFormatter.brief(message), any -> new ArrayList<>())
                    .add(to);
            cluster.network().send(message);
            if (message instanceof Message.Heartbeat) {
                nextHeartbeatNanos = cluster.now() + config.heartbeat().toNanos();
            }
        }
        sent.clear();
        receivers.forEach(
                (what, to) -> cluster.transcript().sent(id() + " sends " + what + " to " + String.join(", ", to)));
    }

    private void reportApplied() {
        if (applied.size() > MAX_APPLIED) {
            cluster.transcript()
                    .add(id() + " applies " + TranscriptFormat.range(applied.firstKey(), applied.lastKey()));
        } else {
            applied.forEach((index, command) -> cluster.transcript().add(id() + " applies " + index + ": " + command));
        }
        applied.clear();
    }

    /** A {@link Registers} machine that adds the applied commands to the transcript. */
    private final class TranscribingMachine implements StateMachine {
        private final Registers registers = new Registers();

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            applied.put(index, TranscriptFormat.command(command));
            return registers.apply(index, command);
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return registers.query(query);
        }

        @Override
        public Snapshot snapshot() {
            return registers.snapshot();
        }

        @Override
        public void restore(InputStream snapshot) throws IOException {
            registers.restore(snapshot);
            cluster.transcript().add(id() + "'s state machine takes the state of the snapshot");
        }
    }
}
