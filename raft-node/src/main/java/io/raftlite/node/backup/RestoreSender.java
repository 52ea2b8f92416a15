package io.raftlite.node.backup;

import io.raftlite.RaftException;
import io.raftlite.RaftException.Rejected;
import io.raftlite.common.TransferWindow;
import io.raftlite.node.backup.RestorableMachine.Completion;
import io.raftlite.node.backup.RestoreProtocol.Outcome;
import io.raftlite.node.calls.OutOfResourceErrors;
import io.raftlite.replica.Applied;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Sends one backup to a {@link RestorableMachine}, chunk by chunk; blocks. */
final class RestoreSender {
    /** The refusal for {@link Outcome#OBSOLETE}. Its identity tells it from other conflicts. */
    @SuppressWarnings("StaticAssignmentOfThrowable") // It has no stack trace.
    static final Rejected OBSOLETE = new Rejected(
            Rejected.Reason.CONFLICT,
            "another restore has started meanwhile, or this one was idle for too long; it has changed nothing");

    /** Several chunks share an fsync and a round trip. Together they take half of what a lane of calls always accepts. */
    private static final int USUAL_IN_FLIGHT = 8;

    /** Fills the leader's window of appends. */
    private static final int MAX_IN_FLIGHT = 16;

    /** With a smaller heap, more than the usual chunks would leave too little memory for the calls of others. */
    private static final long LARGE_HEAP_BYTES = 200 << 20;

    /** With the pauses between them, these take the ten seconds that a command may take. */
    static final int MAX_ATTEMPTS = 200;

    private record Chunk(ByteBuffer command, CompletableFuture<Applied> result, CompletableFuture<Long> roundNanos) {}

    private final RestoreSubmitter log;
    private final LongFunction<Optional<Completion>> completion;
    private final Deque<Chunk> inFlight = new ArrayDeque<>();
    private final TransferWindow window = new TransferWindow(
            USUAL_IN_FLIGHT, Runtime.getRuntime().maxMemory() < LARGE_HEAP_BYTES ? USUAL_IN_FLIGHT : MAX_IN_FLIGHT);

    /** @param completion waits until this member has applied the last command of a restore; empty if it gives up */
    RestoreSender(RestoreSubmitter log, LongFunction<Optional<Completion>> completion) {
        this.log = log;
        this.completion = completion;
    }

    /**
     * See {@link NodeBackups#send}.
     *
     * @param begin the first command, with the size and the version of the backup
     * @param backupIndex the last index in the backup, if that is of this log; else 0
     * @param keyHashes the idempotency keys in the backup
     */
    long restore(InputStream content, ByteBuffer begin, long backupIndex, ByteBuffer keyHashes, List<ByteBuffer> first)
            throws IOException {
        long restore = log.prepare(begin).index();
        if (backupIndex > 0) {
            log.prepare(RestoreProtocol.backupIndex(restore, backupIndex));
        }
        for (ByteBuffer command : first) {
            log.prepare(command);
        }
        long position = 0;
        for (byte[] chunk = content.readNBytes(RestoreProtocol.CHUNK_BYTES);
                chunk.length > 0;
                chunk = content.readNBytes(RestoreProtocol.CHUNK_BYTES)) {
            ByteBuffer command = RestoreProtocol.chunk(restore, position, chunk, false);
            long sentNanos = System.nanoTime();
            CompletableFuture<Applied> result = log.submit(command.duplicate());
            inFlight.add(new Chunk(command, result, result.thenApply(applied -> System.nanoTime() - sentNanos)));
            position += chunk.length;
            awaitAllBut(window.size() - 1);
        }
        awaitAllBut(0);
        if (backupIndex == 0 && keyHashes.hasRemaining()) {
            // They are remembered for two minutes, and the chunks may take longer.
            prepareWhenAdmitted(RestoreProtocol.keyHashes(keyHashes));
        }
        // The last chunk is empty, because it is sent again after each timeout while the machine reads the backup.
        return complete(restore, RestoreProtocol.chunk(restore, position, new byte[0], true));
    }

    private void awaitAllBut(int count) throws IOException {
        while (inFlight.size() > count) {
            if (isAccepted(inFlight.element().result)) {
                window.onRound(inFlight.remove().roundNanos.join());
            } else {
                sendAgain();
            }
        }
    }

    /**
     * Sends the rejected chunks again, one by one. A new leader may get chunks out of order, and then rejects all after the gap. A
     * node with a small heap has no memory for all that are in flight, so those must have ended first, and fewer follow.
     */
    private void sendAgain() throws IOException {
        List<Chunk> rejected = new ArrayList<>();
        for (Chunk chunk = inFlight.poll(); chunk != null; chunk = inFlight.poll()) {
            if (!isAccepted(chunk.result)) {
                rejected.add(chunk);
            }
        }
        window.onRefusal();
        for (Chunk chunk : rejected) {
            if (outcome(prepareWhenAdmitted(chunk.command)) == Outcome.OBSOLETE) {
                throw OBSOLETE;
            }
        }
    }

    /** A leader with a slow disk refuses large commands while those of other clients wait. That must not undo the whole transfer. */
    private Applied prepareWhenAdmitted(ByteBuffer command) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return log.prepare(command.duplicate());
            } catch (RaftException.Overloaded refusal) {
                if (attempt == MAX_ATTEMPTS || OutOfResourceErrors.includes(refusal)) {
                    throw refusal;
                }
                log.backOff();
            }
        }
    }

    private static boolean isAccepted(CompletableFuture<Applied> result) throws IOException {
        try {
            return outcome(Backups.awaitPreparation(result)) == Outcome.ACCEPTED;
        } catch (RaftException.Overloaded tooMany) {
            return false;
        }
    }

    private long complete(long restore, ByteBuffer command) throws IOException {
        Applied last;
        try {
            last = log.complete(command);
        } catch (RaftException.OutcomeUnknown late) {
            // Reading a large backup takes longer than a command may. Every member gets the same result, also this one.
            return index(completion.apply(restore).orElseThrow(() -> late));
        }
        return switch (outcome(last)) {
            case ACCEPTED -> last.index();
            case OBSOLETE -> throw OBSOLETE;
            case UNREADABLE ->
                index(completion
                        .apply(restore)
                        .orElseThrow(() -> new IOException(unreadable("the log of each member says why"))));
        };
    }

    private static long index(Completion end) throws IOException {
        if (end.refusal().isPresent()) {
            throw new IOException(unreadable(end.refusal().get()), end.refusal().get());
        }
        return end.index();
    }

    static String unreadable(Object reason) {
        return "the state machine cannot read the backup, nothing has changed: " + reason;
    }

    private static Outcome outcome(Applied applied) {
        return Outcome.decode(applied.result());
    }
}
