package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.Query;
import io.raftlite.protocol.Scan;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.Codec;
import io.raftlite.typed.TypedMachine;
import io.raftlite.version.SnapshotOutput;
import io.raftlite.wrapper.ForwardingMachine;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Correct machines pass; each of the others breaks one rule, which the check must name. */
class StateMachineContractTest {
    private static StateMachineContract contractOf(Supplier<StateMachine> machine) {
        return StateMachineContract.of(machine)
                .commands(WordListMachine::drawn)
                .queries(WordListMachine::randomQuery)
                .seeds(1, 60);
    }

    private static void assertBroken(Supplier<StateMachine> machine, String rule) {
        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> contractOf(machine).check())
                .withMessageStartingWith(rule)
                .withMessageContaining("seed ")
                .withMessageContaining("this seed alone: .seeds(");
    }

    @Test
    void a_correct_machine_passes() {
        assertThatCode(() -> contractOf(WordListMachine::new).check()).doesNotThrowAnyException();
    }

    @Test
    void an_invariant_that_a_command_breaks_is_reported_with_the_command_in_words() {
        StateMachineContract contract = contractOf(WordListMachine::new)
                .invariant("it forgets nothing", WordListMachine.class, words -> true)
                .invariant("there are few words", WordListMachine.class, words -> words.words.size() < 3)
                .describe(command -> "saying <" + WordListMachine.text(command) + ">");

        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(contract::check)
                .withMessageStartingWith("the invariant 'there are few words' does not hold after saying <")
                .withMessageContaining(": saying <")
                .withMessageContaining("this seed alone: .seeds(");
    }

    /** A machine that sums its commands, but leaves the sum out of its snapshots. */
    private static final class Forgetful extends TypedMachine<Forgetful.Add, Integer, Integer> {
        record Add(int amount) {}

        private int sum;

        @Override
        protected Integer apply(Add command) {
            sum += command.amount();
            return sum;
        }

        @Override
        protected Integer state() {
            return 0;
        }

        @Override
        protected void restore(Integer state) {
            sum = state;
        }
    }

    @Test
    void the_commands_of_a_typed_machine_are_shown_as_records() {
        Codec<Forgetful.Add> codec = Codec.of(Forgetful.Add.class);

        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> StateMachineContract.of(Forgetful::new)
                        .commands(random -> codec.encode(new Forgetful.Add((int) random.between(1, 9))))
                        .check())
                .withMessageStartingWith("restore brings back all that was captured")
                .withMessageContaining(": Add[amount=");
    }

    /** A machine whose result is that of {@code Map.put}, which is null at first. */
    private static final class Put extends TypedMachine<String, Long, Map<String, Long>> {
        private final Map<String, Long> values = new TreeMap<>();

        @Override
        protected Long apply(String key) {
            return values.put(key, 1L);
        }

        @Override
        protected Map<String, Long> state() {
            return new TreeMap<>(values);
        }

        @Override
        protected void restore(Map<String, Long> state) {
            values.clear();
            values.putAll(state);
        }
    }

    @Test
    void a_result_that_is_null_is_reported() {
        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> StateMachineContract.of(Put::new)
                        .commands(random -> new Put().commands().encode("x"))
                        .check())
                .withMessageContaining("the result of apply is null: make it an Optional");
    }

    @Test
    void a_result_that_is_null_is_reported_through_a_wrapper_that_tags_results() {
        Supplier<StateMachine> wrapped = () -> new ForwardingMachine(new Put()) {
            @Override
            public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
                ByteBuffer inner = super.apply(entry, command);
                return ByteBuffer.allocate(1 + inner.remaining())
                        .put((byte) 7)
                        .put(inner)
                        .flip();
            }
        };

        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> StateMachineContract.of(wrapped)
                        .commands(random -> new Put().commands().encode("x"))
                        .check())
                .withMessageContaining("a TypedMachine inside this one cannot encode its result");
    }

    @Test
    @Tag("long")
    void the_registers_of_the_simulator_pass() {
        StateMachineContract.of(Registers::new)
                .commands(random -> {
                    String key = random.oneOf(List.of("x", "y", "z"));
                    return random.happens(0.5)
                            ? Registers.add(key, random.between(1, 3))
                            : Registers.compareAndSet(key, random.between(0, 3), random.between(0, 3));
                })
                .queries(random -> Registers.get(random.oneOf(List.of("x", "y", "z"))))
                .check();
    }

    @Test
    @Tag("long")
    void the_key_value_store_passes() {
        StateMachineContract.of(KeyValueMachine::new)
                .commands(random -> {
                    String key = "k" + random.between(1, 4);
                    String command = random.oneOf(List.of(
                            "SET " + key + "=5",
                            "SET " + key + "=word",
                            "INCR " + key,
                            "CAS " + key + " 5 6",
                            "DEL " + key + " k1",
                            "GET " + key,
                            "any text",
                            "CAS too few"));
                    return WordListMachine.bytes(command);
                })
                .queries(random -> random.happens(0.5)
                        ? Query.get("k" + random.between(1, 4))
                        : Query.scan(new Scan("k", "", (int) random.between(1, 3), Set.of())))
                .check();
    }

    @Test
    void results_that_do_not_depend_on_the_commands_alone_are_reported() {
        int[] calls = new int[1];

        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public ByteBuffer apply(long index, ByteBuffer command) {
                        super.apply(index, command);
                        return bytes("call " + calls[0]++);
                    }
                },
                "apply is deterministic: two machines that were given the same commands differ in their answers to"
                        + " index ");
    }

    /** Returns a machine whose results come from outside of its state, such as a clock. */
    private static WordListMachine asking(Supplier<Object> world) {
        return new WordListMachine() {
            @Override
            public ByteBuffer apply(long index, ByteBuffer command) {
                super.apply(index, command);
                return bytes(String.valueOf(world.get()));
            }
        };
    }

    @Test
    void a_machine_that_depends_on_the_clock_or_by_chance_is_reported_and_apply_is_named() {
        List<Supplier<Object>> worlds = List.of(
                System::currentTimeMillis,
                System::nanoTime,
                () -> System.currentTimeMillis() / 1_000,
                Math::random,
                UUID::randomUUID);

        worlds.forEach(world -> assertBroken(() -> asking(world), "apply is deterministic: "));
    }

    @Test
    void a_clock_that_ticks_once_during_another_rule_is_blamed_on_apply() {
        int[] seconds = new int[1];

        assertBroken(
                () -> new WordListMachine() {
                    private boolean isRestored;

                    @Override
                    public void restore(InputStream snapshot) throws IOException {
                        super.restore(snapshot);
                        isRestored = true;
                    }

                    @Override
                    public ByteBuffer apply(long index, ByteBuffer command) {
                        super.apply(index, command);
                        ByteBuffer now = bytes("second " + seconds[0]);
                        seconds[0] = isRestored ? 1 : seconds[0];
                        return now;
                    }
                },
                "apply is deterministic: ");
    }

    @Test
    void a_snapshot_that_depends_on_the_clock_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public Snapshot snapshot() {
                        byte[] now = String.valueOf(words.isEmpty() ? 0 : System.nanoTime())
                                .getBytes(StandardCharsets.UTF_8);
                        return Snapshot.of(now);
                    }
                },
                "snapshot depends on the state alone: ");
    }

    @Test
    @Tag("long")
    void a_machine_may_use_the_buffer_of_its_results_again() {
        Supplier<StateMachine> reusing = () -> new WordListMachine() {
            private final ByteBuffer result = ByteBuffer.allocate(1_000);

            @Override
            public ByteBuffer apply(long index, ByteBuffer command) {
                return result.clear().put(super.apply(index, command)).flip();
            }
        };

        assertThatCode(() -> contractOf(reusing).check()).doesNotThrowAnyException();
        ClusterSimulation.of(reusing)
                .commands(WordListMachine::drawn)
                .seeds(1, 10)
                .run();
    }

    @Test
    void every_process_has_the_same_hash_of_a_correct_machine() {
        assertThat(contractOf(WordListMachine::new).seeds(1, 5).hash()).isEqualTo(-4147855550269535807L);
    }

    @Test
    void machines_that_share_their_state_are_reported() {
        List<String> shared = new ArrayList<>();

        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public ByteBuffer apply(long index, ByteBuffer command) {
                        shared.add(text(command));
                        return bytes("done");
                    }

                    @Override
                    public Snapshot snapshot() {
                        byte[] now = String.join("\n", shared).getBytes(StandardCharsets.UTF_8);
                        return Snapshot.of(now);
                    }
                },
                "a new machine is empty: after another one has worked, it is not");
    }

    @Test
    void an_exception_at_a_command_that_was_let_through_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public ByteBuffer apply(long index, ByteBuffer command) {
                        if (text(command).equals("not2")) {
                            throw new IllegalStateException("not that");
                        }
                        return super.apply(index, command);
                    }
                },
                "apply throws nothing at a command that validate lets through, for the node would halt: it throws"
                        + " java.lang.IllegalStateException: not that at \"not2\"");
    }

    @Test
    void a_command_whose_buffer_is_kept_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    private final List<ByteBuffer> kept = new ArrayList<>();

                    @Override
                    public ByteBuffer apply(long index, ByteBuffer command) {
                        kept.add(command);
                        return super.apply(index, command);
                    }

                    @Override
                    public Snapshot snapshot() {
                        words.clear();
                        kept.forEach(command -> words.add(text(command)));
                        return super.snapshot();
                    }

                    @Override
                    public void restore(InputStream snapshot) throws IOException {
                        super.restore(snapshot);
                        kept.clear();
                        words.forEach(word -> kept.add(bytes(word)));
                    }
                },
                "apply does not keep the buffer of a command");
    }

    @Test
    void a_result_that_is_the_buffer_of_the_command_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public ByteBuffer apply(long index, ByteBuffer command) {
                        super.apply(index, command);
                        return command.duplicate();
                    }
                },
                "apply does not answer with the buffer of the command");
    }

    @Test
    void a_validation_that_depends_on_the_state_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public void validate(ByteBuffer command) {
                        super.validate(command);
                        if (words.size() > 5) {
                            throw new IllegalArgumentException("full");
                        }
                    }
                },
                "validate depends on the command alone: a new machine accepts ");
    }

    @Test
    void a_validation_that_leaves_a_trace_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public void validate(ByteBuffer command) {
                        super.validate(command);
                        words.add("seen");
                    }
                },
                "validate changes nothing: a machine that was asked differs in ");
    }

    @Test
    void a_refusal_by_another_exception_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public void validate(ByteBuffer command) {
                        if (text(command).startsWith("-")) {
                            throw new IllegalStateException("no word");
                        }
                    }
                },
                "validate refuses by IllegalArgumentException alone: it throws java.lang.IllegalStateException: no"
                        + " word");
    }

    @Test
    void a_query_that_counts_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public ByteBuffer query(ByteBuffer query) {
                        words.add("asked");
                        return bytes(String.valueOf(words.size()));
                    }
                },
                "query changes nothing: ");
    }

    @Test
    void long_results_are_shown_from_their_first_difference_on() {
        class Counting extends WordListMachine {
            private long asked;

            @Override
            public ByteBuffer query(ByteBuffer query) {
                return ByteBuffer.allocate(1_000).putLong(500, asked++);
            }
        }

        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> contractOf(Counting::new).check())
                .withMessageContaining("is answered by (507 equal bytes) 00")
                .withMessageContaining("and then by (507 equal bytes) 01");
    }

    @Test
    void a_query_that_leaves_a_trace_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public ByteBuffer query(ByteBuffer query) {
                        words.add("asked");
                        return bytes("yes");
                    }
                },
                "query changes nothing: a machine that was asked differs in ");
    }

    @Test
    void a_snapshot_that_changes_with_the_state_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public Snapshot snapshot() {
                        return out -> Snapshot.of(String.join("\n", words).getBytes(StandardCharsets.UTF_8))
                                .writeTo(out);
                    }
                },
                "a snapshot is a point in time: what is applied after it was captured shows in ");
    }

    @Test
    void a_snapshot_that_cannot_be_written_beside_commands_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public Snapshot snapshot() {
                        return out -> {
                            for (String word : words) {
                                out.write((word + "\n").getBytes(StandardCharsets.UTF_8));
                            }
                            out.close();
                        };
                    }
                },
                "a snapshot is a point in time: what is applied after it was captured ");
    }

    @Test
    void a_snapshot_that_does_not_close_its_stream_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public Snapshot snapshot() {
                        Snapshot whole = super.snapshot();
                        return out -> whole.writeTo(new BufferedOutputStream(out) {
                            @Override
                            public void close() {}
                        });
                    }
                },
                "a snapshot can be written: it throws " + SnapshotOutput.NotClosedException.class.getName());
    }

    @Test
    void a_part_of_the_state_that_no_snapshot_holds_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    private int longest;

                    @Override
                    public ByteBuffer apply(long index, ByteBuffer command) {
                        longest = Math.max(longest, command.remaining());
                        super.apply(index, command);
                        return bytes(longest + " at most");
                    }
                },
                "restore brings back all that was captured: the restored machine and the first differ in their"
                        + " answers");
    }

    @Test
    void a_restore_that_adds_to_what_is_there_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public void restore(InputStream snapshot) throws IOException {
                        List<String> old = List.copyOf(words);
                        super.restore(snapshot);
                        words.addAll(old);
                    }
                },
                "restore replaces the whole state: what was there before shows in ");
    }

    @Test
    void a_restore_that_takes_a_short_read_for_the_end_is_reported() {
        assertBroken(
                () -> new WordListMachine() {
                    @Override
                    public void restore(InputStream snapshot) throws IOException {
                        byte[] content = new byte[1 << 16];
                        int length = Math.max(0, snapshot.read(content));
                        replace(Arrays.copyOf(content, length));
                    }
                },
                "restore reads on until the end, though a stream gives a few bytes at a time: ");
    }

    @Test
    void snapshots_of_equal_states_may_differ_in_their_bytes_if_it_is_said() {
        int[] snapshots = new int[1];
        Supplier<StateMachine> numbered = () -> new WordListMachine() {
            @Override
            public Snapshot snapshot() {
                String number = (char) ('a' + snapshots[0]++ % 20) + "\n";
                Snapshot content = super.snapshot();
                return out -> {
                    out.write(number.getBytes(StandardCharsets.UTF_8));
                    content.writeTo(out);
                };
            }

            @Override
            public void restore(InputStream snapshot) throws IOException {
                super.restore(snapshot);
                words.remove(0);
            }
        };

        assertThatCode(() -> contractOf(numbered).snapshotsMayDiffer().check()).doesNotThrowAnyException();
        assertBroken(numbered, "a new machine is empty");
    }

    @Test
    void a_check_in_which_no_command_is_accepted_fails() {
        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> StateMachineContract.of(WordListMachine::new)
                        .commands(random -> WordListMachine.bytes("-"))
                        .check())
                .withMessage(
                        "checkBeforeLog or validate refuses every command that was drawn, so that nothing was tried");
    }

    @Test
    void a_check_without_commands_or_seeds_is_refused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> StateMachineContract.of(WordListMachine::new).check())
                .withMessage("commands(…) must say how to draw a command");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> StateMachineContract.of(WordListMachine::new).seeds(2, 1))
                .withMessage("seeds from 2 to 1 are none");
    }
}
