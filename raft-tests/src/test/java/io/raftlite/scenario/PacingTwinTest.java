package io.raftlite.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.common.Pacing;
import java.lang.reflect.AccessibleObject;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The core has its own {@link Pacing}, which is not public. */
class PacingTwinTest {
    @ParameterizedTest(name = "seed and shortest round {0}")
    @ValueSource(longs = {200_000, 2_000_000, 20_000_000, 200_000_000})
    void the_core_and_the_client_give_the_same_spacings(long shortestNanos) throws ReflectiveOperationException {
        Class<?> type = Class.forName("io.raftlite.Pacing");
        var constructor = type.getDeclaredConstructor();
        var onRound = type.getDeclaredMethod("onRound", long.class, long.class);
        var spacing = type.getDeclaredMethod("spacingNanos");
        var maxInFlight = type.getDeclaredField("MAX_IN_FLIGHT");
        AccessibleObject.setAccessible(new AccessibleObject[] {constructor, onRound, spacing, maxInFlight}, true);
        Object twin = constructor.newInstance();
        Pacing pacing = new Pacing();
        Random random = new Random(shortestNanos);

        assertThat(maxInFlight.get(null)).isEqualTo(Pacing.MAX_IN_FLIGHT);
        for (int i = 0; i < 2_000; i++) {
            assertThat(spacing.invoke(twin)).as("round %d", i).isEqualTo(pacing.spacingNanos());
            long now = i * 200_000_000L;
            int load = i / 200;
            long sent = now - shortestNanos - random.nextLong(1 + shortestNanos * load * load / 10);
            pacing.onRound(sent, now);
            onRound.invoke(twin, sent, now);
        }
    }
}
