package io.raftlite.node.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.util.EnumMap;
import java.util.Map;

/** Collects the values of one scrape, in the types of the Prometheus library. */
final class Scrape {
    private static final int SUFFIX = "_total".length();

    private final Labels common;
    private final Map<Metric, MetricSnapshot.Builder<?>> metrics = new EnumMap<>(Metric.class);

    /** @param common the labels that all values have */
    Scrape(Labels common) {
        this.common = common;
    }

    /**
     * Adds a value of a gauge or a counter.
     *
     * @param label the value of the metric's own label, if it has one
     */
    void add(Metric metric, double value, String... label) {
        Labels all = labels(metric, label);
        if (metric.kind() == Metric.Kind.COUNTER) {
            builder(metric, CounterSnapshot.builder())
                    .dataPoint(CounterDataPointSnapshot.builder()
                            .value(value)
                            .labels(all)
                            .build());
        } else {
            builder(metric, GaugeSnapshot.builder())
                    .dataPoint(GaugeDataPointSnapshot.builder()
                            .value(value)
                            .labels(all)
                            .build());
        }
    }

    void add(Metric metric, long value, String... label) {
        add(metric, (double) value, label);
    }

    void add(Metric metric, boolean value, String... label) {
        add(metric, value ? 1.0 : 0.0, label);
    }

    void add(Metric metric, LabeledCounter counts) {
        counts.forEach((label, count) -> add(metric, count, label));
    }

    void add(Metric metric, Histogram histogram, String... label) {
        Histogram.Reading now = histogram.read();
        ClassicHistogramBuckets buckets = ClassicHistogramBuckets.of(Histogram.BOUNDS_SECONDS, now.counts());
        builder(metric, HistogramSnapshot.builder())
                .dataPoint(HistogramDataPointSnapshot.builder()
                        .classicHistogramBuckets(buckets)
                        .sum(now.sumSeconds())
                        .labels(labels(metric, label))
                        .build());
    }

    /** Adds a summary without quantiles. */
    void add(Metric metric, long count, double sum, String... label) {
        builder(metric, SummarySnapshot.builder())
                .dataPoint(SummaryDataPointSnapshot.builder()
                        .count(count)
                        .sum(sum)
                        .labels(labels(metric, label))
                        .build());
    }

    private Labels labels(Metric metric, String... label) {
        return metric.label().isEmpty() ? common : common.merge(Labels.of(metric.label(), label[0]));
    }

    /** Returns the builder of a metric, which is {@code first} if it has no value yet. */
    @SuppressWarnings("unchecked") // The kind of a metric determines its builder.
    private <B extends MetricSnapshot.Builder<B>> B builder(Metric metric, B first) {
        return (B) metrics.computeIfAbsent(metric, one -> {
            boolean isCounter = one.kind() == Metric.Kind.COUNTER;
            String name = one.fullName();
            return first.name(isCounter ? name.substring(0, name.length() - SUFFIX) : name)
                    .help(one.help());
        });
    }

    MetricSnapshots end() {
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        metrics.forEach((metric, values) -> all.metricSnapshot(build(metric, values)));
        return all.build();
    }

    /** In older versions of the library, the builders have no common method for this. */
    private static MetricSnapshot build(Metric metric, MetricSnapshot.Builder<?> values) {
        return switch (metric.kind()) {
            case GAUGE -> ((GaugeSnapshot.Builder) values).build();
            case COUNTER -> ((CounterSnapshot.Builder) values).build();
            case HISTOGRAM -> ((HistogramSnapshot.Builder) values).build();
            case SUMMARY -> ((SummarySnapshot.Builder) values).build();
        };
    }
}
