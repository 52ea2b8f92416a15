package notes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftlite.sim.DriverCluster;
import io.raftlite.sim.DriverProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class ForwarderTest {

    static Forwarder start(DriverProcess<Notes> process) {
        Forwarder forwarder = new Forwarder(process.start(), process::send, process.scheduler());
        process.onMessage(forwarder::receive);
        return forwarder;
    }

    @Test
    void each_word_is_added_once_under_partitions_and_restarts() {
        DriverCluster.forSeeds(1, 10, seed -> {
            var cluster = DriverCluster.of(3, seed, Notes::new, ForwarderTest::start);
            List<String> acknowledged = new ArrayList<>();
            cluster.injectFaults(Duration.ofSeconds(15));
            for (int i = 0; i < 100; i++) {
                String word = "w" + i;
                cluster.anyProgram()
                        .submit(word, new Notes.Put("list", word + " ", true))
                        .thenRun(() -> acknowledged.add(word));
                cluster.run(Duration.ofMillis(200));
            }
            cluster.awaitCalm();

            List<String> words = List.of(cluster.machine("A").texts.get("list").split(" "));
            assertEquals(Set.copyOf(words).size(), words.size(), "a word was added twice: " + words);
            assertTrue(words.containsAll(acknowledged), "an acknowledged word is lost");
            assertFalse(acknowledged.isEmpty());
        });
    }

    @Test
    void a_follower_reports_that_the_leader_rejects_a_command() {
        var cluster = DriverCluster.of(3, 1, Notes::new, ForwarderTest::start);
        Forwarder follower = cluster.program(cluster.awaitLeader().equals("A") ? "B" : "A");

        var result = follower.submit("key", new Notes.Put("large", "x".repeat(2 << 20), false));

        Throwable failure = assertThrows(CompletionException.class, () -> cluster.await(result));
        assertTrue(failure.getMessage().contains("are allowed"), failure::getMessage);
    }
}
