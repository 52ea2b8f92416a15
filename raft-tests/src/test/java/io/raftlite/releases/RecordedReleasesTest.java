package io.raftlite.releases;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClient;
import io.raftlite.client.cli.ClientInternals;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.cli.NodeProgramInternals;
import io.raftlite.ports.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The directories, backups and exports of every release must open with all their content. Each node was killed.
 *
 * <p>All of them open in this JVM, side by side, because each mostly waits for its election and its disk.
 */
@Execution(ExecutionMode.CONCURRENT)
class RecordedReleasesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final List<String> GROUPS = List.of("orders", "users");

    private final URI address = URI.create("http://localhost:" + FreePorts.next());

    @TempDir
    Path directory;

    static Stream<Recording> ofSoleVoters() throws IOException {
        return Recording.named("plain", "restored", "founded", "recovered", "planned");
    }

    static Stream<Recording> ofMembers() throws IOException {
        return Recording.named("member");
    }

    static Stream<Recording> thatMustNotServe() throws IOException {
        return Recording.named("held", "left-behind");
    }

    static Stream<Recording> withGroups() throws IOException {
        return Recording.named("fixed", "groups");
    }

    static Stream<Recording> copiesOfTheStore() throws IOException {
        return Recording.named("backup.raft", "export.jsonl");
    }

    static Stream<Recording> ofAProgram() throws IOException {
        return Recording.named("typed", "typed.raft");
    }

    static Stream<Recording> withArrays() throws IOException {
        return Recording.named("arrays");
    }

    @Test
    void no_release_is_missing() throws IOException {
        assertThat(Recording.named("plain").map(Recording::release))
                .containsExactly(
                        "1.0", "1.1", "1.10", "1.2", "1.3", "1.4", "1.5", "1.6", "1.7", "1.8", "1.9", "2.0", "first");
    }

    @ParameterizedTest
    @MethodSource("ofSoleVoters")
    void a_sole_voter_has_all_its_keys(Recording recording) throws Exception {
        assertServes(recording, recording.copyTo(directory));
    }

    @ParameterizedTest
    @MethodSource("ofMembers")
    void one_of_three_members_has_all_its_keys(Recording recording) throws Exception {
        assertServes(recording, recovered("B", recording.copyTo(directory)));
    }

    @ParameterizedTest
    @MethodSource("thatMustNotServe")
    void a_copy_that_a_recovery_has_stopped_stays_so_and_keeps_its_keys(Recording recording) throws Exception {
        Path data = recording.copyTo(directory);
        try (RaftNode node = RaftNode.start(config(recording).data(data).build())) {
            await().atMost(LIMIT).until(() -> get("/api/v1/status").contains(recording.name() + '"'));
            assertThat(node.status().isLeader()).isFalse();
        }

        assertServes(recording, recovered(id(recording), data));
    }

    @ParameterizedTest
    @MethodSource("withGroups")
    void each_group_has_all_its_keys(Recording recording) throws Exception {
        NodeConfig config = config(recording).data(recording.copyTo(directory)).build();
        boolean isFixed = recording.name().equals("fixed");
        try (RaftGroups node = isFixed
                ? RaftGroups.start(config)
                : RaftGroups.builder(config).stores().start()) {
            for (String group : isFixed ? GROUPS : List.<String>of()) {
                node.store(group);
            }

            assertThat(GROUPS.stream().flatMap(group -> keys("/groups/" + group).stream()))
                    .hasSameElementsAs(recording.keys());
            assertThat(node.groups()).containsOnlyKeys(GROUPS);
        }
    }

    @ParameterizedTest
    @MethodSource("copiesOfTheStore")
    void exports_and_backups_have_all_keys(Recording recording) throws Exception {
        String file = recording.copyTo(directory).toString();
        try (RaftNode node = RaftNode.start(config(recording).inMemory().build())) {
            node.ready().get(1, MINUTES);

            runClient(file.endsWith(".raft") ? List.of("restore", file, "--yes") : List.of("import", "--file", file));

            assertThat(keys(""))
                    .usingRecursiveFieldByFieldElementComparatorIgnoringFields("version")
                    .hasSameElementsAs(new Recording(recording.release(), "plain").keys());
        }
    }

    @ParameterizedTest
    @MethodSource("ofAProgram")
    void a_program_has_its_state(Recording recording) throws Exception {
        Path copy = recording.copyTo(directory);
        Notes notes = recording.isSince(6) ? new VersionedNotes() : new Notes();
        NodeConfig.Builder config = config(recording).data(directory.resolve("typed"));
        if (recording.name().endsWith(".raft")) {
            config.restore(copy);
        }

        try (RaftNode node = RaftNode.start(config.build(), notes)) {
            node.ready().get(1, MINUTES);

            assertThat(node.read(notes::state).get(1, MINUTES))
                    .containsExactlyElementsOf(Stream.of("first", "second", "version 2")
                            .limit(recording.isSince(6) ? 3 : 2)
                            .map(Notes.Note::of)
                            .toList());
        }
    }

    @ParameterizedTest
    @MethodSource("withArrays")
    void a_program_with_an_array_has_its_state(Recording recording) throws Exception {
        Tally tally = new Tally();
        NodeConfig config = config(recording).data(recording.copyTo(directory)).build();

        try (RaftNode node = RaftNode.start(config, tally)) {
            node.ready().get(1, MINUTES);

            assertThat(node.read(tally::state).get(1, MINUTES)).containsExactly(1, 0, 2);
        }
    }

    private void assertServes(Recording recording, Path data) throws Exception {
        try (RaftNode node = RaftNode.start(config(recording).data(data).build())) {
            node.ready().get(1, MINUTES);

            // A restore of the first release kept the versions of the backup. Since 1.0, its replay gives them new
            // ones.
            boolean hasNewVersions = recording.equals(new Recording("first", "restored"));
            assertThat(keys(""))
                    .isNotEmpty()
                    .usingRecursiveFieldByFieldElementComparatorIgnoringFields(
                            hasNewVersions ? new String[] {"version"} : new String[0])
                    .hasSameElementsAs(recording.keys());
        }
    }

    private static String id(Recording recording) {
        return List.of("member", "recovered", "planned", "held").contains(recording.name()) ? "B" : "A";
    }

    private NodeConfig.Builder config(Recording recording) {
        String id = id(recording);
        Map<String, URI> members = new HashMap<>();
        if (id.equals("B") || recording.name().equals("left-behind")) {
            Stream.of("A", "B", "C")
                    .forEach(other -> members.put(other, URI.create("http://localhost:" + (members.size() + 1))));
        }
        // The command line names a node without peers by its address.
        String self = List.of("plain", "restored", "founded", "groups").contains(recording.name())
                ? "http://localhost:1"
                : id;
        members.put(self, address);
        return NodeConfig.builder(recording.name().equals("restored") ? "other" : "raft", self, members)
                .heartbeat(Duration.ofMillis(20))
                .electionTimeout(Duration.ofMillis(100));
    }

    private static Path recovered(String survivor, Path data) {
        StringWriter output = new StringWriter();
        int exitCode =
                NodeProgramInternals.run(output, "recover", "--members", survivor, "--data", data.toString(), "--yes");
        assertThat(exitCode).as("%s", output).isZero();
        return data;
    }

    private void runClient(List<String> arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int exitCode = ClientInternals.run(
                arguments, Map.of("RAFT_ENDPOINTS", address.toString(), "RAFT_TIMEOUT", "60s"), output);
        assertThat(exitCode).as(output.toString(StandardCharsets.UTF_8)).isZero();
    }

    private List<Recording.Key> keys(String group) {
        try (RaftClient client = RaftClient.builder()
                .endpoints(List.of(URI.create(address + group)))
                .timeout(LIMIT)
                .build()) {
            return client.scan("", "", 100).join().items().stream()
                    .map(item -> new Recording.Key(
                            group,
                            item.key(),
                            item.version(),
                            base64(item),
                            client.ttl(item.key()).join().isPresent()))
                    .toList();
        }
    }

    private static String base64(KeyPage.Item item) {
        return Base64.getEncoder().encodeToString(item.bytes());
    }

    private String get(String path) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(address.resolve(path)).build(), BodyHandlers.ofString())
                .body();
    }
}
