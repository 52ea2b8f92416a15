package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the JVM of an application before and after it has had a node with many groups, and a client. */
@Tag("packaging")
class HostJvmTest {
    private static final String PROGRAM = """
        import io.raftlite.client.RaftClient;
        import io.raftlite.node.*;
        import java.lang.management.ManagementFactory;
        import java.net.URI;
        import java.util.*;
        import javax.management.*;

        public class Host {
            static Set<String> state() throws Exception {
                MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
                Set<String> state = new TreeSet<>();
                beans.queryNames(null, null).forEach(name -> state.add(name.toString()));
                TimeZone.getDefault(); // The JDK sets a property at the first use.
                System.getProperties().forEach((name, value) -> state.add(name + "=" + value));
                state.add("DNS " + java.security.Security.getProperty("networkaddress.cache.ttl"));
                state.add("locale " + Locale.getDefault());
                state.add("handler " + Thread.getDefaultUncaughtExceptionHandler());
                ObjectName jcmd = new ObjectName("com.sun.management:type=DiagnosticCommand");
                state.add("directive " + beans.invoke(jcmd, "compilerDirectivesPrint", null, null).toString().contains("raftlite"));
                return state;
            }

            public static void main(String[] args) throws Exception {
                boolean asks = Boolean.parseBoolean(args[1]);
                if (asks) System.setProperty("raftlite.compilerDirective", "true");
                Set<String> before = state();
                NodeConfig config = NodeConfig.builder("host", "A", Map.of("A", URI.create(args[0]))).inMemory().build();
                try (RaftGroups node = RaftGroups.start(config); RaftClient client = RaftClient.connect(args[0])) {
                    node.store("g0").ready().join();
                    do {
                        client.group("g0").set("x", "1").join();
                    } while (asks && Runtime.version().feature() == 17 && !state().contains("directive true"));
                }
                state().stream().filter(line -> !before.contains(line)).forEach(line -> System.out.println("changed: " + line));
            }
        }
        """;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_jvm_changes_only_if_the_application_asks(boolean asks, @TempDir Path directory) throws Exception {
        JavaPrograms programs = JavaPrograms.compile(List.of(PROGRAM), directory);

        try (RunningProcess host = programs.run("Host", "http://localhost:" + FreePorts.next(), String.valueOf(asks))) {
            assertThat(host.awaitExit(RunningProcess.LIMIT)).as(host::text).isZero();
            assertThat(host.lines())
                    .filteredOn(line -> line.startsWith("changed: "))
                    // Undertow's XNIO has no switch for these two; the manual names them.
                    .filteredOn(line -> !line.endsWith("provider=\"nio\"") && !line.endsWith("sun.nio.ch.bugLevel="))
                    .isEqualTo(
                            asks && Runtime.version().feature() == 17 ? List.of("changed: directive true") : List.of());
        }
    }
}
