package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Applied;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The kinds, listeners and pages that a program gives to a node of groups, and what the node does if they fail. */
@Tag("long")
class GroupKindsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @TempDir
    Path data;

    private URI url;
    private RaftGroups node;

    @BeforeEach
    void chooseAddress() throws Exception {
        url = URI.create("http://localhost:" + FreePorts.next());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private NodeConfig.Builder config() {
        return NodeConfig.builder("shop", "A", Map.of("A", url)).data(data);
    }

    private RaftGroups.Builder sums() {
        return RaftGroups.builder(config().build()).kind("sum", name -> new Sum());
    }

    private void create(String name) throws Exception {
        assertThat(node.create(name, "sum", Set.of(), WAIT).get(2, MINUTES)).isTrue();
    }

    private void remove(String name) throws Exception {
        assertThat(node.deleteGroup(name, WAIT).get(2, MINUTES)).isTrue();
        assertThat(data.resolve("groups").resolve(name)).doesNotExist();
    }

    private Applied add(String name, long number) throws Exception {
        return node.find(name).orElseThrow().submit(Sum.number(number)).get(1, MINUTES);
    }

    private String get(String path) throws Exception {
        try (InputStream body = url.resolve(path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void pages_of_the_application_stand_beside_the_routes_of_the_node_and_its_groups() throws Exception {
        node = sums().web((groups, api) -> exchange -> {
                    if (exchange.getRequestPath().equals("/shop")) {
                        exchange.getResponseSender()
                                .send("open: " + groups.groups().keySet());
                    } else {
                        api.handleRequest(exchange);
                    }
                })
                .start();
        create("orders");

        assertThat(get("/shop")).isEqualTo("open: [orders]");
        assertThat(get("/api/v1/groups")).contains("\"orders\"");
        assertThat(get("/groups/orders/api/v1/cluster")).contains("shop/orders");
    }

    @Test
    void the_listener_hears_of_each_start_and_its_exception_stops_no_group() throws Exception {
        List<String> started = new CopyOnWriteArrayList<>();
        RaftGroups.Builder builder = sums().onStart((name, group) -> {
            started.add(name);
            throw new IllegalStateException("a fault of the program");
        });
        node = builder.start();
        create("orders");
        add("orders", 1);

        node.close();
        node = builder.start();

        assertThat(started).containsExactly("orders", "orders");
        assertThat(add("orders", 10).result().getLong(0)).isEqualTo(11);
    }

    @Test
    void an_unknown_kind_is_refused_with_the_known_ones() throws Exception {
        node = sums().start();
        create("orders");

        assertThatThrownBy(() -> node.create("other", "product", Set.of(), WAIT).get())
                .hasMessageContaining("no state machine of the kind product, only [sum]");
    }

    @Test
    void a_group_whose_factory_throws_holds_up_no_other_and_starts_when_the_factory_works() throws Exception {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        node = RaftGroups.builder(config().build())
                .kind("sum", name -> {
                    if (name.startsWith("bad") && isBroken.get()) {
                        throw new IllegalStateException("no licence");
                    }
                    return new Sum();
                })
                .start();
        // A create that does not wait needs a catalog that has its leader already.
        create("first");

        assertThat(node.create("bad1", "sum", Set.of(), Duration.ZERO).get()).isFalse();
        assertThat(node.create("bad2", "sum", Set.of(), Duration.ZERO).get()).isFalse();
        create("orders");
        remove("bad1");
        isBroken.set(false);

        await().atMost(WAIT).untilAsserted(() -> assertThat(node.groups()).containsOnlyKeys("first", "bad2", "orders"));
    }

    @Test
    void damaged_groups_leave_the_others_running_after_a_restart_and_can_be_deleted() throws Exception {
        node = sums().start();
        for (String name : List.of("no-file", "no-identity", "orders")) {
            create(name);
            add(name, 1);
        }
        node.close();
        Files.writeString(data.resolve("groups/no-file/group"), "?");
        Files.writeString(data.resolve("groups/no-identity/identity"), "?");

        node = sums().start();

        assertThat(add("orders", 10).result().getLong(0)).isEqualTo(11);
        assertThat(node.groups()).containsOnlyKeys("orders");
        remove("no-file");
        remove("no-identity");
    }

    @Test
    void a_program_without_the_kind_of_a_group_keeps_its_data() throws Exception {
        node = sums().start();
        create("orders");
        add("orders", 1);
        node.close();

        node = RaftGroups.builder(config().build())
                .kind("other", name -> new Sum())
                .start();
        assertThat(node.groups()).isEmpty();
        node.close();

        node = sums().start();
        assertThat(add("orders", 10).result().getLong(0)).isEqualTo(11);
    }

    @Test
    void the_log_of_a_new_group_begins_at_the_first_index() throws Exception {
        node = RaftGroups.builder(config().firstIndex(5_000).build())
                .kind("sum", name -> new Sum())
                .start();

        create("orders");

        assertThat(add("orders", 1).index()).isGreaterThan(5_000);
    }
}
