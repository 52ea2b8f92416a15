package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Errors do not repeat a long input. */
class LongInputTest {
    private static final String LONG = "x".repeat(500_000);

    private static OneNode node;

    @BeforeAll
    static void start() throws Exception {
        node = OneNode.start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /submit                  | {"LONG":1}
            /submit                  | {"command":"GET LONG"}
            /submit                  | {"command":"INCR n LONG"}
            /submit                  | {"command":"CAS LONG 1 2"}
            /api/v1/submit-batch     | {"LONG":1}
            /api/v1/submit-batch     | {"command":"GET LONG"}
            /api/v1/compare-and-set  | {"key":"LONG","expected":"1","value":"2"}
            /api/v1/txn              | {"then":[{"LONG":"a"}]}
            /api/v1/leases           | {"ttl":"LONG"}
            /api/v1/leases/renew     | {"ttl":"1m","leases":["LONG"]}
            /api/v1/members          | {"change":"LONG"}
            /api/v1/members          | {"change":"add","id":"B","address":"LONG"}
            /api/v1/transfer         | {"to":"LONG"}
            """)
    void an_error_is_short(String path, String body) throws Exception {
        HttpResponse<String> response = node.send("POST", path, body.replace("LONG", LONG));

        assertThat(response.body().length()).isLessThan(10_000);
        assertThat(response.body()).contains("\"success\":false");
    }

    @Test
    void a_failed_comparison_still_has_the_whole_value() throws Exception {
        node.send("PUT", "/api/v1/kv/large", LONG);

        HttpResponse<String> response = node.send("POST", "/submit", "{\"command\":\"CAS large 1 2\"}");

        assertThat(response.body().contains("\"NO " + LONG + '"')).isTrue();
    }
}
