package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the README, with other ports. */
@Tag("jvm")
class ReadmeTest {
    private static final int NODES = 3;
    private static final String COUNTER = "Counter.java";

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(NODES);
    private Readme readme;

    @BeforeEach
    void read() throws Exception {
        readme = Readme.read().onPorts(ports);
    }

    /** Runs a line in the directory of this test; its jars are those of the build. */
    private RunningProcess start(Readme.Line line, String... more) {
        List<String> command = new ArrayList<>();
        for (String word : line.words()) {
            boolean isJar = word.endsWith(".jar");
            command.add(isJar ? Jars.root().resolve(word.replace("../", "")).toString() : word);
        }
        assertThat(command.remove(0)).isEqualTo("java");
        boolean isNode = line.starts("raft-node.jar") || line.starts(COUNTER);
        command.addAll(0, isNode ? Jars.nodeJava(Jars.nodeJar()) : Jars.quickJava());
        if (line.starts("raft-client.jar")) {
            command.addAll(1, ClassDataArchive.options(Jars.clientJar()));
            // A busy machine may need more than the default timeout.
            command.add(command.indexOf("-jar") + 2, "--timeout=50s");
        }
        command.addAll(List.of(more));
        String endpoints = String.join(
                ",", ports.stream().map(port -> "http://localhost:" + port).toList());
        return RunningProcess.start(directory, command, Map.of("RAFT_ENDPOINTS", endpoints));
    }

    private static void assertSucceeds(RunningProcess process, String what) throws InterruptedException {
        assertThat(process.awaitExit(Duration.ofSeconds(60)))
                .as("%s: %s", what, process.text())
                .isZero();
    }

    @Test
    void the_three_terminals_do_what_the_readme_says() throws Exception {
        List<RunningProcess> nodes = new ArrayList<>();
        try {
            for (Readme.Line line : readme.shellLines()) {
                if (line.words().contains("--id")) {
                    nodes.add(start(line));
                    if (nodes.size() == NODES) {
                        awaitLeader();
                    }
                } else if (line.starts("raft-client.jar")) {
                    RunningProcess client = start(line);
                    assertSucceeds(client, line.toString());
                    line.prints().ifPresent(text -> assertThat(client.text()).isEqualTo(text));
                } else if (line.starts("curl")) {
                    assertThat(curl(line).statusCode()).as("%s", line).isEqualTo(200);
                }
            }
            assertThat(nodes).hasSize(NODES);
            assertThatTheClientInJavaPrintsWhatItSays();
        } finally {
            nodes.forEach(RunningProcess::close);
        }
    }

    /** Waits for a leader, which a reader has by the time a fourth terminal is open. */
    private void awaitLeader() throws InterruptedException {
        Readme.Line health = new Readme.Line(
                List.of("java", "-jar", "raft-client/target/raft-client.jar", "health", "--wait"), Optional.empty());
        assertSucceeds(start(health), "a leader");
    }

    private static HttpResponse<String> curl(Readme.Line line) throws Exception {
        List<String> words = line.words();
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(words.get(words.size() - 1))).timeout(Duration.ofSeconds(20));
        int data = words.indexOf("-d");
        if (data > 0) {
            request.header("Content-Type", "application/x-www-form-urlencoded");
            request.POST(HttpRequest.BodyPublishers.ofString(words.get(data + 1)));
        }
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private void assertThatTheClientInJavaPrintsWhatItSays() throws Exception {
        String lines = readme.blocks("java").stream()
                .filter(block -> block.startsWith("try (RaftClient"))
                .findFirst()
                .orElseThrow();
        Path program = Files.writeString(
                directory.resolve("Visit.java"),
                "import io.raftlite.client.*; import java.net.URI; import java.util.List;\n"
                        + "class Visit { public static void main(String[] args) {\n" + lines + "} }");

        RunningProcess visit = RunningProcess.start(
                directory, Jars.quickJava("-cp", Jars.clientJar().toString(), program.toString()));

        assertSucceeds(visit, lines);
        assertThat(lines).contains("// prints " + visit.text());
    }

    @Test
    void the_counter_continues_when_its_leader_is_killed() throws Exception {
        String counter = readme.blocks("java").stream()
                .filter(block -> block.contains("class Counter "))
                .findFirst()
                .orElseThrow();
        Files.writeString(directory.resolve(COUNTER), counter);
        List<Readme.Line> lines = readme.shellLines().stream()
                .filter(line -> line.starts(COUNTER))
                .toList();
        assertThat(lines)
                .extracting(line -> line.words().get(line.words().size() - 1))
                .isEqualTo(Counters.IDS);

        List<RunningProcess> started = new ArrayList<>();
        try (RealCluster members = Counters.cluster(directory, ports, id -> {
            started.add(start(lines.get(Counters.IDS.indexOf(id))));
            return started.get(started.size() - 1);
        })) {
            Counters.countThroughTheKillOfTheirLeader(members);
        }
        assertThat(started).allSatisfy(member -> assertThat(member.text()).doesNotContain(" DEBUG "));
    }

    @Test
    void the_demo_elects_a_leader_and_its_instructions_stay_on_the_screen() throws Exception {
        Readme.Line demo = readme.shellLines().stream()
                .filter(line -> line.words().contains("demo"))
                .findFirst()
                .orElseThrow();
        int port = FreePorts.findRow(NODES);

        try (RunningProcess process = start(demo, "--port", String.valueOf(port))) {
            process.awaitLine("a leader", line -> line.contains("(leader)"));
            process.awaitLine("what to try", line -> line.contains("--log-level info"));
            assertThat(process.text())
                    .contains("http://localhost:" + port)
                    .contains(Jars.clientJar().toRealPath().toString())
                    .contains(directory.resolve("data").resolve("demo").toString());
            assertThat(process.terminate()).isZero();
            assertThat(process.text()).doesNotContain("[HEARTBEAT]", "became leader");
        }
    }
}
