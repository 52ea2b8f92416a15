package io.raftlite.sim;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/** A user's function that creates random commands or queries. */
record Generator(BiFunction<Lots, List<CommandResult>, ByteBuffer> function, boolean readsResults) {
    /** Few enough that many of the receipts among them are still valid. */
    private static final int MAX_RESULTS = 20;

    static Generator of(Function<Lots, ByteBuffer> function) {
        return new Generator((random, results) -> function.apply(random), false);
    }

    /** @param results all results so far, of which the function gets the latest */
    ByteBuffer next(Lots random, List<CommandResult> results) {
        int from = Math.max(0, results.size() - MAX_RESULTS);
        return function.apply(random, List.copyOf(results.subList(from, results.size())));
    }
}
