package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Checks that the HTTP API still gives the clients and followers of release 1.0 the responses that they expect.
 *
 * <p>Each line of the file is a request, in the order in which a new node got them. A binary response is Latin-1 text
 * and must be equal. A JSON response is a list of its lines, without the texts for people; today's response may have more
 * fields. {@code commandLevel} is left out, because it rises with each new command of the store. For another release,
 * send the requests of its client to two new nodes of it, and keep what both return alike.
 */
class RecordedExchangesTest {
    private static final Path RECORDED = Path.of("src/test/resources/recorded/exchanges-1.jsonl");

    @Test
    void each_request_of_release_1_0_gets_the_same_response_as_then() throws Exception {
        // The entry of a rise would shift the recorded indexes.
        try (OneNode node = OneNode.atVersion3()) {
            String host = node.node().config().advertise().getAuthority();
            for (String line : Files.readAllLines(RECORDED)) {
                JsonObject exchange =
                        JsonParser.parseString(line.replace("HOST", host)).getAsJsonObject();

                HttpResponse<byte[]> response = send(node, exchange);

                assertThat(response.statusCode())
                        .as(line)
                        .isEqualTo(exchange.get("status").getAsInt());
                String text = new String(response.body(), StandardCharsets.ISO_8859_1);
                JsonElement expected = exchange.get("answer");
                if (expected.isJsonArray()) {
                    JsonArray lines = new JsonArray();
                    text.lines().map(JsonParser::parseString).forEach(lines::add);
                    requireAll(expected, lines, line + "\nwas answered " + text);
                } else {
                    assertThat(text).as(line).isEqualTo(expected.getAsString());
                }
            }
        }
    }

    private static HttpResponse<byte[]> send(OneNode node, JsonObject exchange) throws Exception {
        Map<String, JsonElement> headers = exchange.getAsJsonObject("headers").asMap();
        byte[] body = exchange.get("body").getAsString().getBytes(StandardCharsets.ISO_8859_1);
        return node.send(
                exchange.get("method").getAsString(), exchange.get("path").getAsString(), headers, body);
    }

    /** Requires every field and element of {@code expected}, however deep. */
    private static void requireAll(JsonElement expected, JsonElement actual, String exchange) {
        if (expected.isJsonObject() && actual.isJsonObject()) {
            assertThat(actual.getAsJsonObject().keySet())
                    .as(exchange)
                    .containsAll(expected.getAsJsonObject().keySet());
            expected.getAsJsonObject()
                    .asMap()
                    .forEach((name, value) ->
                            requireAll(value, actual.getAsJsonObject().get(name), exchange));
        } else if (expected.isJsonArray() && actual.isJsonArray()) {
            assertThat(actual.getAsJsonArray()).as(exchange).hasSameSizeAs(expected.getAsJsonArray());
            for (int i = 0; i < expected.getAsJsonArray().size(); i++) {
                requireAll(
                        expected.getAsJsonArray().get(i),
                        actual.getAsJsonArray().get(i),
                        exchange);
            }
        } else {
            assertThat(actual).as(exchange).isEqualTo(expected);
        }
    }
}
