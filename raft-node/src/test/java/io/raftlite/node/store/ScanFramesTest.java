package io.raftlite.node.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClient;
import io.raftlite.client.ScanOption;
import io.raftlite.node.RaftNode;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.cli.Flags;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.node.store.FrameConnection.Response;
import io.raftlite.node.store.FrameConnection.Wire;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.CommandFrames.Kind;
import io.raftlite.protocol.Page;
import io.raftlite.protocol.Scan;
import io.raftlite.protocol.Scan.Option;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scans as frames of a batch. The folder {@code big/} has large values, and {@code many/} has many folders. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ScanFramesTest {
    private static final int FOLDERS = 1_500;
    private static final byte[] SMALL = frame("app/", Set.of());

    private final String adminToken = TokenLine.newToken();
    private final String appToken = TokenLine.newToken();
    private OneNode node;
    private RaftClient admin;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        Path tokens = Files.write(
                directory.resolve("tokens"),
                List.of(
                        line(new AccessRights("admin", TokenRole.ADMIN, ""), adminToken),
                        line(new AccessRights("app", TokenRole.READ, "app/"), appToken)));
        node = OneNode.start(Flags.config(
                "id", "A", "port", String.valueOf(FreePorts.next()), "in-memory", "true", "tokens", tokens.toString()));
        admin = RaftClient.builder()
                .endpoints(List.of(node.node().config().advertise()))
                .token(adminToken)
                .timeout(Duration.ofMinutes(1))
                .build();
        Stream.of(
                        Stream.of(admin.set("app/a", "1")),
                        IntStream.range(0, 5).mapToObj(i -> admin.set("big/" + i, "x".repeat(10_000))),
                        IntStream.range(0, FOLDERS).mapToObj(i -> admin.set("many/" + i + "/k", "")))
                .flatMap(writes -> writes)
                .toList()
                .forEach(CompletableFuture::join);
    }

    @AfterAll
    void stop() throws Exception {
        admin.close();
        node.close();
    }

    private static String line(AccessRights rights, String token) {
        return TokenLine.of(rights, token, Optional.empty()).text();
    }

    private static byte[] frame(String prefix, Set<Option> options) {
        return CommandFrames.command(Kind.SCAN, new Scan(prefix, "", 10, options).encoded());
    }

    private Response send(Wire wire, String token, byte[]... frames) throws IOException {
        try (FrameConnection connection = new FrameConnection(node.node(), wire, token)) {
            return connection.send("/api/v1/submit-batch", frames).receive();
        }
    }

    private static Page page(Response response, int position) {
        return Page.decode(((CommandFrames.Done) response.results().get(position)).bytes());
    }

    @ParameterizedTest
    @EnumSource
    void a_scan_shares_a_batch_with_reads_and_writes(Wire wire) throws IOException {
        Response response = send(
                wire,
                adminToken,
                CommandFrames.command(UTF_8.encode("SET other=1")),
                SMALL,
                CommandFrames.command(Kind.KEY, UTF_8.encode("other")));

        assertThat(response.codes()).containsExactly("done", "done", "done");
        assertThat(page(response, 1).items()).extracting(Page.Item::key).containsExactly("app/a");
    }

    @ParameterizedTest
    @EnumSource
    void a_long_scan_gets_its_page_only_in_a_batch_of_its_own(Wire wire) throws IOException {
        byte[] large = frame("big/", Set.of());
        byte[] folders = frame("many/", Set.of(Option.COUNT, Option.CHILDREN));
        byte[] leased = frame("many/", Set.of(Option.LEASED));

        Response together = send(wire, adminToken, large, folders, leased);

        assertThat(IntStream.range(0, 3).mapToObj(i -> page(together, i))).containsOnly(Page.TOO_LONG);
        assertThat(page(send(wire, adminToken, large), 0).items()).hasSize(5);
        assertThat(page(send(wire, adminToken, folders), 0).count()).isEqualTo(FOLDERS);
        assertThat(page(send(wire, adminToken, leased), 0)).isEqualTo(new Page(List.of(), false, 0));
    }

    @ParameterizedTest
    @EnumSource
    void a_scan_that_is_forbidden_or_damaged_fails_alone(Wire wire) throws IOException {
        byte[] endless = CommandFrames.command(Kind.SCAN, new Scan("app/", "", 1_001, Set.of()).encoded());
        byte[] cut = CommandFrames.command(Kind.SCAN, ByteBuffer.allocate(3));

        assertThat(send(wire, appToken, frame("big/", Set.of()), frame("", Set.of()), endless, cut, SMALL)
                        .codes())
                .containsExactly("forbidden", "forbidden", "malformed", "malformed", "done");
        assertThat(send(wire, appToken, frame("big/", Set.of())).status()).isNotEqualTo(200);
    }

    @Test
    void the_client_gets_whole_pages_for_long_scans_that_are_in_flight_together() {
        List<CompletableFuture<KeyPage>> pages =
                Stream.generate(() -> admin.scan("big/", "", 10)).limit(50).toList();
        List<CompletableFuture<Long>> counts = Stream.generate(() -> admin.count("many/", ScanOption.CHILDREN))
                .limit(50)
                .toList();

        assertThat(pages).allSatisfy(page -> assertThat(page.join().items()).hasSize(5));
        assertThat(counts).extracting(CompletableFuture::join).containsOnly((long) FOLDERS);
    }

    @Test
    void a_long_scan_that_waits_at_the_node_delays_no_other_call_of_its_client() {
        CompletableFuture<Void> busy = new CompletableFuture<>();
        for (int i = 0; i < ListingQueue.MAX_RUNNING; i++) {
            var _ = node.machine().budgets().listings().run("other", Runnable::run, () -> busy);
        }
        try {
            CompletableFuture<KeyPage> waiting = admin.scan("big/", "", 10);

            for (int i = 0; i < 10; i++) {
                assertThat(admin.set("other", "2")).succeedsWithin(Duration.ofSeconds(20));
                assertThat(admin.count("app/")).succeedsWithin(Duration.ofSeconds(20));
            }

            assertThat(waiting).isNotDone();
            busy.complete(null);
            assertThat(waiting.join().items()).hasSize(5);
        } finally {
            busy.complete(null);
        }
    }

    @Test
    void a_full_page_of_small_items_is_short() throws IOException {
        byte[] full = CommandFrames.command(Kind.SCAN, new Scan("many/", "", 1_000, Set.of()).encoded());

        Page page = page(send(Wire.HTTP, adminToken, full, SMALL), 0);

        assertThat(page.items()).hasSize(1_000);
        assertThat(page.more()).isTrue();
    }

    @Test
    void a_scan_for_keys_has_no_values_and_no_folders() {
        KeyPage page = admin.scan("app", "", 10, ScanOption.KEYS).join();

        assertThat(page.items()).extracting(KeyPage.Item::key).containsExactly("app/a");
        assertThat(page.items()).extracting(KeyPage.Item::value).containsExactly("");
    }

    @Test
    void a_missing_key_does_not_have_the_ttl_of_a_longer_one() {
        admin.transaction().set("brief/ab", "1", Duration.ofHours(1)).submit().join();

        assertThat(admin.ttl("brief/ab").join()).isPresent();
        assertThat(admin.ttl("brief/a").join()).isEmpty();
    }

    @Test
    void a_scan_that_is_alone_waits_for_its_index() throws IOException {
        long index = admin.set("late/k", "").join().index() + 20;
        try (FrameConnection connection = new FrameConnection(node.node(), Wire.STREAM, adminToken)) {
            connection.send("/api/v1/submit-batch", CommandFrames.withMinIndex(frame("late/", Set.of()), index));
            for (int i = 0; i < 20; i++) {
                admin.set("late/k", "v" + i).join();
            }

            assertThat(connection.receive().done().index()).isGreaterThanOrEqualTo(index);
        }
    }

    @Test
    void a_batch_of_stale_scans_needs_no_leader() throws Exception {
        String port = String.valueOf(FreePorts.next());
        String absent = "http://127.0.0.1:" + OneNode.closedPort();
        try (RaftNode alone = OneNode.startNode(
                        Flags.config("id", "A", "port", port, "peers", absent, "in-memory", "true"),
                        Machines.named("A"));
                FrameConnection connection = new FrameConnection(alone, Wire.HTTP, "")) {
            connection.send("/api/v1/submit-batch?consistency=stale&forward=false", SMALL, SMALL);

            assertThat(connection.receive().codes()).containsExactly("done", "done");
        }
    }
}
