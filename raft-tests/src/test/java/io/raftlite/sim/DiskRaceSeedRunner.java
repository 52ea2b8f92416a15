package io.raftlite.sim;

import io.raftlite.sim.jvm.EngineClassLoader;
import java.util.Map;
import java.util.function.LongFunction;

/** Runs seeds of a {@link DiskRaceRun} behind an {@link EngineClassLoader}, one at a time. */
public final class DiskRaceSeedRunner {
    private final LongFunction<String> entryPoint;

    /** @param mutated classes to load instead of the compiled ones, by name */
    @SuppressWarnings("unchecked")
    public DiskRaceSeedRunner(Map<String, byte[]> mutated) {
        try {
            this.entryPoint = (LongFunction<String>) new EngineClassLoader(mutated)
                    .loadClass(EntryPoint.class.getName())
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException(missing);
        }
    }

    /** Returns the violation of a seed; an empty string if there is none. */
    public String violation(long seed) {
        return entryPoint.apply(seed);
    }

    /** Runs a seed inside the {@link EngineClassLoader}. */
    public static final class EntryPoint implements LongFunction<String> {
        @Override
        public String apply(long seed) {
            return new DiskRaceRun(seed)
                    .run()
                    .map(cause -> cause instanceof SimulationException ? cause.getMessage() : cause.toString())
                    .orElse("");
        }
    }
}
