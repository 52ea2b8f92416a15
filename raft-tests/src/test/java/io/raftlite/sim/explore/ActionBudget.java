package io.raftlite.sim.explore;

/**
 * How often each kind of action may still happen, in one number with four bits for each kind.
 *
 * @param packed the count of each kind, at the bit position of four times its code
 */
record ActionBudget(long packed) {
    private static final int BITS = 4;
    private static final int MAX_COUNT = (1 << BITS) - 1;

    static final ActionBudget NONE = new ActionBudget(0);

    int left(ActionKind kind) {
        return (int) (packed >>> (BITS * kind.code())) & MAX_COUNT;
    }

    boolean allows(ActionKind kind) {
        return !kind.isBounded() || left(kind) > 0;
    }

    ActionBudget with(ActionKind kind, int times) {
        if (times < 0 || times > MAX_COUNT) {
            throw new IllegalArgumentException(kind + " may happen 0 to " + MAX_COUNT + " times, not " + times);
        }
        int shift = BITS * kind.code();
        return new ActionBudget((packed & ~((long) MAX_COUNT << shift)) | ((long) times << shift));
    }

    /** Returns the remaining counts after an action of this kind, which must be allowed. */
    ActionBudget after(ActionKind kind) {
        return kind.isBounded() ? new ActionBudget(packed - (1L << (BITS * kind.code()))) : this;
    }
}
