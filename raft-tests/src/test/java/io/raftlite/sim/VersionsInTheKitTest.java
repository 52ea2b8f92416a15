package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import io.raftlite.typed.Since;
import io.raftlite.typed.TypedMachine;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test kit with the second release of a program. */
@SuppressWarnings("SameNameButDifferent") // Each release must keep the names of its records.
class VersionsInTheKitTest {
    private static final Second CODECS = new Second();

    /** Counts the booked nights. */
    private static final class First extends TypedMachine<First.Command, Long, Long> {
        sealed interface Command {}

        record Book(String guest, String email, long nights) implements Command {}

        private long total;

        @Override
        protected Long apply(Command command) {
            return total += ((Book) command).nights();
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

    /** From version 2 on, it counts hours, refuses long stays, and has a new command, which a timer also sends. */
    private static class Second extends TypedMachine<Second.Command, Long, Long> {
        sealed interface Command {}

        record Book(String guest, String email, long nights) implements Command {}

        @Since(2)
        record Clear() implements Command {}

        long total;

        @Override
        public Optional<Versions> declaredVersions() {
            return Optional.of(new Versions(1, 2));
        }

        @Override
        protected Long apply(Command command, ApplyContext entry) {
            if (!(command instanceof Book book)) {
                assertThat(entry.version()).isEqualTo(2);
                total = 0;
                return total;
            }
            if (limitsStays(entry) && book.nights() > 14) {
                return -1L;
            }
            return total += book.nights() * (entry.version() >= 2 ? 24 : 1);
        }

        boolean limitsStays(ApplyContext entry) {
            return entry.version() >= 2;
        }

        @Override
        protected void migrateTo(ApplyContext entry) {
            total *= 24;
        }

        @Override
        protected Optional<ScheduledCommand<Command>> nextTimer(ApplyContext last) {
            return total > (last.version() >= 2 ? 1_200 : 50)
                    ? Optional.of(new ScheduledCommand<>(0, new Clear()))
                    : Optional.empty();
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

    private static final class Swapped extends TypedMachine<Swapped.Command, Long, Long> {
        sealed interface Command {}

        record Book(String email, String guest, long nights) implements Command {}

        private long total;

        @Override
        protected Long apply(Command command) {
            return total += ((Book) command).nights();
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

    private static ByteBuffer command(Lots random) {
        return CODECS.commands()
                .encode(
                        random.happens(0.1)
                                ? new Second.Clear()
                                : new Second.Book("ann", "a@b", random.between(1, 20)));
    }

    private static StateMachineContract contract(Supplier<StateMachine> factory) {
        return StateMachineContract.of(factory)
                .commands(VersionsInTheKitTest::command)
                .seeds(1, 20);
    }

    private static ClusterSimulation upgrade(Supplier<StateMachine> factory) {
        return ClusterSimulation.of(factory)
                .upgradedFrom(First::new)
                .commands(VersionsInTheKitTest::command)
                .seeds(1, Long.getLong("raft.versions.seeds", 12));
    }

    private static void assertFound(ThrowingCallable check, String... parts) {
        assertThatExceptionOfType(SimulationException.class).isThrownBy(check).withMessageContainingAll(parts);
    }

    @Test
    @Tag("long")
    void a_correct_release_is_rolled_out_and_back_and_raised() {
        contract(Second::new).check();

        assertThat(upgrade(Second::new).run().strikes())
                .containsKeys("RELEASE_ROLLED_BACK", "VERSION_RAISED", "HALT_AT_RISE", "IMAGE_BEFORE_RISE");
    }

    @Test
    void a_rule_that_changes_without_a_version_is_found() {
        Supplier<StateMachine> careless = () -> new Second() {
            @Override
            boolean limitsStays(ApplyContext entry) {
                return true;
            }
        };

        assertFound(upgrade(careless)::run, "wrong result", "Book[guest=ann", "only from a new version on");
    }

    @Test
    void swapped_components_are_found() {
        assertFound(upgrade(Swapped::new)::run, "reads what the earlier one has written", "Book", "email");
    }

    @Test
    void a_migration_has_the_rules_of_a_command() {
        Supplier<StateMachine> byClock = () -> new Second() {
            @Override
            protected void migrateTo(ApplyContext entry) {
                total = -Math.abs(System.nanoTime());
            }
        };

        assertFound(contract(byClock)::check, "is deterministic");
        assertFound(
                contract(byClock).invariant("positive", Second.class, hotel -> hotel.total >= 0)::check,
                "'positive' does not hold after the migration to version 2");
    }

    @Test
    void a_release_must_keep_the_existing_version() {
        assertFound(upgrade(() -> declaring(new Versions(2, 3))).upgradedFrom(Second::new)::run, "it declares 2 to 3");
    }

    @Test
    void a_record_of_an_undeclared_version_is_refused() {
        Supplier<StateMachine> forgetful = () -> declaring(new Versions(1, 1));

        assertThatIllegalArgumentException()
                .isThrownBy(contract(forgetful)::check)
                .withMessageContaining("@Since(2)");
        assertThatIllegalArgumentException().isThrownBy(upgrade(forgetful)::run).withMessageContaining("@Since(2)");
    }

    private static Second declaring(Versions versions) {
        return new Second() {
            @Override
            public Optional<Versions> declaredVersions() {
                return Optional.of(versions);
            }
        };
    }

    @Test
    @Tag("long")
    void a_database_migrates_in_a_transaction() {
        Supplier<StateMachine> later = () -> new ForwardingDatabase(new DurableWordListMachine(false)) {
            @Override
            public Optional<Versions> declaredVersions() {
                return Optional.of(new Versions(1, 3));
            }

            @Override
            public void migrate(ApplyContext entry) {
                var _ = apply(entry, WordListMachine.bytes("v" + entry.version()));
            }
        };

        contract(later)
                .commands(random -> WordListMachine.bytes("word"))
                .seeds(1, 4)
                .check();
        ClusterSimulation.Report report = upgrade(later)
                .upgradedFrom(() -> new DurableWordListMachine(true))
                .commands(random -> WordListMachine.bytes("word"))
                .seeds(1, 2)
                .run();

        assertThat(report.strikes()).containsKey("VERSION_RAISED");
    }
}
