package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients take a lock in turn while servers, network and clients fail. */
class LocksUnderFaultsTest {
    private static final long SEEDS = Long.getLong("raft.locks.seeds", 25);

    private static LockRun.Report run(boolean areClocksSteady, LockBug bug) {
        List<LockRun.Report> reports = new ArrayList<>();
        new StoreSeeds(LocksUnderFaultsTest.class, SEEDS)
                .forEach(seed -> reports.add(LockRun.of(seed, areClocksSteady, bug)));
        LockRun.Report all = reports.stream().reduce(LockRun.Report.NONE, LockRun.Report::plus);
        System.out.println(all);
        return all;
    }

    @Test
    @Tag("long")
    void a_client_that_believes_to_hold_the_lock_is_right_if_clocks_are_steady() {
        LockRun.Report report = run(true, LockBug.NONE);

        assertThat(report.mistaken()).isZero();
        if (StoreSeeds.ARE_FIXED) {
            assertThat(report.holders()).isGreaterThan(10 * SEEDS);
            assertThat(report.expired()).isGreaterThan(SEEDS);
        }
    }

    @Test
    @Tag("long")
    void the_token_protects_a_resource_whatever_clocks_do() {
        LockRun.Report report = run(false, LockBug.NONE);

        if (StoreSeeds.ARE_FIXED) {
            assertThat(report.mistaken()).isPositive();
            assertThat(report.refused()).isPositive();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "TTL_COUNTS_FROM_THE_RESPONSE, a lease lives as long as its client believes",
        "NO_MARGIN, a lease lives as long as its client believes",
        "NO_CLOCK, a lease lives as long as its client believes",
        "LOST_LEASE_COMES_BACK, a client that waits gets its turn",
        "RENEWAL_NOT_COMMITTED, a lease lives as long as its client believes",
        "TOKEN_FROM_MEMORY, no two holders have the same token",
        "STORE_HAS_A_CLOCK, a command changes the same keys everywhere"
    })
    void an_error_in_the_protocol_is_found(LockBug bug, String guarantee) {
        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> run(true, bug))
                .withMessageContaining(guarantee)
                .withMessageContaining("seed ");
    }
}
