package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.raftlite.ports.LocalNodes;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ConditionCode;
import io.raftlite.protocol.RecordJson;
import io.raftlite.protocol.StatusResponse;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.Codec;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which stalls take a node with three groups out of a load balancer, and where its reads go. */
class StalledMembersTest {
    private static final List<String> GROUPS = List.of("one", "two", "three");
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final HttpClient http = HttpClient.newHttpClient();

    /** The machines that hang, by node and group, until their future completes. */
    private final Map<String, CompletableFuture<Void>> hanging = new ConcurrentHashMap<>();

    private final class Gated implements StateMachine {

        private final String name;

        Gated(String name) {
            this.name = name;
        }

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            hanging.getOrDefault(name, CompletableFuture.completedFuture(null)).join();
            return command;
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return query;
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.of(new byte[0]);
        }

        @Override
        public void restore(InputStream snapshot) {}
    }

    private void start(UnaryOperator<NodeConfig.Builder> settings) throws Exception {
        nodes.reserve("A", "B", "C");
        for (String id : nodes.addresses().keySet()) {
            RaftGroups node = nodes.put(
                    id,
                    RaftGroups.start(settings.apply(NodeConfig.builder("stalls", id, nodes.addresses()))
                            .inMemory()
                            .build()));
            for (String group : GROUPS) {
                node.group(group, new Gated(id + group));
            }
        }
        for (RaftGroups node : nodes.all()) {
            for (RaftNode group : node.groups().values()) {
                group.ready().get(1, MINUTES);
            }
        }
    }

    @AfterEach
    void stop() {
        hanging.values().forEach(gate -> gate.complete(null));
        nodes.close();
    }

    private void hang(String group, String... ids) {
        for (String id : ids) {
            hanging.put(id + group, new CompletableFuture<>());
        }
        var _ = nodes.get("A").groups().get(group).submit(ByteBuffer.allocate(1));
    }

    private HttpResponse<String> get(String id, String path) throws Exception {
        return http.send(
                HttpRequest.newBuilder(nodes.addresses().get(id).resolve(path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private List<StatusResponse.Condition> stalls(String id, String group) throws Exception {
        String status = get(id, "/groups/" + group + ApiRoute.STATUS.path()).body();
        return RecordJson.read(
                        StatusResponse.class, JsonParser.parseString(status).getAsJsonObject())
                .conditions()
                .stream()
                .filter(condition -> condition.is(ConditionCode.APPLY_STALLED))
                .toList();
    }

    private void awaitReadiness(String id, String path, int status) {
        await().atMost(LIMIT).until(() -> get(id, path).statusCode() == status);
    }

    @Test
    @Tag("long")
    void a_node_is_unready_once_most_of_its_groups_stall_alone_and_ready_again_after_that() throws Exception {
        start(defaults -> defaults);
        hang("one", "C");
        hang("three", "A", "B", "C");
        awaitReadiness("C", "/groups/one/readyz", 503);
        for (String id : nodes.addresses().keySet()) {
            await().atMost(LIMIT).until(() -> !stalls(id, "three").isEmpty());
        }
        awaitReadiness("C", "/readyz", 200);

        hang("two", "C");
        awaitReadiness("C", "/readyz", 503);
        // By now each member has compared itself with the others several times.
        for (String id : nodes.addresses().keySet()) {
            assertThat(stalls(id, "three")).singleElement().matches(stall -> !stall.unready());
        }

        hanging.values().forEach(gate -> gate.complete(null));
        awaitReadiness("C", "/readyz?all", 200);
    }

    /** With this election timeout, the member notices its stall only after the first attempt has timed out. */
    @Test
    @Tag("long")
    void a_typed_read_that_times_out_at_the_local_member_is_retried_at_another() throws Exception {
        start(config -> config.electionTimeout(Duration.ofSeconds(6)).retryTimeout(Duration.ofSeconds(15)));
        String follower = nodes.get("A").groups().get("one").status().isLeader() ? "B" : "A";
        TypedGroup<Long, Long> group = nodes.get(follower).typed("one", Codec.of(Long.class), Codec.of(Long.class));
        hanging.put(follower + "one", new CompletableFuture<>());
        group.submit(1L).get(1, MINUTES);

        assertThat(group.read(2L)).succeedsWithin(LIMIT).isEqualTo(2L);
    }
}
