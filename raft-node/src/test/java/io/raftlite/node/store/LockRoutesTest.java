package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Locks over HTTP. */
@ParameterizedClass
@MethodSource("io.raftlite.node.store.OneNode#ofEachKind")
class LockRoutesTest {
    @Parameter
    OneNode node;

    private String lease() throws Exception {
        return ApiResponses.good(node.send("POST", "/api/v1/leases", "{\"ttl\":\"1h\"}"))
                .get("lease")
                .getAsString();
    }

    private HttpResponse<String> send(String method, String place, String parameters) throws Exception {
        return node.send(method, "/api/v1/locks/" + place + parameters, "");
    }

    private JsonObject take(String name, String lease) throws Exception {
        return take(name, lease, UUID.randomUUID().toString());
    }

    private JsonObject take(String name, String lease, String idempotencyKey) throws Exception {
        return ApiResponses.good(
                node.sendWithKey("POST", "/api/v1/locks/" + name + "?lease=" + lease, "", idempotencyKey));
    }

    private static String place(String name, JsonObject taken) {
        return name + "/" + taken.get("token").getAsLong();
    }

    private CompletableFuture<JsonObject> await(String place) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return ApiResponses.good(send("GET", place, "?wait=1m"));
            } catch (Exception failure) {
                throw new AssertionError(failure);
            }
        });
    }

    @Test
    void first_client_gets_the_lock_and_the_others_in_their_order() throws Exception {
        JsonObject first = take("jobs/a", lease());
        JsonObject second = take("jobs/a", lease());
        JsonObject third = take("jobs/a", lease());
        assertThat(first.get("held").getAsBoolean()).isTrue();
        assertThat(third.get("held").getAsBoolean()).isFalse();
        assertThat(third.get("ahead").getAsInt()).isEqualTo(2);

        CompletableFuture<JsonObject> secondGets = await(place("jobs/a", second));
        CompletableFuture<JsonObject> thirdGets = await(place("jobs/a", third));
        ApiResponses.good(send("DELETE", place("jobs/a", first), ""));
        JsonObject held = secondGets.join();
        assertThat(thirdGets).isNotDone();
        ApiResponses.good(send("DELETE", place("jobs/a", second), ""));

        assertThat(held.get("held").getAsBoolean()).isTrue();
        assertThat(held.get("token").getAsLong())
                .isGreaterThan(first.get("token").getAsLong());
        assertThat(thirdGets.join().get("held").getAsBoolean()).isTrue();
    }

    @Test
    void a_name_may_be_any_key() throws Exception {
        String name = "invoices/Ada%20Lovelace%3D%0A%C3%A4";
        JsonObject first = take(name, lease());
        JsonObject second = take(name, lease());
        assertThat(first.get("key").getAsString()).startsWith("invoices/Ada Lovelace=\nä/0");
        assertThat(second.get("held").getAsBoolean()).isFalse();

        CompletableFuture<JsonObject> secondGets = await(place(name, second));
        JsonObject released = ApiResponses.good(send("DELETE", place(name, first), ""));

        assertThat(released.get("deleted").getAsInt()).isEqualTo(1);
        assertThat(secondGets.join().get("held").getAsBoolean()).isTrue();
    }

    @Test
    void repeated_request_gets_the_position_of_the_first_one() throws Exception {
        String holder = lease();
        String waiter = lease();
        JsonObject first = take("jobs/f", holder, "f1");
        JsonObject second = take("jobs/f", waiter, "f2");

        assertThat(take("jobs/f", holder, "f1")).isEqualTo(first);
        assertThat(take("jobs/f", waiter, "f2")).isEqualTo(second);

        assertThat(take("jobs/f", lease()).get("ahead").getAsInt()).isEqualTo(2);
    }

    @Test
    void two_callers_with_one_lease_and_text_never_both_hold_and_a_retry_keeps_its_place() throws Exception {
        String lease = lease();
        JsonObject first = take("jobs/j", lease, "j1");
        JsonObject second = take("jobs/j", lease, "j2");
        take("jobs/j", lease, "j3");
        assertThat(first.get("held").getAsBoolean()).isTrue();
        assertThat(second.get("held").getAsBoolean()).isFalse();

        ApiResponses.good(send("DELETE", place("jobs/j", first), ""));
        JsonObject retry = take("jobs/j", lease, "j2");

        assertThat(retry.get("token")).isEqualTo(second.get("token"));
        assertThat(retry.get("held").getAsBoolean()).isTrue();
        assertThat(ApiResponses.problem(node.sendWithKey("POST", "/api/v1/locks/jobs/j?lease=" + lease, "", "j1")))
                .as("a late retry of the released one")
                .isEqualTo("410 lease-expired");
    }

    @Test
    void an_acquisition_without_an_idempotency_key_is_refused_and_appends_nothing() throws Exception {
        String path = "/api/v1/locks/jobs/k?lease=" + lease();

        for (String method : List.of("POST", "PUT")) {
            HttpResponse<String> refused = node.send(method, path, "{\"value\":\"ann\"}");

            assertThat(ApiResponses.problem(refused)).isEqualTo("400 malformed");
            assertThat(ApiResponses.detail(refused)).startsWith("a lock needs the header Idempotency-Key");
        }
        assertThat(take("jobs/k", lease()).get("held").getAsBoolean()).isTrue();
    }

    @Test
    void concurrent_repeats_all_get_one_place() throws Exception {
        take("jobs/h", lease());
        String waiter = lease();
        List<Callable<JsonObject>> repeats = Collections.nCopies(16, () -> take("jobs/h", waiter, "h"));
        ExecutorService threads = Executors.newCachedThreadPool();
        Set<JsonObject> responses = new HashSet<>();

        try {
            for (Future<JsonObject> response : threads.invokeAll(repeats)) {
                responses.add(response.get());
            }
        } finally {
            threads.shutdown();
        }

        assertThat(responses).containsExactly(take("jobs/h", waiter, "h"));
        assertThat(take("jobs/h", lease()).get("ahead").getAsInt()).isEqualTo(2);
    }

    @Test
    void put_takes_the_text_from_a_json_body() throws Exception {
        String path = "/api/v1/locks/jobs/i?lease=" + lease();

        JsonObject taken = ApiResponses.good(node.sendWithKey("PUT", path, "{\"value\":\"ann\"}", "i"));

        assertThat(ApiResponses.good(node.sendWithKey("POST", path, "ann", "i")))
                .isEqualTo(taken);
        assertThat(node.send("GET", "/api/v1/kv/" + taken.get("key").getAsString() + "?raw", "")
                        .body())
                .isEqualTo("ann");
    }

    @Test
    void requests_with_one_lease_and_different_texts_exclude_each_other() throws Exception {
        String path = "/api/v1/locks/jobs/g?lease=" + lease();
        ApiResponses.good(node.sendWithKey("POST", path, "thread 1", "g1"));

        JsonObject second = ApiResponses.good(node.sendWithKey("POST", path, "thread 2", "g2"));

        assertThat(second.get("held").getAsBoolean()).isFalse();
    }

    /** Nobody removes such a key, so the lock would never be free. */
    @Test
    void lock_is_free_if_only_keys_without_a_lease_are_below_its_name() throws Exception {
        ApiResponses.good(
                node.send("POST", "/api/v1/txn", "{\"then\":[{\"append\":\"mails/\",\"value\":\"to ann\"}]}"));
        ApiResponses.good(node.send("PUT", "/api/v1/kv/mails/00000000000000000001", "to bob"));
        ApiResponses.good(node.send("PUT", "/api/v1/kv/mails/00000000000000000002?ttl=1h", "to eve"));

        JsonObject first = take("mails", lease());
        JsonObject second = take("mails", lease());

        assertThat(first.get("held").getAsBoolean()).isTrue();
        assertThat(second.get("held").getAsBoolean()).isFalse();
        assertThat(second.get("ahead").getAsInt()).isEqualTo(1);
        assertThat(ApiResponses.good(node.send("GET", "/api/v1/kv?prefix=mails/&leased=true", ""))
                        .getAsJsonArray("items"))
                .hasSize(2);
        CompletableFuture<JsonObject> gets = await(place("mails", second));
        ApiResponses.good(send("DELETE", place("mails", first), ""));
        assertThat(gets.join().get("held").getAsBoolean()).isTrue();
    }

    @Test
    void lock_goes_on_when_the_lease_of_its_holder_ends() throws Exception {
        String lease = lease();
        take("jobs/b", lease);
        JsonObject second = take("jobs/b", lease());

        CompletableFuture<JsonObject> gets = await(place("jobs/b", second));
        ApiResponses.good(node.send("DELETE", "/api/v1/leases/" + lease, ""));

        assertThat(gets.join().get("held").getAsBoolean()).isTrue();
    }

    /** The one before it was not first in the queue. */
    @Test
    void client_that_gives_up_does_not_pass_the_lock_on() throws Exception {
        JsonObject first = take("jobs/c", lease());
        JsonObject second = take("jobs/c", lease());
        JsonObject third = take("jobs/c", lease());

        CompletableFuture<JsonObject> gets = await(place("jobs/c", third));
        ApiResponses.good(send("DELETE", place("jobs/c", second), ""));
        JsonObject still = ApiResponses.good(send("GET", place("jobs/c", third), "?wait=100ms"));

        assertThat(still.get("held").getAsBoolean()).isFalse();
        assertThat(still.get("ahead").getAsInt()).isEqualTo(1);
        ApiResponses.good(send("DELETE", place("jobs/c", first), ""));
        assertThat(gets.join().get("held").getAsBoolean()).isTrue();
    }

    @Test
    void waiter_that_is_gone_is_no_longer_waited_for() throws Exception {
        take("jobs/d", lease());
        String place = place("jobs/d", take("jobs/d", lease()));

        CompletableFuture<HttpResponse<String>> waits = CompletableFuture.supplyAsync(() -> {
            try {
                return send("GET", place, "?wait=2s");
            } catch (Exception failure) {
                throw new AssertionError(failure);
            }
        });
        ApiResponses.good(send("DELETE", place, ""));

        assertThat(ApiResponses.problem(waits.join())).isEqualTo("410 lease-expired");
    }

    /** The keys of {@code shard/0} begin with {@code shard/} too, and sort before the waiters of {@code shard}. */
    @Test
    void lock_does_not_wait_for_one_whose_name_continues_its_own() throws Exception {
        take("shard/0", lease());
        node.submit("SET shard/!=data");

        JsonObject other = take("shard", lease());

        assertThat(other.get("held").getAsBoolean()).isTrue();
        assertThat(ApiResponses.good(send("GET", place("shard", other), ""))).isEqualTo(other);
    }

    @Test
    void release_removes_only_the_named_waiter() throws Exception {
        String other = place("jobs/e", take("jobs/e", lease()));

        HttpResponse<String> released = send("DELETE", "x%20" + other, "");

        assertThat(ApiResponses.good(released).get("deleted").getAsInt()).isZero();
        assertThat(send("GET", other, "").statusCode()).isEqualTo(200);
    }

    @Test
    void wrong_requests_are_refused_with_what_is_wrong() throws Exception {
        assertThat(ApiResponses.detail(send("POST", "%2E%2E", "?lease=00000000000000aa")))
                .contains("cannot be part of a path");
        assertThat(ApiResponses.detail(send("GET", "x/99999999999999999999", "")))
                .startsWith("a waiter is the name of a lock, a slash");
        assertThat(ApiResponses.detail(send("POST", "x", ""))).startsWith("a lock needs the parameter lease");
        assertThat(ApiResponses.problem(node.sendWithKey("POST", "/api/v1/locks/x?lease=00000000000000aa", "", "x")))
                .isEqualTo("410 lease-expired");
        assertThat(ApiResponses.detail(send("GET", "x", ""))).startsWith("a waiter is the name of a lock, a slash");
        assertThat(ApiResponses.detail(send("GET", "x/1", "?wait=soon"))).contains("'soon' is not a duration");
    }
}
