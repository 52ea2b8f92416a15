package io.raftlite.node.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes metrics in the text format of Prometheus, or as OpenMetrics.
 *
 * <p>The Prometheus library can do that too, but only if all its parts have the same version. The platform of an
 * application, such as Spring Boot, may choose another one for some of them.
 */
final class MetricsFormatter {
    private static final String OPEN_METRICS = "application/openmetrics-text";

    private final boolean isOpenMetrics;
    private final StringBuilder text = new StringBuilder();
    private final Set<String> headers = new HashSet<>();

    /** @param accept the header {@code Accept}, which chooses the format */
    MetricsFormatter(String accept) {
        this.isOpenMetrics = accept.contains(OPEN_METRICS);
    }

    String contentType() {
        return (isOpenMetrics ? OPEN_METRICS + "; version=1.0.0" : "text/plain; version=0.0.4") + "; charset=utf-8";
    }

    /**
     * Formats some metrics, and returns the lines of each name. The lines of one name belong together, in the order of the calls;
     * only the first have the HELP and TYPE header.
     */
    SortedMap<String, String> write(Stream<MetricSnapshot> some) {
        SortedMap<String, String> lines = new TreeMap<>();
        some.collect(Collectors.groupingBy(metric -> metric.getMetadata().getPrometheusName()))
                .forEach((name, metrics) -> {
                    text.setLength(0);
                    metrics.forEach(this::write);
                    lines.put(name, text.toString());
                });
        return lines;
    }

    /** Returns what follows the last metric. */
    String end() {
        return isOpenMetrics ? "# EOF\n" : "";
    }

    private void write(MetricSnapshot metric) {
        String name = metric.getMetadata().getPrometheusName();
        switch (metric) {
            case CounterSnapshot counter -> {
                // OpenMetrics names a counter without the suffix of its samples.
                head(metric, isOpenMetrics ? name : name + "_total", "counter");
                counter.getDataPoints().forEach(point -> sample(name + "_total", point, point.getValue()));
            }
            case GaugeSnapshot gauge -> {
                head(metric, name, "gauge");
                gauge.getDataPoints().forEach(point -> sample(name, point, point.getValue()));
            }
            case SummarySnapshot summary -> {
                head(metric, name, "summary");
                summary.getDataPoints().forEach(point -> {
                    sample(name + "_count", point, point.getCount());
                    sample(name + "_sum", point, point.getSum());
                });
            }
            case HistogramSnapshot histogram -> {
                head(metric, name, "histogram");
                histogram.getDataPoints().forEach(point -> write(name, point));
            }
            default -> throw new IllegalArgumentException(name + " has an unknown kind: " + metric.getClass());
        }
    }

    private void write(String name, HistogramDataPointSnapshot point) {
        ClassicHistogramBuckets buckets = point.getClassicBuckets();
        long count = 0;
        for (int i = 0; i < buckets.size(); i++) {
            count += buckets.getCount(i);
            Labels labels = point.getLabels().add("le", number(buckets.getUpperBound(i)));
            sample(name + "_bucket", labels, String.valueOf(count));
        }
        sample(name + "_count", point, count);
        sample(name + "_sum", point, point.getSum());
    }

    private void head(MetricSnapshot metric, String name, String type) {
        if (!headers.add(name)) {
            return;
        }
        String help = "# HELP " + name + " " + escaped(metric.getMetadata().getHelp(), isOpenMetrics) + "\n";
        String kind = "# TYPE " + name + " " + type + "\n";
        text.append(isOpenMetrics ? kind + help : help + kind);
    }

    private void sample(String name, DataPointSnapshot point, double value) {
        sample(name, point.getLabels(), number(value));
    }

    private void sample(String name, DataPointSnapshot point, long value) {
        sample(name, point.getLabels(), String.valueOf(value));
    }

    private void sample(String name, Labels labels, String value) {
        text.append(name);
        for (int i = 0; i < labels.size(); i++) {
            text.append(i == 0 ? '{' : ',').append(labels.getName(i)).append("=\"");
            text.append(escaped(labels.getValue(i), true)).append('"');
        }
        text.append(labels.isEmpty() ? " " : "} ").append(value).append('\n');
    }

    private static String number(double value) {
        return Double.isInfinite(value) ? (value > 0 ? "+Inf" : "-Inf") : String.valueOf(value);
    }

    private static String escaped(String text, boolean hasQuotes) {
        String escaped = text.replace("\\", "\\\\").replace("\n", "\\n");
        return hasQuotes ? escaped.replace("\"", "\\\"") : escaped;
    }
}
