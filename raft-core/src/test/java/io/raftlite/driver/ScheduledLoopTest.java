package io.raftlite.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message;
import io.raftlite.Ready;
import io.raftlite.typed.TypedMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which work of the only voter takes a task of its scheduler. The test runs the tasks itself, and no timer fires. */
class ScheduledLoopTest {

    static final class Sum extends TypedMachine<Long, Long, Long> {
        private long total;

        @Override
        protected Long apply(Long amount) {
            total += amount;
            return total;
        }

        @Override
        protected Long state() {
            return total;
        }

        @Override
        protected void restore(Long state) {
            total = state;
        }
    }

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Sum sum = new Sum();

    private void schedule(Runnable task, long delay, TimeUnit unit) {
        if (delay == 0) {
            tasks.add(task);
        }
    }

    private ReplicaDriver.Builder builder() {
        return ReplicaDriver.builder("A", List.of("A"), sum).inMemory(() -> 1).clock(() -> 0);
    }

    private ReplicaDriver leader() throws IOException {
        ReplicaDriver member = builder()
                .transport(message -> {}, (peer, snapshot) -> InputStream.nullInputStream())
                .start(this::schedule);
        member.report(replica -> replica.campaign());
        runAll();
        assertThat(member.status().isLeader()).isTrue();
        return member;
    }

    private void runAll() {
        for (int left = 1_000; !tasks.isEmpty(); left--) {
            assertThat(left).as("the tasks come to an end").isPositive();
            tasks.remove().run();
        }
    }

    @Test
    void one_task_appends_and_applies_a_command_and_publishes_its_index() throws IOException {
        ReplicaDriver member = leader();
        long before = member.status().appliedIndex();
        CompletableFuture<Long> result = member.submit(sum, 7L);

        tasks.remove().run();

        assertThat(member.status().appliedIndex()).isEqualTo(before + 1);
        assertThat(result).as("its callbacks have a task of their own").isNotDone();
        assertThat(tasks).hasSize(1);
        runAll();
        assertThat(result).isCompletedWithValue(7L);
    }

    @Test
    void a_thread_is_given_back_although_input_keeps_coming() throws IOException {
        ReplicaDriver member = leader();
        CompletableFuture<Long> result = member.submit(sum, 7L);
        keepBusy(member);

        for (int i = 0; i < 5; i++) {
            tasks.remove().run();
        }

        assertThat(result).isCompletedWithValue(7L);
    }

    private static void keepBusy(ReplicaDriver member) {
        var unused = member.call((replica, result) -> keepBusy(member));
    }

    @Test
    void requests_beyond_those_of_one_step_keep_their_order() throws IOException {
        ReplicaDriver member = leader();
        List<CompletableFuture<Long>> totals =
                Stream.generate(() -> member.submit(sum, 1L)).limit(2_500).toList();

        runAll();

        assertThat(totals.stream().map(total -> total.getNow(0L)))
                .isSorted()
                .doesNotHaveDuplicates()
                .endsWith(2_500L);
    }

    @Test
    void an_event_of_the_transport_waits_for_the_start_without_keeping_a_thread_busy() throws IOException {
        CompletableFuture<Void> reported = new CompletableFuture<>();

        var unused = builder()
                .transport(member -> {
                    member.report(replica -> reported.complete(null));
                    runAll();
                    return new MemberTransport() {
                        @Override
                        public void send(Message message) {}

                        @Override
                        public void download(Ready.Fetch fetch, OutputStream to) {}
                    };
                })
                .start(this::schedule);
        runAll();

        assertThat(reported).isDone();
    }
}
