package io.raftlite.sim;

import java.util.function.LongConsumer;

/** The seeds of a test of the store. {@code -Draft.first=N} sets the first one. */
record StoreSeeds(Class<?> test, long count) {
    private static final long FIRST = Long.getLong("raft.first", 1);

    /** Runs each seed. A failure says how to replay it. */
    void forEach(LongConsumer run) {
        System.out.println(test.getSimpleName() + ": seeds " + FIRST + " to " + (FIRST + count - 1));
        for (long seed = FIRST; seed < FIRST + count; seed++) {
            try {
                run.accept(seed);
            } catch (SimulationException failure) {
                throw new SimulationException(
                        failure.getMessage() + System.lineSeparator() + "replay it with -Dtest=" + test.getSimpleName()
                                + " -Draft.first=" + seed,
                        failure);
            }
        }
    }
}
