package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs programs from the documents, and compares their output with the comment in each. */
@Tag("manual")
class DocumentedProgramsTest {
    @TempDir
    Path directory;

    @Test
    void the_members_on_the_core_alone_print_what_the_guide_says() throws Exception {
        List<Readme.Program> shown = Readme.read("raft-node/docs/guide/core.md")
                .section("Three members in memory")
                .programs();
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
