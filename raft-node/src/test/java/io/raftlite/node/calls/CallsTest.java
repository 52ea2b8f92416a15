package io.raftlite.node.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.RaftException.NodeStopped;
import io.raftlite.RaftException.NotLeader;
import io.raftlite.RaftException.OutcomeUnknown;
import io.raftlite.RaftException.Overloaded;
import io.raftlite.RaftException.Rejected;
import io.raftlite.node.calls.FakeCallContext.Request;
import io.raftlite.protocol.SessionWindow;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallsTest {
    private static final NodeId SELF = FakeCallContext.SELF;
    private static final NodeId B = NodeId.of("B");
    private static final NodeId C = NodeId.of("C");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final FakeCallContext context = new FakeCallContext();
    private final Calls calls = Calls.ofProgram(context, TIMEOUT, new FutureCompleter(Runnable::run), false);

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Submits a command and ignores its result. */
    private void send(String command) {
        var _ = submit(command);
    }

    private CompletableFuture<Applied> submit(String command) {
        return calls.submit(bytes(command));
    }

    /** Makes a node the leader, and applies a first command, which opens the session. */
    private void openSession(NodeId leader) {
        context.lead(leader);
        CompletableFuture<Applied> first = submit("first");
        context.next().respond(7);
        context.next().respond(8);
        assertThat(first).isCompleted();
    }

    private static Class<?> failure(CompletableFuture<Applied> result) {
        assertThat(result).isCompletedExceptionally();
        return result.handle((applied, failure) -> failure).join().getClass();
    }

    @Test
    void commands_are_numbered_in_a_session_that_is_opened_for_them() {
        context.lead(B);
        send("x");
        send("y");
        Request opening = context.next();
        assertThat(opening.texts()).containsExactly("Register");
        assertThat(context.isQuiet()).isTrue();

        opening.respond(7);

        assertThat(context.next().texts()).containsExactly("x@7/1/0", "y@7/2/0");
    }

    @Test
    void a_leader_executes_its_own_commands_at_once_and_acknowledges_their_results() {
        openSession(SELF);

        send("x");
        send("y");

        Request x = context.next();
        assertThat(x.texts()).containsExactly("x@7/2/1");
        assertThat(context.next().texts()).containsExactly("y@7/3/1");
        x.respond(9);
        send("z");
        assertThat(context.next().texts()).containsExactly("z@7/4/2");
    }

    @Test
    void commands_are_batched_while_a_request_to_the_leader_is_in_flight() {
        openSession(B);

        CompletableFuture<Applied> x = submit("x");
        send("y");
        send("z");

        Request first = context.next();
        assertThat(first.node()).isEqualTo(B);
        assertThat(first.texts()).containsExactly("x@7/2/1");
        assertThat(context.isQuiet()).isTrue();
        first.respond(9);
        assertThat(x.join().index()).isEqualTo(9);
        assertThat(context.next().texts()).containsExactly("y@7/3/2", "z@7/4/2");
    }

    @Test
    void the_bytes_of_a_command_are_copied_and_its_position_stays() {
        openSession(SELF);
        ByteBuffer command = bytes("abc").position(1);

        var _ = calls.submit(command);
        command.put(1, (byte) 'z');

        assertThat(command.position()).isEqualTo(1);
        assertThat(context.next().texts()).containsExactly("bc@7/2/1");
    }

    @Test
    void a_command_waits_for_a_leader() {
        CompletableFuture<Applied> result = submit("x");
        assertThat(context.isQuiet()).isTrue();

        context.passTime(Duration.ofSeconds(9));
        context.lead(B);
        context.next().respond(7);
        context.next().respond(8);

        assertThat(result.join().index()).isEqualTo(8);
    }

    @Test
    void without_a_leader_nothing_was_done() {
        CompletableFuture<Applied> result = submit("x");

        context.passTime(TIMEOUT.minusNanos(1));
        assertThat(result).isNotDone();
        context.passTime(Duration.ofNanos(1));

        assertThat(failure(result)).isEqualTo(NotLeader.class);
    }

    @Test
    void a_command_whose_response_was_lost_is_retried_with_its_number_at_the_next_leader() {
        openSession(B);
        CompletableFuture<Applied> result = submit("x");
        context.next().fail(new OutcomeUnknown("the response is lost"));
        assertThat(context.isQuiet()).isTrue();

        context.lead(C);

        Request again = context.next();
        assertThat(again.node()).isEqualTo(C);
        assertThat(again.texts()).containsExactly("x@7/2/1");
        again.respond(9);
        assertThat(result.join().index()).isEqualTo(9);
    }

    @Test
    void a_command_of_a_deposed_leader_is_forwarded_to_its_successor() {
        openSession(SELF);
        CompletableFuture<Applied> result = submit("x");
        Request here = context.next();

        context.lead(NodeId.NONE);
        here.fail(new OutcomeUnknown("this server no longer leads"));
        context.passTime(PAUSE);
        assertThat(context.isQuiet()).isTrue();
        context.lead(B);

        Request there = context.next();
        assertThat(there.texts()).containsExactly("x@7/2/1");
        there.respond(9);
        assertThat(result).isCompleted();
    }

    @Test
    void a_call_without_a_result_in_time_has_an_unknown_outcome() {
        openSession(B);
        CompletableFuture<Applied> lost = submit("x");
        context.next().fail(new OutcomeUnknown("the response is lost"));
        context.lead(NodeId.NONE);

        context.passTime(TIMEOUT);

        assertThat(failure(lost)).isEqualTo(OutcomeUnknown.class);
    }

    @Test
    void a_call_in_flight_at_its_timeout_has_an_unknown_outcome_and_is_not_retried() {
        openSession(B);
        CompletableFuture<Applied> silent = submit("x");

        context.passTime(TIMEOUT);
        assertThat(failure(silent)).isEqualTo(OutcomeUnknown.class);
        context.next().respond(9);

        send("y");
        assertThat(context.next().texts()).containsExactly("y@7/3/2");
    }

    @Test
    void a_later_refusal_says_nothing_of_an_attempt_that_was_lost() {
        openSession(B);
        CompletableFuture<Applied> result = submit("x");
        context.next().fail(new OutcomeUnknown("the response is lost"));
        context.passTime(PAUSE);

        context.next().fail(new Overloaded("full"));
        assertThat(result).isNotDone();
        context.passTime(PAUSE);
        context.next().fail(new Rejected("no"));

        assertThat(failure(result)).isEqualTo(OutcomeUnknown.class);
    }

    @Test
    void a_refusal_of_the_first_attempt_is_reported_unchanged() {
        openSession(B);
        for (RaftException refusal : List.of(new Overloaded("the disk is full"), new Rejected("no"))) {
            CompletableFuture<Applied> result = submit("x");
            context.next().fail(refusal);

            assertThat(failure(result)).isEqualTo(refusal.getClass());
        }
    }

    @Test
    void a_full_disk_that_lets_no_session_be_opened_refuses_the_commands_that_wait_for_it() {
        context.lead(B);
        CompletableFuture<Applied> result = submit("x");

        context.next().fail(new Overloaded("the disk is full"));

        assertThat(failure(result)).isEqualTo(Overloaded.class);
        send("y");
        assertThat(context.next().texts()).containsExactly("Register");
    }

    @Test
    void an_applied_command_whose_result_is_gone_is_not_rejected() {
        openSession(B);
        CompletableFuture<Applied> result = submit("x");

        context.next().fail(new Rejected(Rejected.Reason.ALREADY_SEEN, "it was applied"));

        assertThat(failure(result)).isEqualTo(OutcomeUnknown.class);
    }

    @Test
    void a_caller_that_numbers_its_commands_learns_that_one_was_seen() {
        context.lead(B);
        for (Origin origin : List.of(new Origin.InSession(7, 1, 0), new Origin.Keyed("k"))) {
            CompletableFuture<Applied> result = calls.submit(bytes("x"), origin);
            context.next().fail(new OutcomeUnknown("the response is lost"));
            context.passTime(PAUSE);

            context.next().fail(new Rejected(Rejected.Reason.ALREADY_SEEN, "it was applied"));

            assertThat(result)
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOfSatisfying(
                            Rejected.class,
                            refusal -> assertThat(refusal.reason()).isEqualTo(Rejected.Reason.ALREADY_SEEN));
        }
    }

    @Test
    void commands_of_an_expired_session_are_retried_in_a_new_one_in_their_order() {
        openSession(B);
        CompletableFuture<Applied> x = submit("x");
        send("y");
        context.next().fail(new Rejected(Rejected.Reason.SESSION_EXPIRED, "gone"));
        send("z");
        context.passTime(PAUSE);

        context.next().respond(20);

        Request again = context.next();
        assertThat(again.texts()).containsExactly("x@20/1/0", "y@20/2/0", "z@20/3/0");
        again.respond(21);
        assertThat(x).isCompleted();
    }

    @Test
    void a_command_with_a_key_does_not_overtake_one_whose_idle_session_has_expired() {
        openSession(SELF);
        context.passTime(Duration.ofHours(2));
        send("x");
        var _ = calls.submit(bytes("y"), new Origin.Keyed("k"));

        context.next().fail(new Rejected(Rejected.Reason.SESSION_EXPIRED, "gone"));
        context.passTime(PAUSE);

        Request opening = context.next();
        assertThat(opening.texts()).containsExactly("Register");
        opening.respond(20);
        assertThat(context.next().texts()).containsExactly("x@20/1/0");
        assertThat(context.next().texts()).containsExactly("y");
    }

    @Test
    void commands_are_pipelined_again_when_an_idle_session_has_proved_alive() {
        openSession(B);
        context.passTime(Duration.ofMinutes(1));
        send("x");
        send("y");
        send("z");

        context.next().respond(9);

        assertThat(context.next().texts()).containsExactly("y@7/3/2", "z@7/4/2");
    }

    @Test
    void a_command_does_not_overtake_one_that_was_refused_during_a_transfer_that_fails() {
        openSession(SELF);
        context.transferTo(B);
        send("x");
        context.passTime(PAUSE);
        assertThat(context.isQuiet()).isTrue();

        context.transferTo(NodeId.NONE);
        send("y");
        context.passTime(PAUSE);

        assertThat(context.next().texts()).containsExactly("x@7/2/1");
        assertThat(context.next().texts()).containsExactly("y@7/3/1");
    }

    @Test
    void an_expired_session_leaves_open_what_became_of_a_lost_attempt() {
        openSession(B);
        CompletableFuture<Applied> result = submit("x");
        context.next().fail(new OutcomeUnknown("the response is lost"));
        context.passTime(PAUSE);

        context.next().fail(new Rejected(Rejected.Reason.SESSION_EXPIRED, "gone"));

        assertThat(failure(result)).isEqualTo(OutcomeUnknown.class);
    }

    @Test
    void an_anonymous_command_is_sent_again_only_while_it_is_certain_that_nothing_happened() {
        context.lead(B);
        CompletableFuture<Applied> result = calls.submit(bytes("x"), new Origin.Anonymous());
        context.next().fail(new NotLeader(NodeId.NONE));
        context.passTime(PAUSE);

        context.next().fail(new OutcomeUnknown("the response is lost"));

        assertThat(failure(result)).isEqualTo(OutcomeUnknown.class);
        context.passTime(PAUSE);
        assertThat(context.isQuiet()).isTrue();
    }

    @Test
    void a_command_with_a_key_is_retried_when_its_response_was_lost() {
        context.lead(B);
        CompletableFuture<Applied> result = calls.submit(bytes("x"), new Origin.Keyed("k"));
        context.next().fail(new NodeStopped("the leader stops"));
        context.passTime(PAUSE);

        context.next().respond(3);

        assertThat(result).isCompleted();
    }

    @Test
    void where_clients_have_names_the_program_has_idempotency_keys_of_its_own() {
        Calls program = Calls.ofProgram(context, TIMEOUT, new FutureCompleter(Runnable::run), true);
        Origin key = new Origin.Keyed("k");
        context.lead(B);

        CompletableFuture<Applied> ofProgram = program.submit(bytes("x"), key);
        CompletableFuture<Applied> ofClient = requests.execute("app", bytes("x"), key);

        assertThat(List.of(ofProgram, ofClient)).noneMatch(CompletableFuture::isDone);
        assertThat(context.next().calls()).containsExactly(new Call.Submit(bytes("x"), key, SessionOwners.PROGRAM));
        assertThat(context.next().calls()).containsExactly(new Call.Submit(bytes("x"), key, SessionOwners.of("app")));
    }

    @Test
    void an_executor_that_starts_no_more_threads_loses_no_result() {
        Calls completed = Calls.ofProgram(
                context,
                TIMEOUT,
                new FutureCompleter(task -> {
                    throw new OutOfMemoryError("unable to create native thread");
                }),
                false);
        context.lead(SELF);

        CompletableFuture<Applied> result = completed.read(bytes("x"));
        context.next().respond(3);

        assertThat(result).isCompleted();
    }

    /** Each command has a copy of its bytes, and the leader sends all of them at once. */
    @Test
    void large_commands_in_flight_at_the_leader_do_not_use_up_its_memory() {
        openSession(SELF);
        ByteBuffer large = ByteBuffer.allocate(1 << 20);
        int most = 4;
        context.freeBytes = most * (1L << 20) + 1_000;

        List<CompletableFuture<Applied>> results = new ArrayList<>();
        for (int i = 0; i <= most; i++) {
            results.add(calls.submit(large));
        }

        assertThat(failure(results.get(results.size() - 1))).isEqualTo(Overloaded.class);
        context.next().respond(9);
        assertThat(calls.submit(large)).isNotDone();
    }

    @Test
    void a_command_above_a_mebibyte_is_rejected_at_once() {
        CompletableFuture<Applied> result = calls.submit(ByteBuffer.allocate((1 << 20) + 1));

        assertThat(failure(result)).isEqualTo(Rejected.class);
    }

    @Test
    void a_session_has_no_more_commands_in_flight_than_the_cluster_keeps_results_for() {
        openSession(SELF);
        List<Request> inFlight = new ArrayList<>();
        for (int i = 0; i < SessionWindow.SIZE + 1; i++) {
            send("x");
        }
        for (int i = 0; i < SessionWindow.SIZE; i++) {
            inFlight.add(context.next());
        }
        assertThat(context.isQuiet()).isTrue();

        inFlight.get(1).respond(9);
        assertThat(context.isQuiet()).isTrue();
        inFlight.get(0).respond(10);

        assertThat(context.next().texts()).containsExactly("x@7/1026/3");
    }

    @Test
    void beyond_some_thousands_no_more_commands_wait() {
        List<CompletableFuture<Applied>> waiting = new ArrayList<>();
        for (int i = 0; i < CallQueue.MAX_WAITING; i++) {
            waiting.add(submit("x"));
        }

        assertThat(failure(submit("x"))).isEqualTo(Overloaded.class);
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void a_read_is_served_here_once_there_is_a_leader_and_asked_again_when_it_fails() {
        CompletableFuture<Applied> result = calls.read(bytes("q"));
        assertThat(context.isQuiet()).isTrue();
        context.lead(B);
        context.next().fail(new NotLeader(NodeId.NONE));
        assertThat(context.isQuiet()).isTrue();
        context.passTime(PAUSE);

        Request here = context.next();
        assertThat(here.node()).isEqualTo(SELF);
        here.respond(3);

        assertThat(result).isCompleted();
    }

    @Test
    void calls_of_the_administration_go_to_the_leader_and_do_not_wait_for_each_other() {
        context.lead(B);

        CompletableFuture<Applied> transfer = calls.transferLeadership(C);
        var _ = calls.register();

        Request first = context.next();
        assertThat(first.calls()).containsExactly(new Call.Transfer(C));
        assertThat(context.next().texts()).containsExactly("Register");
        first.fail(new OutcomeUnknown("the response is lost"));
        assertThat(failure(transfer)).isEqualTo(OutcomeUnknown.class);
    }

    @Test
    void with_a_timeout_of_zero_only_this_node_is_tried_once() {
        Calls here = Calls.ofProgram(context, Duration.ZERO, new FutureCompleter(Runnable::run), false);
        context.lead(B);

        CompletableFuture<Applied> result = here.submit(bytes("x"));
        Request asked = context.next();
        assertThat(asked.node()).isEqualTo(SELF);
        assertThat(asked.texts()).containsExactly("x");
        asked.fail(new NotLeader(B));

        assertThat(failure(result)).isEqualTo(NotLeader.class);
        assertThat(context.isQuiet()).isTrue();
    }

    @Test
    void a_closed_node_fails_waiting_and_new_calls() {
        CompletableFuture<Applied> waiting = submit("x");
        CompletableFuture<Applied> read = calls.read(bytes("q"));

        calls.close();

        assertThat(failure(waiting)).isEqualTo(NodeStopped.class);
        assertThat(failure(read)).isEqualTo(NodeStopped.class);
        assertThat(failure(submit("y"))).isEqualTo(NodeStopped.class);
    }

    @Test
    void a_command_that_this_node_abandons_when_it_stops_fails_with_that_reason() {
        openSession(SELF);
        CompletableFuture<Applied> result = submit("x");

        context.next().fail(new NodeStopped("stopped"));

        assertThat(failure(result)).isEqualTo(NodeStopped.class);
    }

    private final Calls requests = Calls.ofRequests(context, TIMEOUT);

    /** Makes commands together, and returns their results. */
    private List<CompletableFuture<Applied>> ask(Origin origin, String... commands) {
        List<CompletableFuture<Applied>> results = new ArrayList<>();
        List<CallRequest> together = new ArrayList<>();
        for (String command : commands) {
            CompletableFuture<Applied> result = new CompletableFuture<>();
            results.add(result);
            together.add(CallRequest.command(bytes(command), origin, ResultReceiver.completing(result)));
        }
        requests.execute(together);
        return results;
    }

    @Test
    void commands_that_came_together_go_together_to_wherever_the_leader_is() {
        for (NodeId leader : List.of(SELF, B)) {
            context.lead(leader);
            List<CompletableFuture<Applied>> results = ask(new Origin.Anonymous(), "x", "y", "z");

            Request asked = context.next();
            assertThat(asked.node()).isEqualTo(leader);
            assertThat(asked.texts()).containsExactly("x", "y", "z");
            asked.respond(9);
            assertThat(results).allMatch(CompletableFuture::isDone);
        }
    }

    @Test
    void requests_wait_for_each_other_only_when_four_are_in_flight() {
        context.lead(B);
        Stream.of("a", "b", "c", "d", "e", "f").forEach(command -> ask(new Origin.Anonymous(), command));

        List<Request> inFlight = Stream.generate(context::next).limit(4).toList();
        assertThat(inFlight).flatMap(Request::texts).containsExactly("a", "b", "c", "d");
        assertThat(context.isQuiet()).isTrue();
        inFlight.get(2).respond(9);
        assertThat(context.next().texts()).containsExactly("e", "f");
    }

    @Test
    void commands_that_came_together_and_need_two_requests_do_not_overtake_each_other() {
        context.lead(B);
        String large = "v".repeat(600_000);
        ask(new Origin.Anonymous(), "x" + large, "y" + large);

        Request first = context.next();
        assertThat(first.texts()).containsExactly("x" + large);
        assertThat(context.isQuiet()).isTrue();
        first.respond(9);
        assertThat(context.next().texts()).containsExactly("y" + large);
    }

    @Test
    void a_command_that_is_sent_again_does_not_take_along_one_that_must_wait() {
        context.lead(B);
        String large = "v".repeat(600_000);
        ask(new Origin.Anonymous(), "other");
        ask(new Origin.Anonymous(), "x" + large, "y" + large);
        Request other = context.next();
        Request first = context.next();

        other.fail(new NotLeader(B));
        context.passTime(PAUSE);

        Request again = context.next();
        assertThat(again.texts()).containsExactly("other");
        again.respond(9);
        assertThat(context.isQuiet()).isTrue();
        first.respond(10);
        assertThat(context.next().texts()).containsExactly("y" + large);
    }

    @Test
    void what_a_deposed_leader_has_not_done_is_done_by_its_successor_in_the_same_order() {
        context.lead(SELF);
        List<CompletableFuture<Applied>> results = ask(new Origin.Anonymous(), "x", "y", "z");
        Request here = context.next();
        here.results().get(0).complete(new Applied(ByteBuffer.allocate(0), 9, 1));
        context.lead(B);
        here.results().get(1).completeExceptionally(new NotLeader(B));
        here.results().get(2).completeExceptionally(new NotLeader(B));
        context.passTime(PAUSE);

        Request there = context.next();
        assertThat(there.node()).isEqualTo(B);
        assertThat(there.texts()).containsExactly("y", "z");
        there.respond(10);
        assertThat(results.get(0).join().index()).isEqualTo(9);
        assertThat(results.get(2).join().index()).isEqualTo(10);
    }

    @Test
    void a_command_without_a_number_that_a_deposed_leader_may_have_done_is_not_repeated() {
        context.lead(SELF);
        CompletableFuture<Applied> result = ask(new Origin.Anonymous(), "x").get(0);

        context.next().fail(new OutcomeUnknown("this server no longer leads"));
        context.lead(B);

        assertThat(failure(result)).isEqualTo(OutcomeUnknown.class);
        assertThat(context.isQuiet()).isTrue();
    }

    @Test
    void a_request_waits_for_the_leader_that_works_on_it_and_then_as_long_for_the_next_one() {
        context.lead(B);
        CompletableFuture<Applied> result = ask(new Origin.Keyed("k"), "x").get(0);
        Request first = context.next();

        context.passTime(TIMEOUT.multipliedBy(2));
        assertThat(result).isNotDone();
        context.lead(NodeId.NONE);
        first.fail(new OutcomeUnknown("the leader did not answer"));
        context.passTime(TIMEOUT.minus(PAUSE));
        assertThat(result).isNotDone();
        context.lead(C);
        context.next().fail(new NotLeader(NodeId.NONE));
        context.lead(NodeId.NONE);
        context.passTime(TIMEOUT);

        assertThat(failure(result)).isEqualTo(OutcomeUnknown.class);
    }

    @Test
    void a_request_that_may_have_been_done_does_not_bother_an_overloaded_leader_again() {
        context.lead(B);
        CompletableFuture<Applied> result = ask(new Origin.Keyed("k"), "x").get(0);
        context.next().fail(new OutcomeUnknown("the response is lost"));
        context.passTime(PAUSE);

        context.next().fail(new Overloaded("full"));

        assertThat(failure(result)).isEqualTo(OutcomeUnknown.class);
    }

    @Test
    void a_stale_read_needs_no_leader() {
        var _ = requests.read(bytes("q"), Consistency.STALE, 7);

        assertThat(context.next().calls()).containsExactly(new Call.Read(bytes("q"), Consistency.STALE, 7));
    }

    @Test
    void a_stop_waits_for_a_read_that_is_not_retried() {
        context.lead(B);
        CompletableFuture<Applied> open = calls.tryRead(bytes("q"));

        calls.refuse();

        assertThat(calls.isIdle()).isFalse();
        assertThat(failure(calls.tryRead(bytes("q")))).isEqualTo(RaftException.NodeStopped.class);
        context.next().respond(7);
        assertThat(open).isCompleted();
    }
}
