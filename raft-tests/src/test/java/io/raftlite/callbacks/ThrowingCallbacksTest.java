package io.raftlite.callbacks;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.isolation.ClientApi;
import io.raftlite.client.isolation.Waits;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The table of all callbacks. Each callback that a scenario reaches is a row: the scenario must end alike whether it throws a checked or
 * an unchecked exception there. {@code CallbackTableTest} has the rows of the client.
 */
@Tag("long")
class ThrowingCallbacksTest {
    private static final Map<String, BiConsumer<Fault, Path>> SCENARIOS = new TreeMap<>(Map.of(
            "a driver", (fault, data) -> new DriverScenario(fault).run(),
            "a node on bytes",
                    (fault, data) -> new NodeScenario(fault, data)
                            .runMachine(() -> fault.around(StateMachine.class, new Counter(fault)), Counter.bytes(1)),
            "a typed node",
                    (fault, data) -> new NodeScenario(fault, data)
                            .runMachine(
                                    () -> new Machines.Typed(fault),
                                    new Machines.Typed(fault).commands().encode(1L)),
            "a node with a database", ThrowingCallbacksTest::runDatabase,
            "the functions of a node", (fault, data) -> new NodeScenario(fault, data).runFunctions(),
            "a node with groups", (fault, data) -> new NodeScenario(fault, data).runGroups()));

    /** The callbacks that each scenario reaches without a fault. */
    private static final Map<String, Set<String>> ROWS = new TreeMap<>();

    @TempDir
    static Path directory;

    private static void runDatabase(Fault fault, Path data) {
        Map<Long, byte[]> records = new ConcurrentSkipListMap<>();
        new NodeScenario(fault, data)
                .runMachine(
                        () -> fault.around(DurableStateMachine.class, new Machines.Durable(fault, records)),
                        Counter.bytes(1));
    }

    private static Fault run(String scenario, Fault fault) throws IOException {
        SCENARIOS.get(scenario).accept(fault, Files.createTempDirectory(directory, "run"));
        return fault;
    }

    @BeforeAll
    static void findRows() throws IOException {
        for (String scenario : SCENARIOS.keySet()) {
            Fault none = run(scenario, new Fault("", false, false));
            assertThat(none.outcomes()).as(scenario).allMatch(outcome -> outcome.endsWith("succeeds"));
            ROWS.put(scenario, new TreeSet<>(none.reached()));
        }
    }

    @TestFactory
    List<DynamicTest> a_checked_exception_does_what_an_unchecked_one_does() {
        Map<String, Waits.Step> rows = new LinkedHashMap<>();
        ROWS.forEach((scenario, callbacks) -> callbacks.forEach(callback -> {
            rows.put(callback + " of " + scenario, () -> compare(scenario, callback, true));
            if (scenario.equals("a driver")) {
                rows.put(callback + " of a running driver", () -> compare(scenario, callback, false));
            }
        }));
        return Waits.concurrently(rows, 6);
    }

    private static void compare(String scenario, String callback, boolean isFromStart) throws IOException {
        List<String> unchecked =
                run(scenario, new Fault(callback, false, isFromStart)).outcomes();
        List<String> checked =
                run(scenario, new Fault(callback, true, isFromStart)).outcomes();

        assertThat(checked)
                .as("%s of %s", callback, scenario)
                .isEqualTo(unchecked)
                .noneMatch(outcome -> outcome.endsWith(Fault.HANGS));
    }

    @Test
    void every_callback_has_a_row_or_a_reason_for_none() throws IOException {
        Set<String> untried = new TreeSet<>();
        for (String module : List.of("raft-core", "raft-transport-http", "raft-node", "raft-node/storage")) {
            ClientApi.of(module)
                    .filter(ThrowingCallbacksTest::isCallback)
                    .map(ThrowingCallbacksTest::name)
                    .forEach(untried::add);
        }
        ROWS.values().forEach(untried::removeAll);
        untried.removeIf(name -> Exemptions.TYPES.contains(name.replaceFirst("\\..*", "")));

        assertThat(untried)
                .as("reach a new callback in a scenario")
                .containsExactlyInAnyOrderElementsOf(Exemptions.METHODS);
    }

    private static boolean isCallback(Executable member) {
        Class<?> type = member.getDeclaringClass();
        boolean isOpen = (type.isInterface() && !type.isAnnotation() && !type.isSealed())
                || Modifier.isProtected(member.getModifiers());
        boolean isOverridden =
                isOpen && member instanceof Method && (member.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0;
        // The methods of an interface of this library are rows themselves.
        return isOverridden
                || Stream.of(member.getParameterTypes())
                        .anyMatch(parameter -> parameter.getPackageName().equals("java.util.function")
                                || parameter == Runnable.class
                                || parameter == Executor.class);
    }

    private static String name(Executable member) {
        return ClientApi.name(member).replaceFirst("\\(.*", "");
    }
}
