package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.text.Endpoint;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What becomes of the batches of several groups if their common request fails. */
class GroupsRequestTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String STORE = "/api/v1/submit-batch";

    private final FakeNode node = new FakeNode();
    private final HttpCaller caller = new HttpCaller(LIMIT, new Endpoints(List.of(node.url())), ClientSecurity.none());

    @AfterEach
    void close() {
        caller.close();
        node.close();
    }

    private GroupBatch batch(URI at, String group, GroupBatch.Receiver receiver) {
        ClientRequest command = ClientRequest.command("SET x=1");
        return new GroupBatch(caller, Endpoint.group(at, group), STORE, command, 1, Deadline.in(LIMIT), receiver);
    }

    private List<GroupBatch.Outcome> outcomes(URI at) {
        GroupBatch.Receiver unused = (response, failure, duty) -> true;
        GroupsRequest request = new GroupsRequest(List.of(batch(at, "a", unused), batch(at, "b", unused)));
        assertThat(request.send()).isTrue();
        List<GroupBatch.Outcome> outcomes = new ArrayList<>();
        for (GroupBatch.Outcome next = request.next(); next != null; next = request.next()) {
            outcomes.add(next);
        }
        return outcomes;
    }

    @Test
    void a_node_of_release_1_1_gets_a_request_for_each_group() {
        node.on(GroupsRequest.PATH, FakeNode.problem(400, "group-required", "not-applied", false));
        NodeQueue queue = new NodeQueue(caller);
        List<CompletableFuture<Integer>> statuses = new ArrayList<>();
        ArrayDeque<NodeQueue.Group> groups = new ArrayDeque<>();
        for (String name : List.of("a", "b")) {
            node.on("/groups/" + name + STORE, FakeNode.ok("OK", 1, 1));
            CompletableFuture<Integer> status = new CompletableFuture<>();
            statuses.add(status);
            groups.add((commands, bytes) ->
                    batch(node.url(), name, (response, failure, duty) -> status.complete(response.status())));
        }

        // No sender takes a group before both wait.
        synchronized (queue) {
            groups.forEach(queue::add);
        }

        assertThat(statuses).extracting(CompletableFuture::join).containsExactly(200, 200);
        assertThat(queue.isRefused()).isTrue();
        assertThat(node.asked("/groups/a" + STORE)).hasSize(1);
        assertThat(node.asked("/groups/b" + STORE)).hasSize(1);
    }

    @Test
    void a_blocked_callback_of_an_expired_command_holds_up_no_other_group() {
        node.on("/groups/b" + STORE, FakeNode.ok("OK", 1, 1));
        BatchCaller batches = new BatchCaller(caller);
        URI a = Endpoint.group(node.url(), "a");
        URI b = Endpoint.group(node.url(), "b");
        CompletableFuture<Integer> status = new CompletableFuture<>();
        Deadline expired = Deadline.in(LIMIT, System.nanoTime() - LIMIT.toNanos());
        ClientRequest command = ClientRequest.command("SET x=1");

        // No sender takes a group before both wait.
        synchronized (caller.queue(a, Long.SIZE - Long.numberOfLeadingZeros(LIMIT.toMillis()))) {
            batches.call(a, new BatchCaller.Call(command, true, expired, (response, failure) -> status.join()));
            batches.call(
                    b,
                    new BatchCaller.Call(
                            command,
                            true,
                            Deadline.in(LIMIT),
                            (response, failure) -> status.complete(response.status())));
        }

        assertThat(status.completeOnTimeout(0, 10, TimeUnit.SECONDS).join()).isEqualTo(200);
    }

    @Test
    void callbacks_that_each_block_briefly_do_not_all_run_one_after_the_other() {
        node.on(GroupsRequest.PATH, new FakeNode.Answer(504, ""));
        NodeQueue queue = new NodeQueue(caller);
        SynchronousQueue<String> meeting = new SynchronousQueue<>();
        List<CompletableFuture<Boolean>> met = new ArrayList<>();

        synchronized (queue) {
            for (int i = 0; i < 100; i++) {
                CompletableFuture<Boolean> hasMet = new CompletableFuture<>();
                met.add(hasMet);
                queue.add((commands, bytes) ->
                        batch(node.url(), "a", (response, failure, duty) -> hasMet.complete(meetsAnother(meeting))));
            }
        }

        assertThat(met).extracting(CompletableFuture::join).contains(true);
    }

    /** Blocks too briefly for {@link AnswerDelivery} to notice; returns whether another callback ran meanwhile. */
    private static boolean meetsAnother(SynchronousQueue<String> meeting) {
        try {
            return meeting.offer("") || meeting.poll(15, TimeUnit.MILLISECONDS) != null;
        } catch (InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    @Test
    void only_a_refusal_lets_the_batches_be_sent_again() {
        node.on(
                GroupsRequest.PATH,
                new FakeNode.Answer(404, ""),
                new FakeNode.Answer(504, "a proxy has waited too long"));
        GroupBatch one = batch(node.url(), "a", (response, failure, duty) -> true);

        assertThat(new GroupsRequest(List.of(one, one)).send()).isFalse();
        assertThat(outcomes(node.url()))
                .extracting(outcome -> outcome.response().from().getPath() + " "
                        + outcome.response().status())
                .containsExactly("/groups/a 504", "/groups/b 504");
    }

    @Test
    void each_batch_learns_whether_a_failed_request_was_sent() {
        node.on(GroupsRequest.PATH, FakeNode.broken());

        assertThat(outcomes(node.url()))
                .extracting(outcome -> ((HttpFailure) outcome.failure()).sent())
                .containsExactly(true, true);
        assertThat(outcomes(FakeNode.dead()))
                .extracting(outcome -> ((HttpFailure) outcome.failure()).sent())
                .containsExactly(false, false);
    }
}
