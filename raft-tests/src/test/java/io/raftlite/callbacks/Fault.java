package io.raftlite.callbacks;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import io.raftlite.RaftException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;

/** Makes one callback throw, as Kotlin can, and records how each step of a scenario ends. Thread-safe. */
final class Fault {
    static final String HANGS = "hangs";

    private final String callback;
    private final boolean isChecked;
    private final Set<String> reached = ConcurrentHashMap.newKeySet();
    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private volatile boolean isArmed;

    /** @param isArmed whether it throws from the start, and not only after {@link #arm} */
    Fault(String callback, boolean isChecked, boolean isArmed) {
        this.callback = callback;
        this.isChecked = isChecked;
        this.isArmed = isArmed;
    }

    void arm() {
        isArmed = true;
    }

    /** Marks a call of a callback, such as {@code RaftNode.onChange}. */
    void at(String name) {
        at(name, false);
    }

    <T> T at(String name, T result) {
        at(name);
        return result;
    }

    /** Where a method declares an {@code IOException}, that has a meaning of its own. */
    private void at(String name, boolean declaresChecked) {
        reached.add(name);
        if (isArmed && name.equals(callback)) {
            Exception checked = declaresChecked ? new Exception("planted") : new IOException("planted");
            Fault.<RuntimeException>raise(isChecked ? checked : new RuntimeException("planted"));
        }
    }

    @SuppressWarnings("unchecked")
    private static <E extends Exception> void raise(Exception failure) throws E {
        throw (E) failure;
    }

    /** Returns {@code real} with a mark in each method. A proxy of the JDK would wrap a checked exception. */
    <T> T around(Class<T> type, T real) {
        return mock(type, withSettings().stubOnly().defaultAnswer(call -> {
            String name = call.getMethod().getDeclaringClass().getSimpleName() + "."
                    + call.getMethod().getName();
            at(name, call.getMethod().getExceptionTypes().length > 0);
            try {
                return call.getMethod().invoke(real, call.getRawArguments());
            } catch (InvocationTargetException failure) {
                throw failure.getCause();
            }
        }));
    }

    /** Runs a step, and returns whether it has succeeded. */
    boolean step(String name, Callable<?> step) {
        String outcome = "succeeds";
        try {
            step.call();
        } catch (TimeoutException open) {
            outcome = HANGS;
        } catch (Exception failure) {
            outcome = describe(failure);
        }
        outcomes.add(name + " " + outcome);
        return outcome.equals("succeeds");
    }

    private static String describe(Throwable failure) {
        if (failure instanceof RaftException) {
            return "fails with " + failure.getClass().getSimpleName();
        }
        return failure.getCause() == null ? "throws " + failure.getMessage() : describe(failure.getCause());
    }

    Set<String> reached() {
        return reached;
    }

    List<String> outcomes() {
        return outcomes;
    }
}
