package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogGrowthTest {
    private static final long MIB = 1 << 20;

    private final List<String> calls = new ArrayList<>();
    private long snapshotBytes;
    private boolean isAmple = true;
    private final LogGrowth growth =
            new LogGrowth(() -> snapshotBytes, () -> isAmple, 64 * MIB, bytes -> calls.add("allow " + bytes / MIB));

    @ParameterizedTest
    @CsvSource({"10, ''", "100, allow 600", "500, allow 1024", "2000, ''"})
    void a_log_may_have_six_snapshots_up_to_a_gibibyte_unless_it_gets_that_far_anyway(long snapshot, String call) {
        snapshotBytes = snapshot * MIB;

        growth.check();
        growth.check();

        assertThat(String.join(", ", calls)).isEqualTo(call);
        assertThat(growth.isDue()).isEqualTo(!call.isEmpty());
    }

    @Test
    void a_long_log_ends_when_the_disk_is_no_longer_ample() {
        snapshotBytes = 100 * MIB;
        growth.check();

        isAmple = false;
        growth.check();
        growth.check();

        assertThat(calls).containsExactly("allow 600", "allow 0");
    }
}
