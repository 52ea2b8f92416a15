package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.RaftClient;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the job queue of the page about timers, each member in a process of its own. */
@Tag("manual")
class JobQueueGuideTest {
    private static final List<String> MEMBERS = List.of("A", "B", "C");

    /** The changes of a job, each once and in order. On a busy machine, any attempt may exceed its visibility timeout. */
    private static final String COMPLETED = "put (ready taken )+done";

    @TempDir
    Path directory;

    private final Map<String, RunningProcess> workers = new TreeMap<>();
    private JavaPrograms programs;
    private RaftClient client;

    @BeforeEach
    void start() throws Exception {
        List<Integer> ports = FreePorts.find(MEMBERS.size());
        programs = JavaPrograms.compileExample("job-queue", ports, directory);
        client = RaftClient.builder()
                .endpoints(ports.stream()
                        .map(port -> URI.create("http://localhost:" + port))
                        .toList())
                .timeout(RunningProcess.LIMIT)
                .build();
        startWorkers();
    }

    @AfterEach
    void stop() {
        client.close();
        workers.values().forEach(RunningProcess::close);
    }

    @Test
    void jobs_are_done_and_changes_published_once_through_kills_a_handover_and_a_restore() throws Exception {
        put("killed", 500);
        awaitChanges("killed", "put ready taken.*");
        for (RunningProcess worker : workers.values()) {
            worker.kill();
        }
        startWorkers();
        awaitChanges("killed", COMPLETED);

        put("handed-over", 2_000);
        client.admin().transfer();
        awaitChanges("handed-over", COMPLETED);

        put("restored", 15_000);
        Path backup = directory.resolve("jobs.raft");
        client.admin().backup(backup);
        awaitChanges("restored", COMPLETED);
        client.admin().forced().restore(backup);
        awaitChanges("restored", COMPLETED + " (ready taken )+done");

        put("failed-over", 2_000);
        workers.get(client.admin().status().leader().orElseThrow().name()).kill();
        awaitChanges("failed-over", COMPLETED);

        assertThat(List.of(changes("killed"), changes("handed-over"))).allMatch(all -> all.matches(COMPLETED));
    }

    private void startWorkers() {
        MEMBERS.forEach(id -> workers.put(id, programs.run("jobs.Worker", id)));
        await().atMost(RunningProcess.LIMIT)
                .ignoreExceptions()
                .until(() -> client.admin().checkData().compared() == MEMBERS.size());
    }

    private void put(String job, int delayMillis) throws InterruptedException {
        try (RunningProcess producer = programs.run("jobs.Producer", job, String.valueOf(delayMillis))) {
            assertThat(producer.awaitExit(RunningProcess.LIMIT))
                    .as(producer::text)
                    .isZero();
        }
    }

    private void awaitChanges(String job, String pattern) {
        await().atMost(RunningProcess.LIMIT)
                .untilAsserted(() -> assertThat(changes(job)).matches(pattern));
    }

    private String changes(String job) throws IOException {
        List<String> changes = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory.resolve("published"))) {
            for (Path file : files.sorted().toList()) {
                Files.readAllLines(file).stream()
                        .filter(change -> change.endsWith(" " + job))
                        .forEach(change -> changes.add(change.split(" ", 2)[0]));
            }
        }
        return String.join(" ", changes);
    }
}
