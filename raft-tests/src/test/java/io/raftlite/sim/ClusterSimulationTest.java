package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.Query;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.TypedMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Correct state machines pass {@link ClusterSimulation}; each of the others has a bug that it must find. */
class ClusterSimulationTest {
    private static ClusterSimulation of(Supplier<StateMachine> machine) {
        return ClusterSimulation.of(machine).commands(WordListMachine::drawn).queries(WordListMachine::randomQuery);
    }

    private static void assertBroken(Supplier<StateMachine> machine, String guarantee) {
        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> of(machine).run())
                .withMessageContaining(guarantee)
                .withMessageContaining("the last of them:")
                .withMessageContaining("this seed alone: .seeds(");
    }

    @Test
    @Tag("long")
    void a_correct_machine_survives_and_the_report_says_what_was_reached() {
        ClusterSimulation.Report report = of(WordListMachine::new).seeds(1, 40).run();

        assertThat(report.seeds()).isEqualTo(40);
        assertThat(List.of(report.acknowledged(), report.replayed(), report.served(), report.snapshots()))
                .allSatisfy(count -> assertThat(count).isPositive());
        assertThat(report.strikes()).containsKeys("crash", "partition", "remove");
    }

    @Test
    void a_seed_always_gives_the_same_run() {
        assertThat(of(WordListMachine::new).seeds(5, 7).run())
                .isEqualTo(of(WordListMachine::new).seeds(5, 7).run());
    }

    @Test
    @Tag("long")
    void the_key_value_store_survives() {
        ClusterSimulation.Report report = ClusterSimulation.of(KeyValueMachine::new)
                .commands(random -> WordListMachine.bytes(
                        random.oneOf(List.of("SET k=5", "INCR n 2", "CAS k 5 6", "DEL k", "SET x=" + random.next()))))
                .queries(random -> Query.get(random.oneOf(List.of("k", "n", "x"))))
                .seeds(1, 30)
                .run();

        assertThat(report.served()).isPositive();
    }

    @Test
    void a_machine_whose_results_depend_on_a_part_of_its_state_that_no_snapshot_holds_is_found() {
        assertBroken(
                () -> new WordListMachine() {
                    private int applied;

                    @Override
                    public ByteBuffer apply(long index, ByteBuffer command) {
                        super.apply(index, command);
                        applied++;
                        return bytes(applied + " in this process");
                    }
                },
                "'s state machine returned a wrong result for the command at index ");
    }

    @Test
    void an_invariant_that_a_command_breaks_is_reported_with_the_command_in_words() {
        ClusterSimulation simulation = of(WordListMachine::new)
                .invariant("there are few words", WordListMachine.class, words -> words.words.size() < 3)
                .describe(command -> "saying <" + WordListMachine.text(command) + ">");

        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(simulation::run)
                .withMessageStartingWith("the invariant 'there are few words' does not hold after saying <")
                .withMessageContaining("this seed alone: .seeds(");
    }

    @Test
    void two_versions_side_by_side_agree_unless_an_old_command_has_changed() {
        of(WordListMachine::new).upgradedFrom(WordListMachine::new).seeds(1, 5).run();

        Supplier<StateMachine> earlier = () -> new WordListMachine() {
            @Override
            public ByteBuffer apply(long index, ByteBuffer command) {
                super.apply(index, command);
                return bytes(words.size() + " words");
            }
        };
        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> of(WordListMachine::new).upgradedFrom(earlier).run())
                .withMessageContaining("returned a wrong result for the command");
    }

    private static final class Before extends TypedMachine<Before.Add, Long, Long> {
        record Add(long amount) {}

        private long sum;

        @Override
        protected Long apply(Before.Add command) {
            return sum += command.amount();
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

    private static final class After extends TypedMachine<After.Add, Long, Long> {
        record Add(long amount, String note) {}

        private long sum;

        @Override
        protected Long apply(After.Add command) {
            return sum += command.amount();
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

    /** Some notes are empty, because a leader of the earlier release refuses all others. */
    private static ClusterSimulation adding(String note) {
        return ClusterSimulation.of(After::new)
                .upgradedFrom(Before::new)
                .commands(random -> new After()
                        .commands()
                        .encode(new After.Add(random.between(0, 9), random.oneOf(List.of("", note)))));
    }

    @Test
    @Tag("long")
    void a_new_component_of_a_command_must_be_empty_during_an_upgrade() {
        adding("").seeds(1, 3).run();

        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> adding("new").run())
                .withMessageContaining("this Add is of a newer version");
    }

    @Test
    void a_machine_that_loses_a_part_of_its_state_is_found() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public Snapshot snapshot() {
                        byte[] now = String.join("\n", words.subList(0, Math.min(5, words.size())))
                                .getBytes(StandardCharsets.UTF_8);
                        return Snapshot.of(now);
                    }
                },
                "'s state machine returned a wrong result for the command at index ");
    }

    @Test
    void a_query_that_depends_on_the_process_is_found() {
        assertBroken(
                () -> new WordListMachine() {
                    private int asked;

                    @Override
                    public ByteBuffer query(ByteBuffer query) {
                        return bytes("query " + asked++);
                    }
                },
                "a query at index ");
    }

    @Test
    @Tag("long")
    void states_in_another_order_are_equal_if_it_is_said() {
        Supplier<StateMachine> reordering = () -> new WordListMachine() {
            @Override
            public ByteBuffer query(ByteBuffer query) {
                return bytes(String.valueOf(words.size()));
            }

            @Override
            public Snapshot snapshot() {
                List<String> order = new ArrayList<>(words);
                Collections.reverse(order);
                byte[] now = String.join("\n", order).getBytes(StandardCharsets.UTF_8);
                return Snapshot.of(now);
            }
        };

        assertThat(of(reordering).snapshotsMayDiffer().seeds(1, 20).run().snapshots())
                .isPositive();
        assertBroken(reordering, " has another state at index ");
    }

    @Test
    void a_simulation_without_commands_or_seeds_is_refused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClusterSimulation.of(WordListMachine::new).run())
                .withMessage("commands(…) must say how to draw a command");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClusterSimulation.of(WordListMachine::new).seeds(2, 1))
                .withMessage("seeds from 2 to 1 are none");
    }
}
