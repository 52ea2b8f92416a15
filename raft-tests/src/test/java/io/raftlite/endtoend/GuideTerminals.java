package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The terminals of a reader who types the {@code sh} blocks of the manual. A {@code text} block is the output of the command before it.
 *
 * <p>What a reader does by hand stands in a comment of the page, after {@code test:}. That is {@code stop A B}, {@code lose A B} for
 * nodes and their disks, {@code await 3 members}, or {@code skip} for a block that another test runs.
 */
final class GuideTerminals implements AutoCloseable {
    private static final Pattern STEP =
            Pattern.compile("^<!-- test: (.*?) -->$|^```(\\w+)\\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern NODE = Pattern.compile("raft-node --id (\\w+) .*");

    /** The only command that the guide tells readers with groups to type differently. */
    private static final String MEMBERS = "raft-client members";

    /** What differs from run to run: figures, ids and digests, and which node leads. */
    private static final Pattern VARYING =
            Pattern.compile("\\b(\\w*\\d[\\w.,]*(-SNAPSHOT)?|[A-E]|leader|follower|ok)\\b");

    /** On a busy machine, this remark takes the place of the last words of the verdict. */
    private static final Pattern SLOW = Pattern.compile(", and commands were slow at .*");

    /** The pages use the default timeout of ten seconds, which a busy machine may need just to connect by TLS. */
    private static final List<String> TIMEOUT = List.of("--timeout", "60s");

    private final Path directory;
    private final List<Integer> ports = FreePorts.find(4);
    private final Map<String, String> environment = new TreeMap<>();
    private final Map<String, RunningProcess> nodes = new TreeMap<>();
    private boolean hasGroups;
    private String lastOutput = "";

    GuideTerminals(Path directory) throws IOException {
        this.directory = directory;
        Path programs = Files.createDirectory(directory.resolve("bin"));
        program(programs.resolve("raft-node"), Jars.nodeCommand());
        List<String> client = Jars.clientCommand();
        client.addAll(TIMEOUT);
        program(programs.resolve("raft-client"), client);
        environment.put("PATH", programs + ":" + System.getenv("PATH"));
        environment.put(
                "RAFT_ENDPOINTS",
                ports.stream().limit(3).map(port -> "http://localhost:" + port).collect(Collectors.joining(",")));
    }

    private static void program(Path file, List<String> command) throws IOException {
        Files.writeString(file, "#!/bin/sh\nexec " + SystemCommand.quoted(command) + " \"$@\"\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    void useTls() {
        environment.computeIfPresent("RAFT_ENDPOINTS", (name, urls) -> urls.replace("http:", "https:"));
    }

    /** Starts the three nodes of the first page, and all later ones, with groups. The pages show the output of plain nodes. */
    void startWithGroups() throws Exception {
        hasGroups = true;
        type(page("guide/start.md").section("Three nodes").blocks("sh").get(0));
    }

    RunningProcess node(String id) {
        return nodes.get(id);
    }

    Readme page(String name) throws IOException {
        return Readme.read("raft-node/docs/" + name).onPorts(ports);
    }

    void follow(String... pages) throws Exception {
        for (String name : pages) {
            Matcher step = STEP.matcher(page(name).text());
            while (step.find()) {
                if ("skip".equals(step.group(1))) {
                    assertThat(step.find()).isTrue();
                } else if (step.group(1) != null) {
                    doByHand(List.of(step.group(1).split(" ", -1)));
                } else if (step.group(2).equals("sh")) {
                    type(step.group(3));
                } else if (step.group(2).equals("text") && !hasGroups) {
                    // A busy machine may add remarks.
                    assertThat(outline(SLOW.matcher(lastOutput).replaceAll(", all 3 nodes are up to date")))
                            .as(lastOutput)
                            .contains(step.group(3)
                                    .replace("…\n", "")
                                    .lines()
                                    .map(GuideTerminals::outline)
                                    .toList());
                }
            }
        }
    }

    private static String outline(String output) {
        return VARYING.matcher(output).replaceAll("_").replaceAll("\\s+", " ").strip();
    }

    private void doByHand(List<String> words) throws IOException {
        if (words.get(0).equals("await")) {
            awaitVoters(Integer.parseInt(words.get(1)));
            return;
        }
        assertThat(words.get(0)).isIn("stop", "lose");
        for (String id : words.subList(1, words.size())) {
            nodes.remove(id).close();
            if (words.get(0).equals("lose")) {
                RealCluster.delete(directory.resolve("data").resolve(id));
            }
        }
    }

    void awaitVoters(int count) {
        await().atMost(RunningProcess.LIMIT).untilAsserted(() -> {
            type(MEMBERS);
            assertThat(lastOutput.lines())
                    .filteredOn(line -> line.contains(" voter "))
                    .hasSize(count);
            assertThat(lastOutput).doesNotContain("joint");
        });
    }

    void export(String variables) {
        Stream.of(variables.split(" ", -1))
                .filter(word -> word.startsWith("RAFT_"))
                .map(variable -> variable.split("=", 2))
                .forEach(variable -> environment.put(variable[0], variable[1]));
    }

    /** Runs commands, which must succeed. Their variables end with them, because the next block may be for another terminal. */
    void type(String block) throws InterruptedException {
        Map<String, String> before = Map.copyOf(environment);
        for (String line : block.lines().toList()) {
            Matcher node = NODE.matcher(line);
            if (line.startsWith("export ")) {
                export(line);
            } else if (node.matches()) {
                restart(node.group(1), line + (hasGroups ? " --groups" : ""));
            } else {
                run(hasGroups && line.equals(MEMBERS) ? MEMBERS + " --group _catalog" : line);
            }
        }
        environment.keySet().retainAll(before.keySet());
    }

    private void run(String line) throws InterruptedException {
        Optional<List<String>> arguments = Readme.clientArguments(line);
        lastOutput = arguments.isPresent() ? runClient(line, arguments.get()) : runShell(line);
        if (line.contains("# prints ")) {
            assertThat(line).endsWith("# prints " + lastOutput);
        }
    }

    private String runClient(String line, List<String> arguments) throws InterruptedException {
        ClientRun client = ClientRun.of(
                directory, Stream.concat(TIMEOUT.stream(), arguments.stream()).toList(), environment);
        assertThat(client.exitCode()).as(() -> line + ": " + client.text()).isZero();
        return client.text();
    }

    private String runShell(String line) throws InterruptedException {
        if (line.startsWith("curl ")) {
            DeployFilesTest.require("curl", "the manual runs: " + line);
        }
        try (RunningProcess command = RunningProcess.start(directory, List.of("sh", "-c", line), environment)) {
            assertThat(command.awaitExit(RunningProcess.LIMIT))
                    .as(() -> line + ": " + command.text())
                    .isZero();
            return command.text();
        }
    }

    private void restart(String id, String line) throws InterruptedException {
        RunningProcess before = nodes.get(id);
        if (before != null && before.isAlive()) {
            assertThat(before.terminate()).as(before.text()).isZero();
        }
        nodes.put(id, RunningProcess.start(directory, List.of("sh", "-c", "exec " + line), environment));
    }

    @Override
    public void close() {
        nodes.values().forEach(RunningProcess::close);
    }
}
