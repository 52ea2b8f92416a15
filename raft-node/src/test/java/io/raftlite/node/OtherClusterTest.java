package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.RaftException;
import io.raftlite.node.route.JsonTree;
import io.raftlite.ports.LocalNodes;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.RecordJson;
import io.raftlite.typed.Codec;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * For node A, the address of member B leads to the node B of another cluster, as the same host name does in another namespace. The two
 * clusters have the same cluster id, and groups with the same names.
 */
class OtherClusterTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Codec<Long> LONGS = Codec.of(Long.class);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final LocalNodes<RaftGroups> OWN = new LocalNodes<>();
    private static final LocalNodes<RaftGroups> OTHER = new LocalNodes<>();

    @TempDir
    static Path directory;

    @BeforeAll
    static void start() throws Exception {
        OWN.reserve("A", "B");
        startCluster(OWN, "own");
        OWN.close();

        OTHER.reserve("A");
        OTHER.addresses().put("B", OWN.addresses().get("B"));
        startCluster(OTHER, "other");
        startNode(OWN, "own", "A");
    }

    private static void startCluster(LocalNodes<RaftGroups> nodes, String name) throws NodeException {
        startNode(nodes, name, "A");
        startNode(nodes, name, "B");
        Map.of("orders", "store", "visits", "counter")
                .forEach((group, kind) -> await().atMost(LIMIT)
                        .ignoreExceptions()
                        .until(() -> nodes.get("A")
                                        .create(group, kind, Set.of("B"), LIMIT)
                                        .join()
                                != null));
        await().atMost(LIMIT)
                .until(() -> send(nodes, "PUT", "/groups/orders/api/v1/kv/where", name)
                                .statusCode()
                        == 200);
    }

    private static void startNode(LocalNodes<RaftGroups> nodes, String name, String id) throws NodeException {
        NodeConfig config = NodeConfig.builder("shop", id, nodes.addresses())
                .data(directory.resolve(name + id))
                .retryTimeout(Duration.ofSeconds(2))
                .build();
        nodes.put(
                id,
                RaftGroups.builder(config)
                        .kind("counter", group -> new TypedGroupTest.Counter())
                        .stores()
                        .start());
    }

    @AfterAll
    static void stop() {
        OWN.close();
        OTHER.close();
    }

    private static HttpResponse<String> send(LocalNodes<RaftGroups> nodes, String method, String path, String body)
            throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(nodes.addresses().get("A") + path))
                .method(method, BodyPublishers.ofString(body))
                .build();
        return HTTP.send(request, BodyHandlers.ofString());
    }

    @Test
    void a_request_for_a_named_node_is_not_forwarded_to_the_other_cluster() throws Exception {
        String key = "/groups/orders/api/v1/kv/named";

        HttpResponse<String> response =
                send(OWN, "PUT", "/api/v1/forward/" + OWN.addresses().get("B").getAuthority() + key, "1");

        assertThat(response.body()).contains("not-forwarded");
    }

    @Test
    void a_request_for_a_group_is_not_forwarded_to_the_other_cluster() throws Exception {
        HttpResponse<String> response = send(OWN, "GET", "/groups/orders/api/v1/kv/where", "");

        assertThat(response.body()).contains("no-group");
    }

    @Test
    void a_typed_command_is_not_routed_to_the_other_cluster() {
        TypedGroup<Long, Long> visits = OWN.get("A").typed("visits", LONGS, LONGS);

        assertThatThrownBy(() -> visits.submit(1L).join()).hasCauseInstanceOf(RaftException.class);
        assertThat(OTHER.get("B").typed("visits", LONGS, LONGS).read(0L).join()).isZero();
    }

    @Test
    void the_overview_shows_nothing_of_the_other_cluster() throws Exception {
        HttpResponse<String> response = send(OWN, "GET", "/api/v1/overview", "");

        assertThat(RecordJson.read(OverviewResponse.class, JsonTree.object(response.body()))
                        .nodes())
                .filteredOn(OverviewResponse.Node::up)
                .extracting(OverviewResponse.Node::id)
                .containsExactly("A");
    }
}
