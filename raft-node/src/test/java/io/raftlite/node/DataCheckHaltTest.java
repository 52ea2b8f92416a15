package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Snapshot;
import io.raftlite.typed.TypedMachine;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataCheckHaltTest {
    /** One class for all members, because only members of one program are compared. */
    private static final class Counted extends EmbeddedCluster.Numbers {
        private final CountDownLatch compared = new CountDownLatch(1);
        private volatile BooleanSupplier isWrong;

        Counted(boolean isWrong) {
            this.isWrong = () -> isWrong;
        }

        @Override
        public Snapshot snapshot() {
            if (!applied.isEmpty()) {
                compared.countDown();
            }
            return Snapshot.of(new byte[] {(byte) (applied.size() + (isWrong.getAsBoolean() ? 1 : 0))});
        }
    }

    /** Appends its commands to a list that begins with the given numbers. */
    private static class Appending extends TypedMachine<Long, Integer, List<Long>> {
        private List<Long> numbers;

        Appending(Long... first) {
            numbers = new ArrayList<>(List.of(first));
        }

        @Override
        protected Integer apply(Long number) {
            numbers.add(number);
            return numbers.size();
        }

        @Override
        protected List<Long> state() {
            return numbers;
        }

        @Override
        protected void restore(List<Long> state) {
            numbers = state;
        }
    }

    @Test
    void a_typed_member_with_other_data_halts_by_default(@TempDir Path directory) throws Exception {
        Map<String, URI> members = members();
        try (RaftNode a = RaftNode.start(config(members, "A", directory).build(), new Appending(1L, 2L));
                RaftNode b = RaftNode.start(config(members, "B", directory).build(), new Appending(1L, 2L))) {
            a.submit(new Appending(), 0L).get(1, TimeUnit.MINUTES);
            b.read(() -> true).get(1, TimeUnit.MINUTES);
            try (RaftNode c = RaftNode.start(config(members, "C", directory).build(), new Appending(1L, 3L))) {
                assertThatThrownBy(() -> c.stopped().get(3, TimeUnit.MINUTES))
                        .hasMessageContaining("its data differs from that of most members");
            }
        }
    }

    /** The web handler of A counts the checks of C, each of which begins with a request for index 0. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void neither_another_program_nor_another_order_of_a_list_halts_a_member(
            boolean isOtherProgram, @TempDir Path directory) throws Exception {
        Map<String, URI> members = members();
        Appending other = isOtherProgram ? new Appending(1L, 3L) {} : new Appending(2L, 1L);
        CountDownLatch checks = new CountDownLatch(3);
        NodeConfig quiet =
                config(members, "A", directory).checkData(Duration.ZERO).build();
        try (RaftNode a = RaftNode.start(quiet, new Appending(1L, 2L), (node, api) -> exchange -> {
                    if (exchange.getRequestPath().endsWith("/digest")
                            && exchange.getQueryString().equals("index=0")) {
                        checks.countDown();
                    }
                    api.handleRequest(exchange);
                });
                RaftNode b = RaftNode.start(
                        config(members, "B", directory).checkData(Duration.ZERO).build(), new Appending(1L, 2L))) {
            a.submit(new Appending(), 0L).get(1, TimeUnit.MINUTES);
            b.read(() -> true).get(1, TimeUnit.MINUTES);
            try (RaftNode c = RaftNode.start(
                    config(members, "C", directory)
                            .checkData(Duration.ofMillis(1))
                            .build(),
                    other)) {
                assertThat(checks.await(1, TimeUnit.MINUTES)).isTrue();
                assertThat(c.isStopping()).isFalse();
                assertThat(codesOf(c)).isEqualTo(isOtherProgram ? List.of("data-unchecked") : List.of());
            }
        }
    }

    @Test
    void members_without_a_majority_for_their_data_report_that_and_keep_running(@TempDir Path directory)
            throws Exception {
        Map<String, URI> members = members();
        try (RaftNode a = RaftNode.start(
                        config(members, "A", directory)
                                .checkData(Duration.ofMillis(1))
                                .build(),
                        new Appending(1L));
                RaftNode b = RaftNode.start(config(members, "B", directory).build(), new Appending(2L))) {
            b.submit(new Appending(), 0L).get(1, TimeUnit.MINUTES);

            await().atMost(Duration.ofMinutes(1)).until(() -> codesOf(a).contains("data-differs"));
            assertThat(a.isStopping()).isFalse();
        }
    }

    private static List<String> codesOf(RaftNode node) {
        return node.served().report().statusWithNotes(true, false).conditions().stream()
                .map(condition -> condition.code())
                .toList();
    }

    private static Map<String, URI> members() {
        Map<String, URI> members = new TreeMap<>();
        for (String id : List.of("A", "B", "C")) {
            members.put(id, URI.create("http://localhost:" + FreePorts.next()));
        }
        return members;
    }

    @Test
    void a_member_with_other_data_than_most_halts_and_never_starts_with_it_again(@TempDir Path directory)
            throws Exception {
        Map<String, URI> members = members();
        NodeConfig watched = config(members, "C", directory)
                .checkData(Duration.ofMillis(100))
                .build();
        try (RaftNode a = RaftNode.start(config(members, "A", directory).build(), new Counted(false));
                RaftNode b = RaftNode.start(config(members, "B", directory).build(), new Counted(false));
                RaftNode c = RaftNode.start(watched, new Counted(true))) {
            a.submit(EmbeddedCluster.Numbers.bytes(1)).get(1, TimeUnit.MINUTES);
            assertThatThrownBy(() -> c.stopped().get(1, TimeUnit.MINUTES))
                    .isInstanceOf(ExecutionException.class)
                    .hasMessageContaining("its data differs from that of most members");
            ByteBuffer command = EmbeddedCluster.Numbers.bytes(1);
            assertThat(a.submit(command).get(1, TimeUnit.MINUTES).index()).isPositive();
            assertThat(b.isStopping()).isFalse();
        }

        assertThatThrownBy(() -> RaftNode.start(watched, new Counted(false)))
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("raft-client members repair C");
    }

    @Test
    @Tag("long")
    void a_member_whose_data_has_gone_wrong_does_not_keep_the_lead(@TempDir Path directory) throws Exception {
        Map<String, URI> members = members();
        NodeConfig watched =
                config(members, "C", directory).checkData(Duration.ofDays(1)).build();
        Counted machine = new Counted(false);
        try (RaftNode a = RaftNode.start(config(members, "A", directory).build(), new Counted(false));
                RaftNode b = RaftNode.start(config(members, "B", directory).build(), new Counted(false))) {
            a.submit(EmbeddedCluster.Numbers.bytes(1)).get(1, TimeUnit.MINUTES);
            try (RaftNode c = RaftNode.start(watched, machine)) {
                machine.compared.await();
                machine.isWrong = () -> c.status().isLeader();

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
