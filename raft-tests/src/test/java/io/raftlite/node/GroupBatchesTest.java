package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import io.raftlite.endtoend.FreePorts;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.http.Rights;
import io.raftlite.node.http.Role;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One request with the batches of several groups. */
class GroupBatchesTest {
    private static final String STORE = "/api/v1/submit-batch";

    private record Part(int number, int status, String body) {}

    /** Applies nothing until it is released. */
    private static final class Blocked implements StateMachine {
        private final CompletableFuture<Void> released = new CompletableFuture<>();

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            released.join();
            return command;
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return query;
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream snapshot) {}
    }

    @TempDir
    Path directory;

    private final URI url = URI.create("http://localhost:" + FreePorts.find(1).get(0));
    private final Blocked blocked = new Blocked();
    private RaftGroups node;

    private NodeConfig.Builder config() {
        return NodeConfig.builder("shop", "A", Map.of("A", url)).inMemory();
    }

    private void start(NodeConfig.Builder config, String... stores) throws Exception {
        node = RaftGroups.start(config.build());
        for (String store : stores) {
            node.store(store);
        }
        node.groups().values().forEach(group -> group.ready().join());
    }

    @AfterEach
    void close() {
        blocked.released.complete(null);
        node.close();
    }

    private static byte[] part(String target, String life, List<String> commands) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeUTF(target);
        out.writeUTF(life);
        for (String command : commands) {
            out.writeInt(1 + command.length());
            out.writeByte(0);
            out.writeBytes(command);
        }
        return ByteBuffer.allocate(4 + bytes.size())
                .putInt(bytes.size())
                .put(bytes.toByteArray())
                .array();
    }

    private static byte[] part(String target, String command) throws IOException {
        return part(target, "", List.of(command));
    }

    private HttpResponse<InputStream> post(String token, byte[]... parts) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(url.resolve("/api/v1/batches"))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofByteArrays(List.of(parts)));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
    }

    private static Part read(InputStream body) throws IOException {
        DataInputStream in = new DataInputStream(body);
        in = new DataInputStream(new ByteArrayInputStream(in.readNBytes(in.readInt())));
        int number = in.readShort();
        int status = in.readShort();
        for (int texts = 0; texts < 3; texts++) {
            in.readUTF();
        }
        return new Part(number, status, new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
    }

    @Test
    void a_group_that_blocks_delays_no_other_in_the_same_request() throws Exception {
        start(config(), "orders");
        node.group("slow", blocked).ready().join();

        InputStream body = post(
                        "",
                        part("/groups/slow/api/v1/machine/submit", "late"),
                        part("/groups/orders" + STORE, "INCR n"))
                .body();

        Part first = read(body);
        assertThat(first.number()).isEqualTo(1);
        assertThat(first.body()).endsWith("1");
        blocked.released.complete(null);
        assertThat(read(body).body()).endsWith("late");
        assertThat(body.read()).isEqualTo(-1);
    }

    @Test
    void each_part_passes_the_checks_of_its_group() throws Exception {
        String token = TokenLine.newToken();
        Rights rights = new Rights("ci", List.of(new Rights.Rule(Role.WRITE, "orders", "app/")));
        Path tokens = Files.writeString(
                directory.resolve("tokens"),
                TokenLine.of(rights, token, Optional.empty()).text() + "\n");
        start(config().tokens(tokens), "accounts", "orders");
        byte[][] parts = {
            part("/groups/orders" + STORE, "SET app/x=1"),
            part("/groups/orders" + STORE, "SET other=1"),
            part("/groups/accounts" + STORE, "SET app/x=1"),
            part("/groups/missing" + STORE, "SET app/x=1"),
            part("/groups/orders" + STORE, "00000000", List.of("SET app/x=1")),
            part("/groups/orders" + STORE + "?ttl=1s", "SET app/x=1"),
            part("/groups/orders/api/v1/machine/submit", "SET other=1")
        };

        InputStream body = post(token, parts).body();

        Map<Integer, Part> responses = new TreeMap<>();
        for (int i = 0; i < parts.length; i++) {
            Part response = read(body);
            responses.put(response.number(), response);
        }
        assertThat(responses.values()).extracting(Part::status).containsExactly(200, 200, 403, 503, 410, 400, 404);
        assertThat(responses.get(0).body()).endsWith("OK");
        assertThat(responses.get(1).body()).contains("forbidden");
        assertThat(post("", parts).statusCode()).isEqualTo(401);
        assertThat(post(TokenLine.newToken(), parts).statusCode()).isEqualTo(401);
    }

    @Test
    void a_request_with_one_bad_part_is_refused_before_any_is_executed() throws Exception {
        start(config(), "orders");
        byte[] good = part("/groups/orders" + STORE, "SET x=1");

        for (byte[] bad : List.of(
                part("/groups/orders/api/v1/members", "{}"),
                part("/groups/orders" + STORE, "", Collections.nCopies(1_024, "GET x")),
                new byte[] {0, 0, 0, 2, 0, 9})) {
            assertThat(post("", good, bad).statusCode()).isEqualTo(400);
        }

        try (RaftClient client = RaftClient.connect(List.of(url.resolve("/groups/orders")))) {
            assertThat(client.get("x").join()).isEmpty();
        }
    }

    @Test
    void the_client_applies_each_command_once_in_its_own_group_although_a_callback_blocks() throws Exception {
        String[] names = {"a", "b", "c", "d", "e", "f", "g", "h"};
        start(config(), names);
        try (RaftClient client = RaftClient.connect(List.of(url))) {
            List<RaftClient> groups = new ArrayList<>();
            List<CompletableFuture<?>> results = new ArrayList<>();
            for (String name : names) {
                groups.add(client.group(name));
            }
            Thread test = Thread.currentThread();
            for (int round = 0; round < 300; round++) {
                for (int group = 0; group < names.length; group++) {
                    CompletableFuture<?> result = groups.get(group).submit("INCR n " + (group + 1));
                    if (round == 100 && group == 0) {
                        var unused = result.thenRun(() -> blockUnless(test));
                    } else {
                        results.add(result);
                    }
                }
            }
            results.forEach(CompletableFuture::join);

            for (int group = 0; group < names.length; group++) {
                assertThat(groups.get(group).get("n").join()).contains(String.valueOf(300 * (group + 1)));
            }
            blocked.released.complete(null);
        }
    }

    private void blockUnless(Thread test) {
        if (!Thread.currentThread().equals(test)) {
            blocked.released.join();
        }
    }
}
