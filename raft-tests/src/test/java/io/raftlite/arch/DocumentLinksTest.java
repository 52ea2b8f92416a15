package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Follows the links of all documents, to files and to headings. */
class DocumentLinksTest {
    private static final Path ROOT = Path.of("..");
    private static final Path MANUAL = ROOT.resolve("raft-node/docs");
    private static final Pattern CODE = Pattern.compile("^ *```.*?^ *```$", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#:]*)(?:#([^)]*))?\\)");
    private static final Pattern PAGE = Pattern.compile("\\bdocs/([\\w/-]+\\.md)");
    private static final Pattern HEADING = Pattern.compile("^#+ (.*)$", Pattern.MULTILINE);

    @Test
    void every_link_leads_somewhere() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path document : documents()) {
            for (MatchResult link : LINK.matcher(text(document)).results().toList()) {
                Path target = link.group(1).isEmpty() ? document : document.resolveSibling(link.group(1));
                boolean isThere = Files.exists(target)
                        && (link.group(2) == null || anchors(target).contains(link.group(2)));
                if (!isThere) {
                    broken.add(document + ": " + link.group());
                }
            }
        }

        assertThat(broken).isEmpty();
    }

    @Test
    void every_page_that_a_program_or_a_deployment_file_names_exists() throws IOException {
        List<String> named = new ArrayList<>();
        for (String folder : List.of("raft-node/deploy", "raft-node/src/main", "raft-client/src/main")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    PAGE.matcher(Files.readString(file)).results().forEach(page -> named.add(page.group(1)));
                }
            }
        }

        assertThat(named)
                .isNotEmpty()
                .allSatisfy(page -> assertThat(MANUAL.resolve(page)).exists());
    }

    private static List<Path> documents() throws IOException {
        try (Stream<Path> near = Files.find(ROOT, 3, (file, attributes) -> isDocument(file));
                Stream<Path> manual = Files.find(MANUAL, 2, (file, attributes) -> isDocument(file))) {
            List<Path> documents = Stream.concat(near, manual).distinct().toList();
            assertThat(documents).hasSizeGreaterThan(1);
            return documents;
        }
    }

    private static boolean isDocument(Path file) {
        return file.toString().endsWith(".md") && !file.getParent().endsWith("target");
    }

    private static String text(Path document) throws IOException {
        return CODE.matcher(Files.readString(document)).replaceAll("");
    }

    /** Returns the names that GitHub gives to the headings. */
    private static List<String> anchors(Path document) throws IOException {
        return HEADING.matcher(text(document))
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w\\- ]", "")
                        .replace(' ', '-'))
                .toList();
    }
}
