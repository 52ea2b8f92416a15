package io.raftlite.replica;

import static io.raftlite.replica.TestReplica.A;
import static io.raftlite.replica.TestReplica.B;
import static io.raftlite.replica.TestReplica.bytes;
import static io.raftlite.replica.TestReplica.config;
import static io.raftlite.replica.TestReplica.configuration;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.Message;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A leader loads what a slow follower needs and is no longer in memory. */
class ReplicaLoadTest {
    private static final EntryId FIRST = new EntryId(1, 1);

    private final MemoryStorage storage = new MemoryStorage();

    /** Completes loads only when the test says so, and then with nothing. */
    private static final class Held extends FaultyStorage {
        private final List<Long> loads = new ArrayList<>();

        Held(MemoryStorage storage) {
            super(storage);
        }

        void result() {
            loads.forEach(id -> listener().loaded(id, List.of()));
            loads.clear();
        }

        @Override
        public void load(Ready.Load load) {
            loads.add(load.id());
        }
    }

    private TestReplica leader() {
        return leader(storage);
    }

    /** Starts a leader of two with five old entries, of which only the last is in memory. */
    private TestReplica leader(Storage used) {
        List<Entry> entries = LongStream.rangeClosed(1, 5)
                .mapToObj(index -> Entry.of(new EntryId(index, 1), 0, Entry.Type.COMMAND, bytes("c" + index)))
                .toList();
        storage.start(new TestReplica.Deaf());
        storage.persist(new Ready.Persist(1, new HardState(1, A), 0, 0, entries));
        RecoveredState recovered = new RecoveredState(
                new HardState(1, A),
                0,
                SnapshotMeta.birth(configuration("A", "B")),
                List.of(),
                List.of(FIRST),
                5,
                entries.subList(4, 5));
        TestReplica leader = new TestReplica(config().build(), recovered, used);
        leader.elect();
        return leader;
    }

    /** Responds to the first append of the leader as a follower with an empty log does. */
    private static void refuse(TestReplica leader) {
        Message.AppendRequest append =
                leader.sentToB(Message.AppendRequest.class).get(0);
        leader.receive(new Message.AppendResponse(
                leader.from(B, append.envelope().nonce()),
                append.term(),
                false,
                0,
                EntryId.ZERO,
                append.readSequence()));
    }

    @Test
    void a_follower_gets_entries_from_the_storage() {
        TestReplica leader = leader();

        refuse(leader);

        assertThat(leader.sentToB(Message.AppendRequest.class))
                .anySatisfy(append ->
                        assertThat(append.entries()).extracting(Entry::id).startsWith(FIRST));
    }

    /** Otherwise the follower would wait forever, and the leader would ask the storage again and again. */
    @Test
    void a_storage_that_has_lost_entries_halts_the_leader() {
        TestReplica leader = leader();
        storage.compact(3);

        refuse(leader);

        assertThat(leader.replica.halted())
                .hasValueSatisfying(cause ->
                        assertThat(cause).hasMessageContaining("the storage does not hold the entry at index 1"));
    }

    /** The next leader may have truncated the entries before they were read. */
    @Test
    void a_load_that_completes_after_the_leadership_halts_nobody() {
        Held held = new Held(storage);
        TestReplica leader = leader(held);
        refuse(leader);
        assertThat(held.loads).hasSize(1);
        long next = leader.replica.status().term() + 1;
        leader.receive(new Message.Heartbeat(leader.from(B, 9), next, 0, 0));

        held.result();
        leader.run();

        assertThat(leader.replica.halted()).isEmpty();
        assertThat(leader.replica.status().leader()).isEqualTo(B);
    }
}
