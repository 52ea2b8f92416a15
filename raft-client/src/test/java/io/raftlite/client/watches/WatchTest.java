package io.raftlite.client.watches;

import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Received;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.Watch;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.common.Timer;
import io.raftlite.protocol.Content;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WatchTest {
    private static final String WATCH = "/api/v1/subscriptions";
    private static final String CLUSTER = "/api/v1/cluster";
    private static final String KEYS = "/api/v1/kv";
    private static final Response NO_RESPONSE = new Response(-1, "");
    private static final Response GONE = stream(refused(410, "history-gone"));

    private static final Response REPLACED =
            stream(refused(410, "cluster-replaced")).ofDisks("x y");

    private final FakeNode node = new FakeNode();
    private final RaftClient client = FakeNode.connect(node.url());
    private final BlockingQueue<KeyChange> notified = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private static String begun(long index) {
        return "data: {\"watch\":1,\"index\":" + index + "}\n\n";
    }

    private static String progress(long index) {
        return "data: {\"index\":" + index + "}\n\n";
    }

    private static String event(long index, String changes) {
        return "data: {\"watch\":1,\"index\":" + index + ",\"changes\":[" + changes + "]}\n\n";
    }

    private static String refused(int status, String code) {
        String rest = problem(status, code, "not-applied", false).body().substring(1);
        return "data: {\"watch\":1,\"error\":{\"status\":" + status + "," + rest + "}\n\n";
    }

    private static String set(String key, String value) {
        return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"}";
    }

    private static String deleted(String key) {
        return "{\"key\":\"" + key + "\",\"deleted\":true}";
    }

    private static Response stream(String... events) {
        return new Response(200, String.join("", events));
    }

    /** Makes a page of keys; each item is a key, a value and a version. */
    private static Response keys(String... items) {
        List<String> all = new ArrayList<>();
        for (String item : items) {
            String[] parts = item.split(" ", 3);
            all.add("{\"key\":\"" + parts[0] + "\",\"value\":\"" + parts[1] + "\",\"version\":" + parts[2] + "}");
        }
        return new Response(200, "{\"items\":[" + String.join(",", all) + "],\"next\":null}");
    }

    private List<KeyChange> next(int count) throws InterruptedException {
        List<KeyChange> changes = new ArrayList<>();
        while (changes.size() < count) {
            changes.add(notified.take());
        }
        return changes;
    }

    private static KeyChange change(String key, String value, long index) {
        return new KeyChange(key, Optional.of(value), index);
    }

    private static KeyChange gone(String key, long index) {
        return new KeyChange(key, Optional.empty(), index);
    }

    @Test
    void a_broken_stream_resumes_after_the_last_event() throws Exception {
        node.on(KEYS, keys("a/1 old 3"))
                .on(
                        WATCH,
                        stream(begun(5), event(7, set("a/1", "x") + "," + set("a/2", "y"))),
                        stream(event(9, deleted("a/1")), progress(12)),
                        NO_RESPONSE);

        Watch watch = client.watchPrefix("a/", notified::add);

        assertThat(next(3)).containsExactly(change("a/1", "x", 7), change("a/2", "y", 7), gone("a/1", 9));
        node.awaitSilenced();
        assertThat(node.received(WATCH))
                .extracting(Received::body)
                .containsExactly(
                        "{\"watches\":[{\"prefix\":\"a/\",\"watch\":1}]}",
                        "{\"watches\":[{\"prefix\":\"a/\",\"watch\":1,\"from\":7,\"incarnation\":\"disk\"}]}",
                        "{\"watches\":[{\"prefix\":\"a/\",\"watch\":1,\"from\":12,\"incarnation\":\"disk\"}]}");
        assertThat(watch.index()).isEqualTo(12);
    }

    /** A node that lags behind sends changes, too, and is asked again from the same position after an interruption. */
    @Test
    void only_a_node_that_says_that_it_reported_everything_resets_the_age_of_a_watch() throws Exception {
        node.on(KEYS, keys()).on(WATCH, stream(begun(5)), stream(begun(5), event(6, set("a", "1"))), NO_RESPONSE);
        Watch watch = client.watch("a", notified::add);
        long begun = System.nanoTime();

        assertThat(next(1)).containsExactly(change("a", "1", 6));
        node.awaitSilenced();

        long sinceNanos = System.nanoTime() - begun;
        assertThat(watch.age().toNanos()).isGreaterThanOrEqualTo(sinceNanos);
    }

    @Test
    void what_a_read_has_already_seen_is_not_reported_again() throws Exception {
        node.on(KEYS, keys("a x 7"))
                .on(WATCH, stream(begun(5), event(7, set("a", "x")), event(8, set("a", "z"))), NO_RESPONSE);

        client.watch("a", 0, notified::add);

        assertThat(next(2)).containsExactly(change("a", "x", 7), change("a", "z", 8));
        node.awaitSilenced();
        assertThat(notified).isEmpty();
    }

    @Test
    void a_deletion_before_the_value_that_a_read_has_seen_is_not_reported() throws Exception {
        node.on(KEYS, keys("a x 9"))
                .on(
                        WATCH,
                        stream(begun(5), event(7, deleted("a")), event(9, set("a", "x")), event(11, deleted("a"))),
                        NO_RESPONSE);

        client.watch("a", 0, notified::add);

        assertThat(next(2)).containsExactly(change("a", "x", 9), gone("a", 11));
        node.awaitSilenced();
        assertThat(notified).isEmpty();
    }

    @Test
    void all_changes_of_a_key_in_one_transaction_are_reported() throws Exception {
        String changes = String.join(",", set("a", "1"), set("a", "2"), set("b", "1"), deleted("b"));
        node.on(KEYS, keys()).on(WATCH, stream(begun(5), event(7, changes)), NO_RESPONSE);

        client.watchPrefix("", notified::add);

        assertThat(next(4))
                .containsExactly(change("a", "1", 7), change("a", "2", 7), change("b", "1", 7), gone("b", 7));
    }

    @Test
    void a_transaction_that_a_read_has_seen_is_not_reported_again() throws Exception {
        String changes = String.join(",", deleted("a"), set("a", "1"), set("a", "2"));
        node.on(KEYS, keys("a 2 7"))
                .on(WATCH, stream(begun(5), event(7, changes), event(8, deleted("a"))), NO_RESPONSE);

        client.watchPrefix("", 0, notified::add);

        assertThat(next(2)).containsExactly(change("a", "2", 7), gone("a", 8));
    }

    @Test
    void after_a_gap_in_the_history_the_keys_are_read_and_differences_reported() throws Exception {
        node.on(KEYS, keys("a 1 3", "b 1 4", "c 1 5"), keys("a 1 3", "c 2 80", "d 1 81"))
                .on(WATCH, stream(begun(5)), GONE, stream(begun(90), event(91, set("a", "2"))), NO_RESPONSE);

        client.watchPrefix("", notified::add);

        assertThat(next(4))
                .containsExactly(change("c", "2", 80), change("d", "1", 81), gone("b", 90), change("a", "2", 91));
    }

    /** The new cluster's log has reached the same index, and a key has another value of the same version. */
    @Test
    void the_keys_of_a_new_cluster_at_the_same_address_are_read_and_differences_reported() throws Exception {
        node.on(KEYS, keys("a 1 3", "b 1 4"), keys("a 2 3"))
                .on(
                        WATCH,
                        stream(begun(5)).ofDisks("a b"),
                        REPLACED,
                        stream(begun(9)).ofDisks("x y"),
                        NO_RESPONSE);

        client.watchPrefix("", notified::add);

        assertThat(next(2)).containsExactly(change("a", "2", 3), gone("b", 9));
    }

    @Test
    void a_watch_resumes_in_a_cluster_that_has_one_of_its_disks_left() throws Exception {
        node.on(KEYS, keys("a 1 3"))
                .on(
                        WATCH,
                        stream(begun(5)).ofDisks("a b"),
                        stream(begun(5), event(6, set("b", "1"))).ofDisks("b c"),
                        NO_RESPONSE);

        client.watchPrefix("", notified::add);

        assertThat(next(1)).containsExactly(change("b", "1", 6));
        node.awaitSilenced();
        assertThat(node.received(KEYS)).hasSize(1);
    }

    /** A restore gives all keys new versions. */
    @Test
    void after_a_gap_in_the_history_a_key_with_its_old_value_is_no_news() throws Exception {
        node.on(KEYS, keys("a 1 3", "b 1 4"), keys("a 1 80", "b 1 81", "c 1 81"))
                .on(
                        WATCH,
                        stream(begun(5), event(6, set("b", "2")), event(7, set("b", "1"))),
                        GONE,
                        stream(begun(90)),
                        NO_RESPONSE);

        client.watchPrefix("", notified::add);

        assertThat(next(3)).containsExactly(change("b", "2", 6), change("b", "1", 7), change("c", "1", 81));
    }

    /** The client sends nothing but the watch, whose stream breaks again and again. */
    @Test
    @Tag("long")
    void a_watch_resumes_at_a_member_that_has_replaced_all_known_ones() throws Exception {
        node.on(KEYS, keys()).on(WATCH, stream(begun(5))).status("A", "leader", 3, 9, List.of(node.url()));
        try (FakeNode later = new FakeNode().on(WATCH, stream(begun(5), event(7, set("a", "x"))), NO_RESPONSE)) {
            client.watch("a", notified::add);
            node.status("A", "leader", 3, 9, List.of(node.url(), later.url()));
            // The client asks again only after it has read the last response, and one request may be from before.
            int enough = node.received(CLUSTER).size() + 3;
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> node.received(CLUSTER).size() >= enough);
            node.close();

            assertThat(next(1)).containsExactly(change("a", "x", 7));
        }
    }

    /** Another program may respond at the address of the leader. */
    @Test
    void a_node_that_can_be_watched_is_found_although_the_leader_cannot() throws Exception {
        node.on(KEYS, keys()).on(WATCH, stream(begun(5), event(7, set("a", "x"))), NO_RESPONSE);
        try (FakeNode leader = new FakeNode().on("/submit", FakeNode.ok("OK", 1, 1));
                RaftClient other = FakeNode.connect(node.url(), leader.url())) {
            leader.on(WATCH, problem(404, "no-such-path", "not-applied", false)).on(KEYS, keys());
            node.on("/submit", FakeNode.ledBy(leader));
            other.submit("SET a=1").join();
            other.watch("a", notified::add);

            assertThat(next(1)).containsExactly(change("a", "x", 7));
        }
    }

    @Test
    void a_kept_position_resumes_in_its_cluster_only() throws Exception {
        node.on(KEYS, keys().ofDisks("a b"))
                .on(
                        WATCH,
                        stream(begun(5)).ofDisks("a b"),
                        NO_RESPONSE,
                        stream(begun(5), event(7, set("k", "x"))).ofDisks("b c"),
                        NO_RESPONSE,
                        REPLACED);
        Watch first = client.watch("k", notified::add);
        String kept = first.position();
        node.awaitSilenced();
        first.close();

        Watch second = client.watch("k", kept, notified::add);

        assertThat(next(1)).containsExactly(change("k", "x", 7));
        node.awaitSilenced();
        assertThat(second.position()).isEqualTo("7-b-c");
        assertThat(node.received(WATCH).get(2).body()).contains("\"from\":5,\"incarnation\":\"a b\"");
        assertThatThrownBy(() -> client.watch("k", kept, notified::add))
                .isInstanceOfSatisfying(
                        Refused.class, refusal -> assertThat(refusal.code()).isEqualTo("history-gone"));
    }

    @Test
    void a_position_without_a_cluster_is_an_index() {
        assertThat(WatchPosition.parse("24").toString()).isEqualTo("24");
        assertThat(WatchPosition.parse("24-5d9c68c6-0f3ec1c5").incarnation().disks())
                .isEqualTo("5d9c68c6 0f3ec1c5");
        for (String text : List.of("", "-1", "x", "24-", "1234567890123456789")) {
            assertThatThrownBy(() -> client.watch("k", text, notified::add))
                    .as(text)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("'" + text + "' is not a position");
        }
    }

    @Test
    void an_index_of_which_nothing_is_known_any_more_is_refused() {
        node.on(KEYS, keys()).on(WATCH, GONE);

        assertThatThrownBy(() -> client.watch("a", 3, notified::add))
                .isInstanceOfSatisfying(
                        Refused.class, refusal -> assertThat(refusal.code()).isEqualTo("history-gone"));
    }

    /** The key {@code b} was deleted at index 7. The read at index 8 has never seen it, so no later read could report that. */
    @Test
    void a_watch_from_a_saved_position_fails_at_a_gap_before_it_has_caught_up() {
        node.on(KEYS, at(8, keys("a 1 3"))).on(WATCH, stream(begun(5)), GONE, GONE, stream(begun(90)));

        Watch watch = client.watchPrefix("", 5, notified::add);

        assertThat(watch.failure().join())
                .hasMessageContaining("before it had caught up")
                .returns("history-gone", RaftClientException::code);
        assertThat(watch.index()).isEqualTo(5);
    }

    @Test
    void a_watch_from_a_saved_position_that_has_caught_up_reads_the_keys_after_a_gap() throws Exception {
        node.on(KEYS, at(7, keys("a 1 3")), keys())
                .on(WATCH, stream(begun(5), event(7, deleted("b"))), GONE, stream(begun(90)), NO_RESPONSE);

        client.watchPrefix("", 5, notified::add);

        assertThat(next(2)).containsExactly(gone("b", 7), gone("a", 90));
    }

    private static Response at(long index, Response page) {
        return page.with("X-Raft-Index", String.valueOf(index));
    }

    @Test
    void a_position_that_a_restarted_follower_lacks_is_served_by_the_leader() throws Exception {
        try (FakeNode leader = new FakeNode();
                FakeNode other = new FakeNode()) {
            List<URI> members = List.of(leader.url(), node.url(), other.url());
            for (FakeNode follower : List.of(node, other)) {
                follower.status("B", "follower", 1, 9, members).on(KEYS, keys()).on(WATCH, GONE);
                follower.on("/readyz", new Response(200, "{}"));
            }
            leader.status("A", "leader", 1, 9, members)
                    .on(KEYS, keys())
                    .on(WATCH, stream(begun(3), event(4, set("a", "1"))), NO_RESPONSE);

            try (Watch watch = client.watch("a", 3, notified::add)) {
                watch.await(4, Duration.ofMinutes(1));
                assertThat(next(1)).containsExactly(change("a", "1", 4));
                assertThat(node.received(WATCH).size() + other.received(WATCH).size())
                        .isOne();
            }
        }
    }

    @Test
    void a_listener_that_is_a_little_behind_is_reported_every_change_however_many_it_has_had() {
        WatchDelivery watch = new WatchDelivery(null, notified::add, 10_000);
        for (long index = 1; index < 100; index += 2) {
            watch.take(update(change("a", "1", index)));
            watch.take(update(change("a", "2", index + 1)));
            watch.deliver();
        }

        assertThat(notified).hasSize(100);
    }

    @Test
    void one_update_that_exceeds_all_limits_does_not_end_a_watch() {
        WatchDelivery watch = new WatchDelivery(null, notified::add, 10_000);
        List<KeyChange> changes =
                IntStream.range(0, 20_000).mapToObj(i -> gone("key" + i, 7)).toList();

        watch.take(new WatchDelivery.Update(changes, new WatchPosition(7, new KnownIncarnation()), 0));
        watch.deliver();

        assertThat(notified).hasSameSizeAs(changes);
    }

    @Test
    void waiting_for_an_index_ends_when_it_is_reached_or_the_time_is_over() {
        WatchDelivery watch = new WatchDelivery(null, notified::add);
        watch.take(update(change("a", "1", 7)));
        watch.deliver();

        watch.await(7, Duration.ZERO);

        assertThatThrownBy(() -> watch.await(8, Duration.ZERO))
                .isInstanceOfSatisfying(
                        Unavailable.class, late -> assertThat(late.code()).isEqualTo("behind"));
    }

    @Test
    void a_listener_that_is_far_behind_is_reported_the_last_change_of_each_key() {
        WatchDelivery watch = new WatchDelivery(null, notified::add);
        long last = 20_000;
        for (long index = 1; index <= last; index++) {
            watch.take(new WatchDelivery.Update(
                    List.of(change("key" + index % 3, "" + index, index)),
                    new WatchPosition(index, new KnownIncarnation()),
                    0));
        }

        watch.deliver();

        assertThat(notified).hasSizeLessThan(15_000).endsWith(change("key" + last % 3, "" + last, last));
        assertThat(notified).extracting(KeyChange::index).isSorted().doesNotHaveDuplicates();
        assertThat(watch.index()).isEqualTo(last);
    }

    @Test
    void a_listener_that_is_behind_by_a_few_large_values_is_reported_the_last_ones() {
        WatchDelivery watch = new WatchDelivery(null, notified::add);
        String large = "x".repeat(1 << 20);
        for (long index = 1; index <= 100; index++) {
            watch.take(update(change("a", large, index)));
        }

        watch.deliver();

        assertThat(notified).extracting(KeyChange::index).hasSizeLessThan(20).endsWith(100L);
    }

    @Test
    void a_watch_fails_if_the_last_changes_of_its_keys_do_not_fit() {
        WatchDelivery watch = new WatchDelivery(feed(), notified::add, 10_000);
        for (long index = 1; index <= 100; index++) {
            watch.take(update(gone("key" + index, index)));
        }

        watch.deliver();

        assertThat(watch.failure())
                .isCompletedWithValueMatching(reason -> reason.code().equals("history-gone"));
        assertThat(watch.index()).isZero();
    }

    @Test
    void a_watch_that_fails_for_its_slow_listener_ends_its_feed() {
        WatchFeed feed = feed();
        WatchDelivery watch = new WatchDelivery(feed, notified::add, 1);
        feed.add(watch);
        watch.take(update(gone("a", 1)));
        watch.take(update(gone("b", 2)));

        watch.deliver();

        assertThat(feed.isClosed()).isTrue();
    }

    private WatchFeed feed() {
        return new WatchFeed(
                new KeyRange(true, ""),
                WatchPosition.parse("0"),
                Handles.contextOf(client),
                new WatchStreams(Handles.groupOf(client).own()),
                0);
    }

    private static WatchDelivery.Update update(KeyChange change) {
        return new WatchDelivery.Update(List.of(change), new WatchPosition(change.index(), new KnownIncarnation()), 0);
    }

    @Test
    void an_interrupt_flag_that_a_listener_leaves_set_is_cleared() {
        WatchDelivery watch =
                new WatchDelivery(null, change -> Thread.currentThread().interrupt());

        watch.deliver(gone("a", 1));

        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void a_watch_whose_token_is_refused_reports_that_and_resumes() throws Exception {
        node.on(KEYS, keys())
                .on(
                        WATCH,
                        stream(begun(5)),
                        problem(401, "unauthorized", "not-applied", false),
                        stream(event(7, set("a", "x"))),
                        NO_RESPONSE);

        client.watch("a", notified::add);

        assertThat(next(1)).containsExactly(change("a", "x", 7));
        assertThat(Handles.contextOf(client).endpoints().lastRefusal(Duration.ofHours(1)))
                .hasValueSatisfying(problem -> assertThat(problem.code()).isEqualTo("unauthorized"));
    }

    private static Response more(Response page, String last) {
        return new Response(200, page.body().replace("null", "\"" + last + "\""));
    }

    @Test
    void the_timeout_does_not_cover_the_listener_of_the_first_keys() {
        Duration timeout = Duration.ofSeconds(2);
        CompletableFuture<Boolean> hasBlocked = new CompletableFuture<>();
        node.on(KEYS, keys("a 1 3")).on(WATCH, stream(begun(5)), NO_RESPONSE);
        try (RaftClient hasty = FakeNode.settings(node.url()).timeout(timeout).build()) {
            Watch watch = hasty.watchPrefix("", 0, change -> {
                var _ = Timer.OF_CLIENTS.completeAfter(timeout.dividedBy(2), hasBlocked, () -> true, Runnable::run);
                Timer.OF_CLIENTS.within(timeout, new CompletableFuture<>(), "").join();
            });

            assertThat(watch.index()).isEqualTo(5);
        } catch (Unavailable late) {
            // Only a stall before the listener may use up the timeout.
            assertThat(hasBlocked).as(late.toString()).isNotDone();
        }
    }

    @Test
    void the_first_read_reports_a_binary_value() {
        String page = keys("a /wA= 3").body().replace(Content.TEXT_FIELD, Content.BASE64_FIELD);
        node.on(KEYS, new Response(200, page)).on(WATCH, stream(begun(5)), NO_RESPONSE);

        client.watchPrefix("", 0, notified::add);

        assertThat(notified).containsExactly(new KeyChange("a", Optional.of("/wA="), 3, true));
    }

    @Test
    void the_first_keys_are_reported_page_by_page_and_a_refused_page_ends_the_watch() {
        node.on(KEYS, more(keys("a 1 3"), "a"), problem(403, "forbidden", "not-applied", false))
                .on(WATCH, stream(begun(5)));

        assertThatThrownBy(() -> client.watchPrefix("", 0, notified::add)).isInstanceOf(Refused.class);

        assertThat(notified).containsExactly(change("a", "1", 3));
    }

    @Test
    void a_watch_with_too_many_keys_reports_each_change_once_and_fails_at_a_gap() {
        node.on(KEYS, more(keys("a 1 3", "b 2 6"), "b"), keys("c 1 4", "d 2 7"))
                .on(
                        WATCH,
                        stream(begun(5), event(6, set("b", "2")), event(7, set("d", "2")), event(8, deleted("a"))),
                        GONE);

        WatchDelivery watch = new WatchRegistry(
                        Handles.contextOf(client),
                        new WatchStreams(Handles.groupOf(client).own()),
                        () -> {},
                        1)
                .begin(new KeyRange(true, ""), 0, notified::add);

        assertThat(watch.failure().join().code()).isEqualTo("history-gone");
        assertThat(notified)
                .containsExactly(
                        change("a", "1", 3),
                        change("b", "2", 6),
                        change("c", "1", 4),
                        change("d", "2", 7),
                        gone("a", 8));
    }

    @Test
    void a_watch_fails_at_a_gap_after_which_there_are_too_many_keys() {
        node.on(KEYS, keys("a 1 3"), keys("b 1 80", "c 1 81")).on(WATCH, stream(begun(5)), GONE, stream(begun(90)));

        WatchDelivery watch = new WatchRegistry(
                        Handles.contextOf(client),
                        new WatchStreams(Handles.groupOf(client).own()),
                        () -> {},
                        200)
                .begin(new KeyRange(true, ""), notified::add);

        assertThat(watch.failure().join().code()).isEqualTo("history-gone");
        assertThat(watch.index()).isEqualTo(5);
        assertThat(notified).isEmpty();
    }

    @Test
    void changes_are_counted_without_reading_the_keys() throws Exception {
        node.on(WATCH, stream(begun(5)), NO_RESPONSE);

        assertThat(client.admin().countChanges(Duration.ZERO)).isEmpty();

        assertThat(node.received(WATCH)).isNotEmpty();
        assertThat(node.received(KEYS)).isEmpty();
    }

    @Test
    void the_position_of_a_closed_watch_passes_no_change_that_its_listener_has_missed() throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>(List.of(begun(5)));
        node.on(KEYS, keys()).streaming(WATCH, List.of(events));
        CompletableFuture<Watch> closing = new CompletableFuture<>();
        closing.complete(client.watchPrefix("a", change -> closing.join().close()));
        client.watchPrefix("a", notified::add);

        events.add(event(6, set("a1", "x") + "," + set("a2", "y")));
        events.add(event(7, set("a3", "z")));
        next(3);

        assertThat(closing.join().index()).isEqualTo(5);
    }

    @Test
    void a_closed_client_begins_no_watch_and_ends_the_old_ones() throws Exception {
        node.on(KEYS, keys()).on(WATCH, stream(begun(5)), NO_RESPONSE);
        client.watch("a", notified::add);
        node.awaitSilenced();

        client.close();

        assertThatThrownBy(() -> client.watch("a", notified::add)).hasMessageContaining("closed");
    }
}
