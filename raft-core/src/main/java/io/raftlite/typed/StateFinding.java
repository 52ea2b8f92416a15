package io.raftlite.typed;

/**
 * What a {@link StateCheck} has found at one position of a state. It has no data of the state.
 *
 * @param path such as {@code state.orders[].items}
 * @param text the fault and its remedy, as the rest of a sentence that begins with the path
 */
record StateFinding(String path, String text, Severity severity) {
    /** In ascending order. */
    enum Severity {
        /** A restore may change the state, but most likely no result. */
        ADVICE,
        /** Commands would have other results after a restore, so no snapshot is written. */
        CHANGES_RESULTS,
        /** The codec refuses the state. */
        UNWRITABLE
    }

    /** Returns what identifies a finding among those of a machine's class. A warning must not hide an error at the same path. */
    String key() {
        return severity + " " + path;
    }

    @Override
    public String toString() {
        return path + " " + text;
    }
}
