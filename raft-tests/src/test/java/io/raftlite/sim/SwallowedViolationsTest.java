package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import io.raftlite.typed.Codec;
import io.raftlite.typed.TypedMachine;
import io.raftlite.wrapper.ForwardingMachine;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica survives many exceptions of its callbacks. A violation among them must fail the run all the same. */
@SuppressWarnings("SameNameButDifferent") // Each release must keep the names of its records.
class SwallowedViolationsTest {
    /** Its results do not show the price. */
    private static class Shop extends TypedMachine<Integer, Integer, Shop.State> {
        record State(Map<Integer, Integer> bills) {}

        private final int price;
        private Map<Integer, Integer> bills = new HashMap<>();

        Shop(int price) {
            this.price = price;
        }

        @Override
        protected Integer apply(Integer customer) {
            bills.merge(customer, price, Integer::sum);
            return bills.size();
        }

        @Override
        protected State state() {
            return new State(new HashMap<>(bills));
        }

        @Override
        protected void restore(State state) {
            bills = state.bills();
        }
    }

    private static final class SecondShop extends TypedMachine<Integer, Integer, SecondShop.State> {
        record State(Map<Integer, Integer> bills, int orders) {}

        private final int priceBeforeRise;
        private Map<Integer, Integer> bills = new HashMap<>();
        private int orders;

        SecondShop(int priceBeforeRise) {
            this.priceBeforeRise = priceBeforeRise;
        }

        @Override
        public Optional<Versions> declaredVersions() {
            return Optional.of(new Versions(1, 2));
        }

        @Override
        protected Integer apply(Integer customer, ApplyContext entry) {
            bills.merge(customer, entry.version() >= 2 ? 95 : priceBeforeRise, Integer::sum);
            orders += entry.version() >= 2 ? 1 : 0;
            return bills.size();
        }

        @Override
        protected State state() {
            return new State(new HashMap<>(bills), orders);
        }

        @Override
        protected void restore(State state) {
            bills = state.bills();
            orders = state.orders();
        }
    }

    @Test
    void a_changed_price_that_no_result_shows_fails_the_upgrade() {
        assertThatThrownBy(upgrade(95)::run)
                .hasMessageContainingAll("has another state", "bills", "only from a new version on", "this seed alone");
    }

    @Test
    void a_price_and_a_component_that_begin_with_the_rise_pass() {
        assertThat(upgrade(80).run().snapshots()).isPositive();
    }

    @Test
    void a_wrong_state_in_a_snapshot_fails_a_cluster_of_drivers() {
        AtomicInteger price = new AtomicInteger();

        assertThatThrownBy(() -> orderAtDriver(() -> new Shop(price.incrementAndGet())))
                .hasMessageStartingWith("A has another state");
    }

    @Test
    void a_member_may_fail_to_capture_its_state() {
        AtomicInteger machines = new AtomicInteger();
        AtomicInteger attempts = new AtomicInteger();

        orderAtDriver(() -> machines.getAndIncrement() == 0
                ? new Shop(80)
                : new ForwardingMachine(new Shop(80)) {
                    @Override
                    public Snapshot snapshot() {
                        if (attempts.incrementAndGet() == 1) {
                            throw new IllegalStateException("busy");
                        }
                        return out -> {
                            throw new IOException("busy");
                        };
                    }
                });

        assertThat(attempts).hasValueGreaterThan(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"query", "validate", "validateSubmittedBytes"})
    void a_violation_that_only_refuses_a_request_fails_the_simulation(String method) {
        Simulation cluster = Simulation.of(1).machine(() -> violatingIn(method)).start();
        SimServer leader = cluster.awaitLeader();

        var _ = List.of(leader.submit(order(1)), leader.read(order(1), Consistency.LINEARIZABLE));

        assertThatThrownBy(() -> cluster.run(Duration.ofSeconds(1))).hasMessageStartingWith("violated in " + method);
    }

    @Test
    void a_violation_in_a_query_fails_the_contract() {
        assertThatThrownBy(StateMachineContract.of(() -> violatingIn("query"))
                        .commands(random -> order(1))
                        .queries(random -> order(1))
                        .seeds(1, 1)::check)
                .hasMessageStartingWith("violated in query");
    }

    @Test
    void an_assertion_in_the_callback_of_a_client_fails_the_run_even_after_its_last_event() {
        FailureReporter failures = Simulation.of(1).start().failures();

        assertThatThrownBy(() -> failures.runWithReport(() -> {
                    failures.checkInCallback(() -> {
                        throw new AssertionError("no such receipt");
                    });
                    return true;
                }))
                .isInstanceOf(SimulationException.class)
                .hasMessageContaining("no such receipt");
    }

    @Test
    void a_second_cluster_of_a_seed_does_not_hide_the_violation_of_the_first() {
        assertThatThrownBy(() -> DriverCluster.forSeeds(1, 1, seed -> {
                    var first = DriverCluster.of(1, seed, EchoMachine::new, DriverProcess::start);
                    first.world().fail(new SimulationException("violated in the first"));
                    DriverCluster.of(1, seed, EchoMachine::new, DriverProcess::start)
                            .awaitLeader();
                }))
                .hasMessageContaining("violated in the first");
    }

    private static ClusterSimulation upgrade(int priceBeforeRise) {
        return ClusterSimulation.of(() -> new SecondShop(priceBeforeRise))
                .upgradedFrom(() -> new Shop(80))
                .commands(random -> order((int) random.between(1, 60)))
                .seeds(1, 4);
    }

    private static void orderAtDriver(Supplier<StateMachine> machines) {
        var cluster = DriverCluster.of(1, 1, machines, DriverProcess::start);
        for (int customer = 0; customer < 60; customer++) {
            cluster.await(cluster.client().submit(order(customer)));
        }
    }

    private static ByteBuffer order(int customer) {
        return Codec.of(Integer.class).encode(customer);
    }

    private static StateMachine violatingIn(String name) {
        Shop shop = new Shop(80);
        return (StateMachine) Proxy.newProxyInstance(
                StateMachine.class.getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (proxy, method, arguments) -> {
                    SafetyChecker.require(!method.getName().equals(name), "violated in " + name);
                    return method.invoke(shop, arguments);
                });
    }
}
