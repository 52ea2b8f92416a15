package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.replica.Origin;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Transactions, leases and keys that expire, over HTTP. */
@ParameterizedClass
@MethodSource("io.raftlite.node.store.OneNode#ofEachKind")
class TransactionRoutesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Parameter
    OneNode node;

    private HttpResponse<String> transact(String body) throws Exception {
        return node.send("POST", "/api/v1/txn", body.replace('\'', '"'));
    }

    private static JsonObject json(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    private String value(String key) throws Exception {
        HttpResponse<String> response = node.send("GET", "/api/v1/kv/" + key + "?raw", "");
        return response.statusCode() == 200 ? response.body() : "none";
    }

    @Test
    void several_leases_are_opened_in_one_request() throws Exception {
        String two = "[\"000000000000a001\",\"000000000000a002\"]";

        JsonObject opened = json(node.send("POST", "/api/v1/leases", "{\"ttl\":\"30s\",\"leases\":" + two + "}"));

        assertThat(opened.get("ttlMillis").getAsLong()).isEqualTo(30_000);
        assertThat(json(node.send("POST", "/api/v1/leases/renew", "{\"leases\":" + two + "}"))
                        .getAsJsonArray("renewed"))
                .hasSize(2);
        for (String bad : List.of("[]", "[\"x\"]", "[\"000000000000a003\",\"\"]")) {
            assertThat(node.send("POST", "/api/v1/leases", "{\"ttl\":\"30s\",\"leases\":" + bad + "}")
                            .statusCode())
                    .as(bad)
                    .isEqualTo(400);
        }
    }

    @Test
    void transaction_changes_and_reads_several_keys() throws Exception {
        node.submit("SET t/a=100");
        long version = json(node.submit("SET t/c=7")).get("index").getAsLong();

        JsonObject done = json(transact("""
            {'if':[{'key':'t/a','value':'100'},{'key':'t/b','absent':true},{'key':'t/c','version':%d}],
             'then':[{'set':'t/a','value':'90'},{'set':'t/b','value':''},{'get':'t/c'},{'delete':'t/c'},{'get':'t/d'}]}
            """.formatted(version)));

        long index = done.get("index").getAsLong();
        assertThat(done.get("results").toString())
                .isEqualTo("""
                    [{'key':'t/a','version':%d},{'key':'t/b','version':%d},{'key':'t/c','value':'7','version':%d},\
                    {'key':'t/c','deleted':true},{'key':'t/d'}]\
                    """.formatted(index, index, version).replace('\'', '"'));
        assertThat(value("t/a")).isEqualTo("90");
        assertThat(value("t/b")).isEmpty();
        assertThat(value("t/c")).isEqualTo("none");
    }

    @Test
    void transaction_whose_condition_fails_says_what_it_found() throws Exception {
        node.submit("SET f=1");

        HttpResponse<String> refused = transact("""
            {'if':[{'key':'f','value':'2'},{'key':'g','value':'2'}],'then':[{'delete':'f'}]}\
            """);

        assertThat(ApiResponses.problem(refused)).isEqualTo("412 compare-failed");
        JsonObject document = JsonParser.parseString(refused.body()).getAsJsonObject();
        assertThat(document.get("failed")
                        .getAsJsonArray()
                        .get(0)
                        .getAsJsonObject()
                        .get("value")
                        .getAsString())
                .isEqualTo("1");
        assertThat(document.get("failed").getAsJsonArray().get(1).toString()).isEqualTo("{\"key\":\"g\"}");
        assertThat(value("f")).isEqualTo("1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{} | a transaction needs a step under \"then\"",
                "{'then':[{'set':'a'}]} | the field \"value\" is missing",
                "{'then':[{'set':'a','get':'b','value':''}]} | a step has exactly one of [append, delete, deletePrefix,"
                        + " get, set], not [get, set]",
                "{'then':[{'get':'b','value':''}]} | the field \"value\" does not go with \"get\"",
                "{'if':[{'key':'a'}],'then':[{'get':'b'}]} | needs exactly one of \"value\", \"base64\","
                        + " \"version\" and \"absent\":true",
                "{'if':[{'key':'a','absent':false}],'then':[{'get':'b'}]} | \"absent\" can only be true",
                "{'then':[{'set':'','value':''}]} | a key cannot be empty",
                "{'then':[{'set':'a','value':'','ttl':'soon'}]} | ttl: 'soon' is not a duration like 100ms or 2s",
                "{'then':[{'set':'a','value':'','ttl':'10ms'}]} | a time to live is between 1s and 365d, not 10ms",
                "{'then':[{'set':'a','value':'','ttl':'0s'}]} | a time to live is between 1s and 365d, not 0ms",
                "{'then':[{'set':'a','value':'','lease':'7'}]} | '7' is no lease: its id has 16 hexadecimal digits",
                "{'then':{'get':'a'}} | the field \"then\" must be a list of objects",
                "{'then':['get a']} | the field \"then\" must be a list of objects"
            })
    void wrong_transaction_is_refused_with_what_is_wrong(String body, String reason) throws Exception {
        HttpResponse<String> refused = transact(body);

        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(ApiResponses.detail(refused)).contains(reason);
    }

    @Test
    void keys_of_a_lease_go_when_it_ends() throws Exception {
        String lease = json(node.send("POST", "/api/v1/leases", "{\"ttl\":\"30s\"}"))
                .get("lease")
                .getAsString();
        json(node.send("PUT", "/api/v1/kv/l1?lease=" + lease, "here"));
        json(transact("{'then':[{'append':'l2/','value':'x','lease':'%s'}]}".formatted(lease)));
        assertThat(value("l1")).isEqualTo("here");

        JsonObject renewed = json(node.send(
                "POST", "/api/v1/leases/renew", "{\"leases\":[\"%s\",\"00000000000000ff\"]}".formatted(lease)));
        JsonObject ended = json(node.send("DELETE", "/api/v1/leases/" + lease, ""));

        assertThat(renewed.toString())
                .isEqualTo("{\"renewed\":[\"%s\"],\"expired\":[\"00000000000000ff\"]}".formatted(lease));
        assertThat(ended.get("deleted").getAsInt()).isEqualTo(2);
        assertThat(value("l1")).isEqualTo("none");
        HttpResponse<String> late = node.send("PUT", "/api/v1/kv/l1?lease=" + lease, "late");
        assertThat(ApiResponses.problem(late)).isEqualTo("410 lease-expired");
    }

    /** The leader advances the log time, although no client sends anything. */
    @Test
    @Tag("long")
    void key_with_a_time_to_live_goes_by_itself() throws Exception {
        long others = leases();
        long set = json(node.send("PUT", "/api/v1/kv/ttl?ttl=1s", "soon gone"))
                .get("index")
                .getAsLong();

        node.node()
                .await(status -> status.appliedIndex() > set && leases() == others, LIMIT)
                .join();

        assertThat(value("ttl")).isEqualTo("none");
    }

    private long leases() {
        return node.machine().size().leases();
    }

    @Test
    void conditions_on_a_key_hold_for_keys_that_expire_too() throws Exception {
        String tag = node.send("PUT", "/api/v1/kv/cond?ttl=1h", "1")
                .headers()
                .firstValue("ETag")
                .orElseThrow();

        assertThat(conditional("If-None-Match", "*").statusCode()).isEqualTo(412);
        assertThat(conditional("If-Match", "\"1\"").statusCode()).isEqualTo(412);
        assertThat(conditional("If-Match", tag).statusCode()).isEqualTo(200);
        assertThat(value("cond")).isEqualTo("2");
    }

    private HttpResponse<byte[]> conditional(String header, String tag) throws Exception {
        return node.send("PUT", "/api/v1/kv/cond?ttl=1h", Map.of(header, new JsonPrimitive(tag)), new byte[] {'2'});
    }

    @Test
    void repeated_transaction_gets_its_first_response() throws Exception {
        String body = "{\"then\":[{\"append\":\"once/\",\"value\":\"x\"}]}";
        HttpResponse<String> first = node.sendWithKey("POST", "/api/v1/txn", body, "once");

        HttpResponse<String> second = node.sendWithKey("POST", "/api/v1/txn", body, "once");

        assertThat(second.body()).isEqualTo(first.body());
        assertThat(second.headers().firstValue("X-Raft-Replayed")).hasValue("true");
    }

    /** The response to the first request may have been lost, so the client only knows the second one. */
    @Test
    void repeated_request_for_a_lease_gets_the_same_one() throws Exception {
        String body = "{\"ttl\":\"1h\"}";
        JsonObject first = json(node.sendWithKey("POST", "/api/v1/leases", body, "lease"));

        JsonObject second = json(node.sendWithKey("POST", "/api/v1/leases", body, "lease"));

        assertThat(second).isEqualTo(first);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "POST | txn | {'then':[{'get':'a'}]}",
                "PUT | kv/used?ttl=9s | text",
                "PUT | kv/used | other",
                "DELETE | kv/used | ``",
                "POST | leases | {'ttl':'9s'}",
                "POST | leases/renew | {'leases':['00000000000000ff']}",
                "DELETE | leases/00000000000000ff | ``",
                "DELETE | locks/a/1 | ``"
            })
    void idempotency_key_of_another_command_is_refused(String method, String path, String body) throws Exception {
        node.sendWithKey("PUT", "/api/v1/kv/used", "text", "used");
        node.sendWithKey("POST", "/api/v1/txn", "{\"then\":[{\"get\":\"a\"},{\"get\":\"b\"}]}", "used for two");

        HttpResponse<String> refused = node.sendWithKey(method, "/api/v1/" + path, body.replace('\'', '"'), "used");

        assertThat(ApiResponses.problem(refused)).isEqualTo("400 invalid-command");
        assertThat(ApiResponses.detail(refused)).startsWith("this idempotency key was used for another command");
        if (path.equals("txn")) {
            assertThat(node.sendWithKey(method, "/api/v1/txn", body.replace('\'', '"'), "used for two")
                            .statusCode())
                    .isEqualTo(400);
        }
    }

    @Test
    void commands_for_leases_that_do_not_come_from_these_routes_are_refused() throws Exception {
        byte[] command = LeaseCommand.renew(List.of()).array();
        String data = Base64.getEncoder().encodeToString(command);

        assertThat(node.send("POST", "/submit", "{\"data\":\"" + data + "\"}").statusCode())
                .isEqualTo(400);
        assertThat(node.node()
                        .submit(LeaseCommand.renew(List.of()), new Origin.Anonymous())
                        .join()
                        .index())
                .isPositive();
    }
}
