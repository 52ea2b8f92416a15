package jobs;

import io.raftlite.node.*;
import java.net.URI;
import java.nio.file.*;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.concurrent.CompletionException;

public class Worker {
    static final Map<String, URI> MEMBERS = Map.of(
            "A",
            URI.create("http://localhost:5000"),
            "B",
            URI.create("http://localhost:5001"),
            "C",
            URI.create("http://localhost:5002"));
    static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    public static void main(String[] args) throws Exception {
        JobQueue queue = new JobQueue();
        Path outside = Files.createDirectories(Path.of("published"));
        try (RaftNode node =
                RaftNode.start(NodeConfig.builder("jobs", args[0], MEMBERS).build(), queue)) {
            node.closeAtExit();
            node.whileLeading(leadership -> {
                while (true) {
                    var change = node.awaitState(queue::oldestChange, Optional::isPresent, FOREVER)
                            .get()
                            .orElseThrow();
                    long index = change.getKey();
                    Path draft = Files.writeString(Path.of(args[0] + ".draft"), change.getValue() + "\n");
                    Files.move(draft, outside.resolve("%016d".formatted(index)), StandardCopyOption.ATOMIC_MOVE);
                    leadership.submit(queue, new JobQueue.Published(index)).get();
                }
            });
            while (!node.isStopping()) {
                try {
                    node.awaitState(queue::hasReadyJob, isReady -> isReady, FOREVER)
                            .join();
                    // Another consumer may be faster.
                    for (JobQueue.Job job : node.submit(queue, new JobQueue.Take(5_000)).join().stream()
                            .toList()) {
                        System.out.println("works on " + job.text());
                        Thread.sleep(1_000); // the work
                        node.submit(queue, new JobQueue.Ack(job)).join();
                    }
                } catch (CompletionException failure) {
                    System.out.println("tries again: " + failure.getCause().getMessage());
                    Thread.sleep(1_000);
                }
            }
        }
    }
}
