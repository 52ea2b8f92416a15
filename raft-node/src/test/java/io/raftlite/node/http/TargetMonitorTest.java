package io.raftlite.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.node.http.TargetMonitor.Health;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import okhttp3.HttpUrl;
import org.junit.jupiter.api.Test;

class TargetMonitorTest {
    private static final HttpUrl GROUP = HttpUrl.get("http://localhost:5001/groups/orders/");

    /** Completes with true for a response, and with false if it is canceled. */
    private final CompletableFuture<Boolean> served = new CompletableFuture<>();

    private final AtomicInteger probes = new AtomicInteger();

    /** Sends a request that waits for {@link #served}; {@code passes} gets the number of each probe. */
    private void send(IntPredicate passes) {
        TargetMonitor.Request request = new TargetMonitor.Request() {
            @Override
            public boolean isWaiting() {
                return !served.isDone();
            }

            @Override
            public void cancel() {
                served.complete(false);
            }
        };
        new TargetMonitor(
                        port -> passes.test(probes.incrementAndGet()) ? Health.UP : Health.DOWN,
                        Duration.ofMillis(1),
                        Runnable::run)
                .send(
                        GROUP,
                        request,
                        () -> served.orTimeout(1, TimeUnit.MINUTES).join());
    }

    @Test
    void a_request_is_canceled_when_its_target_stops_responding() {
        send(probe -> probe <= 2);

        assertThat(served).isCompletedWithValue(false);
        assertThat(probes).hasValue(2 + TargetMonitor.MAX_MISSES);
    }

    @Test
    void requests_that_arrive_together_share_a_probe() throws InterruptedException {
        TargetMonitor monitor = new TargetMonitor(
                base -> probes.incrementAndGet() > 0 && served.join() ? Health.UP : Health.DOWN,
                Duration.ofMinutes(1),
                Runnable::run);
        List<Thread> requests = Stream.generate(() -> new Thread(() -> monitor.find(List.of(GROUP), base -> base)))
                .limit(3)
                .toList();

        requests.forEach(Thread::start);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> requests.stream().allMatch(thread -> thread.getState() == Thread.State.WAITING));
        served.complete(true);
        for (Thread request : requests) {
            request.join();
        }

        assertThat(probes).hasValue(1);
    }

    @Test
    void a_target_that_is_about_to_stop_is_the_last_choice() {
        HttpUrl other = HttpUrl.get("http://localhost:5002/groups/orders/");
        TargetMonitor monitor = new TargetMonitor(
                base -> base.equals(GROUP) ? Health.STOPPING : Health.UP, Duration.ofMinutes(1), Runnable::run);

        assertThat(monitor.find(List.of(GROUP), base -> base)).contains(GROUP);
        assertThat(monitor.find(List.of(GROUP, other), base -> base)).contains(other);
    }

    @Test
    void a_request_waits_for_a_target_that_responds_now_and_then() {
        send(probe -> probe == 100 ? served.complete(true) : probe % TargetMonitor.MAX_MISSES == 0);

        assertThat(served).isCompletedWithValue(true);
    }
}
