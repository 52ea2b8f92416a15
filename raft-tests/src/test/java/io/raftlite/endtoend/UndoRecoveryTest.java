package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Recovers two of five real processes by mistake, and types the manual's commands that undo it. */
@Tag("operations")
@DisabledOnOs(OS.WINDOWS)
class UndoRecoveryTest {
    private static final int MOVE_ASIDE = 0;
    private static final int REINSTATE = 1;
    private static final int COPY_BACK = 2;
    private static final int JOIN = 3;
    private static final List<String> LOST = List.of("A", "B", "C");
    private static final Pattern ADD_VOTER = Pattern.compile("raft-client (--group orders members add \\w --url \\S+)");

    @TempDir
    Path directory;

    private RealCluster cluster;

    /** The variable of the operator's shell. */
    private String aside = "";

    @BeforeEach
    void prepareFiveNodes() {
        cluster = new RealCluster(directory, 5, "--groups");
        cluster.useIds();
    }

    @AfterEach
    void endAll() {
        cluster.close();
    }

    @Test
    void a_group_that_has_kept_its_majority_keeps_its_writes_from_before_and_after_the_recovery() throws Exception {
        List<String> steps = Readme.read("raft-node/docs/reference/recovery.md")
                .section("Undo a mistaken recovery")
                .onPorts(cluster.names().stream().map(cluster::port).toList())
                .blocks("console");
        // An earlier undo has left its directories behind.
        type("mkdir -p data/D data/E");
        type(steps.get(MOVE_ASIDE));
        cluster.startSettled();
        recoverByMistake();
        // C still responds for orders, but a node that joined it would be in the old cluster.
        assertThat(awaitDoctor(text -> text.contains("start a new node") && text.contains("from before the recovery")))
                .contains("if the recovery was a mistake, follow docs/reference/recovery.md")
                .doesNotContain(
                        LOST.stream().map(name -> "--join " + cluster.url(name)).toArray(String[]::new));

        cluster.process("D").terminate();
        // The copy at E then needs the shared log.
        cluster.process("E").kill();
        type(steps.get(MOVE_ASIDE));
        cluster.process("A").terminate();
        type(steps.get(REINSTATE));
        cluster.start("A");
        assertThat(awaitDoctor(text -> text.contains("its copy") && text.contains("_catalog: A keeps serving")))
                .contains("may be the last one")
                .doesNotContain("prune");
        type(steps.get(COPY_BACK));
        type(steps.get(JOIN));
        cluster.awaitSettled();
        Matcher advice = ADD_VOTER.matcher(awaitDoctor(ADD_VOTER.asPredicate()));
        client(advice.results().findFirst().orElseThrow().group(1));
        cluster.awaitSettled();

        assertThat(client("--group orders scan key")).containsExactly("key-after=2", "key-before=1");
        assertThat(client("--group users scan key")).containsExactly("key-before=1");
        client("health --wait 1m --all");
    }

    /** The group {@code orders} keeps its majority, and {@code users} is recovered. The lost nodes return, and learn of both. */
    private void recoverByMistake() throws Exception {
        client("groups create orders --on C,D,E");
        client("groups create users --on A,B,D");
        client("--group orders set key-before 1");
        client("--group users set key-before 1");
        cluster.awaitSettled();
        for (String name : LOST) {
            cluster.process(name).kill();
        }
        client("recover --lost A,B,C --yes");
        for (String name : List.of("D", "E")) {
            cluster.process(name).terminate();
            cluster.start(name);
        }
        client("--group orders set key-after 2");
        client("--group users set key-after 2");
        cluster.await("orders to remove C", () -> cluster.members("D", "orders").size() == 2);
        LOST.forEach(cluster::start);
        awaitStatus("A", "_catalog", "left-behind");
        awaitStatus("A", "users", "left-behind");
        awaitStatus("C", "orders", "\"parked\":true");
    }

    private void awaitStatus(String node, String group, String words) {
        cluster.await(
                words + " at " + node + " in " + group,
                () -> cluster.get(node, "/groups/" + group + "/api/v1/status", RunningProcess.LIMIT)
                        .filter(response -> response.body().contains(words))
                        .isPresent());
    }

    private String awaitDoctor(Predicate<String> condition) {
        return await().atMost(RunningProcess.LIMIT)
                .until(() -> cluster.client("doctor").text(), condition);
    }

    private List<String> client(String arguments) throws InterruptedException {
        ClientRun run = cluster.clientWithoutSettling(("--timeout 1m " + arguments).split(" ", -1));
        assertThat(run.exitCode()).as("%s: %s", arguments, run.text()).isZero();
        return run.lines();
    }

    private void type(String block) throws InterruptedException {
        for (String line : block.lines().map(String::strip).toList()) {
            List<String> words = List.of(line.split(" ", -1));
            List<String> arguments = words.subList(1, words.size());
            if (line.startsWith("raft-client ")) {
                client(String.join(" ", arguments));
            } else if (words.contains("--id")) {
                List<String> command = Jars.nodeCommand();
                command.addAll(arguments);
                cluster.running((same, name) -> RunningProcess.start(directory, command))
                        .start(words.get(words.indexOf("--id") + 1));
            } else if (line.startsWith("raft-node ")) {
                cluster.requireTool(arguments.toArray(String[]::new));
            } else {
                try (RunningProcess process = RunningProcess.start(
                        directory, List.of("sh", "-ec", line + "; echo \"$aside\""), Map.of("aside", aside))) {
                    assertThat(process.awaitExit(RunningProcess.LIMIT))
                            .as("%s: %s", line, process.text())
                            .isZero();
                    aside = process.text().strip();
                }
            }
        }
    }
}
