package io.raftlite.node.store;

import static io.raftlite.node.store.ApiResponses.good;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.node.route.ApiRequest;
import io.raftlite.node.route.ApiResponse;
import io.raftlite.node.route.EtagCondition;
import io.raftlite.node.route.Parameter;
import io.raftlite.node.route.Requester;
import io.raftlite.node.route.Route;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches keys of one node through HTTP. */
class WatchTest {
    private OneNode node;
    private URI url;

    @BeforeEach
    void start() throws Exception {
        node = OneNode.start();
        url = node.node().config().advertise();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** Returns the index of the command. */
    private long submit(String command) throws Exception {
        HttpResponse<String> response = node.submit(command);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JsonParser.parseString(response.body())
                .getAsJsonObject()
                .get("index")
                .getAsLong();
    }

    private static JsonObject problem(HttpResponse<Stream<String>> response) {
        return JsonParser.parseString(response.body().collect(Collectors.joining()))
                .getAsJsonObject();
    }

    @Test
    void a_watch_of_a_key_reports_every_later_change() throws Exception {
        long before = submit("SET a=0");
        try (WatchStream watch = WatchStream.open(url, "?key=a")) {
            assertThat(Long.parseLong(watch.lastId())).isGreaterThanOrEqualTo(before);

            long first = submit("SET a=line 1\\n\\\"ü\\\"");
            submit("SET ab=2");
            submit("SET b=2");
            long second = submit("DEL a");
            submit("DEL a");
            long third = submit("INCR a");

            assertThat(watch.next()).isEqualTo(first + " a=line 1\n\"ü\"");
            assertThat(watch.next()).isEqualTo(second + " a gone");
            assertThat(watch.next()).isEqualTo(third + " a=1");
            assertThat(watch.lastId()).isEqualTo("" + third);
        }
    }

    private JsonObject poll(String query) throws Exception {
        HttpResponse<String> response = node.send("GET", "/api/v1/watch?" + query, "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    @Test
    void a_long_poll_returns_the_changes_in_its_scope_and_where_to_resume() throws Exception {
        long before = submit("SET a/1=0");
        long set = submit("SET a/1=1");
        long deleted = submit("DEL a/1");
        long other = submit("SET b=2");

        assertThat(poll("prefix=a/&wait=1m&from=" + before))
                .isEqualTo(JsonParser.parseString("{index:" + other + ",changes:[{index:" + set
                        + ",key:'a/1',value:'1'},{index:" + deleted + ",key:'a/1',deleted:true}]}"));
        assertThat(poll("prefix=a/&wait=1ms&from=" + other))
                .isEqualTo(JsonParser.parseString("{index:" + other + ",changes:[]}"));
        assertThat(poll("prefix=a/&wait=0s").getAsJsonArray("changes")).isEmpty();
        assertThat(node.send("GET", "/api/v1/watch?key=a&wait=1m&from=" + (other + 1000), "")
                        .body())
                .contains("history-gone");
    }

    @Test
    void a_long_poll_reveals_nothing_to_a_client_whose_token_was_removed_meanwhile() throws Exception {
        AtomicBoolean hasToken = new AtomicBoolean(true);
        // The node creates its own routes at its first request, and their watches would replace those below.
        long from = submit("SET a=0");
        Route watch = node.routes().stream()
                .filter(route -> route.path().equals("/api/v1/watch"))
                .findFirst()
                .orElseThrow();
        Map<Parameter, String> query = Map.of(Parameter.KEY, "a", Parameter.WAIT, "1m", Parameter.FROM, "" + from);
        Requester sender = new Requester(Requester.ANYBODY.known(), hasToken::get);
        CompletableFuture<ApiResponse> response = watch.handler()
                .apply(new ApiRequest(
                        "GET",
                        watch.path(),
                        query,
                        ByteBuffer.allocate(0),
                        Optional.empty(),
                        "",
                        "",
                        EtagCondition.NONE,
                        "",
                        sender));

        hasToken.set(false);
        submit("SET a=secret");

        assertThat(response.get().status()).isEqualTo(403);
    }

    @Test
    void long_polls_return_a_large_backlog_in_parts_with_each_change_once() throws Exception {
        long from = submit("SET b=0");
        List<Long> written = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            written.add(submit("SET a=" + "x".repeat(40_000) + i));
        }

        List<Long> seen = new ArrayList<>();
        while (from < written.get(9)) {
            JsonObject part = poll("key=a&wait=1m&from=" + from);
            assertThat(part.getAsJsonArray("changes")).hasSizeBetween(1, 5);
            part.getAsJsonArray("changes")
                    .forEach(change ->
                            seen.add(change.getAsJsonObject().get("index").getAsLong()));
            from = part.get("index").getAsLong();
        }

        assertThat(seen).isEqualTo(written);
    }

    @Test
    void changes_of_one_command_under_a_prefix_are_one_event() throws Exception {
        submit("SET a/1=1");
        submit("SET a/2=2");
        submit("SET b=3");
        try (WatchStream watch = WatchStream.open(url, "?prefix=a/");
                WatchStream all = WatchStream.open(url, "?prefix=")) {
            long index = submit("DEL a/2 b a/1");

            assertThat(watch.next()).isEqualTo(index + " a/2 gone a/1 gone");
            assertThat(all.next()).isEqualTo(index + " a/2 gone b gone a/1 gone");
        }
    }

    @Test
    void a_watch_continues_after_the_last_id() throws Exception {
        long one = submit("SET a=1");
        long two = submit("SET a=2");
        long three = submit("SET a=3");

        try (WatchStream watch = WatchStream.open(url, "?key=a&from=" + one)) {
            assertThat(watch.next()).isEqualTo(two + " a=2");
            assertThat(watch.next()).isEqualTo(three + " a=3");
        }
        try (WatchStream watch = WatchStream.open(url, "?key=a&from=" + one, "" + two)) {
            assertThat(watch.next()).isEqualTo(three + " a=3");
            long four = submit("SET a=4");
            assertThat(watch.next()).isEqualTo(four + " a=4");
        }
    }

    @Test
    void a_client_that_reads_slowly_misses_nothing_while_the_history_has_it() throws Exception {
        String value = "x".repeat(100_000);
        try (WatchStream watch = WatchStream.open(url, "?key=a")) {
            long first = submit("SET a=0" + value);
            // More than the system buffers for the connection.
            for (int i = 1; i < 30; i++) {
                submit("SET a=" + i + value);
            }

            for (int i = 0; i < 30; i++) {
                assertThat(watch.next()).isEqualTo((first + i) + " a=" + i + value);
            }
        }
    }

    @Test
    void a_restore_is_one_event_with_the_keys_whose_values_differ() throws Exception {
        submit("SET same=1");
        submit("SET changed=1");
        submit("SET lost=1");
        byte[] backup = node.backup();
        submit("SET changed=2");
        submit("DEL lost");
        submit("SET new=1");
        try (WatchStream watch = WatchStream.open(url, "?prefix=")) {
            long restored =
                    good(node.restore("?force=true", backup)).get("index").getAsLong();

            assertThat(watch.next()).isEqualTo(restored + " changed=1 lost=1 new gone");
        }
    }

    @Test
    void a_restore_that_changes_very_much_ends_the_watches_and_nothing_before_it_is_known() throws Exception {
        for (int i = 0; i < 5; i++) {
            node.send("PUT", "/api/v1/kv/large" + i, "x".repeat(1_000_000));
        }
        byte[] backup = node.backup();
        submit("DEL large0 large1 large2 large3 large4");
        long before = submit("SET a=1");
        try (WatchStream watch = WatchStream.open(url, "?key=a")) {
            assertThat(node.restore("?force=true", backup).statusCode()).isEqualTo(200);

            assertThat(watch.next()).isEmpty();
        }

        HttpResponse<Stream<String>> response = WatchStream.request(url, "?key=a&from=" + before, "");
        assertThat(response.statusCode()).isEqualTo(410);
        JsonObject problem = problem(response);
        assertThat(problem.get("code").getAsString()).isEqualTo("history-gone");
        // A watch without an index would miss what changes between the read and its start.
        assertThat(problem.get("hint").getAsString()).contains("X-Raft-Index");
        try (WatchStream watch = WatchStream.open(url, "?key=a&from=" + problem.get("oldest"))) {
            long next = submit("SET a=2");
            assertThat(watch.next()).isEqualTo(next + " a=2");
        }
    }

    @Test
    @Tag("long")
    void a_client_hears_how_far_the_log_is_though_its_key_does_not_change() throws Exception {
        try (WatchStream watch = WatchStream.open(url, "?key=a")) {
            long other = submit("SET b=1");

            assertThat(Long.parseLong(watch.nextId())).isGreaterThanOrEqualTo(other);
        }
    }

    @Test
    void an_index_that_the_cluster_has_not_reached_is_of_another_one() throws Exception {
        HttpResponse<Stream<String>> response = WatchStream.request(url, "?key=a&from=1000000", "");

        assertThat(response.statusCode()).isEqualTo(410);
        assertThat(problem(response).get("detail").getAsString()).contains("1000000 is one of another cluster");
    }

    @Test
    void wrong_requests_are_refused() throws Exception {
        for (String query : new String[] {"", "?key=a&prefix=b", "?key=", "?key=a&from=x"}) {
            assertThat(WatchStream.request(url, query, "").statusCode())
                    .as(query)
                    .isEqualTo(400);
        }
        assertThat(WatchStream.request(url, "?key=a", "x").statusCode()).isEqualTo(400);
    }

    @Test
    void a_watch_ends_when_its_node_stops() throws Exception {
        try (WatchStream watch = WatchStream.open(url, "?key=a")) {
            node.close();

            assertThat(watch.next()).isEmpty();
        }
    }
}
