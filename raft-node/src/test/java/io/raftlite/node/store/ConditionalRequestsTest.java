package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.RaftNode;
import io.raftlite.node.StableLeader;
import io.raftlite.node.route.ApiRequest;
import io.raftlite.node.route.ApiResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code If-Match} and {@code If-None-Match} promise, at the leader and through a follower. */
class ConditionalRequestsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static RaftNode leader;
    private static RaftNode follower;

    private final HttpClient client = HttpClient.newHttpClient();

    @BeforeAll
    static void start() throws Exception {
        TwoNodes nodes = TwoNodes.start();
        leader = nodes.leader();
        follower = nodes.follower();
    }

    @AfterAll
    static void stop() {
        StableLeader.close(List.of(leader, follower));
    }

    private HttpResponse<String> send(RaftNode node, String method, String key, String body, String... headers)
            throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(node.config().advertise() + "/api/v1/kv/" + key)
                                .normalize())
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                .timeout(LIMIT);
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private static String tag(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.headers().firstValue("ETag").orElseThrow();
    }

    private static RaftNode node(String name) {
        return name.equals("leader") ? leader : follower;
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower"})
    void only_who_has_seen_the_latest_value_changes_it(String asked) throws Exception {
        RaftNode node = node(asked);
        String first = tag(send(node, "PUT", "seen", "a value"));
        String second = tag(send(node, "PUT", "seen", "another value", "If-Match", first));

        for (String method : List.of("PUT", "DELETE")) {
            HttpResponse<String> late = send(node, method, "seen", "", "If-Match", first);
            assertThat(ApiResponses.problem(late)).isEqualTo("412 precondition-failed");
            assertThat(ApiResponses.detail(late)).isEqualTo("the entity tag of the key 'seen' is " + second);
            assertThat(late.headers().firstValue("ETag")).hasValue(second);
        }
        assertThat(send(node, "GET", "seen?raw", "").body()).isEqualTo("another value");
        assertThat(send(node, "DELETE", "seen", "", "If-Match", "\"1\", " + second)
                        .body())
                .contains("\"result\":\"1\"");
        assertThat(send(node, "PUT", "seen", "v", "If-Match", second).statusCode())
                .isEqualTo(412);
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower"})
    void a_star_stands_for_any_value(String asked) throws Exception {
        RaftNode node = node(asked);
        assertThat(send(node, "PUT", "star", "v", "If-Match", "*").statusCode()).isEqualTo(412);
        assertThat(send(node, "PUT", "star", "first", "If-None-Match", "*").statusCode())
                .isEqualTo(200);

        assertThat(send(node, "PUT", "star", "second", "If-None-Match", "*").statusCode())
                .isEqualTo(412);
        assertThat(send(node, "GET", "star?raw", "").body()).isEqualTo("first");
        assertThat(send(node, "DELETE", "star", "", "If-Match", "*").statusCode())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "If-None-Match,%s,304",
        "If-None-Match,W/%s,304",
        "If-None-Match,'\"0\", %s',304",
        "If-None-Match,*,304",
        "If-None-Match,\"0\",200",
        "If-Match,%s,200",
        "If-Match,*,200",
        "If-Match,W/%s,412",
        "If-Match,\"0\",412"
    })
    void a_read_heeds_the_tag(String header, String value, int status) throws Exception {
        String tag = tag(send(leader, "PUT", "read", "v"));

        for (RaftNode node : List.of(leader, follower)) {
            HttpResponse<String> response = send(node, "GET", "read", "", header, value.replace("%s", tag));
            assertThat(response.statusCode()).isEqualTo(status);
            assertThat(response.headers().firstValue("ETag")).hasValue(tag);
            assertThat(response.body().isEmpty()).isEqualTo(status == 304);
        }
    }

    @Test
    void a_follower_that_may_not_forward_points_to_the_leader() throws Exception {
        HttpResponse<String> response = send(follower, "PUT", "elsewhere?forward=false", "v", "If-Match", "\"1\"");

        assertThat(response.statusCode()).isEqualTo(307);
    }

    @Test
    void a_change_that_comes_again_under_its_key_gets_its_first_response() throws Exception {
        String tag = tag(send(leader, "PUT", "again", "v"));
        String[] headers = {"If-Match", tag, ApiRequest.IDEMPOTENCY_KEY, "again-1"};
        HttpResponse<String> first = send(leader, "PUT", "again", "w", headers);
        HttpResponse<String> second = send(follower, "PUT", "again", "w", headers);

        assertThat(tag(second)).isEqualTo(tag(first));
        assertThat(second.headers().firstValue(ApiResponse.REPLAYED)).hasValue("true");
    }

    @Test
    void a_refusal_under_a_key_stays_one() throws Exception {
        String[] headers = {"If-None-Match", "*", ApiRequest.IDEMPOTENCY_KEY, "refused-1"};
        send(leader, "PUT", "refused", "v");
        assertThat(send(leader, "PUT", "refused", "w", headers).statusCode()).isEqualTo(412);
        send(leader, "DELETE", "refused", "");

        assertThat(send(leader, "PUT", "refused", "w", headers).statusCode()).isEqualTo(412);
    }

    private HttpResponse<String> compareAndSet(RaftNode node, String body, String... headers) throws Exception {
        return send(node, "POST", "../compare-and-set", body, headers);
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower"})
    void values_of_any_text_are_compared_and_set(String asked) throws Exception {
        RaftNode node = node(asked);
        String create = "{\"key\":\"text\",\"value\":\"two words\"}";
        String replace = "{\"key\":\"text\",\"expected\":\"two words\",\"value\":\"\"}";

        assertThat(ApiResponses.problem(compareAndSet(node, replace))).isEqualTo("412 compare-failed");
        assertThat(compareAndSet(node, create).statusCode()).isEqualTo(200);
        assertThat(ApiResponses.problem(compareAndSet(node, create))).isEqualTo("412 compare-failed");
        assertThat(compareAndSet(node, replace).statusCode()).isEqualTo(200);
        assertThat(ApiResponses.problem(compareAndSet(node, create))).isEqualTo("412 compare-failed");
        assertThat(send(node, "GET", "text?raw", "").body()).isEmpty();
        assertThat(send(node, "DELETE", "text", "").statusCode()).isEqualTo(200);
        assertThat(ApiResponses.problem(compareAndSet(node, "{\"key\":\"\",\"value\":\"\"}")))
                .isEqualTo("400 malformed");
    }

    @Test
    void large_values_are_compared_and_set() throws Exception {
        String large = "x".repeat(900_000);
        send(leader, "PUT", "large", large);

        assertThat(compareAndSet(
                                leader,
                                "{\"key\":\"large\",\"expected\":\"%s\",\"value\":\"y%s\"}".formatted(large, large))
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void a_comparison_that_comes_again_under_its_key_gets_its_first_response() throws Exception {
        String[] headers = {ApiRequest.IDEMPOTENCY_KEY, "compared-1"};
        String create = "{\"key\":\"compared\",\"value\":\"v\"}";

        assertThat(compareAndSet(leader, create, headers).statusCode()).isEqualTo(200);
        assertThat(compareAndSet(follower, create, headers).statusCode()).isEqualTo(200);
        assertThat(compareAndSet(leader, create).statusCode()).isEqualTo(412);
    }

    /** Each client appends a character to the value that it has read; a lost update would be a missing character. */
    @Test
    @Tag("long")
    void no_update_is_lost_whoever_writes_at_the_same_time() throws Exception {
        int writers = 6;
        int updates = 15;
        send(leader, "PUT", "race", "start ");
        ExecutorService threads = Executors.newFixedThreadPool(writers);
        try {
            List<Callable<Void>> all = new ArrayList<>();
            for (int i = 0; i < writers; i++) {
                RaftNode node = i % 2 == 0 ? leader : follower;
                all.add(() -> {
                    for (int done = 0; done < updates; ) {
                        HttpResponse<String> seen = send(node, "GET", "race?raw", "");
                        HttpResponse<String> changed =
                                send(node, "PUT", "race", seen.body() + "+ ", "If-Match", tag(seen));
                        done += changed.statusCode() == 200 ? 1 : 0;
                    }
                    return null;
                });
            }
            for (Future<Void> writer : threads.invokeAll(all)) {
                writer.get();
            }
        } finally {
            threads.shutdownNow();
        }

        assertThat(send(follower, "GET", "race?raw", "").body()).isEqualTo("start " + "+ ".repeat(writers * updates));
    }
}
