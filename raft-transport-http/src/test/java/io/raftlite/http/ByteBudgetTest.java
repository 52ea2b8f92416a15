package io.raftlite.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteBudgetTest {
    private final ByteBudget budget = new ByteBudget(100);

    @Test
    void shares_take_no_more_together_than_there_is_and_give_it_back() {
        ByteBudget.Share one = budget.open();
        ByteBudget.Share other = budget.open();

        assertThat(one.take(60)).isTrue();
        assertThat(other.take(41)).isFalse();
        assertThat(other.take(40)).isTrue();
        assertThat(budget.isUsedUp()).isTrue();

        one.close();
        assertThat(budget.isUsedUp()).isFalse();
        assertThat(other.take(60)).isTrue();
    }

    @Test
    void a_budget_within_a_size_keeps_its_reserve_in_it() {
        ByteBudget.Share share = ByteBudget.within(150).open();

        assertThat(share.maxBytes()).isEqualTo(100);
        assertThat(share.take(101)).isFalse();
        assertThat(share.takeSmall(150)).isTrue();
        assertThat(share.takeSmall(1)).isFalse();
    }

    @Test
    void a_body_that_could_never_fit_overdraws_a_budget_that_is_nearly_empty() {
        ByteBudget responses = ByteBudget.withOverdraft(150);
        ByteBudget.Share others = responses.open();
        ByteBudget.Share huge = responses.part().open("client");
        others.charge(25);
        assertThat(huge.take(500)).isFalse();

        others.release(1);

        assertThat(huge.take(500)).isTrue();
        assertThat(responses.open().take(500)).isFalse();
        huge.close();
        assertThat(responses.open().take(77)).isFalse();
        assertThat(responses.open().take(76)).isTrue();
    }

    @Test
    void a_part_leaves_a_quarter_to_the_others_and_all_stay_within_the_whole() {
        ByteBudget busy = budget.part();
        ByteBudget quiet = budget.part();
        ByteBudget.Share ofBusy = busy.open();

        assertThat(ofBusy.take(76)).isFalse();
        assertThat(ofBusy.take(75)).isTrue();
        assertThat(busy.isUsedUp()).isTrue();
        assertThat(quiet.isUsedUp()).isFalse();
        assertThat(quiet.open().take(26)).isFalse();
        assertThat(quiet.open().take(25)).isTrue();
        assertThat(quiet.isUsedUp()).isTrue();

        ofBusy.release(50);
        assertThat(quiet.open().take(50)).isTrue();
        ofBusy.close();
        assertThat(busy.open().take(25)).isTrue();
    }

    @Test
    void a_client_has_half_of_the_budget_in_all_parts_together() {
        assertThat(budget.part().open("app").take(50)).isTrue();

        assertThat(budget.part().open("app").take(1)).isFalse();
    }

    @Test
    void what_is_there_already_counts_even_beyond_the_limit() {
        ByteBudget.Share share = budget.open();

        share.charge(150);

        assertThat(budget.isUsedUp()).isTrue();
        share.close();
        assertThat(budget.open().take(100)).isTrue();
    }

    @Test
    void a_share_that_is_closed_takes_nothing_more() {
        ByteBudget.Share share = budget.open();
        share.close();

        share.charge(150);

        assertThat(share.take(1)).isFalse();
        assertThat(budget.open().take(100)).isTrue();
    }

    @Test
    void one_client_leaves_half_of_the_budget_to_the_others() {
        ByteBudget budget = new ByteBudget(100);
        ByteBudget.Share first = budget.open("greedy");
        ByteBudget.Share second = budget.open("greedy");

        assertThat(first.take(40)).isTrue();
        assertThat(second.take(11)).isFalse();
        assertThat(budget.open("other").take(50)).isTrue();
        assertThat(second.take(11)).isFalse();

        first.close();
        assertThat(second.take(50)).isTrue();
    }
}
