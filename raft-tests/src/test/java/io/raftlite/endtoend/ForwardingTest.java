package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlite.endtoend.ProcessNemesis.Fault;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The response of a node that has forwarded a request to a leader which fails before it responds. */
@Tag("faults")
@ExtendWith(SkipReason.class)
class ForwardingTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "a key"})
    void a_write_that_was_executed_without_a_response_is_not_reported_as_not_executed(String key) throws Exception {
        assumeTrue(SocketOwners.isSupported(), "skipped: only Linux tells which node a connection comes from");
        // The follower must forward the write before its election timeout, even on a busy machine.
        try (RealCluster cluster = new RealCluster(directory, 3, "--election-timeout", "3s");
                ProxyNetwork network = new ProxyNetwork(cluster)) {
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            String follower = cluster.otherThan(leader);
            // Opening the channel for calls takes a response of the leader.
            assertThat(cluster.submit(follower, "SET b=1", "").statusCode()).isEqualTo(200);
            network.cut(leader, follower);
            FutureTask<HttpResponse<String>> write = new FutureTask<>(() -> cluster.submit(follower, "SET a=1", key));
            Thread writer = new Thread(write, "writer");
            writer.setDaemon(true);
            writer.start();
            while (!cluster.value(leader, "a").equals("1")) {
                assertThat(write.isDone()).isFalse();
            }

            for (String name : cluster.names()) {
                if (!name.equals(follower)) {
                    cluster.process(name).kill();
                }
            }
            network.injectFault(Fault.RESET, leader, follower, new Random(0));

            assertThat(write.get().body()).contains("\"outcome\":\"unknown\"").doesNotContain("nothing was done");
        }
    }

    @Test
    void a_write_with_a_key_goes_to_the_next_leader_when_the_first_one_stands_still() throws Exception {
        // A node waits two election timeouts for a leader. The default leaves too little on a busy machine.
        try (RealCluster cluster = new RealCluster(directory, 3, "--heartbeat", "100ms", "--election-timeout", "3s")) {
            cluster.start("A");
            cluster.start("B");
            String leader = cluster.awaitLeader();
            // A random timeout may be as long as that wait. C has the default one, so it is elected in time.
            cluster.options();
            cluster.start("C");
            assertThat(cluster.submit(leader, "SET b=1").statusCode()).isEqualTo(200);
            cluster.awaitSettled();
            cluster.pause(leader);

            HttpResponse<String> response = cluster.submit(cluster.otherThan(leader), "INCR n", "a key");

            assertThat(response.body()).contains("\"result\":\"1\"");
        }
    }
}
