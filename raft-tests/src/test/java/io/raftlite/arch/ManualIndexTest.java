package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a reader finds each page of the manual, also by the terms that people search for. */
class ManualIndexTest {
    private static final Path MANUAL = Path.of("../raft-node/docs");
    private static final String INDEX = "README.md";
    private static final Pattern LINK = Pattern.compile("\\[([^\\]]*)\\]\\(([^)#]*)[^)]*\\)");

    @ParameterizedTest
    @CsvSource({
        "multi-Raft, guide/groups.md",
        "shard, guide/groups.md",
        "TTL, reference/http-api.md",
        "backpressure, reference/http-api.md",
        "WAL, internals/disk-format.md",
        "failover, guide/start.md",
        "high availability, guide/start.md",
        "split brain, guide/start.md",
        "quorum, guide/start.md",
        "distributed lock, guide/store.md",
        "service discovery, reference/coordination.md",
        "mutual TLS, guide/secure.md",
        "troubleshooting, reference/troubleshooting.md",
        "fsync, reference/platforms.md",
        "throughput, reference/performance.md",
        "timeout, reference/configuration.md"
    })
    void a_search_term_leads_to_a_page_that_uses_it(String term, String page) throws IOException {
        Pattern word = Pattern.compile("\\b" + term + "(s|ing)?\\b", Pattern.CASE_INSENSITIVE);

        assertThat(targets(INDEX, word)).as("the index").contains(page);
        assertThat(targets("reference/glossary.md", word)).as("the glossary").contains(page);
        assertThat(word.matcher(read(page)).find()).as("%s uses %s", page, term).isTrue();
    }

    @Test
    void the_index_lists_every_page() throws IOException {
        try (Stream<Path> files = Files.walk(MANUAL)) {
            List<String> pages = files.map(ManualIndexTest::name)
                    .filter(name -> name.endsWith(".md") && !name.equals(INDEX))
                    .toList();

            assertThat(targets(INDEX, Pattern.compile(".+"))).containsAll(pages);
        }
    }

    /** Returns the targets of the page's links whose text matches, without anchors. */
    private static List<String> targets(String page, Pattern text) throws IOException {
        return LINK.matcher(read(page))
                .results()
                .filter(link -> text.matcher(link.group(1)).find())
                .map(link -> name(MANUAL.resolve(page).resolveSibling(link.group(2))))
                .toList();
    }

    private static String name(Path page) {
        return MANUAL.normalize().relativize(page.normalize()).toString().replace('\\', '/');
    }

    private static String read(String page) throws IOException {
        return Files.readString(MANUAL.resolve(page));
    }
}
