package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the README's table only quotes the page on performance, so that a new measurement cannot leave two figures. */
class HeadlineFiguresTest {
    private static final String PAGE = "raft-node/docs/reference/performance.md";

    @Test
    void each_row_of_the_readme_is_a_row_of_the_page_on_performance() throws IOException {
        List<List<String>> measured =
                rows(PAGE).stream().map(HeadlineFiguresTest::figures).toList();

        assertThat(rows("README.md"))
                .filteredOn(row -> row.matches(".*\\d\\W*\\|"))
                .isNotEmpty()
                .allSatisfy(row -> assertThat(figures(row)).isIn(measured));
    }

    private static List<String> rows(String page) throws IOException {
        return Files.readAllLines(Path.of("..", page)).stream()
                .filter(line -> line.startsWith("| "))
                .toList();
    }

    /** Returns the cells after the first one, without empty cells and emphasis. */
    private static List<String> figures(String row) {
        return Stream.of(row.replace("*", "").split("\\|", -1))
                .skip(2)
                .map(String::strip)
                .filter(cell -> !cell.isEmpty())
                .toList();
    }
}
