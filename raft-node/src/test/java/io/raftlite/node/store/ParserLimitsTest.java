package io.raftlite.node.store;

import static io.raftlite.node.store.ApiResponses.detail;
import static io.raftlite.node.store.ApiResponses.good;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.raftlite.node.calls.CallReader;
import io.raftlite.node.kv.Command;
import io.raftlite.protocol.StoreTransaction;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each input breaks off behind its limit, so a parser that reads on reports the end of the input instead. */
class ParserLimitsTest {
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
            /api/v1/txn          | {"then":[                | {}  | 1001  | at most 1000
            /api/v1/txn          | {"if":[{}],"then":[      | {}  | 1000  | at most 1000
            /api/v1/leases       | {"ttl":"9s","leases":[   | "1" | 1001  | at most 1000
            /api/v1/leases/renew | {"leases":[              | "1" | 10001 | at most 10000
            """)
    void a_list_is_refused_at_its_first_item_too_many(String path, String start, String item, int count, String limit)
            throws Exception {
        assertThat(detail(node.send("POST", path, start + (item + ",").repeat(count))))
                .contains(limit);
    }

    @Test
    void a_transaction_may_have_as_many_parts_as_the_limit() throws Exception {
        String steps = "{\"get\":\"a\"},".repeat(StoreTransaction.MAX_PARTS - 2) + "{\"get\":\"a\"}";

        good(node.send("POST", "/api/v1/txn", "{\"if\":[{\"key\":\"a\",\"absent\":true}],\"then\":[" + steps + "]}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/submit", "/api/v1/submit-batch"})
    void a_command_that_is_too_large_is_not_parsed(String path) throws Exception {
        String body = "{\"command\":\"GET" + " a".repeat(600_000) + "\"}";

        assertThat(node.send("POST", path, body).body()).contains("too-large");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /submit                 | {"command":"
            /submit                 | {"
            /api/v1/submit-batch    | {"command":"
            /api/v1/compare-and-set | {"key":"\\"","value":"
            """)
    void a_string_that_fits_no_command_is_not_parsed(String path, String start) throws Exception {
        assertThat(node.send("POST", path, start + "€" + "x".repeat(3_000_000)).body())
                .contains("too-large");
    }

    @Test
    void a_value_that_fits_no_command_is_not_decoded() throws Exception {
        byte[] value = new byte[3_000_000];
        value[value.length - 1] = (byte) 0xFF;

        assertThat(node.send("PUT", "/api/v1/kv/a", Map.of(), value).statusCode())
                .isEqualTo(413);
    }

    @Test
    void a_command_of_the_largest_size_may_escape_each_character() throws Exception {
        good(node.submit("SET escaped=" + "\\u0078".repeat(1_000_000)));
    }

    @Test
    void a_long_body_is_not_copied_to_be_parsed() {
        ByteBuffer body = StandardCharsets.UTF_8.encode(" ".repeat(8_000_000) + "{\"command\":\"GET €\"}");
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThat(SubmitBody.parse(body).data()).isEqualTo(StandardCharsets.UTF_8.encode("GET €"));

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8_000_000);
    }

    @Test
    void an_error_quotes_only_the_start_of_an_unknown_field() throws Exception {
        assertThat(node.send("POST", "/submit", "{\"" + "x".repeat(100_000) + "\":1}")
                        .body()
                        .length())
                .isLessThan(1_000);
    }

    @Test
    void a_binary_transaction_is_refused_by_its_count() {
        ByteBuffer command = new StoreTransaction(List.of(), List.of()).encoded();
        command.putShort(command.limit() - Short.BYTES, (short) (StoreTransaction.MAX_PARTS + 1));

        assertThatThrownBy(() -> StoreTransaction.decode(command)).hasMessageContaining("at most 1000");
    }

    @Test
    void a_forwarded_change_of_members_is_refused_at_its_first_step_too_many() {
        byte[] removal = {2, 0, 1, 'A', 0, 0};
        int length = 1 + Long.BYTES + 1 + 3_000 * removal.length + 1;
        ByteBuffer calls = ByteBuffer.allocate(1 + Integer.BYTES + length);
        calls.put((byte) 1).putInt(length).put((byte) 4).putLong(0).put((byte) 0);
        while (calls.remaining() >= removal.length) {
            calls.put(removal);
        }

        assertThatThrownBy(() -> CallReader.calls(calls.clear())).hasMessageContaining("more than 2048 steps");
    }

    @Test
    void a_query_with_a_million_words_is_refused_without_an_object_for_each() {
        String text = "GET" + " a".repeat(1_000_000);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThatThrownBy(() -> Command.parse(text)).hasMessageStartingWith("usage:");

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(24_000_000);
    }
}
