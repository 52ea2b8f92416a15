package io.raftlite.client;

import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to nodes in batches. A command is sent at once if no request to its node is under way. Later commands
 * wait for that answer, and are then sent together. The batches of groups travel together: see {@link NodeQueue}.
 *
 * <p>Each command gets its own answer. The thread that delivers the answers of a batch also sends the next one, which
 * avoids waking another thread.
 */
final class BatchCaller {
    static final int MAX_COMMANDS = 1_024;
    static final int MAX_BYTES = 1 << 20;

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
     * The commands for one destination; guarded by itself. If {@code isCarried} is set, some of them are in flight, or they
     * wait in the queue of their node.
     */
    private final class Gathering implements NodeQueue.Group {
        private final Way way;
        /** Null if the destination is no group. */
        private final @Nullable NodeQueue queue;

        private final ArrayDeque<Call> waiting = new ArrayDeque<>();
        private boolean isCarried;
        private boolean isTimed;

        private Gathering(Way way) {
            this.way = way;
            this.queue = caller.queue(way.node, way.urgency);
        }

        @Override
        public @Nullable GroupBatch take(int maxCommands, int maxBytes) {
            List<Call> calls = BatchCaller.this.take(this, maxCommands, maxBytes);
            return calls.isEmpty() ? null : batch(way, calls, () -> resume(this));
        }
    }

    private final HttpCaller caller;
    private final Map<Way, Gathering> gatherings = new HashMap<>();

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
        boolean isFirst;
        boolean isTimed;
        synchronized (gathering) {
            isFirst = !gathering.isCarried;
            gathering.isCarried = true;
            if (!isFirst || gathering.queue != null) {
                gathering.waiting.add(call);
            }
            isTimed = gathering.isTimed;
        }
        if (!isFirst) {
            if (!isTimed) {
                setTimer(gathering);
            }
        } else if (gathering.queue == null) {
            caller.execute(() -> carry(gathering, List.of(call)));
        } else {
            enqueue(gathering, gathering.queue);
        }
    }

    private static String path(ClientRequest request, boolean forwards) {
        return forwards ? request.pathAndQuery() : request.withoutForwarding();
    }

    private Gathering gathering(Way way) {
        synchronized (gatherings) {
            return gatherings.computeIfAbsent(way, Gathering::new);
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
            goesOn = batch(gathering.way, batch, () -> {}).sendAlone().deliver(() -> carry(gathering, take(gathering)));
            batch = goesOn ? take(gathering) : List.of();
        }
    }

    /** Lets a group send its next batch, if commands have arrived meanwhile. */
    private void resume(Gathering gathering) {
        synchronized (gathering) {
            gathering.isCarried = !gathering.waiting.isEmpty();
            if (!gathering.isCarried) {
                return;
            }
        }
        enqueue(gathering, Objects.requireNonNull(gathering.queue));
    }

    private void enqueue(Gathering gathering, NodeQueue queue) {
        if (queue.isRefused()) {
            caller.executeApart(() -> carry(gathering, take(gathering)));
        } else {
            queue.add(gathering);
        }
    }

    private List<Call> take(Gathering gathering) {
        return take(gathering, MAX_COMMANDS, MAX_BYTES);
    }

    /** Takes the next batch; an empty one if nothing waits. */
    private List<Call> take(Gathering gathering, int maxCommands, int maxBytes) {
        List<Call> batch = new ArrayList<>();
        List<Call> late;
        synchronized (gathering) {
            // A batch has the time of its most urgent command, so late commands must not join it.
            late = takeLate(gathering);
            int bytes = 0;
            Optional<ClusterLife> life = Optional.empty();
            while (!gathering.waiting.isEmpty() && batch.size() < maxCommands) {
                ClientRequest next = gathering.waiting.element().request;
                bytes += next.length();
                boolean isForAnother = life.isPresent()
                        && next.life().isPresent()
                        && !next.life().equals(life);
                if (!batch.isEmpty() && (bytes > maxBytes || isForAnother)) {
                    break;
                }
                life = life.or(next::life);
                batch.add(gathering.waiting.remove());
            }
            gathering.isCarried = !batch.isEmpty();
        }
        if (!late.isEmpty()) {
            // Their callbacks may block, and this thread holds the batches of other groups.
            caller.executeApart(() -> giveUp(late));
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

    /** @param afterwards runs when the results are delivered, or when a callback has taken long */
    private GroupBatch batch(Way way, List<Call> calls, Runnable afterwards) {
        ClientRequest request =
                ClientRequest.together(calls.stream().map(Call::request).toList());
        Deadline urgent = calls.get(0).deadline;
        for (Call call : calls) {
            urgent = call.deadline.atNanos() - urgent.atNanos() < 0 ? call.deadline : urgent;
        }
        GroupBatch.Receiver receiver = (response, failure, duty) -> {
            boolean keepsDuty = caller.delivery().handOut(calls.size(), i -> reply(calls, i, response, failure), () -> {
                afterwards.run();
                duty.run();
            });
            if (keepsDuty) {
                afterwards.run();
            }
            return keepsDuty;
        };
        return new GroupBatch(caller, way.node, path(request, way.forwards), request, calls.size(), urgent, receiver);
    }

    private static void reply(List<Call> calls, int i, @Nullable HttpAnswer response, @Nullable Throwable failure) {
        Reply reply = calls.get(i).reply;
        if (response == null || response.each().isEmpty()) {
            reply.take(response, failure);
        } else if (response.each().size() == calls.size()) {
            reply.take(response.each().get(i), null);
        } else {
            // The results cannot be matched to commands, so each command may have been done.
            reply.take(null, new HttpFailure(new ProtocolException("it did not answer each command once"), true));
        }
    }
}
