package io.raftlite.client.watches;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.raftlite.client.FakeNode;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClient;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.http.SseReader;
import io.raftlite.protocol.ApiRoute;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which stream a feed gets. No node responds, so only the test begins and ends streams. */
class WatchStreamsTest {
    private final FakeNode node = new FakeNode().silentFor("/api/v1/subscriptions");
    private final RaftClient client = FakeNode.connect(node.url());
    private final WatchStreams streams =
            new WatchStreams(Handles.groupOf(client).own());

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private WatchFeed feed() {
        return new WatchFeed(
                new KeyRange(false, "k"), WatchPosition.parse("0"), Handles.contextOf(client), streams, 1_000);
    }

    private WatchStream subscribe(WatchFeed feed) {
        return streams.subscribe(feed, Duration.ofDays(1));
    }

    @Test
    void a_full_stream_is_tried_again_once_its_successor_has_ended() {
        WatchStream full = subscribe(feed());
        streams.onNotAdded(full, node.url(), /* keepsOthers= */ true);
        WatchFeed refused = feed();
        WatchStream successor = subscribe(refused);

        successor.remove(refused);

        assertThat(subscribe(feed())).isSameAs(full).isNotSameAs(successor);
    }

    @Test
    void a_feed_refuses_events_while_its_inbox_is_full_and_takes_them_again_afterwards() {
        WatchFeed feed = new WatchFeed(
                new KeyRange(false, "k"), WatchPosition.parse("5"), Handles.contextOf(client), streams, 0);
        assertThat(feed.offer(new WatchFeed.Event(6, List.of(), "", 2 << 20))).isTrue();

        assertThat(feed.offer(new WatchFeed.Event(7, List.of(), "", 1))).isFalse();
        feed.drain();

        assertThat(feed.offer(new WatchFeed.Event(7, List.of(), "", 1))).isTrue();
    }

    @Test
    void a_new_watch_does_not_wait_for_the_pause_of_the_others() {
        subscribe(feed());

        streams.subscribe(feed(), Duration.ZERO);

        await().atMost(Duration.ofMinutes(1))
                .until(() -> !node.received("/api/v1/subscriptions").isEmpty());
    }

    @Test
    void a_node_that_hangs_delays_a_new_stream_by_one_attempt_only() {
        try (RaftClient impatient = FakeNode.settings(node.url())
                        .attemptTimeout(Duration.ofMillis(50))
                        .build();
                SseReader reader = new SseReader(
                        Handles.groupOf(impatient).own().caller(),
                        node.url(),
                        ClientRequest.post(ApiRoute.SUBSCRIPTIONS, new JsonObject()),
                        new KnownIncarnation(),
                        Duration.ofDays(1),
                        /* forwards= */ false)) {
            assertThatThrownBy(reader::open).isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void a_stream_at_the_leader_that_has_ended_gets_no_further_feed() {
        WatchFeed closed = feed();
        streams.subscribeAtLeader(closed).remove(closed);

        assertThat(streams.subscribeAtLeader(feed()).hasEnded()).isFalse();
    }

    @Test
    void a_stream_that_has_ended_while_it_opened_replaces_no_other() {
        WatchFeed closed = feed();
        WatchStream ended = subscribe(closed);
        ended.remove(closed);
        WatchStream current = subscribe(feed());

        streams.onBegun(ended, FakeNode.dead());

        assertThat(current.hasEnded()).isFalse();
    }
}
