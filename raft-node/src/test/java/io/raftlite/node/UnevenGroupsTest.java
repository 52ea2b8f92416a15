package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.ports.LocalNodes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node B does not run the first group of node A, as after a halt of that group, or while a release adds it node by node. */
class UnevenGroupsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        nodes.close();
    }

    private RaftGroups start(String id) throws NodeException {
        return nodes.put(
                id,
                RaftGroups.start(NodeConfig.builder("shop", id, nodes.addresses())
                        .data(directory.resolve(id))
                        .build()));
    }

    @Test
    void a_member_that_lacks_one_group_still_gets_the_requests_for_its_others() throws Exception {
        nodes.reserve("A", "B");
        start("A").store("users");
        start("B").store("users");
        await().atMost(LIMIT).until(() -> get("/groups/users/api/v1/kv/x").statusCode() == 404);
        nodes.close();
        start("B").group("visits", Set.of("B"), new TypedGroupTest.Counter());
        start("A").store("users");

        String atB = "/api/v1/forward/" + nodes.addresses().get("B").getAuthority();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(
                                get(atB + "/groups/visits/api/v1/status").body())
                        .contains("\"commitIndex\""));
    }

    private HttpResponse<String> get(String path) throws Exception {
        URI url = URI.create(nodes.addresses().get("A") + path);
        return HTTP.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString());
    }
}
