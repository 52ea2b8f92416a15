package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.RaftException;
import io.raftlite.RecoveredState;
import io.raftlite.Status;
import io.raftlite.node.engine.EventLoop;
import io.raftlite.node.engine.GroupScheduler;
import io.raftlite.node.kv.Command;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.replica.Applied;
import io.raftlite.replica.MemoryStorage;
import io.raftlite.replica.Origin;
import io.raftlite.replica.Replica;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that leads its cluster of one in term 1. */
class LeadershipTest {
    private static final NodeId SELF = NodeId.of("A");
    private static final ByteBuffer COMMAND = Command.parse("SET k=v").encoded();

    private final ExecutorService applier = Executors.newSingleThreadExecutor();
    private final GroupScheduler looper = new GroupScheduler(Thread::new, Runnable::run);
    private final CompletableFuture<Long> leads = new CompletableFuture<>();
    private final CompletableFuture<Status> leadsNoMore = new CompletableFuture<>();
    private final EventLoop loop = new EventLoop(looper, message -> true, this::publish, late -> {}, failure -> {});

    private void publish(Status status) {
        if (status.isLeader()) {
            leads.complete(status.term());
        } else if (leads.isDone()) {
            leadsNoMore.complete(status);
        }
    }

    @BeforeEach
    void lead() throws Exception {
        loop.start(new Replica(
                RaftConfig.builder(SELF, "c1").incarnation(1).seed(1).build(),
                RecoveredState.fresh(Configuration.ofVoters(List.of(SELF))),
                message -> {},
                System::nanoTime,
                new MemoryStorage(),
                fetch -> {},
                new KeyValueMachine(),
                new Replica.Workers(loop, applier, applier)));
        loop.call(Replica::campaign);
        assertThat(leads.get(60, TimeUnit.SECONDS)).isEqualTo(1);
    }

    @AfterEach
    void stop() throws InterruptedException {
        loop.stop();
        looper.close();
        applier.shutdown();
    }

    private CompletableFuture<Applied> call(BiConsumer<Replica, CompletableFuture<Applied>> call) {
        CompletableFuture<Applied> future = new CompletableFuture<>();
        loop.request(replica -> call.accept(replica, future), future::completeExceptionally);
        return future;
    }

    private Leadership leadership(long term) {
        return new Leadership(term, this::call, () -> false);
    }

    @Test
    void a_command_is_applied_in_the_term_of_the_token() throws Exception {
        Leadership leadership = leadership(1);

        Applied applied = leadership.submit(COMMAND).get(60, TimeUnit.SECONDS);

        assertThat(applied.term()).isEqualTo(leadership.token());
        assertThat(COMMAND.position()).isZero();
    }

    @Test
    void a_command_of_another_term_is_refused_whatever_its_condition() {
        assertRefused(leadership(2).submit(COMMAND), RaftException.NotLeader.class);
        assertRefused(
                leadership(2).submitIf(() -> false, COMMAND, new Origin.Anonymous()), RaftException.NotLeader.class);
    }

    @Test
    void a_condition_that_does_not_hold_is_a_conflict_and_nothing_is_done() throws Exception {
        Leadership leadership = leadership(1);
        long before = leadership.submit(COMMAND).get(60, TimeUnit.SECONDS).index();

        CompletableFuture<Applied> future = leadership.submitIf(() -> false, COMMAND, new Origin.Anonymous());
        CompletableFuture<Boolean> isOnLoopThread = future.handle((applied, failure) -> looper.isCurrent());

        assertRefused(future, RaftException.Rejected.class);
        assertThat(isOnLoopThread.get(60, TimeUnit.SECONDS)).isFalse();
        long after = leadership.submit(COMMAND).get(60, TimeUnit.SECONDS).index();
        assertThat(after).isEqualTo(before + 1);
    }

    @Test
    void a_condition_that_fails_is_reported_and_the_node_continues() throws Exception {
        Leadership leadership = leadership(1);

        CompletableFuture<Applied> future = leadership.submitIf(
                () -> {
                    throw new AssertionError("as the test wants it");
                },
                COMMAND,
                new Origin.Anonymous());

        assertRefused(future, RaftException.Rejected.class);
        assertThat(leadership.submit(COMMAND).get(60, TimeUnit.SECONDS).term()).isEqualTo(1);
    }

    @Test
    void a_node_that_breaks_says_that_it_no_longer_leads() throws Exception {
        loop.execute(() -> {
            throw new IllegalStateException("as the test wants it");
        });

        assertThat(leadsNoMore.get(60, TimeUnit.SECONDS).leader()).isEqualTo(NodeId.NONE);
    }

    private static void assertRefused(CompletableFuture<Applied> future, Class<? extends RaftException> reason) {
        assertThatThrownBy(() -> future.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(reason);
    }
}
