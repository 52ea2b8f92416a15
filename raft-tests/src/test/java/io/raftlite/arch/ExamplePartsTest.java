package io.raftlite.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A block of the manual after {@code <!-- part of FILE -->} is a part of that file of the examples, which tests run. */
class ExamplePartsTest {

    private static final Pattern PART = Pattern.compile("<!-- part of (\\S+) -->\\R```\\w+\\R(.*?)```", Pattern.DOTALL);

    @Test
    void the_manual_shows_what_the_examples_have() throws IOException {
        List<MatchResult> parts = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("../raft-node/docs"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                PART.matcher(Files.readString(page)).results().forEach(parts::add);
            }
        }

        assertThat(parts).isNotEmpty();
        for (MatchResult part : parts) {
            assertThat(Files.readString(Path.of("../raft-node/examples", part.group(1))))
                    .containsIgnoringWhitespaces(part.group(2));
        }
    }
}
