package io.raftlite.client.cli;

import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.ScanOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Sends a {@link Workload} to a cluster, and measures throughput and latency. Closing it removes the keys that it has written.
 *
 * <p>In a closed loop, each client sends its next command after the response to the previous one. At a fixed rate,
 * commands have scheduled times, and latency is measured from those, even if a command has to wait. Otherwise, a
 * cluster that stalls would get fewer commands and look better than it is ("coordinated omission").
 */
final class LoadGenerator implements AutoCloseable {
    /** The measurements of a period: latencies in microseconds, and the number of failed commands. */
    record Measurement(Duration time, Histogram micros, long failures) {
        double perSecond() {
            return micros.getTotalCount() * 1e9 / Math.max(1, time.toNanos());
        }

        /** Formats the commands a second, the milliseconds at p50, at p99 and at most, and the number of failures. */
        String format(String format) {
            return String.format(Locale.ROOT, format, perSecond(), millisAt(50), millisAt(99), millisAt(100), failures);
        }

        double millisAt(double percentile) {
            return micros.getValueAtPercentile(percentile) / 1e3;
        }
    }

    static {
        // HdrHistogram has no name of its own as a module, so module-info.java must not require it.
        Optional<Module> histograms = ModuleLayer.boot().findModule("HdrHistogram");
        if (histograms.isPresent()) {
            LoadGenerator.class.getModule().addReads(histograms.get());
        }
    }

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_MICROS = TimeUnit.MINUTES.toMicros(10);
    private static final int DIGITS = 3;
    /** Added to the number of a key, so that all have the same number of digits. */
    private static final long KEY_DIGITS = 1_000_000_000_000L;

    private static final Executor AFTER_BACKOFF =
            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(1);
    private static final int DELETE_BATCH_SIZE = 500;

    private final RaftClient client;
    private final Workload workload;
    private final Consumer<String> notes;
    private final String value;
    private final Recorder recorder = new Recorder(MAX_MICROS, DIGITS);
    private final LongAdder failures = new LongAdder();

    /** A random prefix, so that no existing key is overwritten. */
    private final String prefix =
            "bench-" + Integer.toUnsignedString(new SplittableRandom().nextInt(), Character.MAX_RADIX) + "-";

    private final AtomicInteger inFlight = new AtomicInteger();
    private volatile boolean stopping;
    private volatile @Nullable RaftClientException lastFailure;

    /** @param notes is told of keys that might be left */
    LoadGenerator(RaftClient client, Workload workload, Consumer<String> notes) {
        this.client = client;
        this.workload = workload;
        this.notes = notes;
        this.value = "v".repeat(workload.valueBytes());
    }

    /** Reports the last failure if there were any in the measurement. */
    void reportFailure(Measurement measured, CommandContext context) {
        RaftClientException failure = lastFailure;
        if (measured.failures() > 0 && failure != null) {
            context.printError(failure);
        }
    }

    /**
     * Runs the load. The warm-up also measures and reports, so that this code is compiled before the measurement
     * begins.
     *
     * @param warmingUp receives the figures of each second of the warm-up, which do not count
     * @param measuring receives the figures of each second of the measurement
     */
    Measurement run(Consumer<Measurement> warmingUp, Consumer<Measurement> measuring) throws InterruptedException {
        Thread pacer = new Thread(this::pace, "bench-pace");
        pacer.setDaemon(true);
        if (workload.rate() > 0) {
            pacer.start();
        } else {
            SplittableRandom seeds = new SplittableRandom();
            for (int i = 0; i < workload.clients(); i++) {
                loop(seeds.split());
            }
        }
        try {
            measure(workload.warmup(), warmingUp);
            return measure(workload.duration(), measuring);
        } catch (InterruptedException signal) {
            // After a signal, the JVM might exit before the removal can report a failure.
            notes.accept("note: removes the keys that begin with " + prefix);
            throw signal;
        } finally {
            stopping = true;
        }
    }

    /** Removes the written keys after the writes in flight have completed. It takes a minute at most, and an interrupt does not end it. */
    @Override
    public void close() {
        long deadlineNanos = System.nanoTime() + CLEANUP_TIMEOUT.toNanos();
        try {
            while (inFlight.get() > 0 && deadlineNanos - System.nanoTime() > 0) {
                // Unlike a sleep, this pause ignores an interrupt.
                CompletableFuture.runAsync(() -> {}, AFTER_BACKOFF).join();
            }
            while (deadlineNanos - System.nanoTime() > 0) {
                List<KeyPage.Item> left = CommandContext.await(
                                client.scan(prefix, "", DELETE_BATCH_SIZE, ScanOption.KEYS))
                        .items();
                if (left.isEmpty()) {
                    return;
                }
                CommandContext.await(client.submit(
                        left.stream().map(KeyPage.Item::key).collect(Collectors.joining(" ", "DEL ", ""))));
            }
            notes.accept("note: there was no time to remove all keys that begin with " + prefix);
        } catch (RaftClientException failure) {
            notes.accept("note: keys that begin with " + prefix + " may be left: " + failure.getMessage());
        }
    }

    private Measurement measure(Duration duration, Consumer<Measurement> everySecond) throws InterruptedException {
        Histogram all = new Histogram(MAX_MICROS, DIGITS);
        long failed = 0;
        long begun = System.nanoTime();
        long end = begun + duration.toNanos();
        long last = begun;
        while (end - last > 0) {
            TimeUnit.NANOSECONDS.sleep(Math.min(SECOND_NANOS, end - last));
            long now = System.nanoTime();
            Measurement second = new Measurement(
                    Duration.ofNanos(now - last), recorder.getIntervalHistogram(), failures.sumThenReset());
            all.add(second.micros());
            failed += second.failures();
            everySecond.accept(second);
            last = now;
        }
        return new Measurement(Duration.ofNanos(last - begun), all, failed);
    }

    /** One client of the closed loop. */
    private void loop(SplittableRandom random) {
        if (stopping) {
            return;
        }
        var _ = send(random, System.nanoTime()).whenComplete((result, failure) -> {
            if (failure == null) {
                loop(random);
            } else if (!stopping) {
                // Back off, or a command that is refused at once would be retried in a busy loop.
                AFTER_BACKOFF.execute(() -> loop(random));
            }
        });
    }

    /** Begins commands at their scheduled times. */
    private void pace() {
        SplittableRandom random = new SplittableRandom();
        long start = System.nanoTime();
        for (long i = 0; !stopping; i++) {
            long due = start + i * SECOND_NANOS / workload.rate();
            while (!stopping && (due - System.nanoTime() > 0 || inFlight.get() >= workload.clients())) {
                LockSupport.parkNanos(Math.max(20_000, due - System.nanoTime()));
            }
            var _ = send(random, due);
        }
    }

    /** Sends a command, and measures it from this time on. */
    private CompletableFuture<?> send(SplittableRandom random, long sinceNanos) {
        String key = prefix
                + String.valueOf(KEY_DIGITS + below(workload.keys(), random)).substring(1);
        inFlight.incrementAndGet();
        // Checked after counting, so that no write can begin once the removal has seen none in flight.
        if (stopping) {
            inFlight.decrementAndGet();
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<?> call = below(100, random) < workload.readPercent()
                ? client.get(key)
                : client.submit("SET " + key + "=" + value);
        return call.whenComplete((result, failure) -> recordCompletion(sinceNanos, failure));
    }

    /**
     * Returns a number below {@code bound}. Unlike {@code nextInt(bound)}, it has no rare branch whose first use would
     * make Java recompile the loop during a measurement.
     */
    private static int below(int bound, SplittableRandom random) {
        return (int) ((Integer.toUnsignedLong(random.nextInt()) * bound) >>> Integer.SIZE);
    }

    private void recordCompletion(long sinceNanos, @Nullable Throwable failure) {
        inFlight.decrementAndGet();
        if (stopping) {
            return;
        }
        if (failure == null) {
            recorder.recordValue(Math.min(MAX_MICROS, (System.nanoTime() - sinceNanos) / 1_000));
            return;
        }
        failures.increment();
        if (failure instanceof RaftClientException reason) {
            lastFailure = reason;
        }
    }
}
