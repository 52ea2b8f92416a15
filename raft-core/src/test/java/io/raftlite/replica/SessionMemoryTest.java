package io.raftlite.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.EntryId;
import io.raftlite.RaftException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SessionMemoryTest {
    /** Drops all large results, and counts everything else. */
    private static final class Scarce implements SessionMemory {
        boolean hasCapacity = true;
        int kept;
        int holds;
        long tableBytes;

        @Override
        public Optional<Result> keep(ByteBuffer result, boolean mayDrop) {
            if (mayDrop) {
                return Optional.empty();
            }
            kept++;
            int length = result.remaining();
            return Optional.of(new Result() {
                @Override
                public byte[] read() {
                    return new byte[length];
                }

                @Override
                public void free() {
                    kept--;
                }
            });
        }

        @Override
        public Runnable hold() {
            holds++;
            return () -> holds--;
        }

        @Override
        public void count(long keyBytes, long sessionBytes) {
            tableBytes = keyBytes + sessionBytes;
        }

        @Override
        public boolean hasCapacityForKeys() {
            return hasCapacity;
        }

        @Override
        public boolean hasCapacityForSessions() {
            return hasCapacity;
        }
    }

    private final Scarce memory = new Scarce();

    @Test
    void members_remember_the_same_commands_whichever_large_results_they_keep() {
        Sessions roomy = new Sessions();
        Sessions scarce = new Sessions(memory);
        Random random = new Random(1);
        ByteBuffer zeros = ByteBuffer.allocate(2 * StoredResult.LARGE_BYTES);
        int count = 2_000;

        for (int i = 1; i <= count; i++) {
            ByteBuffer result = zeros.slice(0, StoredResult.LARGE_BYTES + random.nextInt(-8_000, 3_000));
            for (Sessions member : new Sessions[] {roomy, scarce}) {
                member.expire(0);
                member.store(key(i), new EntryId(i, 1), 0, result);
            }
        }

        assertThat(roomy.find(key(1))).isEmpty();
        for (int i = 1; i <= count; i++) {
            assertThat(scarce.find(key(i)).map(StoredResult::entryId))
                    .isEqualTo(roomy.find(key(i)).map(StoredResult::entryId));
        }
    }

    @Test
    void a_snapshot_has_the_same_bytes_wherever_the_results_are() throws IOException {
        byte[] ofHeap = written(filled(new Sessions()));

        Sessions read =
                Sessions.readFrom(new DataInputStream(new ByteArrayInputStream(ofHeap)), new RecentKeys(), memory);

        assertThat(memory.kept).isEqualTo(2);
        assertThat(written(read)).isEqualTo(ofHeap);
        assertThat(read.usage()).isEqualTo(filled(new Sessions()).usage());
    }

    @Test
    void what_has_expired_takes_no_memory() {
        Sessions sessions = filled(new Sessions(memory));

        sessions.expire(Sessions.IDLE_MILLIS + 1);

        assertThat(memory.kept).isZero();
        assertThat(sessions.usage()).isEqualTo(new Sessions().usage());
    }

    @Test
    void a_leader_without_memory_refuses_new_keys_and_still_responds_to_repeats() {
        TestReplica leader = leader();
        var _ = leader.submit(key(1), "first");
        leader.run();

        memory.hasCapacity = false;
        CompletableFuture<Applied> repeat = leader.submit(key(1), "first");
        CompletableFuture<Applied> other = leader.submit(key(2), "second");
        leader.run();

        assertThat(repeat).isCompletedWithValueMatching(Applied::replayed);
        assertOverloaded(other);
    }

    @Test
    void a_leader_without_memory_opens_no_session_and_takes_one_command_at_a_time() {
        TestReplica leader = leader();
        long session = leader.register();

        memory.hasCapacity = false;
        CompletableFuture<Applied> opened = new CompletableFuture<>();
        leader.replica.register(opened);
        CompletableFuture<Applied> first = leader.submit(new Origin.InSession(session, 1, 0), "first");
        CompletableFuture<Applied> second = leader.submit(new Origin.InSession(session, 2, 0), "second");
        leader.run();

        assertOverloaded(opened);
        assertThat(first).isCompleted();
        assertOverloaded(second);
    }

    @Test
    void a_leader_without_memory_can_let_its_keys_expire() {
        TestReplica leader = leader();
        for (int i = 0; i < 100; i++) {
            var _ = leader.submit(key(i), "command");
        }
        leader.run();
        assertThat(memory.tableBytes).isGreaterThan(20_000);
        memory.hasCapacity = false;
        leader.advance(Duration.ofHours(2));

        leader.replica.expireSessions(new CompletableFuture<>());
        leader.run();

        assertThat(memory.tableBytes).isLessThan(1_000);
    }

    @Test
    void the_expiry_evicts_no_session_of_a_full_table_but_forgets_idle_ones() {
        TestReplica leader = leader();
        CompletableFuture<Applied> first = new CompletableFuture<>();
        leader.replica.register(first);
        for (int i = 1; i < Sessions.MAX_SESSIONS; i++) {
            leader.replica.register(new CompletableFuture<>());
            if (i % 100 == 0) {
                leader.run();
            }
        }
        leader.run();

        for (int i = 0; i < 2; i++) {
            leader.replica.expireSessions(new CompletableFuture<>());
            leader.run();
        }
        var command = leader.submit(new Origin.InSession(first.join().index(), 1, 0), "command");
        leader.run();
        assertThat(command).isCompleted();

        leader.advance(Duration.ofHours(2));
        leader.replica.expireSessions(new CompletableFuture<>());
        leader.run();
        assertThat(memory.tableBytes).isLessThan(1_000);
    }

    @Test
    void results_are_held_until_their_snapshot_is_released() {
        Snapshot snapshot = new Applier(new Journal(), Optional.empty(), () -> 0, memory)
                .capture(new RecentKeys())
                .content();
        assertThat(memory.holds).isOne();

        snapshot.release();

        assertThat(memory.holds).isZero();
    }

    private TestReplica leader() {
        TestReplica alone = new TestReplica(
                TestReplica.config().build(), TestReplica.fresh("A"), new MemoryStorage(), new Journal(), memory);
        alone.replica.campaign();
        alone.run();
        return alone;
    }

    private static Sessions filled(Sessions sessions) {
        sessions.register(1, 0);
        sessions.store(new Origin.InSession(1, 1, 0), new EntryId(2, 1), 0, ByteBuffer.allocate(1_000));
        sessions.store(key(1), new EntryId(3, 1), 0, ByteBuffer.allocate(2_000));
        sessions.store(key(2), new EntryId(4, 1), 0, ByteBuffer.allocate(10));
        return sessions;
    }

    private static Origin.Keyed key(int number) {
        return new Origin.Keyed("key " + number);
    }

    private static byte[] written(Sessions sessions) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        sessions.capture().writeTo(new DataOutputStream(out), new RecentKeys());
        return out.toByteArray();
    }

    private static void assertOverloaded(CompletableFuture<Applied> result) {
        assertThat(result)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(RaftException.Overloaded.class);
    }
}
