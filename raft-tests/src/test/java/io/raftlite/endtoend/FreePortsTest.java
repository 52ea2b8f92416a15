package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("jvm")
class FreePortsTest {
    private static final String PROGRAM = """
        public class OtherBuild {
            public static void main(String[] args) {
                io.raftlite.ports.FreePorts.find(150).forEach(System.out::println);
            }
        }
        """;

    @Test
    void another_jvm_gets_no_port_of_a_node_that_is_stopped_here(@TempDir Path directory) throws Exception {
        List<Integer> ours = FreePorts.find(150);

        try (RunningProcess other =
                JavaPrograms.compile(List.of(PROGRAM), directory).run("OtherBuild")) {
            assertThat(other.awaitExit(RunningProcess.LIMIT)).as(other::text).isZero();

            assertThat(other.lines())
                    .filteredOn(line -> line.matches("\\d+"))
                    .map(Integer::valueOf)
                    .hasSize(150)
                    .doesNotContainAnyElementsOf(ours);
        }
    }
}
