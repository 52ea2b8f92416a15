package io.raftlite.node.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.memory.MemoryPlan.Part;
import io.raftlite.replica.SessionMemory.Result;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateMemoryTest {
    private static final MemoryPlan PLAN = new MemoryPlan(128 << 20, 128 << 20);

    @TempDir
    Path directory;

    private boolean isDiskFull;
    private final Random random = new Random(1);
    private final AtomicLong stores = new AtomicLong();
    private final ResultFile file = new ResultFile("A", Optional.of(this::createFile));
    private final StateMemory node = new StateMemory("A", PLAN, file, stores);
    private final GroupMemory group = node.openGroup();

    private Path createFile() throws IOException {
        if (isDiskFull) {
            throw new IOException("No space left on device");
        }
        return Files.createTempFile(directory, "results", "");
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void keys_borrow_from_the_stores_until_those_have_a_quarter() {
        group.count(PLAN.storeBytes() / 2, 0);
        assertThat(group.hasCapacityForKeys()).isTrue();
        assertThat(node.storeLimitBytes()).isLessThan(PLAN.storeBytes() / 3 * 2);

        group.count(PLAN.storeBytes(), 0);
        assertThat(group.hasCapacityForKeys()).isFalse();
        assertThat(node.storeLimitBytes()).isEqualTo(PLAN.storeBytes() / 4);

        group.close();
        assertThat(node.storeLimitBytes()).isEqualTo(PLAN.storeBytes());
    }

    @Test
    void full_stores_and_the_keys_of_one_group_leave_sessions_and_the_keys_of_another() {
        GroupMemory quiet = node.openGroup();
        stores.set(PLAN.storeBytes());

        group.count(PLAN.bytes(Part.KEYS) / 2, 0);

        assertThat(group.hasCapacityForKeys()).isFalse();
        assertThat(group.hasCapacityForSessions()).isTrue();
        assertThat(quiet.hasCapacityForKeys()).isTrue();
    }

    @Test
    void stores_that_were_filled_with_keys_and_sessions_leave_some_for_deletes() {
        group.count(4 << 20, 2 << 20);
        stores.set(node.storeLimitBytes() + (1 << 20));

        group.count((4 << 20) + 300_000, (2 << 20) + 300_000);

        assertThat(group.hasCapacityForKeys()).isTrue();
        assertThat(group.hasCapacityForSessions()).isTrue();
    }

    @Test
    void many_groups_take_memory_from_the_stores() {
        for (int i = 1; i < 200; i++) {
            node.openGroup();
        }

        assertThat(node.storeLimitBytes() + 200 * MemoryPlan.GROUP_BYTES)
                .isEqualTo(PLAN.storeBytes() + PLAN.bytes(Part.GROUPS));
    }

    @Test
    void large_tables_that_do_not_change_are_due_to_expire_every_ten_minutes() {
        long period = Duration.ofMinutes(10).toNanos();
        group.count(1 << 20, 0);
        assertThat(group.isExpiryDue(0)).isFalse();

        assertThat(group.isExpiryDue(period)).isTrue();
        assertThat(group.isExpiryDue(period + 1)).isFalse();

        group.count(0, 500);
        assertThat(group.isExpiryDue(2 * period)).isFalse();
        assertThat(group.isExpiryDue(3 * period)).isFalse();
    }

    @Test
    void results_beyond_the_budget_keep_their_bytes_in_a_file_whose_gaps_are_reused() throws IOException {
        List<byte[]> expected = new ArrayList<>();
        List<Result> results = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            expected.add(bytes(random.nextInt(300, 40_000)));
            results.add(keep(expected.get(expected.size() - 1)));
            if (results.size() > 200) {
                int victim = random.nextInt(results.size());
                assertThat(results.get(victim).read()).isEqualTo(expected.remove(victim));
                results.remove(victim).free();
            }
        }
        assertThat(file.sizeBytes()).isBetween(2L << 20, 6L << 20);

        results.forEach(Result::free);

        assertThat(file.sizeBytes()).isLessThanOrEqualTo(1 << 20);
    }

    @Test
    void a_snapshot_reads_a_result_that_was_freed_after_its_capture() throws IOException {
        byte[] bytes = bytes(2 << 20);
        Result captured = keep(bytes);
        Runnable endHold = group.hold();

        captured.free();
        keep(bytes(2 << 20)).free();

        assertThat(captured.read()).isEqualTo(bytes);
        assertThat(file.sizeBytes()).isEqualTo(2 << 20);
        endHold.run();
        assertThat(file.sizeBytes()).isZero();
    }

    @Test
    void a_group_that_stops_frees_its_results() {
        Result result = keep(bytes(2 << 20));

        group.close();

        assertThat(file.sizeBytes()).isZero();
        assertThatThrownBy(result::read).isInstanceOf(IOException.class);
    }

    @Test
    void without_a_file_only_results_that_may_be_dropped_are() throws IOException {
        isDiskFull = true;
        byte[] bytes = bytes(2 << 20);

        assertThat(group.keep(ByteBuffer.wrap(bytes), true)).isEmpty();
        assertThat(keep(bytes).read()).isEqualTo(bytes);
    }

    private Result keep(byte[] bytes) {
        return group.keep(ByteBuffer.wrap(bytes), false).orElseThrow();
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
