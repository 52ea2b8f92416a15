package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.MemoryStorage;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The simulated storage passes the contract; faulty storages fail it. */
class StorageContractTest {
    @TestFactory
    Stream<DynamicTest> the_simulated_storage_keeps_the_contract() {
        return SimStorageBench.checks(ModelDisk::new).stream().map(check -> dynamicTest(check.name(), check::run));
    }

    @TestFactory
    Stream<DynamicTest> a_memory_storage_that_is_recovered_keeps_the_contract() {
        return StorageContract.checks(initial -> {
                    MemoryStorage storage = new MemoryStorage();
                    return new MemoryBench(() -> new StorageContract.Opened(storage.recover(initial), storage));
                })
                .stream()
                .map(check -> dynamicTest(check.name(), check::run));
    }

    @Test
    void a_memory_storage_restarts_from_its_own_snapshot_until_a_later_one_is_installed() throws IOException {
        MemoryStorage storage = new MemoryStorage();
        try (StorageFixture fixture = new StorageFixture(
                initial -> new MemoryBench(() -> new StorageContract.Opened(storage.recover(initial), storage)))) {
            fixture.persist(1, "A", 0, fixture.entries(1, 5, 1));
            fixture.save(fixture.meta(3, 1), "own");
            storage.compact(3);
            storage.put(fixture.meta(9, 1), ByteBuffer.allocate(1));
            fixture.save(fixture.meta(1_000, 1), "the target of a jump");

            fixture.restart();

            assertThat(fixture.content(fixture.state().base())).isEqualTo("own");
            assertThat(fixture.state().tail()).isEqualTo(fixture.entries(4, 5, 1));
        }
    }

    /** A fixture for storages that do their work during the call. */
    private record MemoryBench(Supplier<StorageContract.Opened> starts) implements StorageContract.Bench {
        /** Creates a fixture that loses everything when its process ends. */
        MemoryBench(Configuration initial, Supplier<Storage> storages) {
            this(() -> new StorageContract.Opened(RecoveredState.fresh(initial), storages.get()));
        }

        @Override
        public StorageContract.Opened open() {
            return starts.get();
        }

        @Override
        public void crash() {}

        @Override
        public void await(BooleanSupplier condition) {}

        @Override
        public void close() {}
    }

    private static List<String> broken(Supplier<Storage> storages) {
        return FailingChecks.among(StorageContract.checks(initial -> new MemoryBench(initial, storages)));
    }

    @Test
    void a_storage_that_forgets_fails_wherever_a_process_ends_and_only_there() {
        assertThat(broken(MemoryStorage::new))
                .contains(
                        "what was reported durable survives the process", "a term and a vote need no entry to be kept")
                .doesNotContain(
                        "every write is reported, in the order of their sequence",
                        "a load gives what was written, as much as it asks for",
                        "a load sees the writes that were given before it",
                        "a load of what is not there gives nothing",
                        "a snapshot that was never saved cannot be opened");
    }

    /** Forwards to a {@link MemoryStorage}; tests override one method to break it. */
    private static class ForwardingStorage implements Storage {
        final MemoryStorage inner = new MemoryStorage();

        @Override
        public void start(Listener listener) {
            inner.start(listener);
        }

        @Override
        public void persist(Ready.Persist persist) {
            inner.persist(persist);
        }

        @Override
        public void load(Ready.Load load) {
            inner.load(load);
        }

        @Override
        public void save(SnapshotMeta snapshot, Snapshot content) {
            inner.save(snapshot, content);
        }

        @Override
        public void pin(SnapshotMeta snapshot, boolean pinned) {
            inner.pin(snapshot, pinned);
        }

        @Override
        public void compact(long index) {
            inner.compact(index);
        }

        @Override
        public InputStream open(SnapshotMeta snapshot) throws IOException {
            return inner.open(snapshot);
        }
    }

    /** Returns the checks that fail for a storage that keeps its content through restarts. */
    private static List<String> brokenAfterRestarts(
            Supplier<ForwardingStorage> storages, UnaryOperator<RecoveredState> recovery) {
        return FailingChecks.among(StorageContract.checks(initial -> {
            ForwardingStorage storage = storages.get();
            return new MemoryBench(
                    () -> new StorageContract.Opened(recovery.apply(storage.inner.recover(initial)), storage));
        }));
    }

    @Test
    void the_loss_of_any_component_of_a_write_is_reported() {
        assertThat(brokenAfterRestarts(ForwardingStorage::new, state -> state)).isEmpty();
        assertThat(LostComponents.of(Ready.Persist.class))
                // The snapshot itself has these, so a storage need not keep them twice.
                .filteredOn(path -> !path.startsWith("Persist.install."))
                .filteredOn(path -> brokenAfterRestarts(
                                () -> new ForwardingStorage() {
                                    @Override
                                    public void persist(Ready.Persist persist) {
                                        super.persist(LostComponents.without(path, persist));
                                    }
                                },
                                state -> state)
                        .isEmpty())
                .isEmpty();
    }

    @Test
    void the_loss_of_any_component_of_the_recovered_state_is_reported() {
        assertThat(LostComponents.of(RecoveredState.class))
                // The tail is only a cache.
                .filteredOn(path -> !path.equals("RecoveredState.tail"))
                .filteredOn(path -> brokenAfterRestarts(
                                ForwardingStorage::new, state -> LostComponents.without(path, state))
                        .isEmpty())
                .isEmpty();
    }

    @Test
    void each_broken_rule_about_snapshots_is_reported() {
        assertThat(broken(() -> new ForwardingStorage() {
                    private final Set<SnapshotMeta> known = new HashSet<>();

                    @Override
                    public void save(SnapshotMeta snapshot, Snapshot content) {
                        super.save(
                                snapshot,
                                known.add(snapshot)
                                        ? content
                                        : out -> open(snapshot).transferTo(out));
                    }
                }))
                .contains("a snapshot that is saved again replaces its copy");
        assertThat(brokenAfterRestarts(
                        () -> new ForwardingStorage() {
                            @Override
                            public void save(SnapshotMeta snapshot, Snapshot content) {
                                super.save(snapshot, out -> {
                                    try {
                                        content.writeTo(out);
                                    } catch (IOException swallowed) {
                                        out.flush();
                                    }
                                });
                            }
                        },
                        state -> state))
                .containsExactly("a snapshot that cannot be written is reported, and the last one stays");
        assertThat(brokenAfterRestarts(
                        () -> new ForwardingStorage() {
                            @Override
                            public void persist(Ready.Persist persist) {
                                super.persist(persist);
                                // After a read of its own, the storage takes the snapshot for opened.
                                persist.install()
                                        .ifPresent(snapshot -> MachineCalls.run(
                                                "open", () -> open(snapshot).close()));
                            }
                        },
                        state -> state))
                .containsExactly("an installed snapshot stays until it was opened");
        assertThat(brokenAfterRestarts(
                        () -> new ForwardingStorage() {
                            @Override
                            public void compact(long index) {
                                super.compact(index + 1);
                            }
                        },
                        state -> state))
                .contains("entries stay until they may be deleted");
    }

    @Test
    void loads_that_do_not_heed_their_bounds_are_reported() {
        assertThat(broken(() -> new ForwardingStorage() {
                    @Override
                    public void load(Ready.Load load) {
                        super.load(new Ready.Load(load.id(), load.from(), Long.MAX_VALUE));
                    }
                }))
                .contains("a load gives what was written, as much as it asks for");
    }

    @Test
    void pins_that_are_not_heeded_are_reported() {
        assertThat(broken(() -> new ForwardingStorage() {
                    @Override
                    public void pin(SnapshotMeta snapshot, boolean pinned) {}
                }))
                .contains("a pinned snapshot outlives later ones");
        assertThat(broken(ForwardingStorage::new)).doesNotContain("a pinned snapshot outlives later ones");
    }

    @Test
    void a_failure_says_what_was_found_and_what_must_be() {
        ContractCheck check = StorageContract.checks(initial -> new MemoryBench(initial, MemoryStorage::new)).stream()
                .filter(one -> one.name().startsWith("a term and a vote"))
                .findFirst()
                .orElseThrow();

        assertThatThrownBy(check::run)
                .isInstanceOf(SimulationException.class)
                .hasMessage("a term and a vote need no entry to be kept: term and vote: it is"
                        + " HardState[term=0, votedFor=none], and must be HardState[term=7, votedFor=C]; see term");
    }

    @Test
    void a_write_that_is_never_reported_is_waited_for_in_vain() {
        assertThat(broken(() -> new ForwardingStorage() {
                    @Override
                    public void start(Listener listener) {
                        super.start(new Silent(listener));
                    }
                }))
                .contains("every write is reported, in the order of their sequence");
    }

    private record Silent(Storage.Listener inner) implements Storage.Listener {
        @Override
        public void persisted(long sequence) {}

        @Override
        public void persistFailed(long sequence, Throwable cause) {
            inner.persistFailed(sequence, cause);
        }

        @Override
        public void loaded(long id, List<Entry> entries) {
            inner.loaded(id, entries);
        }

        @Override
        public void loadFailed(long id, Throwable cause) {
            inner.loadFailed(id, cause);
        }

        @Override
        public void saved(SnapshotMeta snapshot, long sizeBytes) {
            inner.saved(snapshot, sizeBytes);
        }

        @Override
        public void saveFailed(SnapshotMeta snapshot, Throwable cause) {
            inner.saveFailed(snapshot, cause);
        }
    }
}
