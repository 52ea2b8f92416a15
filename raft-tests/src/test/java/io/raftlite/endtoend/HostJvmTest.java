package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
                return state;
            }

            public static void main(String[] args) throws Exception {

                Set<String> before = state();
                NodeConfig config = NodeConfig.builder("host", "A", Map.of("A", URI.create(args[0]))).inMemory().build();
                try (RaftGroups node = RaftGroups.start(config); RaftClient client = RaftClient.connect(args[0])) {
                    node.store("g0").ready().join();
                        client.group("g0").set("x", "1").join();
                }
                state().stream().filter(line -> !before.contains(line)).forEach(line -> System.out.println("changed: " + line));
            }
        }
        """;

    @Test
    void the_jvm_stays_as_it_is(@TempDir Path directory) throws Exception {
        JavaPrograms programs = JavaPrograms.compile(List.of(PROGRAM), directory);

        try (RunningProcess host = programs.run("Host", "http://localhost:" + FreePorts.next())) {
            assertThat(host.awaitExit(RunningProcess.LIMIT)).as(host::text).isZero();
            assertThat(host.lines())
                    .filteredOn(line -> line.startsWith("changed: "))
                    // Undertow's XNIO has no switch for these two; the manual names them.
                    .filteredOn(line -> !line.endsWith("provider=\"nio\"") && !line.endsWith("sun.nio.ch.bugLevel="))
                    .isEmpty();
        }
    }
}
