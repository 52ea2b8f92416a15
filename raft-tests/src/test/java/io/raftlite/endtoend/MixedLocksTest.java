package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Programs with the client of this release and of the earlier one share locks, while the nodes are upgraded one by one. */
@Tag("mixed")
@ExtendWith(SkipReason.class)
class MixedLocksTest {
    private static final int PERMITS = 2;
    private static final int HOLDS_PER_STEP = 10;
    private static final List<String> KINDS = List.of("lock", "permit", "read", "write");

    /**
     * Two threads for each kind append a line to one file after each acquisition, and one before each release. Appends are atomic, so the
     * order of the lines shows who held at the same time, without a clock.
     */
    private static final String PROGRAM = """
            import io.raftlite.client.*;
            import io.raftlite.client.recipes.*;
            import java.io.FileOutputStream;
            import java.net.URI;
            import java.time.Duration;
            import java.util.List;

            public class Holders {
                static final Duration WAIT = Duration.ofMinutes(1);

                public static void main(String[] args) throws Exception {
                    RaftClient client = RaftClient.builder().timeout(WAIT)
                            .endpoints(List.of(args).subList(1, args.length).stream().map(URI::create).toList()).build();
                    FileOutputStream journal = new FileOutputStream("journal", true);
                    for (String kind : List.of("lock", "permit", "read", "write")) {
                        for (int i = 0; i < 2; i++) {
                            String holder = kind + " " + args[0] + " " + i;
                            new Thread(() -> work(client, kind, holder, journal)).start();
                        }
                    }
                }

                static void work(RaftClient client, String kind, String holder, FileOutputStream journal) {
                    while (true) {
                        try (AutoCloseable held = switch (kind) {
                            case "lock" -> Lock.acquire(client, "lock", WAIT);
                            case "permit" -> Semaphore.acquire(client, "semaphore", %d, WAIT);
                            case "read" -> ReadWriteLock.read(client, "shared", WAIT);
                            default -> ReadWriteLock.write(client, "shared", WAIT);
                        }) {
                            journal.write(("+ " + holder + "\\n").getBytes());
                            // Two permits, or two read locks, are held at once only if the work outlasts an acquisition on a busy machine.
                            Thread.sleep(kind.equals("permit") || kind.equals("read") ? (long) (Math.random() * 400) : 10);
                            journal.write(("- " + holder + "\\n").getBytes());
                        } catch (Exception failure) {
                            System.out.println("failed: " + holder + ": " + failure);
                        }
                        // Without pauses, a writer would always be in the queue, and no reader would take the short way.
                        java.util.concurrent.locks.LockSupport.parkNanos((long) (Math.random() * (kind.equals("write") ? 3e8 : 2e7)));
                    }
                }
            }
            """.formatted(PERMITS);

    private record Event(boolean begins, String kind, String release, String thread) {
        static Event parse(String line) {
            String[] words = line.split(" ", -1);
            return new Event(words[0].equals("+"), words[1], words[2], words[3]);
        }

        String group() {
            return kind + " " + release;
        }

        String holder() {
            return group() + " " + thread;
        }
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Map<String, RunningProcess> programs = new TreeMap<>();

    @AfterEach
    void endPrograms() {
        programs.values().forEach(RunningProcess::close);
    }

    @Test
    void no_two_holders_overlap_during_a_rolling_upgrade() throws Exception {
        EarlierVersion earlier = EarlierVersion.build();
        Files.createFile(directory.resolve("journal"));
        try (RealCluster cluster = new RealCluster(directory, 3)) {
            cluster.names().forEach(name -> cluster.version(name, earlier::nodeJar));
            cluster.startSettled();
            start("earlier", earlier.clientJar(), cluster);
            start("current", Jars.clientJar(), cluster);
            awaitHolds();

            for (String name : cluster.names()) {
                cluster.process(name).terminate();
                cluster.version(name, Jars::nodeJar);
                cluster.start(name);
                cluster.awaitSettled();
                awaitHolds();
                // The clients meet leaders of both releases in turn, as long as the cluster has both.
                for (String leader : List.of(name, cluster.names().getLast())) {
                    lead(cluster, leader);
                    awaitHolds();
                }
            }
        }

        List<Event> events = events();
        System.out.println("holds " + holds(events));
        assertNoOverlap(events);
        programs.values().forEach(program -> System.out.println(program.text()));
    }

    private void start(String release, Path jar, RealCluster cluster) throws IOException {
        Path classes = directory.resolve(release);
        JavaPrograms.compile(List.of(PROGRAM), jar.toString(), classes);
        List<String> command = Jars.quickJava("-cp", jar + File.pathSeparator + classes, "Holders", release);
        cluster.names().forEach(name -> command.add(cluster.url(name)));
        programs.put(release, RunningProcess.start(directory, command));
    }

    private static void lead(RealCluster cluster, String name) throws Exception {
        await().atMost(RunningProcess.LIMIT).until(() -> {
            if (cluster.awaitLeader().equals(name)) {
                return true;
            }
            cluster.post(name, "/api/v1/transfer", "{\"to\":\"" + name + "\"}");
            return false;
        });
    }

    /** Waits until each program has held each kind several times more. */
    private void awaitHolds() throws IOException {
        int before = events().size();
        await().atMost(RunningProcess.LIMIT).untilAsserted(() -> {
            List<Event> events = events();
            assertThat(holds(events.subList(before, events.size())))
                    .as(() ->
                            programs.values().stream().map(RunningProcess::text).collect(Collectors.joining("\n")))
                    .hasSize(KINDS.size() * programs.size())
                    .allSatisfy((_, count) -> assertThat(count).isGreaterThanOrEqualTo(HOLDS_PER_STEP));
        });
    }

    private List<Event> events() throws IOException {
        String text = Files.readString(directory.resolve("journal"));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(Event::parse)
                .toList();
    }

    private static Map<String, Long> holds(List<Event> events) {
        return count(events.stream().filter(Event::begins).toList(), Event::group);
    }

    private static Map<String, Long> count(Iterable<Event> events, Function<Event, String> by) {
        Map<String, Long> counts = new TreeMap<>();
        events.forEach(event -> counts.merge(by.apply(event), 1L, Long::sum));
        return counts;
    }

    private static void assertNoOverlap(List<Event> events) {
        Map<String, Event> holding = new TreeMap<>();
        List<String> overlaps = new ArrayList<>();
        Set<String> shared = new HashSet<>();
        for (int line = 1; line <= events.size(); line++) {
            Event event = events.get(line - 1);
            if (!event.begins) {
                holding.remove(event.holder());
                continue;
            }
            if (holding.values().stream()
                    .anyMatch(other -> other.kind.equals(event.kind) && !other.release.equals(event.release))) {
                shared.add(event.kind);
            }
            holding.put(event.holder(), event);
            Map<String, Long> held = count(holding.values(), Event::kind);
            long writers = held.getOrDefault("write", 0L);
            if (held.getOrDefault("lock", 0L) > 1
                    || held.getOrDefault("permit", 0L) > PERMITS
                    || writers > 1
                    || (writers == 1 && held.containsKey("read"))) {
                overlaps.add("line " + line + " of the journal: " + holding.keySet());
            }
        }
        assertThat(overlaps).isEmpty();
        assertThat(shared).as("what both programs held at once").containsExactlyInAnyOrder("permit", "read");
    }
}
