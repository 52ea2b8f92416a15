package io.raftlite.explore.bootstrap;

import static io.raftlite.explore.bootstrap.Step.Kind.CUT;
import static io.raftlite.explore.bootstrap.Step.Kind.DELAY;
import static io.raftlite.explore.bootstrap.Step.Kind.INTERRUPT;
import static io.raftlite.explore.bootstrap.Step.Kind.JOIN;
import static io.raftlite.explore.bootstrap.Step.Kind.PERMIT;
import static io.raftlite.explore.bootstrap.Step.Kind.RECOVER;
import static io.raftlite.explore.bootstrap.Step.Kind.RESTORE;
import static io.raftlite.explore.bootstrap.Step.Kind.SLOW_START;
import static io.raftlite.explore.bootstrap.Step.Kind.STOP;
import static io.raftlite.explore.bootstrap.Step.Kind.WIPE;

import io.raftlite.Bootstrap;
import java.util.List;
import java.util.stream.Stream;

/** The scopes in which the bootstrap rule is explored, each with both policies. */
public final class BootstrapScopes {
    private static final BootstrapScope FIRST_START =
            BootstrapScope.of("a first start", 3, 3).reaching(Goal.FIRST_START);
    private static final BootstrapScope LOST_DISKS = BootstrapScope.of("disks are lost from the start", 3, 3);
    private static final BootstrapScope STAGGERED_RESTORE = BootstrapScope.of("a staggered restore", 3, 3)
            .runningWith(Flags.USUAL)
            .startingWith(Flags.RESTORE)
            .reaching(Goal.RESTORE)
            .upTo(3, WIPE);
    private static final BootstrapScope RECOVERY =
            BootstrapScope.of("a recovery", 3, 3).runningWith(Flags.USUAL).reaching(Goal.RECOVERY);
    private static final BootstrapScope TWO_RECOVERIES =
            BootstrapScope.of("two recoveries", 3, 3).runningWith(Flags.USUAL).reaching(Goal.RECOVERY);
    private static final BootstrapScope GROWING = BootstrapScope.of("a sole founder that grows", 1, 4);
    private static final BootstrapScope JOINED =
            BootstrapScope.of("three founders and a joined node", 3, 4).runningWith(Flags.USUAL);
    private static final BootstrapScope SOLE_FOUNDER = BootstrapScope.of("a sole founder that has grown", 1, 3)
            .runningWith(Flags.USUAL)
            .startingWith(Flags.USUAL, Flags.RESTORE, Flags.FIRST_INDEX);
    private static final BootstrapScope FROM_BACKUP = BootstrapScope.of("a cluster from a backup", 3, 3)
            .runningWith(Flags.RESTORE)
            .startingWith(Flags.USUAL, Flags.RESTORE);

    private static final BootstrapScope FIRST_START_FROM_BACKUP =
            BootstrapScope.of("a first start, some with a backup", 3, 3).startingWith(Flags.USUAL, Flags.RESTORE);

    private BootstrapScopes() {}

    static List<BootstrapScope> quick() {
        return withBothPolicies(
                FIRST_START.upTo(1, INTERRUPT),
                FROM_BACKUP.upTo(2, WIPE),
                RECOVERY.upTo(2, WIPE).upTo(1, RECOVER, STOP),
                SOLE_FOUNDER.upTo(1, WIPE, STOP));
    }

    /** Returns scopes that together reach each reason and each excuse. */
    public static List<BootstrapScope> usual() {
        return withBothPolicies(
                FIRST_START.upTo(1, PERMIT, INTERRUPT, STOP),
                LOST_DISKS.upTo(1, WIPE, INTERRUPT, STOP),
                STAGGERED_RESTORE.upTo(1, STOP),
                RECOVERY.upTo(2, WIPE).upTo(1, STOP, RECOVER, SLOW_START, DELAY),
                TWO_RECOVERIES.upTo(2, RECOVER, STOP).upTo(1, CUT, WIPE),
                JOINED.upTo(3, WIPE).upTo(1, RECOVER, STOP),
                SOLE_FOUNDER.upTo(1, WIPE, STOP, RESTORE, DELAY),
                GROWING.upTo(3, JOIN).upTo(1, CUT, STOP, RECOVER),
                FROM_BACKUP.upTo(2, WIPE).upTo(1, CUT),
                FIRST_START_FROM_BACKUP);
    }

    static List<BootstrapScope> exhaustive() {
        return withBothPolicies(
                FIRST_START.upTo(1, INTERRUPT, CUT, DELAY),
                LOST_DISKS.upTo(2, WIPE).upTo(1, INTERRUPT, DELAY).toDepth(17),
                STAGGERED_RESTORE.upTo(1, CUT),
                RECOVERY.upTo(2, WIPE, STOP).upTo(1, RECOVER, CUT, SLOW_START),
                TWO_RECOVERIES.upTo(3, STOP).upTo(2, RECOVER, CUT, SLOW_START).upTo(1, WIPE),
                JOINED.upTo(3, WIPE).upTo(1, RECOVER, STOP, CUT, JOIN).toDepth(13),
                SOLE_FOUNDER
                        .upTo(2, WIPE)
                        .upTo(1, STOP, CUT, RESTORE, DELAY, RECOVER, JOIN)
                        .toDepth(10),
                FROM_BACKUP.upTo(3, WIPE).upTo(1, CUT, STOP, RECOVER).toDepth(13));
    }

    private static List<BootstrapScope> withBothPolicies(BootstrapScope... scopes) {
        return Stream.of(scopes)
                .flatMap(scope -> Stream.of(Bootstrap.values()).map(scope::with))
                .toList();
    }
}
