package io.raftlite.sim;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * An operator who rolls out a release with a new version, beside the other faults.
 *
 * <pre>
 *   take an image and upgrade, server by server ─► roll some back, and upgrade again ─► raise ─► boot an image from before the rise
 * </pre>
 *
 * <p>The steps overlap, so a rise is also asked for too early, and a server is also rolled back too late.
 */
final class Rollout {
    private static final Duration READMISSION = Duration.ofSeconds(3);
    private static final long RETRY_NANOS = 100 * FaultContext.MILLI;

    private final Simulation world;
    private final Releases releases;
    private final VersionModel versions;
    private final Lots random;
    private final FaultContext fault;
    private final BiConsumer<SimServer, Integer> raise;
    private boolean isOver;
    private boolean hasRestoredImage;

    /** @param raise asks a server for a version */
    Rollout(Simulation world, Releases releases, Lots random, BiConsumer<SimServer, Integer> raise) {
        this.world = world;
        this.releases = releases;
        this.versions = world.committedLog().versions();
        this.random = random;
        this.raise = raise;
        this.fault = new FaultContext(world, random, 20, /* leases= */ true, () -> isOver, world::leader);
    }

    /** Asks a server for a rise, as an operator does. */
    static void request(SimServer server, int version) {
        server.perform(
                replica -> replica.raiseVersion(version, new CompletableFuture<>()),
                () -> server.id() + " is asked for version " + version,
                21);
    }

    /** Plans the steps, most of them in the first half of this time. */
    void begin(Duration time) {
        long step = time.toNanos() / 5;
        for (SimServer server : world.servers()) {
            long at = random.happens(0.15) ? 4 * step : random.between(step, 2 * step);
            fault.in(at, () -> {
                server.takeImage();
                upgrade(server);
            });
            if (random.happens(0.4)) {
                fault.in(at + random.between(0, step), () -> rollBack(server));
            }
        }
        fault.in(random.between(step, 3 * step), this::proceed);
    }

    private void upgrade(SimServer server) {
        if (releases.upgrade(server.id())) {
            restart(server);
        }
    }

    private void rollBack(SimServer server) {
        if (releases.rollBack(server.id())) {
            if (server.isRunning() && versions.firstUnknownTo(releases.ofEarlier()) == Long.MAX_VALUE) {
                world.coverage().count(Situation.RELEASE_ROLLED_BACK);
            }
            restart(server);
            fault.undoLater(1_500, () -> upgrade(server));
        }
    }

    private static void restart(SimServer server) {
        if (server.isRunning()) {
            server.crash();
            server.start();
        }
    }

    private void proceed() {
        if (versions.inForce() < releases.latest()) {
            raise.accept(fault.leaderOrAny(), (int) random.between(versions.inForce() + 1L, releases.latest()));
        }
        tryOldImage(fault.any(), fault);
        fault.in(random.between(0, RETRY_NANOS), this::proceed);
    }

    private void tryOldImage(SimServer server, FaultContext context) {
        if (!hasRestoredImage
                && server.image()
                        .filter(image -> versions.risesAfter(image.last().index()))
                        .isPresent()) {
            hasRestoredImage = new MembershipFaults(context).tryRestoreImage(server);
            // The image of a whole machine also has the earlier release.
            if (hasRestoredImage && random.happens(0.5)) {
                rollBack(server);
            }
        }
    }

    /** Boots an image from before the rise in a calm cluster, if that was never safe during the faults. */
    void bootOldImage() {
        long endNanos = world.now() + READMISSION.toNanos();
        FaultContext last =
                new FaultContext(world, random, 20, /* leases= */ true, () -> world.now() >= endNanos, world::leader);
        world.servers().forEach(server -> tryOldImage(server, last));
        world.run(READMISSION);
        world.awaitCalm();
    }

    /** Cancels the remaining steps. The end of the faults then upgrades every server. */
    void end() {
        isOver = true;
    }

    /** Requires that a calm cluster rises to the latest version, unless a member is lost. */
    void complete() {
        for (int attempt = 0; versions.inForce() < releases.latest() && world.areAllMembersUp(); attempt++) {
            SafetyChecker.require(attempt < 50, "the version does not rise, although every member runs and knows it");
            raise.accept(world.awaitLeader(), releases.latest());
            world.run(Duration.ofNanos(2 * RETRY_NANOS));
        }
        world.coverage().count(Situation.VERSION_RAISED, versions.inForce() - versions.at(0));
    }
}
