package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs programs from the documents, and compares their output with the comment in each. */
@Tag("long")
class DocumentedProgramsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = "raft-node/docs/replica.md")
    void the_programs_compile_and_print_what_the_page_says(String page) throws Exception {
        List<Readme.Program> shown =
                Readme.read(page).onPorts(FreePorts.find(3)).programs();
        JavaPrograms programs =
                JavaPrograms.compile(shown.stream().map(Readme.Program::source).toList(), directory);

        assertThat(shown).isNotEmpty();
        for (Readme.Program program : shown) {
            RunningProcess process = programs.run(program.name());
            assertThat(process.awaitExit(Duration.ofSeconds(60)))
                    .as(process.text())
                    .isZero();
            assertThat(process.lines()).as(program.name()).last().isEqualTo(program.prints());
        }
    }
}
