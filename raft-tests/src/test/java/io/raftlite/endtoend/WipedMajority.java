package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.ports.FreePorts;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** A and B start again on empty directories, and C keeps the only copy of the data. */
final class WipedMajority {
    private final RealCluster cluster;

    /** Starts the cluster, and writes the old data. */
    WipedMajority(RealCluster cluster) throws Exception {
        this.cluster = cluster;
        cluster.startSettled();
        assertThat(cluster.submit("A", "SET old=1").statusCode()).isEqualTo(200);
        cluster.awaitSettled();
        assertThat(cluster.value("C", "old")).isEqualTo("1");
    }

    void wipe() throws Exception {
        for (String name : List.of("A", "B")) {
            cluster.process(name).kill();
            cluster.wipe(name);
        }
    }

    /** Lets A and B found the cluster again while C is down, with a configuration of a higher index than that of C. */
    void foundAgain() throws Exception {
        long oldIndex = number("C", "lastLogIndex");
        cluster.process("C").kill();
        wipe();
        cluster.start("A");
        cluster.start("B");
        cluster.awaitLeader();
        for (int i = 0; i <= oldIndex; i++) {
            assertThat(cluster.submit("A", "SET new=" + i).statusCode()).isEqualTo(200);
        }
        cluster.awaitSettled();

        assertThat(cluster.post(
                                "A",
                                "/api/v1/members",
                                "{\"change\":\"add\",\"id\":\"http://127.0.0.1:%1$d\",\"url\":\"http://127.0.0.1:%1$d\",\"voter\":false}"
                                        .formatted(FreePorts.next()))
                        .statusCode())
                .isEqualTo(200);
        // The leader has opened no stream to C yet, so the first one has the new index.
        cluster.start("C");
        cluster.await("C to refuse the leader", () -> refuses("A") || refuses("B"));
        assertThat(number("C", "lastLogIndex")).isEqualTo(oldIndex);
        assertThat(cluster.submit("C", "GET old").statusCode()).isEqualTo(503);
    }

    private boolean refuses(String name) {
        JsonObject status = status(name);
        return status.get("role").getAsString().equals("leader")
                && status.getAsJsonArray("members").asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .anyMatch(member -> member.has("refusal"));
    }

    long number(String name, String field) {
        return status(name).get(field).getAsLong();
    }

    /** A node that has just started takes long for its first status. */
    private JsonObject status(String name) {
        AtomicReference<JsonObject> status = new AtomicReference<>();
        cluster.await("the status of " + name, () -> {
            cluster.status(name).ifPresent(status::set);
            return status.get() != null;
        });
        return status.get();
    }
}
