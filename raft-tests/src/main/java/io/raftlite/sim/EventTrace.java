package io.raftlite.sim;

import io.raftlite.Message;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.function.Supplier;

/** The events of a run: a hash of all of them, to compare runs, and the last ones as text, to explain a failure. */
final class EventTrace {
    private static final int KEPT = Integer.getInteger("raft.trace", 60);
    private static final double MILLION = 1e6;

    private record Event(long atNanos, Supplier<String> text) {}

    private final ArrayDeque<Event> last = new ArrayDeque<>();
    private final int kept;
    private long hash = 1;

    EventTrace() {
        this(1);
    }

    /** Keeps {@code factor} times the usual number of events. */
    EventTrace(int factor) {
        this.kept = factor * KEPT;
    }

    /** Adds an event. The text is created only if it is read, so it must use only values that do not change. */
    void add(long atNanos, long fingerprint, Supplier<String> text) {
        hash = Lots.with(Lots.with(hash, atNanos), fingerprint);
        if (last.size() == kept) {
            last.remove();
        }
        last.add(new Event(atNanos, text));
    }

    /** Adds an event to the hash, but not to the text of the last events. */
    void mark(long fingerprint) {
        hash = Lots.with(hash, fingerprint);
    }

    long hash() {
        return hash;
    }

    /** Returns the last events, one per line. */
    String text() {
        StringBuilder all = new StringBuilder();
        for (Event event : last) {
            all.append(String.format(Locale.ROOT, "  %10.3f ms  %s%n", event.atNanos / MILLION, event.text.get()));
        }
        return all.toString();
    }

    /** Returns a message as one line of text, with its sender and receiver. */
    static String text(Message message) {
        String content = message.toString().replace("envelope=" + message.envelope() + ", ", "");
        return message.envelope().from() + " -> " + message.envelope().to() + "  " + content;
    }
}
