package io.raftlite.node.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.RaftException.Rejected;
import io.raftlite.node.calls.FakeCallContext.Request;
import io.raftlite.protocol.SessionWindow;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of a node in a cluster that loses requests and responses, drops sessions and changes its leader. */
class CallsUnderFaultsTest {
    private static final int NO_FAULT = 7;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final List<NodeId> LEADERS =
            List.of(NodeId.NONE, FakeCallContext.SELF, NodeId.of("B"), NodeId.of("C"));

    private record Submitted(long number, CompletableFuture<Applied> result) {}

    /** A session, as the cluster stores it. */
    private static final class Session {
        private final Map<Long, Long> results = new TreeMap<>();
        private long seen;
    }

    private final FakeCallContext context = new FakeCallContext();
    private final Calls calls = Calls.ofProgram(context, TIMEOUT, new FutureCompleter(Runnable::run), false);
    private final Map<Long, Session> sessions = new HashMap<>();
    private final Map<Long, Long> applied = new HashMap<>();
    private final List<Request> inFlight = new ArrayList<>();
    private final List<Call> inTransit = new ArrayList<>();
    private final List<Submitted> submitted = new ArrayList<>();
    private long index;

    /** Applies a call as the cluster does; throws the reason if it does not. */
    private Applied apply(Call call) {
        index++;
        if (!(call instanceof Call.Submit submit)) {
            sessions.put(index, new Session());
            return new Applied(ByteBuffer.allocate(0), index, 1);
        }
        Origin.InSession position = (Origin.InSession) submit.origin();
        Session session = sessions.get(position.session());
        if (session == null) {
            throw new Rejected(Rejected.Reason.SESSION_EXPIRED, "the session is gone");
        }
        session.seen = Math.max(session.seen, position.seen());
        session.results.keySet().removeIf(sequence -> sequence <= session.seen);
        if (position.sequence() <= session.seen) {
            throw new Rejected(Rejected.Reason.ALREADY_SEEN, "it was seen");
        }
        Long before = session.results.get(position.sequence());
        if (before == null) {
            assertThat(session.results.size()).isLessThan(SessionWindow.SIZE);
            assertThat(applied.put(submit.command().getLong(0), index))
                    .as("applied before")
                    .isNull();
            session.results.put(position.sequence(), index);
        }
        return new Applied(ByteBuffer.allocate(0), before == null ? index : before, 1, before != null);
    }

    private void result(Call call, CompletableFuture<Applied> result, int fault) {
        switch (fault) {
            case 0 -> result.completeExceptionally(new RaftException.NotLeader(NodeId.NONE));
            case 1 -> result.completeExceptionally(new RaftException.Overloaded("as the test wants it"));
            case 2 -> {
                inTransit.add(call);
                result.completeExceptionally(new RaftException.OutcomeUnknown("the request is late"));
            }
            case 3 -> {
                tryToApply(call);
                result.completeExceptionally(new RaftException.OutcomeUnknown("the response is lost"));
            }
            default -> {
                try {
                    result.complete(apply(call));
                } catch (RaftException refusal) {
                    result.completeExceptionally(refusal);
                }
            }
        }
    }

    private void respondToAll(Request asked, IntSupplier faults) {
        for (int i = 0; i < asked.calls().size(); i++) {
            result(asked.calls().get(i), asked.results().get(i), faults.getAsInt());
        }
    }

    private void tryToApply(Call call) {
        try {
            apply(call);
        } catch (Rejected unheard) {
            // The caller never learns this outcome.
        }
    }

    private void take() {
        while (!context.isQuiet()) {
            inFlight.add(context.next());
        }
    }

    private CompletableFuture<Applied> submit() {
        long number = submitted.size();
        CompletableFuture<Applied> result =
                calls.submit(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
        submitted.add(new Submitted(number, result));
        return result;
    }

    private void step(Random random) {
        take();
        int roll = random.nextInt(100);
        if (roll < 45) {
            var _ = submit();
        } else if (roll < 85 && !inFlight.isEmpty()) {
            respondToAll(inFlight.remove(random.nextInt(inFlight.size())), () -> random.nextInt(8));
        } else if (roll < 90 && !inTransit.isEmpty()) {
            tryToApply(inTransit.remove(random.nextInt(inTransit.size())));
        } else if (roll < 94) {
            context.lead(LEADERS.get(random.nextInt(LEADERS.size())));
        } else if (roll < 95 && !sessions.isEmpty()) {
            sessions.remove(List.copyOf(sessions.keySet()).get(random.nextInt(sessions.size())));
        } else {
            context.passTime(Duration.ofMillis(random.nextInt(random.nextInt(20) == 0 ? 5_000 : 100)));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void every_command_is_applied_once_at_most_and_its_result_is_correct(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 10_000; i++) {
            step(random);
        }
        context.passTime(TIMEOUT);
        inTransit.forEach(this::tryToApply);

        assertThat(submitted).allSatisfy(this::hasCorrectResult);
        assertRecovers();
    }

    private void hasCorrectResult(Submitted command) {
        assertThat(command.result).isDone();
        Throwable failure = command.result.handle((done, reason) -> reason).join();
        Long position = applied.get(command.number);
        if (failure == null) {
            assertThat(command.result.join().index()).isEqualTo(position);
        } else if (!(failure instanceof RaftException.OutcomeUnknown)) {
            assertThat(position).as("told: %s", failure).isNull();
        }
    }

    private void assertRecovers() {
        context.lead(NodeId.of("B"));
        CompletableFuture<Applied> last = submit();
        for (int i = 0; i < 9 && !last.isDone(); i++) {
            take();
            inFlight.forEach(asked -> respondToAll(asked, () -> NO_FAULT));
            inFlight.clear();
            context.passTime(Duration.ofMillis(100));
        }
        assertThat(last).isCompleted();
    }
}
