package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.RaftClient;
import io.raftlite.http.ByteBudget;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.undertow.server.handlers.PathHandler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import javax.net.SocketFactory;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The batches of all groups of a node on one connection. */
class BatchConnectionTest {
    private static final String STORE = "/api/v1/submit-batch";
    private static final String ORDERS = "/groups/orders" + STORE;

    private record Response(int number, int status, String body) {}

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
            return Snapshot.of(new byte[0]);
        }

        @Override
        public void restore(InputStream snapshot) {}
    }

    @TempDir
    Path directory;

    private SocketFactory sockets = SocketFactory.getDefault();
    private URI url = URI.create("http://localhost:" + FreePorts.next());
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
        if (node != null) {
            node.close();
        }
    }

    /** The client's end of a stream. */
    private final class Stream implements AutoCloseable {
        private final Socket socket = sockets.createSocket(url.getHost(), url.getPort());
        private final DataInputStream in = new DataInputStream(socket.getInputStream());
        private final String statusLine;

        Stream(String... headers) throws IOException {
            socket.setSoTimeout(60_000);
            socket.setTcpNoDelay(true);
            write(
                    ("GET /api/v1/batches HTTP/1.1\r\nHost: localhost\r\nConnection: upgrade\r\nUpgrade: raft-lite-batches\r\n"
                                    + String.join("", headers) + "\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            StringBuilder head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0) {
                head.append((char) in.readByte());
            }
            statusLine = head.substring(0, head.indexOf("\r\n"));
        }

        void write(byte[] bytes) throws IOException {
            socket.getOutputStream().write(bytes);
        }

        Response read() throws IOException {
            DataInputStream frame = new DataInputStream(new ByteArrayInputStream(in.readNBytes(in.readInt())));
            int number = frame.readInt();
            int status = frame.readShort();
            for (int texts = 0; texts < 3; texts++) {
                frame.readUTF();
            }
            return new Response(number, status, new String(frame.readAllBytes(), StandardCharsets.ISO_8859_1));
        }

        Response ask(String target, String command) throws IOException {
            write(frame(7, target, "", command));
            return read();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static byte[] frame(int number, String target, String life, String command) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(0);
        out.writeInt(number);
        out.writeUTF(target);
        out.writeUTF(life);
        out.writeInt(1 + command.length());
        out.writeByte(0);
        out.writeBytes(command);
        return ByteBuffer.wrap(bytes.toByteArray()).putInt(bytes.size() - 4).array();
    }

    private static String bearer(String token) {
        return "Authorization: Bearer " + token + "\r\n";
    }

    private Path tokens(String token) throws IOException {
        AccessRights rights = new AccessRights("ci", List.of(new AccessRights.Rule(TokenRole.WRITE, "orders", "app/")));
        return Files.writeString(
                directory.resolve("tokens"),
                TokenLine.of(rights, token, Optional.empty()).text() + "\n");
    }

    @Test
    void batches_are_declined_while_the_memory_for_responses_is_used_up() throws Exception {
        start(config(), "orders");
        ByteBudget.Share unread = node.groups()
                .get("orders")
                .group()
                .engine()
                .budgets()
                .clients()
                .responses()
                .open();
        try (Stream stream = new Stream()) {
            unread.charge(Long.MAX_VALUE / 2);
            assertThat(stream.ask(ORDERS, "INCR n").status()).isEqualTo(421);

            unread.close();

            assertThat(stream.ask(ORDERS, "INCR n").body()).endsWith("1");
        }
    }

    @Test
    void a_group_that_blocks_delays_no_other_on_the_same_stream() throws Exception {
        start(config(), "orders");
        node.group("slow", blocked).ready().join();

        try (Stream stream = new Stream()) {
            stream.write(frame(1, "/groups/slow/api/v1/machine/submit", "", "late"));
            assertThat(stream.ask(ORDERS, "INCR n").body()).endsWith("1");
            blocked.released.complete(null);

            assertThat(stream.read()).satisfies(late -> {
                assertThat(late.number()).isEqualTo(1);
                assertThat(late.body()).endsWith("late");
            });
        }
    }

    @Test
    void a_frame_may_arrive_in_parts_and_be_larger_than_one_read() throws Exception {
        start(config(), "orders");
        String value = "v".repeat(200_000);

        try (Stream stream = new Stream()) {
            for (byte one : frame(1, ORDERS, "", "INCR n")) {
                stream.write(new byte[] {one});
            }
            assertThat(stream.read().body()).endsWith("1");
            assertThat(stream.ask(ORDERS, "SET x=" + value).body()).endsWith("OK");
            assertThat(stream.ask(ORDERS, "GET x").body()).endsWith(value);
        }
    }

    private NodeConfig.Builder encrypted() throws IOException {
        HeldCertificate authority =
                new HeldCertificate.Builder().certificateAuthority(0).build();
        HeldCertificate own = new HeldCertificate.Builder()
                .signedBy(authority)
                .addSubjectAlternativeName("localhost")
                .build();
        sockets = new HandshakeCertificates.Builder()
                .addTrustedCertificate(authority.certificate())
                .build()
                .sslSocketFactory();
        url = URI.create("https://" + url.getAuthority());
        return config().tls(new TlsConfig(
                Files.writeString(directory.resolve("A.pem"), own.certificatePem()),
                Files.writeString(directory.resolve("A.key"), own.privateKeyPkcs8Pem()),
                Files.writeString(directory.resolve("ca.pem"), authority.certificatePem()),
                Optional.empty(),
                false,
                false,
                List.of()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void a_client_that_reads_late_gets_every_response(boolean hasTls) throws Exception {
        start(hasTls ? encrypted() : config(), "orders");
        String value = "v".repeat(200_000);

        try (Stream stream = new Stream()) {
            stream.ask(ORDERS, "SET x=" + value);
            for (int i = 0; i < 100; i++) {
                stream.write(frame(i, ORDERS, "", "GET x"));
            }
            Set<Integer> numbers = new TreeSet<>();
            for (int i = 0; i < 100; i++) {
                numbers.add(stream.read().number());
            }

            assertThat(numbers).hasSize(100);
            assertThat(stream.ask(ORDERS, "INCR n").body()).endsWith("1");
        }
    }

    @Test
    void a_batch_that_a_request_could_not_send_is_declined() throws Exception {
        String token = TokenLine.newToken();
        start(config().tokens(tokens(token)), "accounts", "orders");

        try (Stream stream = new Stream(bearer(token))) {
            assertThat(stream.ask(ORDERS, "SET app/x=1").body()).endsWith("OK");
            assertThat(stream.ask(ORDERS, "SET other=1").body()).contains("forbidden");
            for (String target : List.of(
                    "/groups/accounts" + STORE,
                    "/groups/missing" + STORE,
                    ORDERS + "?ttl=1s",
                    "/groups/orders/api/v1/machine/submit",
                    "/groups/orders/api/v1/sessions")) {
                assertThat(stream.ask(target, "INCR app/x").status()).as(target).isEqualTo(421);
            }
            stream.write(frame(1, ORDERS, "00000000", "INCR app/x"));
            assertThat(stream.read().status()).isEqualTo(421);
            assertThat(stream.ask(ORDERS, "GET app/x").body()).endsWith("1");
        }
    }

    @Test
    void a_stream_needs_a_valid_token_for_as_long_as_it_is_open() throws Exception {
        String token = TokenLine.newToken();
        start(config().tokens(tokens(token)), "orders");

        try (Stream without = new Stream();
                Stream ofPage = new Stream(bearer(token), "Origin: http://example.com\r\n");
                Stream stream = new Stream(bearer(token))) {
            assertThat(without.statusLine).contains("401");
            assertThat(ofPage.statusLine).contains("403");
            assertThat(stream.ask(ORDERS, "SET app/x=1").status()).isEqualTo(200);
            tokens(TokenLine.newToken());

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> stream.ask(ORDERS, "SET app/x=1").status() == 421);
        }
    }

    @Test
    void a_group_that_is_started_again_is_found_again() throws Exception {
        start(config(), "orders");

        try (Stream stream = new Stream()) {
            stream.ask(ORDERS, "INCR n");
            node.groups().get("orders").close();
            node.store("orders").ready().join();

            assertThat(stream.ask(ORDERS, "INCR n").status()).isEqualTo(421);
            assertThat(stream.ask(ORDERS, "INCR n").status()).isEqualTo(200);
        }
    }

    @Test
    void a_frame_with_a_wrong_length_ends_the_stream() throws Exception {
        start(config(), "orders");

        for (int length : new int[] {-1, 0, 4, (256 << 10) + 1}) {
            try (Stream stream = new Stream()) {
                stream.write(ByteBuffer.allocate(8).putInt(length).array());

                assertThat(stream.in.read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void a_node_with_a_handler_of_its_application_opens_no_stream() throws Exception {
        try (RaftNode plain = RaftNode.start(config().build(), blocked, (own, api) -> new PathHandler(api));
                Stream stream = new Stream()) {
            assertThat(plain.status().self().value()).isEqualTo("A");
            assertThat(stream.statusLine).contains("404");
        }
    }

    @Test
    void the_client_sends_commands_that_are_too_large_for_a_stream_as_requests() throws Exception {
        start(config(), "orders");
        String value = "v".repeat(300_000);

        try (RaftClient client = RaftClient.connect(List.of(url.resolve("/groups/orders")))) {
            for (int i = 1; i <= 100; i++) {
                assertThat(client.submit("INCR n").join().result()).isEqualTo(String.valueOf(i));
            }
            client.submit("SET x=" + value).join();

            assertThat(client.get("x").join()).contains(value);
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
                        var _ = result.thenRun(() -> blockUnless(test));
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
