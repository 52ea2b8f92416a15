package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.replica.ScheduledCommand;
import io.raftlite.typed.Codec;
import io.raftlite.typed.ReadOnlyQuery;
import io.raftlite.typed.TypedMachine;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The test kit with a machine that refuses commands before the log. */
class RefusalsInTheKitTest {
    sealed interface Command {}

    record Add(long amount) implements Command {}

    record Reset() implements Command {}

    @ReadOnlyQuery
    record Get() implements Command {}

    private static final Codec<Command> COMMANDS = Codec.of(Command.class);

    private final AtomicLong clock = new AtomicLong();
    private final AtomicLong resets = new AtomicLong();

    /** Only its timer may reset it, and it refuses every command at some times. */
    private class Sum extends TypedMachine<Command, Long, Long> {
        long sum;

        @Override
        protected void checkBeforeLog(Command command) {
            if (command instanceof Reset || command.equals(new Add(-1)) || clock.incrementAndGet() % 3 == 0) {
                throw new IllegalArgumentException("refused");
            }
        }

        @Override
        protected Long apply(Command command) {
            assertThat(command).isNotIn(new Get(), new Add(-1));
            resets.addAndGet(command instanceof Reset ? 1 : 0);
            sum = command instanceof Add add ? sum + add.amount() : 0;
            return sum;
        }

        @Override
        protected Optional<ScheduledCommand<Command>> nextTimer() {
            return sum > 3 ? Optional.of(new ScheduledCommand<>(0, new Reset())) : Optional.empty();
        }

        @Override
        protected Long state() {
            return sum;
        }

        @Override
        protected void restore(Long state) {
            sum = state;
        }
    }

    @Test
    void the_contract_leaves_out_refused_commands_but_no_timer() {
        contract(Sum::new).check();

        assertThat(resets).hasPositiveValue();
    }

    @Test
    void a_cluster_leaves_out_refused_commands_but_no_timer() {
        ClusterSimulation.Report report = ClusterSimulation.of(Sum::new)
                .commands(RefusalsInTheKitTest::command)
                .seeds(1, 4)
                .run();

        assertThat(report.timers()).isPositive();
    }

    @Test
    void a_check_that_changes_the_state_is_found() {
        assertThatThrownBy(contract(() -> new Sum() {
                    @Override
                    protected void checkBeforeLog(Command command) {
                        super.checkBeforeLog(command);
                        sum++;
                    }
                })::check)
                .hasMessageStartingWith("the check before the log changes nothing");
    }

    @Test
    void a_check_that_throws_another_exception_is_found() {
        assertThatThrownBy(contract(() -> new Sum() {
                    @Override
                    protected void checkBeforeLog(Command command) {
                        throw new IllegalStateException("a bug");
                    }
                })::check)
                .hasMessageStartingWith("the check before the log refuses by IllegalArgumentException alone");
    }

    private static StateMachineContract contract(Supplier<Sum> machines) {
        return StateMachineContract.of(machines)
                .commands(RefusalsInTheKitTest::command)
                .seeds(1, 5);
    }

    private static ByteBuffer command(Lots random) {
        return COMMANDS.encode(
                random.oneOf(List.of(new Add(1), new Add(2), new Add(3), new Add(-1), new Reset(), new Get())));
    }
}
