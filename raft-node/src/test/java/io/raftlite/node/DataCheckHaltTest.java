package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Snapshot;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataCheckHaltTest {
    /** Has one number more than it has received. */
    private static final class Wrong extends EmbeddedCluster.Numbers {
        @Override
        public Snapshot snapshot() {
            return Snapshot.of(new byte[] {(byte) (applied.size() + 1)});
        }
    }

    private static final class Right extends EmbeddedCluster.Numbers {
        @Override
        public Snapshot snapshot() {
            return Snapshot.of(new byte[] {(byte) applied.size()});
        }
    }

    @Test
    void a_member_with_other_data_than_most_halts_and_never_starts_with_it_again(@TempDir Path directory)
            throws Exception {
        Map<String, URI> members = new TreeMap<>();
        for (String id : new String[] {"A", "B", "C"}) {
            members.put(id, URI.create("http://localhost:" + FreePorts.next()));
        }
        NodeConfig watched = config(members, "C", directory)
                .checkData(Duration.ofMillis(100))
                .build();
        try (RaftNode a = RaftNode.start(config(members, "A", directory).build(), new Right());
                RaftNode b = RaftNode.start(config(members, "B", directory).build(), new Right());
                RaftNode c = RaftNode.start(watched, new Wrong())) {
            assertThatThrownBy(() -> c.stopped().get(1, TimeUnit.MINUTES))
                    .isInstanceOf(ExecutionException.class)
                    .hasMessageContaining("its data differs from that of most members");
            ByteBuffer command = EmbeddedCluster.Numbers.bytes(1);
            assertThat(a.submit(command).get(1, TimeUnit.MINUTES).index()).isPositive();
            assertThat(b.isStopping()).isFalse();
        }

        assertThatThrownBy(() -> RaftNode.start(watched, new Right()))
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("raft-client members repair C");
    }

    /** Its data is right until its node leads. */
    private static final class Failing extends EmbeddedCluster.Numbers {
        private final CountDownLatch compared = new CountDownLatch(1);
        private volatile BooleanSupplier leads = () -> false;

        @Override
        public Snapshot snapshot() {
            compared.countDown();
            int more = leads.getAsBoolean() ? 1 : 0;
            return Snapshot.of(new byte[] {(byte) (applied.size() + more)});
        }
    }

    @Test
    @Tag("long")
    void a_member_whose_data_has_gone_wrong_does_not_keep_the_lead(@TempDir Path directory) throws Exception {
        Map<String, URI> members = new TreeMap<>();
        for (String id : new String[] {"A", "B", "C"}) {
            members.put(id, URI.create("http://localhost:" + FreePorts.next()));
        }
        NodeConfig watched =
                config(members, "C", directory).checkData(Duration.ofDays(1)).build();
        Failing machine = new Failing();
        try (RaftNode a = RaftNode.start(config(members, "A", directory).build(), new Right());
                RaftNode b = RaftNode.start(config(members, "B", directory).build(), new Right())) {
            a.ready().get(1, TimeUnit.MINUTES);
            try (RaftNode c = RaftNode.start(watched, machine)) {
                machine.compared.await();
                machine.leads = () -> c.status().isLeader();

                // It rests ten times as long as the first comparison took, and may lose the lead meanwhile.
                await().atMost(Duration.ofMinutes(9)).until(() -> {
                    Handover.attempt(c);
                    return c.stopped().isDone();
                });

                assertThatThrownBy(() -> c.stopped().get())
                        .isInstanceOf(ExecutionException.class)
                        .hasMessageContaining("its data differs from that of most members");
            }
            assertThat(b.submit(EmbeddedCluster.Numbers.bytes(1))
                            .get(1, TimeUnit.MINUTES)
                            .index())
                    .isPositive();
        }
    }

    private static NodeConfig.Builder config(Map<String, URI> members, String id, Path directory) {
        return NodeConfig.builder("numbers", id, members).data(directory.resolve(id));
    }
}
