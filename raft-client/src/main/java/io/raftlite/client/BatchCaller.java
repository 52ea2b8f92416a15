package io.raftlite.client;

import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to nodes in batches. A command is sent at once if no request to its node is under way. Later commands
 * wait for that answer, and are then sent together. The groups of a busy node also wait for their {@link Turns}.
 *
 * <p>Each command gets its own answer. The thread that delivers the answers of a batch also sends the next one, which
 * avoids waking another thread.
 */
final class BatchCaller {
    private static final int MAX_COMMANDS = 1_024;
    private static final int MAX_BYTES = 1 << 20;

    /** Receives the result of a command, once: an answer or a failure, such as an {@link HttpFailure}. */
    interface Reply {
        void take(@Nullable HttpAnswer answer, @Nullable Throwable failure);
    }

    /**
     * A request to a node.
     *
     * @param forwards whether the node may forward the request to the leader
     * @param deadline the end of the time for the answer
     */
    record Call(ClientRequest request, boolean forwards, Deadline deadline, Reply reply) {
        /** Returns how long the request may still wait to be sent; half of its time is reserved for the node. */
        private long patienceNanos(long nowNanos) {
            return deadline.atNanos() - nowNanos - deadline.whole().toNanos() / 2;
        }
    }

    /**
     * The destination of commands: a path of a node, and whether the node may forward them.
     *
     * <p>A batch has the time limit of its most urgent command, so commands with very different limits are not mixed:
     * within a batch, none has more than twice the time of another.
     *
     * @param urgency the number of binary digits of the time limit in milliseconds
     */
    private record Way(URI node, String path, boolean forwards, int urgency) {
        private static Way of(URI node, Call call) {
            int urgency =
                    Long.SIZE - Long.numberOfLeadingZeros(call.deadline.whole().toMillis());
            return new Way(node, call.request.pathAndQuery(), call.forwards, urgency);
        }
    }

    /**
     * The commands for one destination; guarded by itself. If {@code isCarried} is set, a thread is sending some of
     * them, or they wait for their turn.
     */
    private static final class Gathering {
        private final Way way;
        private final Turns turns;
        private final Turns.Pace pace = new Turns.Pace();
        private final ArrayDeque<Call> waiting = new ArrayDeque<>();
        private boolean isCarried;
        private boolean isTimed;

        private Gathering(Way way, Turns turns) {
            this.way = way;
            this.turns = turns;
        }
    }

    private final HttpCaller caller;
    private final Map<Way, Gathering> gatherings = new HashMap<>();
    private final AnswerDelivery delivery = new AnswerDelivery();

    BatchCaller(HttpCaller caller) {
        this.caller = caller;
    }

    boolean isClosed() {
        return caller.isClosed();
    }

    /** Runs a task after a pause, on a thread that may send and answer. */
    void later(long pauseNanos, Runnable task) {
        caller.later(pauseNanos, task);
    }

    /** Sends a request at once and alone. */
    private void callAlone(URI node, Call call) {
        String path = path(call.request, call.forwards);
        var unused = caller.call(node, call.request, path, call.deadline.left())
                .whenComplete((answer, failure) -> call.reply.take(
                        answer == null || answer.each().isEmpty()
                                ? answer
                                : answer.each().get(0),
                        failure));
    }

    /** Sends a request, in a batch if it is a command or query for the state machine. */
    void call(URI node, Call call) {
        if (call.request.batch().isEmpty()) {
            callAlone(node, call);
            return;
        }
        Gathering gathering = gathering(Way.of(node, call));
        boolean waits;
        boolean isTimed;
        synchronized (gathering) {
            waits = gathering.isCarried || !beginsTurn(gathering);
            gathering.isCarried = true;
            if (waits) {
                gathering.waiting.add(call);
            }
            isTimed = gathering.isTimed;
        }
        if (!waits) {
            caller.execute(() -> carry(gathering, List.of(call)));
        } else if (!isTimed) {
            setTimer(gathering);
        }
    }

    private static String path(ClientRequest request, boolean forwards) {
        return forwards ? request.pathAndQuery() : request.withoutForwarding();
    }

    private Gathering gathering(Way way) {
        synchronized (gatherings) {
            return gatherings.computeIfAbsent(way, unused -> new Gathering(way, caller.turns(way.node)));
        }
    }

    /**
     * Sends commands, then the waiting ones, until none is left. The next batch consists of the commands that arrived
     * meanwhile.
     */
    private void carry(Gathering gathering, List<Call> first) {
        List<Call> batch = first;
        boolean goesOn = true;
        while (goesOn && !batch.isEmpty()) {
            goesOn = send(gathering, batch, () -> carry(gathering, next(gathering)));
            batch = goesOn ? next(gathering) : List.of();
        }
    }

    /** Returns whether a batch may be sent now; if not, another thread sends it later. */
    private boolean beginsTurn(Gathering gathering) {
        return gathering.turns.begin(() -> caller.executeApart(() -> carry(gathering, take(gathering))));
    }

    /** Returns the next batch; an empty one if nothing waits, or if it is not its turn. */
    private List<Call> next(Gathering gathering) {
        synchronized (gathering) {
            gathering.isCarried = !gathering.waiting.isEmpty();
            if (!gathering.isCarried || !beginsTurn(gathering)) {
                return List.of();
            }
        }
        return take(gathering);
    }

    /** Takes the batch for a turn that has begun. */
    private static List<Call> take(Gathering gathering) {
        List<Call> batch = new ArrayList<>();
        List<Call> late;
        synchronized (gathering) {
            // A batch has the time of its most urgent command, so late commands must not join it.
            late = takeLate(gathering);
            int bytes = 0;
            Optional<ClusterLife> life = Optional.empty();
            while (!gathering.waiting.isEmpty() && batch.size() < MAX_COMMANDS) {
                ClientRequest next = gathering.waiting.element().request;
                bytes += next.length();
                boolean isForAnother = life.isPresent()
                        && next.life().isPresent()
                        && !next.life().equals(life);
                if (!batch.isEmpty() && (bytes > MAX_BYTES || isForAnother)) {
                    break;
                }
                life = life.or(next::life);
                batch.add(gathering.waiting.remove());
            }
            gathering.isCarried = !batch.isEmpty();
        }
        if (batch.isEmpty()) {
            gathering.turns.fail();
        }
        if (!late.isEmpty()) {
            giveUp(late);
        }
        return batch;
    }

    /** Sets a timer for commands that wait too long to leave time for their answer. */
    private void setTimer(Gathering gathering) {
        long wait;
        synchronized (gathering) {
            if (gathering.isTimed || gathering.waiting.isEmpty()) {
                return;
            }
            gathering.isTimed = true;
            long now = System.nanoTime();
            wait = gathering.waiting.stream()
                    .mapToLong(call -> call.patienceNanos(now))
                    .min()
                    .orElse(0);
        }
        caller.later(wait, () -> giveUpLate(gathering));
    }

    private void giveUpLate(Gathering gathering) {
        List<Call> late;
        synchronized (gathering) {
            gathering.isTimed = false;
            late = takeLate(gathering);
        }
        giveUp(late);
        setTimer(gathering);
    }

    /** Removes and returns the commands that have waited too long. The caller must hold the lock. */
    private static List<Call> takeLate(Gathering gathering) {
        List<Call> late = new ArrayList<>();
        long now = System.nanoTime();
        gathering.waiting.removeIf(call -> call.patienceNanos(now) <= 0 && late.add(call));
        return late;
    }

    private static void giveUp(List<Call> late) {
        HttpFailure notSent = new HttpFailure(
                new IOException("earlier commands had no answer in time, and this one was not sent"), false);
        late.forEach(call -> call.reply.take(null, notSent));
    }

    /**
     * Sends commands, and completes each with its answer or failure.
     *
     * @param next sends the next batch
     * @return whether this thread must send the next batch; if a callback blocked for long, another thread does
     */
    private boolean send(Gathering gathering, List<Call> batch, Runnable next) {
        long begunNanos = System.nanoTime();
        List<HttpAnswer> answers;
        try {
            answers = ask(gathering.way, batch);
        } catch (Throwable reason) {
            gathering.turns.fail();
            // Each command must fail with any error, and the next batch must be sent.
            return delivery.handOut(batch.size(), i -> batch.get(i).reply.take(null, reason), next);
        }
        // Reads and refusals need no disk, so their times say nothing about those of writes.
        boolean isWritten = batch.get(0).request.isWrite() && answers.get(0).isSuccess();
        gathering.turns.end(isWritten && gathering.pace.isLate(System.nanoTime() - begunNanos, batch.size()));
        return delivery.handOut(batch.size(), i -> batch.get(i).reply.take(answers.get(i), null), next);
    }

    /** Returns as many answers as there are commands. */
    private List<HttpAnswer> ask(Way way, List<Call> batch) throws HttpFailure {
        ClientRequest request =
                ClientRequest.together(batch.stream().map(Call::request).toList());
        long now = System.nanoTime();
        Duration limit = batch.stream()
                .map(call -> call.deadline.left(now))
                .min(Duration::compareTo)
                .orElse(Duration.ZERO);
        HttpAnswer answer = caller.ask(way.node, request, path(request, way.forwards), limit);
        if (answer.each().isEmpty()) {
            return Collections.nCopies(batch.size(), answer);
        }
        if (answer.each().size() != batch.size()) {
            // The answers cannot be matched to commands, so each command may have been done.
            throw new HttpFailure(new ProtocolException("it did not answer each command once"), true);
        }
        return answer.each();
    }
}
