package io.raftlite.mutants;

import java.util.ArrayList;
import java.util.List;

/**
 * One deliberate fault.
 *
 * @param name what is wrong
 * @param file the source file, below {@code io/raftlite} in its module
 * @param old the text to replace, which must occur exactly once
 * @param replacement the new text
 * @param breaks the violated rule or property
 * @param finder the first method to try
 * @param scope the name of the scope that is explored first; empty for the quickest
 * @param others changes of other files, for a guarantee that several guards keep
 */
record Mutant(
        String name,
        String file,
        String old,
        String replacement,
        String breaks,
        Finder finder,
        String scope,
        List<Mutant> others) {
    /** The search methods that can detect a fault. */
    enum Finder {
        EXPLORATION,
        SIMULATION,
        /** Scripted simulations of schedules that are too rare in random runs. */
        SCENARIO,
        /** Simulation with state machines that have a database. */
        DATABASE,
        /** Simulation of the key-value store, with many keys. */
        STORE,
        /** The contract of a storage, on the production log. */
        STORAGE_CONTRACT,
        /** Simulation of the threads of one log. */
        DISK_RACES,
        /** Simulation of the engine. */
        ENGINE,
        /** The simulation of groups that are created, moved and deleted; the scope of the mutant names a seed to try first. */
        LIFECYCLE,
        /** The simulation of the client; the scope of the mutant names a plan to try first. */
        CLIENT,

        /** Exploration of the bootstrap rule, in the scope that the mutant names. */
        BOOTSTRAP
    }

    Mutant(String name, String file, String old, String replacement, String breaks, Finder finder, String scope) {
        this(name, file, old, replacement, breaks, finder, scope, List.of());
    }

    static Mutant explored(String name, String file, String old, String replacement, String breaks) {
        return new Mutant(name, file, old, replacement, breaks, Finder.EXPLORATION, "");
    }

    static Mutant simulated(String name, String file, String old, String replacement, String breaks) {
        return new Mutant(name, file, old, replacement, breaks, Finder.SIMULATION, "");
    }

    static Mutant scripted(String name, String file, String old, String replacement, String breaks) {
        return new Mutant(name, file, old, replacement, breaks, Finder.SCENARIO, "");
    }

    static Mutant withDatabase(String name, String file, String old, String replacement, String breaks) {
        return new Mutant(name, file, old, replacement, breaks, Finder.DATABASE, "");
    }

    static Mutant inEngine(String name, String file, String old, String replacement, String breaks) {
        return new Mutant(name, file, old, replacement, breaks, Finder.ENGINE, "");
    }

    /**
     * Returns this mutant with the scope that detects it, so that exploration need not try all quicker scopes first.
     */
    Mutant in(String scopeName) {
        return new Mutant(name, file, old, replacement, breaks, finder, scopeName, others);
    }

    /** Returns this fault with one more change, in another file. */
    Mutant and(String otherFile, String otherOld, String otherReplacement) {
        List<Mutant> more = new ArrayList<>(others);
        more.add(new Mutant(name, otherFile, otherOld, otherReplacement, breaks, finder, scope));
        return new Mutant(name, file, old, replacement, breaks, finder, scope, more);
    }

    @Override
    public String toString() {
        return name;
    }
}
