package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ports.FreePorts;
import io.raftlite.sim.Registers;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The start of a group, and the requests that reach the port instead of a group. */
class GroupStartTest {
    @TempDir
    Path directory;

    private final HttpClient client = HttpClient.newHttpClient();
    private final URI address = URI.create("http://localhost:" + FreePorts.next());
    private RaftGroups node;

    @BeforeEach
    void start() throws Exception {
        node = RaftGroups.start(NodeConfig.builder("shop", "A", Map.of("A", address))
                .data(directory)
                .build());
    }

    @AfterEach
    void close() {
        node.close();
    }

    private HttpResponse<String> send(String method, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }

    @Test
    void a_request_for_a_key_is_never_redirected_to_another_key() throws Exception {
        node.store("orders");

        // No handler has this spelling of the name, so the request takes the way of one that arrives too early.
        HttpResponse<String> response = send("DELETE", "/groups/%6Frders/api/v1/kv/k");

        assertThat(response.headers().firstValue("Location")).isEmpty();
        assertThat(response.body()).contains("not started the group %6Frders", "not-applied");
    }

    @Test
    void the_redirect_to_the_page_of_a_group_keeps_the_query() throws Exception {
        node.store("orders");

        assertThat(send("GET", "/groups/orders?a=b%20c").headers().firstValue("Location"))
                .contains("/groups/orders/?a=b%20c");
    }

    @Test
    void a_group_with_an_unknown_member_is_refused_before_it_has_data() throws Exception {
        assertThatThrownBy(() -> node.group("sums", Set.of("A", "D"), new Registers()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("sums", "[D]", "[A]");

        assertThat(node.groups()).isEmpty();
        assertThat(directory).isDirectoryNotContaining("glob:**sums*");
    }

    @Test
    void a_joining_node_may_name_members_that_only_the_cluster_knows(@TempDir Path other) throws Exception {
        node.group("sums", new Registers()).ready().join();
        URI own = URI.create("http://localhost:" + FreePorts.next());

        try (RaftGroups joining = RaftGroups.start(
                NodeConfig.joining("D", own, address).data(other).build())) {
            joining.group("sums", Set.of("A", "D"), new Registers());

            assertThat(joining.groups()).containsKey("sums");
        }
    }
}
