package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes the commands that {@code doctor} prints for nodes with {@code --groups}, with nothing added but {@code --yes}. */
@Tag("operations")
class DoctorAdviceTest {
    private static final Pattern COMMAND = Pattern.compile("raft-(?:client|node) (?:[^;,\n]|,(?! ))+");

    @TempDir
    Path directory;

    private RealCluster cluster;
    private final List<RunningProcess> joined = new ArrayList<>();
    private String newId = "";

    @BeforeEach
    void found() throws Exception {
        cluster = new RealCluster(directory, 3);
        cluster.useIds();
        cluster.names().forEach(this::start);
        cluster.awaitSettled();
        run("groups create orders");
        run("--group orders set x 1");
        cluster.awaitSettled();
    }

    private void start(String node) {
        cluster.options("--groups", "--zone", "zone-" + node);
        cluster.start(node);
    }

    @AfterEach
    void stop() throws Exception {
        for (RunningProcess node : joined) {
            node.close();
        }
        cluster.close();
    }

    private String run(String words) throws InterruptedException {
        ClientRun client = cluster.client((words.replace(" --yes", "") + " --yes").split(" "));
        assertThat(client.exitCode()).as(words + ": " + client.text()).isZero();
        return client.text();
    }

    /** Returns the output of {@code doctor} once it contains this text and reports this many problems. */
    private String doctor(String words, int problems) {
        return await().atMost(RunningProcess.LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .until(
                        () -> cluster.client("doctor").text(),
                        text -> text.contains(words)
                                && text.lines()
                                                .filter(line -> line.startsWith("problem: "))
                                                .count()
                                        == problems);
    }

    private void followAdvice(String advice) throws Exception {
        List<String> commands =
                COMMAND.matcher(advice).results().map(MatchResult::group).toList();
        assertThat(commands).as(advice).isNotEmpty();
        for (String command : commands) {
            String words = command.substring(command.indexOf(' ') + 1);
            if (command.startsWith("raft-client")) {
                run(fill(words));
            } else {
                join(words);
            }
        }
    }

    private String fill(String words) {
        return newId.isEmpty()
                ? words
                : words.replace("NEW-ID", newId)
                        .replace("ZONE", "zone-" + newId)
                        .replace("NEW-URL", cluster.url(newId))
                        .replace("PORT", String.valueOf(cluster.port(newId)));
    }

    private void join(String words) {
        newId = "N" + joined.size();
        cluster.prepare(newId, "A");
        List<String> command = new ArrayList<>(Jars.nodeCommand());
        command.addAll(List.of(fill(words).split(" ")));
        joined.add(RunningProcess.start(directory, command));
    }

    private void assertHealthy() throws InterruptedException {
        run("health --wait --all");
        assertThat(doctor("healthy: 3 nodes", 0)).doesNotContain("leftover", "has not ended");
        assertThat(run("--group orders get x")).contains("1");
    }

    @Test
    void a_node_that_has_lost_its_disk_is_repaired() throws Exception {
        cluster.process("C").kill();
        doctor("problem: C (" + cluster.url("C") + ") does not respond", 1);
        cluster.wipe("C");
        start("C");

        String advice = doctor("has lost its data", 1);
        assertThat(advice).contains("raft-client members repair C");
        followAdvice(advice);

        assertHealthy();
    }

    @Test
    void voters_are_spread_over_the_zones_and_the_others_take_over_from_a_lost_node() throws Exception {
        cluster.options("--groups", "--zone", "zone-A");
        cluster.join("D", "A");
        doctor("in _catalog: the zone zone-A has 2 of 4 voters", 1);
        run("groups create carts --on A,B,D");

        followAdvice(withoutRemarks(doctor("in carts: the zone zone-A has 2 of 3 voters", 2)));
        assertThat(doctor("healthy: 4 nodes", 0)).doesNotContain("is a learner");
        cluster.process("A").kill();
        String advice = withoutRemarks(doctor("raft-client members remove A", 1));
        followAdvice(advice);

        assertThat(advice).contains("members promote D").doesNotContain("raft-node");
        assertHealthy();
    }

    private static String withoutRemarks(String findings) {
        return findings.replaceAll("(?s)\nremark: .*", "");
    }

    @Test
    void a_lost_majority_is_recovered_and_grows_again() throws Exception {
        cluster.process("B").kill();
        cluster.process("C").kill();

        followAdvice(doctor("in orders, _catalog: the quorum is lost", 3));
        cluster.process("A").terminate();
        start("A");
        followAdvice(doctor("in orders, _catalog: one member is left", 1));
        // A new node votes in the catalog before it has registered. Only then can the advice add it to the group.
        doctor("--group orders members add N0", 2);
        followAdvice(doctor("in _catalog: 2 voters", 2));
        doctor("--group orders members add N1", 1);
        followAdvice(doctor("in orders: 2 voters", 1));

        assertHealthy();
    }

    @Test
    void leftovers_are_named_and_go() throws Exception {
        run("groups create old");
        cluster.process("C").terminate();
        Path data = cluster.data("C").resolve("groups/old");
        copy(data, directory.resolve("copy"));
        run("groups delete old");
        doctor("remark: C has a leftover of old", 1);
        start("C");
        cluster.await("C deletes its data", () -> !Files.exists(data));
        cluster.awaitSettled();
        assertHealthy();

        cluster.process("C").terminate();
        copy(directory.resolve("copy"), data);
        start("C");
        String advice = doctor("C runs a leftover of old", 1);
        assertThat(advice).contains("may be the last one", "only if its group was deleted on purpose");
        assertThat(cluster.client("groups", "prune", "orders", "C", "--yes").text())
                .contains("C is a member");
        followAdvice(advice);

        assertThat(data).doesNotExist();
        assertHealthy();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
