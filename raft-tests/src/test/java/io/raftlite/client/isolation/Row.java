package io.raftlite.client.isolation;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** One way in which a public method runs a program's code. */
final class Row {
    final String method;

    /** Makes the calls that need a responding node. Its result attaches a callback while the node is silent, and must not block. */
    final Function<Program, Consumer<Callback>> prepare;

    /** The outcomes that are not tried, each with its reason. */
    final Map<Outcome, String> exemptions = new EnumMap<>(Outcome.class);

    String name;
    boolean needsCounter;
    boolean isOnce;
    boolean needsRenewal;

    Row(String method, Function<Program, Consumer<Callback>> prepare) {
        this.method = method;
        this.prepare = prepare;
        this.name = method;
    }

    /** Distinguishes several rows of one method. */
    Row variant(String text) {
        name = method + ", " + text;
        return this;
    }

    Row exempt(String reason, Outcome... outcomes) {
        Stream.of(outcomes).forEach(outcome -> exemptions.put(outcome, reason));
        return this;
    }

    Row onlyAtSuccess(String reason) {
        return exempt(reason, Outcome.TIMEOUT, Outcome.CLOSE, Outcome.GROUP_CLOSE);
    }

    Row onCounter() {
        needsCounter = true;
        return this;
    }

    /** Marks a callback that runs only at the next renewal of a lease. */
    Row atRenewal() {
        needsRenewal = true;
        return this;
    }

    /** Limits a trial to one callback, for an event that cannot be repeated, or takes long. */
    Row once() {
        isOnce = true;
        return this;
    }
}
