package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WatchBudgetTest {
    private final WatchBudget budget = new WatchBudget(100);

    private WatchBudget.Share store(long waitingBytes) {
        WatchBudget.Share share = budget.new Share();
        share.watched(true);
        share.count(waitingBytes);
        return share;
    }

    @Test
    void a_store_may_exceed_its_share_until_others_need_the_memory() {
        WatchBudget.Share large = store(90);
        WatchBudget.Share small = store(10);
        assertThat(large.isExceeded()).isFalse();

        small.count(20);

        assertThat(large.isExceeded()).isTrue();
        assertThat(small.isExceeded()).isFalse();
    }

    @Test
    void a_store_without_watchers_leaves_everything_to_the_others() {
        store(90).watched(false);

        WatchBudget.Share alone = store(100);

        assertThat(alone.isExceeded()).isFalse();
        assertThat(alone.reservedBytes()).isEqualTo(100);
    }
}
