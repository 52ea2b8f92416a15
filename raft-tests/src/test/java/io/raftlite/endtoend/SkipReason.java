package io.raftlite.endtoend;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/** Prints why a test is skipped, which Maven does not. */
public final class SkipReason implements TestWatcher {
    /** Surefire sends {@code System.err} to a file, but shows what reaches the error stream of the process. */
    private static final PrintStream CONSOLE =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

    @Override
    public void testAborted(ExtensionContext context, Throwable cause) {
        CONSOLE.println(context.getRequiredTestClass().getSimpleName() + ": " + cause.getMessage());
    }
}
