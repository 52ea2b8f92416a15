package io.raftlite.endtoend;

import static io.raftlite.endtoend.DeployFilesTest.require;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Calls every operation of {@code openapi.json} with generated clients, as {@code operations.json} lists them. The store was started
 * from a backup, so its indexes and terms exceed 32 bits.
 */
@ExtendWith(SkipReason.class)
class EveryOperationTest {
    private static final Path DOCUMENT = Jars.root().resolve(ClientSources.DOCUMENT);

    @TempDir
    Path directory;

    @Test
    void the_walk_has_every_operation_whose_response_ends() throws IOException {
        Stream<String> documented = read(DOCUMENT).getAsJsonObject().getAsJsonObject("paths").asMap().values().stream()
                .flatMap(path -> path.getAsJsonObject().asMap().values().stream())
                .filter(JsonElement::isJsonObject)
                .map(operation -> operation.getAsJsonObject().get("operationId").getAsString());

        assertThat(steps(Jars.root().resolve(ClientSources.SAMPLES))
                        .map(step -> step.get("call").getAsString()))
                .containsAll(documented
                        .filter(name -> !List.of("events", "subscribe", "changeSubscription")
                                .contains(name))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("clients")
    void a_generated_python_client_reads_every_response(ClientSources sources) throws Exception {
        require("openapi-python-client", "install it: pip install openapi-python-client");
        prepare(sources, "operations.py");

        run("openapi-python-client generate --path openapi.json --meta none --output-path raft_lite");

        assertThat(walk("python3 operations.py"))
                .containsExactlyElementsOf(statuses().toList());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("clients")
    void a_generated_go_client_reads_every_response(ClientSources sources) throws Exception {
        require("openapi-generator-cli", "install it: pip install openapi-generator-cli");
        require("go", "install Go 1.23 or later");
        prepare(sources, "operations.go");
        Files.writeString(directory.resolve("go.mod"), "module example.com/raft\n\ngo 1.23\n");

        run("openapi-generator-cli generate -i openapi.json -g go -o lite -p withGoMod=false"
                + " --global-property apis,models,supportingFiles,apiTests=false");
        run("go build -o operations operations.go");

        assertThat(walk(directory.resolve("operations").toString()))
                .containsExactlyElementsOf(statuses().toList());
    }

    private static JsonElement read(Path file) throws IOException {
        return JsonParser.parseString(Files.readString(file));
    }

    private static Stream<JsonObject> steps(Path folder) throws IOException {
        return read(folder.resolve("operations.json")).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject);
    }

    private Stream<String> statuses() throws IOException {
        return steps(directory)
                .map(step -> step.get("call").getAsString() + " "
                        + (step.has("status") ? step.get("status").getAsInt() : 200));
    }

    private void prepare(ClientSources sources, String program) throws IOException, InterruptedException {
        sources.copyDocument(directory);
        sources.copySample("operations.json", directory);
        sources.copySample(program, directory);
        Files.writeString(directory.resolve("command"), "8 bytes!");
    }

    private String run(String line) throws InterruptedException {
        return OtherClientsTest.run(directory, List.of(line.split(" ", -1)));
    }

    /** Runs a program against a restored store, nodes with groups, and a node with another state machine; returns its lines. */
    private List<String> walk(String program) throws Exception {
        Path backup = directory.resolve("backup");
        try (RealCluster first = cluster("first", 1)) {
            first.startSettled();
            first.submit("A", "SET saved=1");
            first.download("A", "/api/v1/backup", backup);
        }
        URI machine = URI.create("http://127.0.0.1:" + FreePorts.next());
        NodeConfig config = NodeConfig.builder("counter", "A", Map.of("A", machine))
                .listen(machine.getHost(), machine.getPort())
                .inMemory()
                .build();
        try (RealCluster store = cluster("store", 2, "--restore", backup.toString());
                RealCluster groups = cluster("groups", 2, "--groups");
                RaftNode counter = RaftNode.start(config, new Counter())) {
            store.startSettled();
            groups.startSettled();
            counter.ready().join();
            assertThat(store.status("A").orElseThrow().get("commitIndex").getAsLong())
                    .isGreaterThan(Integer.MAX_VALUE);
            Map<String, String> urls = Map.of(
                    "store", store.url("A"),
                    "groups", groups.url("A"),
                    "machine", machine.toString(),
                    "unused", "http://127.0.0.1:" + FreePorts.next());
            Files.writeString(directory.resolve("urls.json"), new Gson().toJson(urls));
            return run(program).lines().toList();
        }
    }

    private RealCluster cluster(String name, int size, String... options) throws IOException {
        RealCluster cluster = new RealCluster(Files.createDirectory(directory.resolve(name)), size, options);
        cluster.useIds();
        return cluster;
    }
}
