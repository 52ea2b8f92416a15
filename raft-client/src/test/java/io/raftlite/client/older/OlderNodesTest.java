package io.raftlite.client.older;

import static io.raftlite.client.FakeLocks.LEASES;
import static io.raftlite.client.FakeLocks.LEASE_OPENED;
import static io.raftlite.client.FakeLocks.PATH;
import static io.raftlite.client.FakeLocks.behind;
import static io.raftlite.client.FakeLocks.first;
import static io.raftlite.client.FakeLocks.key;
import static io.raftlite.client.FakeNode.broken;
import static io.raftlite.client.FakeNode.each;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Consistency;
import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Received;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.KeyPage;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.InvalidCommand;
import io.raftlite.client.ReadOptions;
import io.raftlite.client.ScanOption;
import io.raftlite.client.TransactionResult;
import io.raftlite.client.TransactionResult.KeyState;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.leases.PlaceRequests;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.CommandFrames.Kind;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.QueueQuery.Question;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The node here refuses the frames that release 1.10 does not know, and serves the routes that replace them. */
class OlderNodesTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final String BATCH = "/api/v1/submit-batch";
    private static final String TXN = "/api/v1/txn";
    private static final String KEYS = "/api/v1/kv";
    private static final ReadOptions AFTER_9 = new ReadOptions(Consistency.STALE, 9);
    private static final Response UNKNOWN_KIND = new Response(
            400,
            problem(400, "malformed", "not-applied", false)
                    .body()
                    .replace("it is malformed", "the frame has the unknown kind 10"));
    private static final Response DONE = new Response(
            200, "{\"success\":true,\"results\":[{\"key\":\"a\",\"version\":41}],\"index\":41,\"term\":3}");

    private final FakeNode node = new FakeNode().on(LEASES, LEASE_OPENED).on(BATCH, each(UNKNOWN_KIND));
    private final RaftClient client =
            FakeNode.settings(node.url()).sessions(false).build();

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private static Response json(int status, String body) {
        return new Response(status, body.replace('\'', '"'));
    }

    private List<String> paths(String path) {
        return node.received(path).stream().map(Received::pathAndQuery).toList();
    }

    private PlaceRequests joined(String queue) {
        node.on(
                TXN,
                json(200, "{'success':true,'results':[{'key':'" + key(queue, 41) + "','version':41}],'index':41}"));
        Lease lease = client.lease(DAY).opened().join();
        PlaceRequests place = new PlaceRequests(Handles.contextOf(client), queue, "host 7", Handles.userOf(lease));
        // JSON does not say whether the queue was empty.
        assertThat(place.join(_ -> {})).succeedsWithin(WAIT).isEqualTo(PlaceRequests.Joined.EARLIER);
        return place;
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a=b", "..", "a/../b", "./a", "a/."})
    void a_lock_name_that_the_older_routes_cannot_carry_is_refused_with_advice(String name) {
        assertThat(joined(name).isFirst(Duration.ZERO, false))
                .failsWithin(WAIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        InvalidCommand.class,
                        refusal -> assertThat(refusal.hint()).contains("upgrade all nodes"));
    }

    @Test
    void a_scan_a_count_and_a_ttl_go_to_the_route_that_lists_keys() {
        node.on(
                KEYS,
                json(
                        200,
                        "{'items':[{'key':'a/b/','folder':true},{'key':'a/c','base64':'/w==','version':3}],'next':'a/c'}"),
                json(200, "{'items':[],'count':7}"),
                json(200, "{'items':[{'key':'a','version':3,'ttlMillis':900}]}"));

        assertThat(client.scan("a/", "a b", 2, ScanOption.CHILDREN).join())
                .isEqualTo(new KeyPage(
                        List.of(new KeyPage.Item("a/b/", "", 0, false), new KeyPage.Item("a/c", "/w==", 3, true)),
                        Optional.of("a/c")));
        assertThat(client.count("a/").join()).isEqualTo(7);
        assertThat(client.ttl("a").join()).contains(Duration.ofMillis(900));

        assertThat(paths(KEYS))
                .containsExactly(
                        KEYS + "?prefix=a%2F&after=a%20b&limit=2&binary=true&children=true&forward=false",
                        KEYS + "?prefix=a%2F&after=&limit=1&binary=true&count=true&forward=false",
                        KEYS + "?prefix=a&after=&limit=1&binary=true&keys=true&forward=false");
    }

    @Test
    void a_transaction_goes_as_json_with_the_key_of_its_frame() {
        node.on(
                TXN,
                broken(),
                json(
                        200,
                        "{'success':true,'index':41,'term':3,'results':[{'key':'a','version':41},"
                                + "{'key':'b','deleted':true},{'key':'c/','count':2},{'key':'d','value':'7','version':17},{'key':'e'}]}"));

        TransactionResult result = client.transaction()
                .ifAbsent("a")
                .set("a", "1")
                .delete("b")
                .deletePrefix("c/")
                .get("d")
                .get("e")
                .submit()
                .join();

        assertThat(node.keys()).hasSize(3).containsOnly(node.frames().getFirst().key());
        assertThat(node.received(TXN).getFirst().body().replace('"', '\''))
                .isEqualTo(
                        "{'if':[{'key':'a','absent':true}],'then':[{'set':'a','value':'1'},{'delete':'b'},{'deletePrefix':'c/'},{'get':'d'},{'get':'e'}]}");
        assertThat(result.isDone()).isTrue();
        assertThat(List.of(result.index(), result.term(), result.deleted())).containsExactly(41L, 3L, 3L);
        assertThat(result.results())
                .contains(new KeyState("a", Optional.empty(), 41), new KeyState("d", Optional.of("7"), 17));
        assertThat(result.value("e")).isEmpty();
    }

    @Test
    void a_value_that_fills_a_command_is_set_if_absent_by_the_route_that_adds_the_condition() {
        node.on(BATCH, each(problem(413, "too-large", "not-applied", false)))
                .on("/api/v1/compare-and-set", ok("OK", 9, 2));

        assertThat(client.setIfAbsent("a", "1").join()).isTrue();

        assertThat(node.received("/api/v1/compare-and-set").getFirst().body())
                .isEqualTo("{\"key\":\"a\",\"value\":\"1\"}");
    }

    @Test
    void a_failed_condition_in_json_is_a_result() {
        node.on(
                TXN,
                json(
                        412,
                        "{'code':'compare-failed','outcome':'not-applied','failed':[{'key':'a','value':'90','version':30}]}"));

        TransactionResult result =
                client.transaction().ifValue("a", "100").delete("a").submit().join();

        assertThat(result.isDone()).isFalse();
        assertThat(result.failed()).containsExactly(new KeyState("a", Optional.of("90"), 30));
        assertThat(client.setIfAbsent("a", "1").join()).isFalse();
    }

    @Test
    void a_refusal_of_the_replacement_fails_the_call() {
        node.on(TXN, UNKNOWN_KIND);

        assertThat(client.transaction().delete("a").submit())
                .failsWithin(WAIT)
                .withThrowableThat()
                .withCauseInstanceOf(InvalidCommand.class);
        assertThat(node.received(TXN)).hasSize(1);
    }

    @Test
    void the_replacement_is_for_the_cluster_of_its_frame() {
        node.on(KEYS, json(200, "{'items':[]}").ofDisks("a b")).on(TXN, DONE.ofDisks("x y"));
        client.scan("", "", 1).join();

        assertThat(client.transaction().ifVersion("a", 17).delete("a").submit())
                .failsWithin(WAIT)
                .withThrowableThat()
                .withMessageContaining("another cluster");
    }

    @Test
    void after_one_refusal_no_such_frame_is_sent_but_other_frames_are() {
        node.on(TXN, DONE).on(KEYS, json(200, "{'items':[]}"));
        client.setIfAbsent("a", "1").join();
        node.on(BATCH, each(ok("1", 9, 2)));

        client.setIfAbsent("a", "1").join();
        client.get("a", AFTER_9).join();
        client.get("a").join();
        client.set("a", "1").join();

        assertThat(node.frames())
                .extracting(CommandFrames.Command::kind)
                .containsExactly(Kind.TRANSACTION, Kind.KEY, Kind.KEY, Kind.PLAIN);
        assertThat(node.frames()).allMatch(frame -> frame.minIndex() == 0);
    }

    @Test
    void a_refusal_is_forgotten_after_a_minute() {
        AtomicLong now = new AtomicLong();
        OlderNodes older = new OlderNodes(now::get);
        List<Long> indexes = new ArrayList<>();
        OlderNodes.Sender refusing = request -> {
            indexes.add(request.frame().minIndex());
            return CompletableFuture.failedFuture(
                    request.frame().minIndex() > 0
                            ? new InvalidCommand("the frame has the unknown kind 20", "malformed", "")
                            : new RaftClientException.Unavailable("no leader", "no-leader", ""));
        };

        for (long seconds : List.of(0L, 59L, 60L)) {
            now.set(TimeUnit.SECONDS.toNanos(seconds));
            assertThat(older.send(ClientRequest.value("a").after(9), refusing)).isCompletedExceptionally();
        }

        assertThat(indexes).containsExactly(9L, 0L, 0L, 9L, 0L);
    }

    @Test
    void an_unknown_outcome_of_the_frame_outlasts_the_refusal_of_its_replacement() {
        node.on(BATCH, broken(), each(UNKNOWN_KIND)).on(TXN, problem(403, "forbidden", "not-applied", false));

        assertThat(client.transaction().delete("a").submit())
                .failsWithin(WAIT)
                .withThrowableThat()
                .withCauseInstanceOf(RaftClientException.OutcomeUnknown.class);
    }

    /** Thousands of listings would take all connections, also those that renewals need. */
    @Test
    void a_read_after_an_index_that_the_node_has_reached_stays_in_a_batch() {
        node.on(BATCH, each(UNKNOWN_KIND), each(ok("1", 9, 2))).on(KEYS, json(200, "{'items':[]}"));

        assertThat(client.get("a", AFTER_9).join()).contains("1");

        assertThat(node.received(KEYS)).isEmpty();
    }

    @Test
    void a_frame_that_is_malformed_in_another_way_is_not_replaced() {
        node.on(BATCH, each(problem(400, "malformed", "not-applied", false))).on(TXN, DONE);

        assertThat(client.transaction().delete("a").submit())
                .failsWithin(WAIT)
                .withThrowableThat()
                .withCauseInstanceOf(InvalidCommand.class);
        assertThat(node.received(TXN)).isEmpty();
    }

    @Test
    void a_frame_without_a_replacement_is_refused_once() {
        QueueQuery search = new QueueQuery(Question.OWN_TOKENS, "jobs", 0, 5, "host 7");

        ClientRequest frame = ClientRequest.queue(search, Consistency.LINEARIZABLE, Duration.ZERO);

        assertThat(new OlderNodes(System::nanoTime)
                        .send(frame, Handles.contextOf(client).leader()::send))
                .failsWithin(WAIT)
                .withThrowableThat()
                .withCauseInstanceOf(InvalidCommand.class);
        assertThat(node.frames()).hasSize(1);
    }

    @Test
    void a_read_after_an_index_lists_its_key_if_the_batch_has_seen_an_earlier_state() {
        node.on(BATCH, each(UNKNOWN_KIND), each(ok("0", 8, 2)), each(problem(404, "not-found", "not-applied", false)));
        node.on(KEYS, json(200, "{'items':[{'key':'a b','value':'1','version':7}]}"));

        assertThat(client.get("a b", AFTER_9).join()).contains("1");
        assertThat(client.get("a", AFTER_9).join())
                .as("a key that is only a prefix")
                .isEmpty();

        assertThat(paths(KEYS).getLast()).contains("prefix=a&", "limit=1", "minIndex=9", "consistency=stale");
    }

    @Test
    void a_key_that_is_too_long_for_a_path_is_read_linearizably_instead() {
        node.on(BATCH, each(UNKNOWN_KIND), each(ok("0", 8, 2)), each(ok("1", 9, 2)));

        assertThat(client.get("ä".repeat(2_000), AFTER_9).join()).contains("1");

        assertThat(paths(BATCH).getLast()).isEqualTo(BATCH + "?forward=false");
        assertThat(node.frames()).extracting(CommandFrames.Command::minIndex).containsExactly(9L, 0L, 0L);
    }

    @Test
    void a_query_after_an_index_names_it_in_the_path() {
        String read = "/api/v1/machine/read";
        node.on(read, each(UNKNOWN_KIND), each(ok("0", 8, 2)), each(ok("1", 9, 2)));

        assertThat(client.read(StandardCharsets.UTF_8.encode("?"), AFTER_9)
                        .join()
                        .index())
                .isEqualTo(9);

        assertThat(paths(read).getLast()).isEqualTo(read + "?minIndex=9&consistency=stale&forward=false");
        assertThat(FakeNode.frames(node.received(read).getLast()))
                .containsExactly(new CommandFrames.Command(
                        Kind.PLAIN, StandardCharsets.UTF_8.encode("?"), Optional.empty(), "", 0));
    }

    @Test
    void a_waiter_polls_the_route_of_its_lock() {
        PlaceRequests place = joined("jobs/nightly");
        node.on(PATH, behind(41), first(41));

        assertThat(place.isFirst(Duration.ofSeconds(3), /* isFresh= */ true).join())
                .isFalse();
        assertThat(place.isFirst(Duration.ZERO, /* isFresh= */ false).join()).isTrue();

        assertThat(paths(PATH))
                .containsExactly(
                        PATH + "/jobs/nightly/41?wait=3000ms&forward=false", PATH + "/jobs/nightly/41?forward=false");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'items':[] | true",
                "'items':[{'key':'c/0040','value':'host (shared)'}] | true",
                "'items':[{'key':'c/0040','value':'host (shared)'},{'key':'c/0050','value':'host'}] | false",
                "'items':[{'key':'c/0040','value':'host (shared)'}],'next':'c/0040' | false"
            })
    void a_reader_lists_the_queue_and_yields_unless_it_sees_that_no_writer_is_in_it(String page, boolean mayRead) {
        PlaceRequests place = joined("c/held-by");
        node.on(KEYS, json(200, "{" + page + "}"));

        assertThat(place.followsNoWriter(/* isFresh= */ true).join()).isEqualTo(mayRead);

        assertThat(paths(KEYS).getFirst())
                .contains("prefix=c%2F00&", "leased=true")
                .doesNotContain("consistency");
    }
}
