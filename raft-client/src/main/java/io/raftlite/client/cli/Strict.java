package io.raftlite.client.cli;

import java.util.Locale;
import java.util.Map;

/** The option and the variable that refuse text which is no command of the store. {@link FastPath} reads them too. */
final class Strict {
    static final String OPTION = "--strict";
    static final String VARIABLE = "RAFT_STRICT";

    private Strict() {}

    /**
     * Returns whether the variable is on.
     *
     * @throws UsageException if its value is unknown, because the script would run without the check that it asks for
     */
    static boolean isSetIn(Map<String, String> environment) {
        String value = environment.getOrDefault(VARIABLE, "");
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0", "" -> false;
            default -> throw new UsageException(VARIABLE + " is '" + value + "'", "set it to true or false");
        };
    }
}
