package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Several watches on one stream, through HTTP. */
class SubscriptionTest {
    private static final String PATH = "/api/v1/subscriptions";

    private OneNode node;
    private Stream<String> body;
    private Iterator<JsonObject> events;
    private String id;

    @BeforeEach
    void subscribe() throws Exception {
        node = OneNode.start();
        HttpRequest request = HttpRequest.newBuilder(
                        node.node().config().advertise().resolve(PATH))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString("{\"watches\":[]}"))
                .build();
        body = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body();
        events = body.filter(line -> !line.isEmpty())
                .map(line -> JsonParser.parseString(line.substring("data: ".length()))
                        .getAsJsonObject())
                .iterator();
        id = events.next().get("subscription").getAsString();
    }

    @AfterEach
    void stop() {
        body.close();
        node.close();
    }

    private int change(String watches) throws Exception {
        return node.send(
                        "POST",
                        PATH + "/" + id,
                        JsonParser.parseString("{watches:[" + watches + "]}").toString())
                .statusCode();
    }

    /** Returns the number of the next watch with news, and its first key or its error. */
    private String next() {
        JsonObject event = events.next();
        if (event.has("error")) {
            return event.get("watch") + " "
                    + event.getAsJsonObject("error").get("code").getAsString();
        }
        return event.has("changes")
                ? event.get("watch") + " "
                        + event.getAsJsonArray("changes")
                                .get(0)
                                .getAsJsonObject()
                                .get("key")
                                .getAsString()
                : next();
    }

    @Test
    void each_watch_has_its_own_position_and_its_own_end() throws Exception {
        node.submit("SET a/1=1");

        change("{watch:1,prefix:'a/'},{watch:2,prefix:'a/',from:0}");
        assertThat(next()).isEqualTo("2 a/1");
        change("{watch:2,cancel:true},{watch:3,key:b,from:999999},{watch:4,key:''}");
        node.submit("SET a/2=1");
        assertThat(List.of(next(), next(), next())).containsExactly("3 history-gone", "4 malformed", "1 a/2");
        node.submit("SET a/3=1");
        assertThat(next()).isEqualTo("1 a/3");
    }

    @Test
    void a_large_delete_ends_only_the_watches_of_its_keys() throws Exception {
        for (int i = 0; i < 7; i++) {
            node.submit("SET old/" + i + "k".repeat(900_000) + "=1");
        }
        change("{watch:1,prefix:'old/6'},{watch:2,key:config}");

        node.send("POST", "/api/v1/txn", "{\"then\":[{\"deletePrefix\":\"old/\"}]}");
        node.submit("SET config=1");

        assertThat(List.of(next(), next())).containsExactlyInAnyOrder("1 history-gone", "2 config");
    }

    @Test
    void wrong_changes_are_refused() throws Exception {
        assertThat(List.of(change("{key:a}"), change("{watch:1}"), change("{watch:1,key:a,prefix:b}")))
                .containsOnly(400);
        id = "other";
        assertThat(change("{watch:1,key:a}")).isEqualTo(404);
    }
}
