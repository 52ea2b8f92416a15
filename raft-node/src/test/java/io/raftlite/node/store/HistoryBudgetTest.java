package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.protocol.Content;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HistoryBudgetTest {
    private static final int LIMIT_BYTES = 1 << 20;
    private static final String VALUE = "v".repeat(100);

    private final HistoryBudget budget = new HistoryBudget(LIMIT_BYTES, 64 << 10);

    private List<ChangeHistory> histories(int count) {
        return Stream.generate(() -> new ChangeHistory(budget)).limit(count).toList();
    }

    private static void write(ChangeHistory history, int commands) {
        for (int i = 0; i < commands; i++) {
            long index = history.lastIndex() + 1;
            history.changed(index, "k", Content.of(VALUE));
            history.applied(index);
        }
    }

    @Test
    void stores_that_start_one_after_the_other_stay_within_one_limit() {
        List<ChangeHistory> all = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            all.add(new ChangeHistory(budget));
            write(all.get(i), 10_000);
        }

        assertThat(all.stream()
                        .mapToLong(history -> history.heldBytes() - history.openBytes())
                        .sum())
                .isBetween(LIMIT_BYTES / 4L, (long) LIMIT_BYTES);
    }

    @Test
    void a_busy_store_does_not_erase_the_history_of_a_quiet_one() {
        List<ChangeHistory> all = histories(10);
        write(all.get(0), 300);

        write(all.get(1), 50_000);

        assertThat(all.get(0).oldest()).isZero();
        assertThat(all.get(1).oldest()).isPositive();
    }

    @Test
    void a_burst_gets_the_memory_that_other_stores_have_used_before() {
        List<ChangeHistory> all = histories(100);
        all.forEach(history -> write(history, 1_000));

        write(all.get(0), 3_000);

        assertThat(all.get(0).oldest()).isLessThanOrEqualTo(1_000);
    }

    @Test
    void a_large_value_on_an_open_page_takes_at_most_half_of_the_limit_from_the_others() {
        List<ChangeHistory> all = histories(2);
        all.get(0).changed(1, "k", Content.of("v".repeat(LIMIT_BYTES)));
        all.get(0).applied(1);

        write(all.get(1), 3_000);

        assertThat(all.get(1).oldest()).isZero();
    }

    @Test
    void stopped_stores_no_longer_make_the_pages_small() {
        int usualBytes = budget.pageBytes();
        List<ChangeHistory> all = histories(100);
        assertThat(budget.pageBytes()).isLessThan(usualBytes);

        all.forEach(ChangeHistory::release);

        assertThat(budget.pageBytes()).isEqualTo(usualBytes);
    }

    @Test
    void a_stopped_store_leaves_its_share_to_the_others() {
        List<ChangeHistory> all = histories(2);
        write(all.get(0), 10_000);

        all.get(0).release();
        write(all.get(1), 7_500);

        assertThat(all.get(1).oldest()).isZero();
    }

    @Test
    @Tag("long")
    void stores_that_reuse_the_pages_of_each_other_read_only_their_own_changes() {
        HistoryBudget small = new HistoryBudget(4_000, 500);
        List<CompletableFuture<Void>> runs = Stream.of("a", "b", "c")
                .map(key -> CompletableFuture.runAsync(
                        () -> writeAndRead(new ChangeHistory(small), key), task -> new Thread(task).start()))
                .toList();

        runs.forEach(CompletableFuture::join);
    }

    private static void writeAndRead(ChangeHistory history, String own) {
        for (long index = 1; index <= 30_000; index++) {
            history.changed(index, own, Content.of(own + index));
            history.changed(index, own, Content.of(own + index));
            history.applied(index);
            long _ = history.read(
                    history.oldest(),
                    index,
                    key -> true,
                    (at, key, value) -> assertThat(value).isEqualTo(Content.of(own + at)));
        }
    }

    @Test
    void a_store_whose_keys_were_replaced_leaves_its_pages_to_the_others() {
        List<ChangeHistory> all = histories(2);
        write(all.get(0), 10_000);

        all.get(0).replaced(10_000);
        write(all.get(1), 7_500);

        assertThat(all.get(1).oldest()).isZero();
    }
}
