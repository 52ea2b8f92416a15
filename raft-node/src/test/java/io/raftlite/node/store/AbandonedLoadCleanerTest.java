package io.raftlite.node.store;

import static io.raftlite.node.store.ApiResponses.good;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.OldLoad;
import io.raftlite.replica.Origin;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An interrupted restore leaves nothing in memory. */
class AbandonedLoadCleanerTest {
    private OneNode cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = OneNode.withoutPages();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Begins a load, and adds a key of 100,000 bytes to it. */
    private void bringSome() throws Exception {
        KeyValueMachine source = new KeyValueMachine();
        String command = "SET large=" + "x".repeat(100_000);
        source.apply(1, ByteBuffer.wrap(command.getBytes(StandardCharsets.UTF_8)));
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        source.snapshot().writeTo(content);
        OldLoad.Batch batch =
                OldLoad.reader(new ByteArrayInputStream(content.toByteArray())).next(1);
        long id = submit(OldLoad.begin());
        submit(OldLoad.batch(id, batch));
    }

    private long submit(ByteBuffer command) {
        return cluster.node().submit(command, new Origin.Anonymous()).join().index();
    }

    private long snapshotBytes() throws Exception {
        return good(cluster.send("POST", "/api/v1/snapshot", "")).get("bytes").getAsLong();
    }

    @Test
    void a_new_leader_ends_the_load_of_one_before_it() throws Exception {
        bringSome();

        new AbandonedLoadCleaner(cluster.node().served()).abandon();

        assertThat(snapshotBytes()).isLessThan(10_000);
    }
}
