package io.raftlite.http;

import io.raftlite.http.codec.LinkFrame;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.ProblemJson;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.link.OutboundCall;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import okio.Buffer;

/** One call to a peer, from the wait for its connection to its result. Thread-safe. */
final class PeerCall implements OutboundCall {
    private enum State {
        WAITING,
        /** Any part of the call may have arrived. */
        SENT,
        OVER
    }

    private final ByteBuffer body;
    private final ByteBudget.Share memory;
    private final long deadlineNanos;
    private final CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);

    /** The parts of the result; used by the reader of the link. */
    private final Buffer received = new Buffer();

    /** @param memory the share of the budget for the result */
    PeerCall(ByteBuffer body, ByteBudget.Share memory, long deadlineNanos) {
        this.body = body.duplicate();
        this.memory = memory;
        this.deadlineNanos = deadlineNanos;
    }

    @Override
    public ByteBuffer body() {
        return body.duplicate();
    }

    ByteBudget.Share memory() {
        return memory;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    CompletableFuture<ByteBuffer> result() {
        return result;
    }

    @Override
    public void onEnd(Runnable task) {
        var _ = result.whenComplete((bytes, failure) -> task.run());
    }

    @Override
    public boolean isOver() {
        return state.get() == State.OVER;
    }

    @Override
    public boolean begin() {
        return state.compareAndSet(State.WAITING, State.SENT);
    }

    @Override
    public void read(LinkFrame kind, ByteBuffer content) throws MalformedException {
        if (kind == LinkFrame.CALL_REFUSED) {
            refused(ProblemJson.read(content));
        } else if (received.size() + content.remaining() > ByteBudget.SMALL_BYTES
                && !memory.takeSmall(content.remaining())) {
            fail("there is no memory here for its response of more than " + received.size() + " bytes");
        } else {
            byte[] part = new byte[content.remaining()];
            content.get(part);
            received.write(part);
            if (kind == LinkFrame.RESULT) {
                complete(received.readByteArray());
            }
        }
    }

    void complete(byte[] bytes) {
        try (memory) {
            if (state.getAndSet(State.OVER) != State.OVER) {
                result.complete(ByteBuffer.wrap(bytes));
            }
        }
    }

    /** A node sends a problem document only if it has done nothing. */
    void refused(Refusal refusal) {
        fail(refusal.reason(), !refusal.isFromNode());
    }

    @Override
    public void fail(String reason) {
        fail(reason, true);
    }

    private void fail(String reason, boolean mayBeExecuted) {
        State before = state.getAndSet(State.OVER);
        if (before != State.OVER) {
            memory.close();
            result.completeExceptionally(new CallException(reason, mayBeExecuted && before == State.SENT));
        }
    }
}
