package io.raftlite.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares what the documents say about metrics with the metrics. */
class MetricNamesTest {
    private static final Path DOCUMENT = Path.of("docs", "reference", "metrics.md");

    private static final Pattern NAME = Pattern.compile("\\b(raft|process|jvm)_\\w+");

    private static Stream<String> series(Metric metric) {
        return switch (metric.kind()) {
            case GAUGE, COUNTER -> Stream.of(metric.fullName());
            case SUMMARY -> Stream.of("_count", "_sum").map(metric.fullName()::concat);
            case HISTOGRAM -> Stream.of("_bucket", "_count", "_sum").map(metric.fullName()::concat);
        };
    }

    private static String row(Metric metric) {
        return "| `" + metric.fullName() + "` | " + metric.kind().name().toLowerCase(Locale.ROOT) + " | "
                + metric.label() + " | " + metric.help() + " |";
    }

    @Test
    void the_document_lists_every_metric_as_it_is() throws IOException {
        assertThat(Files.readAllLines(DOCUMENT).stream().filter(line -> line.startsWith("| `")))
                .containsExactlyElementsOf(
                        Arrays.stream(Metric.values()).map(MetricNamesTest::row).toList());
    }

    @Test
    void the_document_lists_every_alert_with_its_severity() throws IOException {
        Pattern rule = Pattern.compile("(?s)- alert: (\\w+).*?severity: (\\w+)");
        Pattern row = Pattern.compile("(?m)^\\| (Raft\\w+) \\| (\\w+) \\|");

        assertThat(alerts(row, DOCUMENT))
                .isNotEmpty()
                .containsExactlyElementsOf(alerts(rule, Path.of("deploy", "prometheus-rules.yml")));
    }

    private static List<String> alerts(Pattern nameAndSeverity, Path file) throws IOException {
        return nameAndSeverity
                .matcher(Files.readString(file))
                .results()
                .map(alert -> alert.group(1) + " " + alert.group(2))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"prometheus-rules.yml", "grafana-dashboard.json"})
    void alerts_and_dashboard_use_only_names_that_are_served(String file) throws IOException {
        Stream<String> ofBackupScript = NAME.matcher(Files.readString(Path.of("bin", "raft-backup")))
                .results()
                .map(MatchResult::group);
        List<String> served = Stream.concat(
                        Arrays.stream(Metric.values()).flatMap(MetricNamesTest::series), ofBackupScript)
                .toList();

        assertThat(NAME.matcher(Files.readString(Path.of("deploy", file))).results())
                .isNotEmpty()
                .allSatisfy(name -> assertThat(served).contains(name.group()));
    }
}
