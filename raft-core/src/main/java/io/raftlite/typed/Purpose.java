package io.raftlite.typed;

/** What bytes are written for. Every release reads all three alike, except for half of a surrogate pair. */
enum Purpose {
    /** A command or a result. Members of all releases must read the same value from it. */
    MESSAGE,
    /** The state of a machine, which must behave afterwards as if it had never been written. */
    SNAPSHOT,
    /** Equal values have equal bytes, whatever the order of their sets and maps. */
    COMPARISON
}
