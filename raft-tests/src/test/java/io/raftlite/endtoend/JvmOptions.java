package io.raftlite.endtoend;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The environment variables that give options to every JVM. Development containers often set them.
 *
 * <p>A JVM announces them in its output, and does not start if they choose a second collector. So the JVMs of tests do not get them:
 * the parent POM hides them from Surefire's JVMs, and {@link RunningProcess} does so for tests that an IDE runs.
 */
final class JvmOptions {
    /** {@code JAVA_OPTS} is read by the launchers, and not by Java. */
    static final List<String> VARIABLES =
            List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "JAVA_OPTS");

    /** The parent POM passes Java's variables to the tests under names with this prefix. */
    private static final String PREFIX = "BUILD_";

    private JvmOptions() {}

    /** Returns the variables of the build, for a test that runs Maven: they may name a proxy or a trust store. */
    static Map<String, String> ofTheBuild() {
        Map<String, String> variables = new TreeMap<>();
        for (String name : VARIABLES) {
            String value = System.getenv().getOrDefault(name, System.getenv(PREFIX + name));
            if (value != null && !value.isBlank()) {
                variables.put(name, value);
            }
        }
        return variables;
    }
}
