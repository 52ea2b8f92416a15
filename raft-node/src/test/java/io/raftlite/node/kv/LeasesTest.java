package io.raftlite.node.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.protocol.StoreTransactionResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeasesTest {
    private static final ByteBuffer TIME_PASSES = LeaseCommand.renew(List.of());

    private final TestStore store = new TestStore();

    @Test
    void keys_go_with_their_lease_at_the_first_command_after_its_end() {
        store.lease(0, LeaseCommand.open(7, 5_000));
        store.execute(leased("b", 7), leased("a", 7), Step.set("c", "stays"));

        store.type(4_999, "SET d=1");
        assertThat(store.content()).hasSize(4);
        store.type(5_000, "SET d=2");

        assertThat(store.content()).containsExactly("c=stays", "d=2");
        assertThat(store.changes).endsWith("4 a is gone", "4 b is gone", "4 d=2");
    }

    @Test
    void renewed_lease_lives_on() {
        store.lease(0, LeaseCommand.open(7, 5_000));
        store.execute(leased("a", 7));

        assertThat(store.lease(4_000, LeaseCommand.renew(List.of(7L, 8L)))).isEqualTo("8");
        store.lease(8_999, TIME_PASSES);
        assertThat(store.content()).hasSize(1);

        assertThat(store.lease(9_000, LeaseCommand.renew(List.of(7L)))).isEqualTo("7");
        assertThat(store.content()).isEmpty();
    }

    /** The renewed lease still has its first position in the expiry queue, but not at a member that was restored. */
    @Test
    void leases_that_end_together_take_their_keys_in_the_same_order_everywhere() throws IOException {
        store.lease(0, LeaseCommand.open(9, 5_000));
        store.lease(0, LeaseCommand.open(7, 6_000));
        store.execute(leased("a", 9), leased("b", 7));
        store.lease(4_000, LeaseCommand.renew(List.of(9L)));
        TestStore restored = TestStore.restored(store.snapshot(), 4);

        store.lease(9_000, TIME_PASSES);
        restored.lease(9_000, TIME_PASSES);

        assertThat(store.changes).endsWith("5 b is gone", "5 a is gone");
        assertThat(restored.changes).endsWith("5 b is gone", "5 a is gone");
    }

    /** The leader logs a command when the next lease expires. */
    @Test
    void next_end_is_that_of_a_lease_as_renewed() {
        store.lease(0, LeaseCommand.open(7, 5_000));
        store.lease(1_000, LeaseCommand.open(8, 5_000));
        store.lease(4_000, LeaseCommand.renew(List.of(7L, 8L)));

        assertThat(store.machine.nextEndMillis()).isEqualTo(9_000);
    }

    @Test
    void lease_that_is_opened_again_with_a_shorter_ttl_expires_earlier() {
        store.lease(0, LeaseCommand.open(7, 60_000));
        store.execute(leased("a", 7));

        store.lease(1_000, LeaseCommand.open(7, 2_000));
        store.lease(3_000, TIME_PASSES);

        assertThat(store.content()).isEmpty();
    }

    @Test
    void lease_that_its_client_ends_takes_its_keys_at_once() {
        store.lease(0, LeaseCommand.open(7, 5_000));
        store.execute(leased("a", 7));

        assertThat(store.lease(1, LeaseCommand.end(7))).isEqualTo("1");
        assertThat(store.lease(1, LeaseCommand.end(7))).isEqualTo("0");

        assertThat(store.content()).isEmpty();
    }

    @Test
    void key_with_a_time_to_live_goes_alone() {
        store.execute(expiring("a", 1_000), expiring("b", 2_000));

        store.lease(1_500, TIME_PASSES);
        assertThat(store.content()).containsExactly("b=x");
        store.lease(2_500, TIME_PASSES);

        assertThat(store.content()).isEmpty();
        assertThat(store.machine.nextEndMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void set_makes_a_key_stay_and_a_changed_number_keeps_its_end() {
        store.execute(expiring("a", 1_000), expiring("b", 1_000), new Step(Action.SET, "n", "1", 0, 1_000));

        store.type(1, "SET a=new");
        store.type(1, "CAS b x y");
        store.type(1, "INCR n");
        assertThat(store.content()).containsExactly("a=new", "b=y", "n=2");
        store.lease(1_000, TIME_PASSES);

        assertThat(store.content()).containsExactly("a=new");
    }

    @Test
    void key_can_be_set_again_after_its_lease_took_it() {
        store.execute(expiring("a", 1_000));
        store.type(1_000, "SET a=new");

        store.lease(9_000, TIME_PASSES);

        assertThat(store.content()).containsExactly("a=new");
    }

    @Test
    void transaction_with_an_unknown_lease_changes_nothing() {
        StoreTransactionResult result = store.execute(Step.set("a", "1"), leased("b", 7));

        assertThat(result.outcome()).isEqualTo(StoreTransactionResult.Outcome.LEASE_EXPIRED);
        assertThat(store.content()).isEmpty();
    }

    @Test
    void snapshot_has_leases_and_their_keys() throws IOException {
        store.lease(0, LeaseCommand.open(7, 5_000));
        store.execute(leased("a", 7), Step.set("b", "stays"), expiring("c", 3_000));

        TestStore other = TestStore.restored(store.snapshot(), 2);

        assertThat(other.content()).isEqualTo(store.content());
        assertThat(other.snapshot()).isEqualTo(store.snapshot());
        assertThat(other.changes).containsExactly("2 all");
        other.lease(4_000, LeaseCommand.renew(List.of(7L)));
        assertThat(other.content()).containsExactly("a=x", "b=stays");
        other.lease(9_000, TIME_PASSES);
        assertThat(other.content()).containsExactly("b=stays");
    }

    /** All commands wait while a snapshot is captured. It is written later. */
    @Test
    void capture_of_a_snapshot_copies_neither_keys_nor_leases() {
        long few = captureBytes(100);

        assertThat(captureBytes(50_000)).isLessThan(few + 1_000);
    }

    /** Returns how much memory the capture allocates in a store with so many keys that expire, and so many leases. */
    private static long captureBytes(int count) {
        TestStore large = new TestStore();
        for (int i = 1; i <= count; i++) {
            large.execute(expiring("k" + i, 60_000));
            large.lease(0, LeaseCommand.open(i, 60_000));
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // Classes are loaded by the first call.
        assertThat(large.machine.snapshot()).isNotNull();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertThat(large.machine.snapshot()).isNotNull();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /** Data directories from before there were leases have snapshots that end there. */
    @Test
    void snapshot_has_leases_only_after_a_command_of_their_level() throws IOException {
        store.type(0, "SET a=1");
        byte[] first = store.snapshot();
        assertThat(first).hasSize(13 + 4 + 1 + 4 + 1 + 8 + 8 + 13);

        store.lease(1, TIME_PASSES);

        assertThat(store.snapshot()).startsWith(first).hasSizeGreaterThan(first.length);
        assertThat(TestStore.restored(store.snapshot(), 2).machine.level()).isEqualTo(1);
    }

    @Test
    void snapshot_of_a_newer_version_is_refused() {
        store.lease(0, TIME_PASSES);
        byte[] snapshot = store.snapshot();
        snapshot[snapshot.length - 13] = 99;

        assertThatThrownBy(() -> new KeyValueMachine().restore(new ByteArrayInputStream(snapshot)))
                .hasMessage("the store was written by a newer version");
    }

    @Test
    void keys_with_a_lease_outlive_a_restore_and_not_their_lease() throws IOException {
        store.lease(0, LeaseCommand.open(7, 5_000));
        store.execute(leased("lock", 7), expiring("login", 2_000));
        store.type(0, "SET b=1");
        byte[] backup = store.snapshot();
        store.type(0, "SET b=2");
        store.type(0, "SET c=3");

        restore(backup, OldLoad::endBesideLeases);
        assertThat(store.content()).containsExactly("b=1", "lock=x", "login=x");

        store.lease(2_000, TIME_PASSES);
        assertThat(store.content()).containsExactly("b=1", "lock=x");
        store.lease(5_000, TIME_PASSES);
        assertThat(store.content()).containsExactly("b=1");
    }

    @Test
    void key_of_a_backup_stays_although_it_had_a_lease_before_the_restore() throws IOException {
        store.type(0, "SET a=1");
        store.type(0, "SET b=1");
        byte[] backup = store.snapshot();
        store.lease(0, LeaseCommand.open(7, 5_000));
        store.execute(leased("a", 7), expiring("b", 2_000));

        restore(backup, OldLoad::endBesideLeases);
        store.lease(6_000, TIME_PASSES);

        assertThat(store.content()).containsExactly("a=1", "b=1");
        assertThat(store.machine.leases()).isZero();
    }

    /** Logs and clusters of earlier versions have this command. It must do the same at every member. */
    @Test
    void first_command_that_ends_a_load_removes_the_keys_of_leases() throws IOException {
        store.lease(0, LeaseCommand.open(7, 5_000));
        store.execute(leased("a", 7), expiring("t", 2_000));
        store.type(0, "SET b=1");

        restore(store.snapshot(), OldLoad::end);
        assertThat(store.content()).containsExactly("b=1");

        store.execute(leased("a", 7));
        store.lease(6_000, TIME_PASSES);
        assertThat(store.content()).containsExactly("b=1");
    }

    private interface End {
        ByteBuffer apply(long load, long keys);
    }

    /** Replaces the keys by those of a snapshot, as the restore of a backup does. */
    private void restore(byte[] backup, End end) throws IOException {
        OldLoad.Batch keys = OldLoad.reader(new ByteArrayInputStream(backup)).next(1_000);
        store.lease(0, OldLoad.begin());
        long load = Reply.decode(store.machine.query(Query.load())).version();
        store.lease(0, OldLoad.batch(load, keys));
        store.lease(0, end.apply(load, keys.count()));
    }

    private static Step leased(String key, long lease) {
        return new Step(Action.SET, key, "x", lease, 0);
    }

    private static Step expiring(String key, long ttlMillis) {
        return new Step(Action.SET, key, "x", 0, ttlMillis);
    }
}
