package io.raftlite.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AssignmentTest {
    private final List<Long> members = new ArrayList<>();
    private long lastId;
    private long[] owners = {};

    private int share(long member) {
        return (int) Arrays.stream(owners).filter(owner -> owner == member).count();
    }

    /** Returns how many parts move. */
    private int reassign() {
        long[] before = owners;
        owners = Assignment.of(members, before);
        return (int) IntStream.range(0, before.length)
                .filter(part -> before[part] != owners[part])
                .count();
    }

    private int join() {
        members.add(++lastId);
        return reassign();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 16, 64, 1_000})
    void shares_are_even_and_only_the_parts_of_the_one_that_comes_or_goes_move(int parts) {
        Random random = new Random(parts);
        owners = new long[parts];
        for (int step = 0; step < 300; step++) {
            if (members.size() < 2 || (members.size() < 20 && random.nextBoolean())) {
                assertThat(join()).isEqualTo(parts / members.size());
            } else {
                int freed = share(members.remove(random.nextInt(members.size())));
                assertThat(reassign()).isEqualTo(freed);
            }

            IntSummaryStatistics shares = members.stream().mapToInt(this::share).summaryStatistics();
            assertThat(shares.getSum()).isEqualTo(parts);
            assertThat(shares.getMax() - shares.getMin()).isLessThanOrEqualTo(1);
        }
    }

    @Test
    void the_result_stays_the_same_while_parts_are_released_and_taken_in_any_order() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            List<Long> some = List.of(1L, 2L, 4L, 6L, 7L).subList(0, 1 + random.nextInt(5));
            long[] holders = random.longs(1 + random.nextInt(40), 0, 8).toArray();
            long[] goal = Assignment.of(some, holders);
            while (!Arrays.equals(holders, goal)) {
                int part = random.nextInt(holders.length);
                holders[part] = holders[part] == Assignment.NOBODY || holders[part] == goal[part]
                        ? goal[part]
                        : Assignment.NOBODY;

                assertThat(Assignment.of(some, holders)).isEqualTo(goal);
            }
        }
    }

    @Test
    void a_member_counts_its_open_requests_as_its_parts_unless_another_one_holds_them() {
        long[] seen = {0, 0, 1, 1, 2, 2};

        assertThat(Assignment.withOwnSteps(seen, 1, Set.of(0, 2, 4))).containsExactly(1, 0, 1, 0, 2, 2);
        assertThat(seen).containsExactly(0, 0, 1, 1, 2, 2);
    }

    @Test
    void a_rolling_restart_moves_a_part_twice_on_average() {
        owners = new long[1_000];
        IntStream.range(0, 5).forEach(_ -> join());
        int moves = 0;

        for (int restart = 0; restart < 5; restart++) {
            members.removeFirst();
            moves += reassign() + join();
        }

        assertThat(moves).isEqualTo(2_000);
    }
}
