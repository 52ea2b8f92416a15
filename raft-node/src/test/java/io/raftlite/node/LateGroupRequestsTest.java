package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests that a node executes when their group is gone, as after a pause. */
@Tag("long")
class LateGroupRequestsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private URI url;
    private RaftGroups node;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        url = URI.create("http://localhost:" + FreePorts.next());
        NodeConfig config =
                NodeConfig.builder("shop", "A", Map.of("A", url)).data(data).build();
        node = RaftGroups.builder(config).stores().start();
        create("orders");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void create(String name) throws Exception {
        assertThat(node.create(name, "store", Set.of(), WAIT).get(2, MINUTES)).isTrue();
    }

    private void remove(String name) throws Exception {
        assertThat(node.deleteGroup(name, WAIT).get(2, MINUTES)).isTrue();
    }

    private JsonObject send(String method, String nameAndQuery, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(url.resolve("/api/v1/groups/" + nameAndQuery))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return JsonParser.parseString(
                        http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                .getAsJsonObject();
    }

    private String id() throws Exception {
        return send("GET", "orders", "").getAsJsonObject("group").get("id").getAsString();
    }

    private long index() throws Exception {
        return send("GET", "carts", "").get("index").getAsLong();
    }

    @Test
    void a_late_delete_is_done_and_leaves_the_next_group_of_that_name() throws Exception {
        String first = id();
        remove("orders");
        create("orders");
        String second = id();

        JsonObject response = send("DELETE", "orders?id=" + first, "");

        assertThat(response.toString()).contains("\"done\":true", "\"found\":false");
        assertThat(id()).isEqualTo(second);
    }

    @Test
    void a_delete_with_the_id_or_without_any_deletes_the_group() throws Exception {
        create("carts");

        assertThat(send("DELETE", "orders?id=" + id(), "").toString()).contains("\"found\":true", "\"group\":null");
        assertThat(send("DELETE", "carts", "").toString()).contains("\"found\":true", "\"group\":null");
    }

    @Test
    void a_delete_of_a_wrong_name_says_so_and_refuses_no_create() throws Exception {
        long index = index();

        assertThat(send("DELETE", "typo", "").toString()).contains("\"done\":true", "\"found\":false");
        assertThat(send("PUT", "carts?index=" + index, "{}").toString()).contains("\"name\":\"carts\"");
    }

    @Test
    void a_late_move_is_refused() throws Exception {
        String first = id();
        remove("orders");
        create("orders");

        JsonObject response = send("POST", "orders?id=" + first, "{\"from\":\"A\",\"to\":\"B\"}");

        assertThat(response.toString()).contains("\"code\":\"conflict\"", "created anew");
    }

    @Test
    void a_late_create_does_not_bring_a_deleted_group_back() throws Exception {
        long index = index();
        create("carts");
        remove("carts");

        assertThat(send("PUT", "carts?index=" + index, "{}").toString()).contains("\"code\":\"catalog-changed\"");
        assertThat(send("GET", "carts", "").get("group").isJsonNull()).isTrue();
    }

    @Test
    void a_create_that_only_waits_is_not_refused_because_of_another_delete() throws Exception {
        long index = index();
        create("carts");
        remove("orders");

        assertThat(send("PUT", "carts?index=" + index, "{}").toString()).contains("\"done\":true");
    }

    @Test
    void a_create_with_an_index_of_a_catalog_before_its_recovery_is_refused() throws Exception {
        assertThat(send("PUT", "carts?index=" + (index() + 1_000), "{}").toString())
                .contains("\"code\":\"catalog-changed\"");
    }
}
