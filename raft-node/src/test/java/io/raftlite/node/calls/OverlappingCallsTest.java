package io.raftlite.node.calls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.node.calls.FakeCallContext.Request;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Threads that share a queue, at a follower far from its leader. A command's first letter names its thread. */
class OverlappingCallsTest {
    private static final Duration ROUND = Duration.ofMillis(100);

    private final FakeCallContext context = new FakeCallContext();
    private final Calls calls =
            Calls.ofProgram(context, Duration.ofSeconds(10), new FutureCompleter(Runnable::run), false);

    @BeforeEach
    void measureTheRound() {
        context.lead(NodeId.of("B"));
        submit("first");
        context.next().respond(7);
        context.passTime(ROUND);
        context.next().respond(8);
    }

    private void submit(String... commands) {
        for (String command : commands) {
            context.threadId = 64L * command.charAt(0);
            var _ = calls.submit(UTF_8.encode(command));
        }
        context.passTime(ROUND.dividedBy(10));
    }

    @Test
    void commands_of_other_threads_follow_together_before_a_response() {
        submit("a", "b", "c");

        assertThat(context.next().texts()).containsExactly("a@7/2/1");
        assertThat(context.next().texts()).containsExactly("b@7/3/1", "c@7/4/1");
    }

    @Test
    void a_retry_goes_before_the_later_commands_of_its_thread() {
        submit("a1", "b1");
        Request refused = context.next();
        submit("a2");
        context.next().respond(9);
        context.passTime(ROUND);

        refused.fail(new RaftException.NotLeader(NodeId.NONE));
        context.passTime(ROUND);

        assertThat(context.next().texts()).containsExactly("a1@7/2/1", "a2@7/4/1");
    }

    @Test
    void threads_that_submit_in_turn_still_fill_a_request() {
        submit("a1", "b1");
        submit("a2", "b2", "a3", "b3");
        context.passTime(ROUND);

        context.next().respond(9);
        context.next().respond(10);

        assertThat(context.next().calls()).hasSize(4);
    }

    @Test
    void overlapping_requests_share_the_memory_of_one() {
        submit("a".repeat(600_000), "b".repeat(600_000));

        assertThat(context.next().calls()).hasSize(1);
        assertThat(context.isQuiet()).isTrue();
    }
}
