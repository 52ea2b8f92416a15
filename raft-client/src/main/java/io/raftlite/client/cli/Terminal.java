package io.raftlite.client.cli;

import io.raftlite.common.Invisible;
import io.raftlite.common.Platform;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The arguments, streams and environment of the program.
 *
 * @param bytes standard output for binary data
 * @param interactive whether input and output are a terminal
 * @param isOutputTerminal whether standard output is a terminal
 * @param isErrorTerminal whether standard error is a terminal
 */
record Terminal(
        List<String> arguments,
        InputStream in,
        OutputStream bytes,
        PrintWriter out,
        PrintWriter err,
        Map<String, String> environment,
        boolean interactive,
        boolean isOutputTerminal,
        BooleanSupplier isErrorTerminal) {

    /** Returns whether a line of standard error can be drawn again in place. */
    boolean showsProgress() {
        return isErrorTerminal.getAsBoolean()
                && !environment.getOrDefault("TERM", "").equals("dumb");
    }

    /** Escapes the control characters of untrusted text if the output is a terminal. */
    String forDisplay(String text) {
        return isOutputTerminal ? Invisible.inText(text) : text;
    }

    /** Returns whether to use colours; see no-color.org. */
    boolean coloured() {
        return isScreen() && environment.getOrDefault("NO_COLOR", "").isEmpty();
    }

    /** Returns whether the output can be drawn again in place. */
    boolean isScreen() {
        // The plain console of Windows prints escape sequences as text. Terminals that know them set one of these
        // variables.
        boolean hasEscapes = !Platform.IS_WINDOWS
                || Stream.of("WT_SESSION", "TERM", "TERM_PROGRAM").anyMatch(environment::containsKey);
        return interactive
                && hasEscapes
                && !environment.getOrDefault("TERM", "").equals("dumb");
    }
}
