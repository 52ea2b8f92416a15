package io.raftlite.endtoend;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the Chromium that is installed on this machine. */
final class Chromium {
    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome", "chrome");

    private Chromium() {}

    /** Returns the path of Chromium, or skips the test if there is none. */
    static String find() {
        return find(NAMES);
    }

    /** Returns the path of its WebDriver server, or skips the test if there is none. */
    static String findDriver() {
        return find(List.of("chromedriver"));
    }

    private static String find(List<String> names) {
        Optional<String> found = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .flatMap(path -> names.stream().map(name -> Path.of(path, name)))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst();
        assumeTrue(found.isPresent(), "skipped, for there is none of " + names + " on the PATH");
        return found.orElseThrow();
    }
}
