package io.raftlite.endtoend;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/** Prints why a test is skipped, which Maven does not. */
public final class SkipReason implements TestWatcher {
    @Override
    public void testAborted(ExtensionContext context, Throwable cause) {
        System.out.println(context.getRequiredTestClass().getSimpleName() + ": " + cause.getMessage());
    }
}
