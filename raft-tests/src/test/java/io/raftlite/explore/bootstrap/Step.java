package io.raftlite.explore.bootstrap;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Something that may happen next. */
record Step(Kind kind, String text, Predicate<World> condition, Consumer<World> effect) {

    /** The kinds from {@link #STOP} on happen only as often as a scope allows. */
    enum Kind {
        START,
        OPEN,
        TIMEOUT,
        HEAL,
        DELIVER,
        ASK,
        CALL,
        EXPIRE,
        ELECT,
        ADD,
        STOP,
        WIPE,
        CUT,
        SLOW_START,
        JOIN,
        RECOVER,
        RESTORE,
        DELAY,
        INTERRUPT,
        PERMIT;

        boolean hasBudget() {
            return compareTo(STOP) >= 0;
        }
    }

    static List<Step> all(BootstrapScope scope) {
        List<Step> steps = new ArrayList<>(Lifecycle.steps(scope));
        steps.addAll(Gathering.steps(scope));
        steps.addAll(Replication.steps(scope));
        return steps;
    }

    boolean isPossible(World world) {
        return world.allows(kind) && condition.test(world);
    }

    void apply(World world) {
        world.spend(kind);
        effect.accept(world);
        Replication.checkQuorums(world);
    }
}
