package io.raftlite.client.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.NodeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

class CallbackTableTest {
    @Test
    void every_public_future_and_listener_has_a_row() throws IOException {
        List<String> methods = ClientApi.all()
                .filter(member -> ClientApi.returnsFuture(member) || ClientApi.takesFunction(member))
                .map(ClientApi::name)
                .toList();

        assertThat(CallbackTable.rows().stream().map(row -> row.method)).hasSameElementsAs(methods);
        assertThat(CallbackTable.rows().stream().map(row -> row.name)).doesNotHaveDuplicates();
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> a_blocked_callback_stops_nothing_else(@TempDir Path directory) throws NodeException {
        Clusters clusters = new Clusters(directory);
        ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor(Waits::daemon);
        var _ = ticks.scheduleWithFixedDelay(clusters::tick, 0, 200, TimeUnit.MILLISECONDS);
        Map<String, Waits.Step> trials = new LinkedHashMap<>();
        for (Row row : CallbackTable.rows()) {
            for (Outcome outcome : Outcome.values()) {
                if (!row.exemptions.containsKey(outcome)) {
                    trials.put(row.name + " at " + outcome, () -> run(clusters, row, outcome));
                }
            }
        }
        return Waits.concurrently(trials, 48).stream().onClose(ticks::shutdown).onClose(clusters::close);
    }

    private static void run(Clusters clusters, Row row, Outcome outcome) throws Exception {
        Waits.retry("to attach the callbacks before the outcome", Trial.expectedAt(outcome), () -> {
            try (Trial trial = new Trial(clusters, row, outcome)) {
                return trial.run();
            }
        });
    }
}
