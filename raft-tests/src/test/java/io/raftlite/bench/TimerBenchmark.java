package io.raftlite.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlite.endtoend.RealCluster;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import io.raftlite.sim.Alarms;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Measures how late timers fire in quiescent groups on three processes: from the submission of a timer plus its delay, until the
 * first member applies its command. Takes the number of groups.
 */
public final class TimerBenchmark {
    private static final List<String> NODES = List.of("A", "B", "C");

    /** Each node sets a timer this often, in one of the groups that it leads. */
    private static final long PAUSE_MILLIS = 60;

    private final List<Process> nodes = new ArrayList<>();
    private final Semaphore idleNodes = new Semaphore(0);
    private final Semaphore fired = new Semaphore(0);
    private final Map<String, Long> dueMillis = new ConcurrentHashMap<>();
    private final Map<String, Long> lateMillis = new ConcurrentHashMap<>();

    private TimerBenchmark() {}

    /** Runs the benchmark; with an id and three ports after the number of groups, one of its nodes. */
    public static void main(String[] args) throws Exception {
        if (args.length > 1) {
            runNode(args);
            return;
        }
        TimerBenchmark benchmark = new TimerBenchmark();
        Path directory = Files.createTempDirectory("timers-");
        try {
            benchmark.start(args[0], directory);
            benchmark.measure("cold", false);
            benchmark.measure("warm", false);
            benchmark.measure("after kill -9 of a node", true);
        } finally {
            benchmark.nodes.forEach(node -> node.destroyForcibly().onExit().join());
            RealCluster.delete(directory);
        }
    }

    private void start(String groups, Path directory) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.find(NODES.size());
        for (String id : NODES) {
            List<String> command = ValueNode.javaCommand("-Xmx512m", TimerBenchmark.class.getName(), groups, id);
            ports.forEach(port -> command.add(String.valueOf(port)));
            Process node = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            nodes.add(node);
            Thread reader = new Thread(() -> read(node));
            reader.setDaemon(true);
            reader.start();
        }
        await(idleNodes, NODES.size());
    }

    private void read(Process node) {
        try (BufferedReader output = node.inputReader(UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                String[] words = line.split(" ", 3);
                switch (words[0]) {
                    case "idle" -> idleNodes.release();
                    case "due" -> dueMillis.put(words[1], Long.parseLong(words[2]));
                    case "fired" -> recordFirst(words[1], Long.parseLong(words[2]));
                    default -> System.err.println(line);
                }
            }
        } catch (IOException killed) {
            // Killing a process closes its output.
        }
    }

    private void recordFirst(String group, long firedMillis) {
        Long due = dueMillis.remove(group);
        if (due != null) {
            lateMillis.put(group, firedMillis - due);
            fired.release();
        }
    }

    private void measure(String round, boolean kills) throws IOException, InterruptedException {
        lateMillis.clear();
        for (Process node : nodes) {
            node.getOutputStream().write('\n');
            node.getOutputStream().flush();
        }
        await(idleNodes, NODES.size());
        if (kills) {
            nodes.get(0).destroyForcibly();
        }
        await(fired, dueMillis.size() + lateMillis.size());
        List<Long> late = lateMillis.values().stream().sorted().toList();
        int count = late.size();
        System.out.printf(
                "%s: %d timers are late by %d ms at least, p50 %d, p99 %d, at most %d%n",
                round, count, late.get(0), late.get(count / 2), late.get(count * 99 / 100), late.get(count - 1));
    }

    private static void await(Semaphore events, int count) throws InterruptedException {
        if (!events.tryAcquire(count, 5, TimeUnit.MINUTES)) {
            throw new IllegalStateException(events.availablePermits() + " of " + count + " events have occurred");
        }
    }

    /** Starts the groups. For each line of input, sets a timer in those that this node leads. */
    private static void runNode(String[] args) throws Exception {
        int groups = Integer.parseInt(args[0]);
        Map<String, URI> members = new TreeMap<>();
        NODES.forEach(id -> members.put(id, URI.create("http://127.0.0.1:" + args[2 + members.size()])));
        try (RaftGroups host =
                RaftGroups.start(NodeConfig.builder("timers", args[1], members).build())) {
            for (int group = 0; group < groups; group++) {
                var _ = host.group("g" + group, new PrintingAlarms("g" + group));
            }
            host.groups().values().forEach(group -> group.ready().join());
            System.out.println("idle");
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            while (input.readLine() != null) {
                setTimers(host, 5_000 + groups * PAUSE_MILLIS / 2);
                System.out.println("idle");
            }
        }
    }

    private static void setTimers(RaftGroups host, long delayMillis) throws InterruptedException {
        Alarms codecs = new Alarms();
        List<Map.Entry<String, RaftNode>> led = host.groups().entrySet().stream()
                .filter(group -> group.getValue().status().isLeader())
                .toList();
        for (Map.Entry<String, RaftNode> group : led) {
            Thread.sleep(PAUSE_MILLIS);
            long due = System.currentTimeMillis() + delayMillis;
            group.getValue().submit(codecs, new Alarms.Schedule(delayMillis)).join();
            System.out.println("due " + group.getKey() + " " + due);
        }
    }

    private static final class PrintingAlarms extends Alarms {
        private final String group;

        PrintingAlarms(String group) {
            this.group = group;
        }

        @Override
        protected Long apply(Command command) {
            if (!(command instanceof Schedule)) {
                System.out.println("fired " + group + " " + System.currentTimeMillis());
            }
            return super.apply(command);
        }
    }
}
