package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.NodeId;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads the feed of a member of three, through HTTP. */
class FeedTest {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private EmbeddedCluster cluster;
    private final List<Stream<String>> open = new ArrayList<>();

    /** One message of a feed. */
    private record FeedEvent(String id, JsonObject data) {
        /** Returns the objects in a part, which may be missing. */
        Stream<JsonObject> part(String name) {
            JsonArray part = data.has(name) ? data.getAsJsonArray(name) : new JsonArray();
            return StreamSupport.stream(part.spliterator(), false).map(JsonElement::getAsJsonObject);
        }

        boolean isJudged(String health) {
            return data.has("verdict")
                    && data.getAsJsonObject("verdict")
                            .get("health")
                            .getAsString()
                            .equals(health);
        }

        boolean has(String part, String field, Object value) {
            return part(part)
                    .anyMatch(one ->
                            one.has(field) && one.get(field).getAsString().equals(value));
        }
    }

    /** A feed that is being read. */
    private record Reading(Iterator<String> lines) {
        FeedEvent next() {
            String id = lines.next();
            String data = lines.next();
            assertThat(id).startsWith("id: ");
            assertThat(data).startsWith("data: ");
            assertThat(lines.next()).isEmpty();
            return new FeedEvent(
                    id.substring("id: ".length()),
                    JsonParser.parseString(data.substring("data: ".length())).getAsJsonObject());
        }

        FeedEvent until(Predicate<FeedEvent> condition) {
            FeedEvent event = next();
            while (!condition.test(event)) {
                event = next();
            }
            return event;
        }
    }

    @BeforeEach
    void start() throws Exception {
        cluster = EmbeddedCluster.withStableLeader();
        for (RaftNode node : cluster.nodes().values()) {
            node.ready().get();
        }
    }

    @AfterEach
    void stop() {
        open.forEach(Stream::close);
        cluster.close();
    }

    private HttpResponse<Stream<String>> get(String node, String query, String... headers) throws Exception {
        URI address = cluster.nodes().get(node).config().advertise();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + "/api/v1/events" + query));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<Stream<String>> response = CLIENT.send(request.build(), BodyHandlers.ofLines());
        open.add(response.body());
        return response;
    }

    private Reading read(String node, String query, String... headers) throws Exception {
        HttpResponse<Stream<String>> response = get(node, query, headers);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).hasValue("text/event-stream; charset=utf-8");
        return new Reading(response.body().iterator());
    }

    private String leader() {
        NodeId leader = cluster.nodes().get("A").status().leader();
        return leader.value();
    }

    @Test
    @Tag("long")
    void one_member_reports_on_all() throws Exception {
        Reading feed = read("A", "");

        for (String name : List.of("B", "C")) {
            FeedEvent event = feed.until(message -> message.has("nodes", "node", name));
            JsonObject state = event.part("nodes")
                    .filter(node -> node.get("node").getAsString().equals(name))
                    .findFirst()
                    .orElseThrow();
            assertThat(state.get("reachable").getAsBoolean()).isTrue();
            assertThat(state.get("leader").getAsString()).isEqualTo(leader());
        }
        feed.until(message -> message.has("messages", "type", "heartbeat"));
    }

    @Test
    @Tag("long")
    void a_member_that_stops_says_so_and_is_not_reachable_then() throws Exception {
        String other = leader().equals("B") ? "C" : "B";
        Reading feed = read("A", "");
        feed.until(message -> message.has("nodes", "node", other));

        cluster.nodes().get(other).close();

        feed.until(message -> message.part("events")
                .anyMatch(event -> event.get("node").getAsString().equals(other)
                        && event.get("kind").getAsString().equals("stop")));
        feed.until(message -> message.has("nodes", "reachable", "false"));
    }

    @Test
    @Tag("long")
    void the_feed_says_how_the_cluster_is_as_the_client_does() throws Exception {
        String other = leader().equals("B") ? "C" : "B";
        Reading feed = read("A", "");
        feed.until(message -> message.isJudged("healthy"));

        cluster.nodes().get(other).close();

        JsonObject verdict =
                feed.until(message -> message.isJudged("degraded")).data().getAsJsonObject("verdict");
        assertThat(verdict.get("tolerates").getAsInt()).isZero();
        assertThat(verdict.get("text").getAsString())
                .startsWith("degraded: " + leader() + " leads in term ")
                .contains(", but " + other);
    }

    @Test
    void the_feed_ends_when_its_node_stops() throws Exception {
        Reading feed = read("A", "?nodes=one");
        feed.next();

        cluster.nodes().get("A").close();

        List<FeedEvent> rest = new ArrayList<>();
        while (feed.lines.hasNext()) {
            rest.add(feed.next());
        }
        assertThat(rest).anyMatch(message -> message.has("events", "kind", "stop"));
        assertThat(rest).anyMatch(message -> message.has("nodes", "role", "stopped"));
    }

    @Test
    void a_reader_that_comes_back_gets_only_later_events() throws Exception {
        FeedEvent first = read("A", "?nodes=one").next();

        assertThat(first.has("events", "kind", "restart")).isTrue();
        assertThat(first.has("nodes", "node", "A")).isTrue();
        assertThat(read("A", "?nodes=one&from=" + first.id()).next().data().has("events"))
                .isFalse();
        assertThat(read("A", "?nodes=one", "Last-Event-ID", first.id())
                        .next()
                        .data()
                        .has("events"))
                .isFalse();
        assertThat(read("A", "?nodes=one", "Last-Event-ID", "of another server")
                        .next()
                        .data()
                        .has("events"))
                .isTrue();
    }

    @Test
    void wrong_parameters_are_refused() throws Exception {
        assertThat(get("A", "?nodes=two").statusCode()).isEqualTo(400);
        assertThat(get("A", "?from=x").statusCode()).isEqualTo(400);
    }
}
