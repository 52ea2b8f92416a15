package io.raftlite.node.store;

import static io.raftlite.node.store.ApiResponses.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.http.ByteBudget;
import io.raftlite.node.route.ApiResponse;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node whose memory budgets are used up by other clients. */
class OverloadTest {
    private static final String LARGE = "x".repeat(10_000);

    private OneNode cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = OneNode.start();
        cluster.send("PUT", "/api/v1/kv/large", LARGE);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static ByteBudget.Share useUp(ByteBudget room) {
        ByteBudget.Share others = room.open();
        others.charge(Long.MAX_VALUE / 2);
        return others;
    }

    @Test
    void large_requests_are_to_come_again_and_all_else_goes_on() throws Exception {
        ByteBudget.Share others = useUp(cluster.memoryBudgets().requests());
        assertThat(problem(cluster.send("PUT", "/api/v1/kv/large", LARGE))).isEqualTo("503 overloaded");
        assertThat(cluster.send("PUT", "/api/v1/kv/small", "w").statusCode()).isEqualTo(200);
        assertThat(cluster.send("GET", "/api/v1/kv/large?raw", "").body()).isEqualTo(LARGE);
        others.close();

        assertThat(cluster.send("PUT", "/api/v1/kv/large", LARGE).statusCode()).isEqualTo(200);
    }

    @Test
    void large_responses_are_to_be_asked_for_again_and_all_else_goes_on() throws Exception {
        ByteBudget.Share others = useUp(cluster.memoryBudgets().responses());
        assertThat(problem(cluster.send("GET", "/api/v1/kv/large", ""))).isEqualTo("503 overloaded");
        assertThat(cluster.send("PUT", "/api/v1/kv/large", LARGE).statusCode()).isEqualTo(200);
        assertThat(cluster.send("GET", "/api/v1/status", "").statusCode()).isEqualTo(200);
        others.close();

        assertThat(cluster.send("GET", "/api/v1/kv/large?raw", "").body()).isEqualTo(LARGE);
    }

    @Test
    void a_write_that_comes_again_has_its_first_response_though_the_store_is_full() throws Exception {
        cluster.sendWithKey("PUT", "/api/v1/kv/small", "w", "first");
        cluster.machine().capacity().holds(Long.MAX_VALUE / 2);

        HttpResponse<String> again = cluster.sendWithKey("PUT", "/api/v1/kv/small", "w", "first");
        HttpResponse<String> other = cluster.sendWithKey("PUT", "/api/v1/kv/small", "w", "other");

        assertThat(again.headers().firstValue(ApiResponse.REPLAYED)).hasValue("true");
        assertThat(again.statusCode()).isEqualTo(200);
        assertThat(problem(other)).isEqualTo("507 memory-full");
    }

    private static ByteBudget.Share useUpForLarge(ByteBudget room) {
        ByteBudget.Share others = room.open();
        others.charge(others.maxBytes());
        return others;
    }

    /** Returns how many commands of a batch were executed. */
    private long done(String command, int count) throws Exception {
        String batch = ("{\"command\":\"" + command + "\"}\n").repeat(count);
        return cluster.send("POST", "/api/v1/submit-batch", batch)
                .body()
                .lines()
                .filter(line -> line.startsWith("{\"success\":true"))
                .count();
    }

    @Test
    void small_responses_of_a_batch_count_together_and_large_ones_do_not_keep_them_out() throws Exception {
        cluster.send("PUT", "/api/v1/kv/small", "x".repeat(1_000));
        ByteBudget responses = cluster.memoryBudgets().responses();
        try (ByteBudget.Share others = useUpForLarge(responses)) {
            assertThat(done("GET small", 1_000)).isEqualTo(1_000);
            assertThat(done("SET x=1", 1_000)).isEqualTo(1_000);
            assertThat(done("GET large", 2)).isZero();

            others.charge(others.maxBytes() / 2);
            assertThat(done("GET small", 30)).isZero();
            assertThat(done("SET x=1", 30)).isEqualTo(30);
        }
    }

    @Test
    void a_batch_must_be_retried_when_there_is_no_memory_for_its_responses() throws Exception {
        ByteBudget.Share others = useUp(cluster.memoryBudgets().responses());
        String batch = "{\"command\":\"INCR n\"}\n".repeat(1_000);
        assertThat(problem(cluster.send("POST", "/api/v1/submit-batch", batch))).isEqualTo("503 overloaded");
        assertThat(problem(cluster.send("GET", "/openapi.json", ""))).isEqualTo("503 overloaded");
        others.close();

        assertThat(cluster.submit("INCR n").body()).contains("\"result\":\"1\"");
    }

    @Test
    void a_refusal_omits_a_large_value_while_there_is_no_memory_for_it() throws Exception {
        ByteBudget.Share others = useUp(cluster.memoryBudgets().responses());
        assertThat(cluster.submit("CAS large a b").body())
                .contains("compare-failed", "the value is too large for this answer")
                .hasSizeLessThan(1_000);
        others.close();

        assertThat(cluster.submit("CAS large a b").body()).contains("NO " + LARGE);
    }

    @Test
    void requests_that_were_refused_leave_nothing_behind() throws Exception {
        ByteBudget requests = cluster.memoryBudgets().requests();
        ByteBudget.Share others = useUp(requests);
        for (int i = 0; i < 3; i++) {
            cluster.send("PUT", "/api/v1/kv/large", LARGE);
        }
        others.close();

        awaitNothingHeld(requests);
    }

    /** Waits until nobody holds anything of a budget: a request may have its response a moment before it is over. */
    private static void awaitNothingHeld(ByteBudget budget) {
        for (boolean isFree = false; !isFree; ) {
            try (ByteBudget.Share all = budget.open()) {
                isFree = all.take(all.maxBytes());
            }
        }
    }

    @Test
    void clients_that_go_in_the_middle_leave_nothing_behind() throws Exception {
        int port = cluster.node().config().port();
        for (String request :
                List.of("GET /api/v1/kv/large", "HEAD /api/v1/kv/large", "GET /openapi.json", "PUT /api/v1/kv/large")) {
            for (int i = 0; i < 5; i++) {
                try (RawRequest gone = new RawRequest(port, request, request.startsWith("PUT") ? 100_000 : 0)) {
                    gone.write(request.startsWith("PUT") ? LARGE : "");
                }
            }
        }

        awaitNothingHeld(cluster.memoryBudgets().responses());
        awaitNothingHeld(cluster.memoryBudgets().requests());
        assertThat(cluster.send("GET", "/api/v1/kv/large?raw", "").body()).isEqualTo(LARGE);
    }
}
