package io.raftlite.client.watches;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Received;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.text.ClientCodes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How watches join and leave a subscription. Each test begins with an open one, whose watch number 1 is for the key "a". */
class WatchStreamTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String SUBSCRIPTIONS = "/api/v1/subscriptions";
    private static final String CHANGES = SUBSCRIPTIONS + "/s1";
    private static final Response CHANGED = new Response(200, "{\"index\":7}");
    private static final Response NOT_CHANGED = FakeNode.problem(503, "no-leader", "not-applied", true);

    private final BlockingQueue<String> first = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> second = new LinkedBlockingQueue<>();
    private final FakeNode node =
            new FakeNode().streaming(SUBSCRIPTIONS, List.of(first, second)).on(CHANGES, CHANGED);
    private final RaftClient client = FakeNode.connect(node.url());
    private final WatchStreams streams =
            new WatchStreams(Handles.groupOf(client).own());
    private final WatchDelivery ofA = watch("a");

    @BeforeEach
    void begin() {
        send(first, "{'subscription':'s1'}");
        send(first, "{'watch':1,'index':7}");
        ofA.await(7, WAIT);
    }

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    /** Subscribes to a key after index 5, without reading it or waiting for the node. */
    private WatchDelivery watch(String key) {
        WatchFeed feed = new WatchFeed(
                new KeyRange(false, key), WatchPosition.parse("5"), Handles.contextOf(client), streams, 0);
        WatchDelivery watch = new WatchDelivery(feed, change -> {});
        feed.add(watch);
        feed.subscribe();
        return watch;
    }

    private static void send(BlockingQueue<String> stream, String event) {
        stream.add("data: " + event.replace('\'', '"') + "\n\n");
    }

    private void refuse(int number, int status, String code) {
        send(
                first,
                "{'watch':" + number + ",'error':{'status':" + status + ",'code':'" + code
                        + "','detail':'no','outcome':'not-applied','retryable':" + (status >= 500) + "}}");
    }

    private List<String> bodies(String path) {
        return node.received(path).stream()
                .map(Received::body)
                .map(body -> body.replace('"', '\''))
                .toList();
    }

    /** Waits for a request for a path, or for one below it. */
    private void awaitRequest(String path, String part) {
        await().atMost(WAIT).until(() -> bodies(path).stream().anyMatch(body -> body.contains(part)));
    }

    @Test
    void a_watch_that_comes_while_another_is_being_added_is_added_next() {
        CountDownLatch responses = new CountDownLatch(1);
        node.heldBy(responses);
        watch("b");
        watch("c");

        responses.countDown();

        awaitRequest(CHANGES, "{'key':'c','watch':3,'from':5}");
    }

    @Test
    void a_closed_watch_is_cancelled() {
        watch("b").close();

        awaitRequest(CHANGES, "{'watch':2,'cancel':true}");
    }

    @Test
    void a_cancellation_that_has_failed_is_repeated_with_a_later_progress_event() {
        node.on(CHANGES, CHANGED, NOT_CHANGED, CHANGED);

        watch("b").close();

        await().atMost(WAIT).untilAsserted(() -> {
            send(first, "{'index':8}");
            assertThat(bodies(CHANGES))
                    .filteredOn(body -> body.contains("'watch':2"))
                    .hasSizeGreaterThan(2);
        });
    }

    @Test
    void a_feed_that_fails_at_an_event_skips_none_and_resumes_before_it() {
        ((WatchFeed) ofA.feed()).post(feed -> {
            feed.offer(new WatchFeed.Event(9, List.of(), "", 0));
            throw new IllegalStateException("the event with the index 8 is not readable");
        });

        awaitRequest(SUBSCRIPTIONS, "{'key':'a','watch':1,'from':7");
    }

    @Test
    void a_watch_of_a_closed_client_fails_by_the_next_event() {
        client.close();

        send(first, "{'index':8}");

        assertThat(ofA.failure())
                .succeedsWithin(WAIT)
                .extracting(RaftClientException::code)
                .isEqualTo(ClientCodes.CLOSED);
    }

    @Test
    void a_watch_that_the_node_refuses_fails_alone() {
        WatchDelivery refused = watch("b");

        refuse(2, 403, "forbidden");
        send(first, "{'index':8}");

        assertThat(refused.failure())
                .succeedsWithin(WAIT)
                .extracting(RaftClientException::code)
                .isEqualTo("forbidden");
        ofA.await(8, WAIT);
    }

    @Test
    void a_watch_for_which_the_node_has_no_room_gets_another_stream_and_the_others_stay() {
        WatchDelivery late = watch("b");

        refuse(2, 503, "overloaded");
        send(second, "{'watch':1,'index':8}");

        late.await(8, WAIT);
        send(first, "{'index':9}");
        ofA.await(9, WAIT);
    }

    @Test
    void a_watch_that_could_not_be_added_gets_a_new_stream_where_the_others_resume() {
        String changesOfSecond = SUBSCRIPTIONS + "/s2";
        node.on(CHANGES, NOT_CHANGED).on(changesOfSecond, CHANGED);
        send(second, "{'subscription':'s2'}");

        watch("b");

        awaitRequest(SUBSCRIPTIONS, "{'key':'b','watch':1,'from':5}");
        awaitRequest(changesOfSecond, "{'key':'a','watch':2,'from':7");
    }
}
