package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.protocol.ApiRoute;
import io.raftlite.sim.Lots;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Decides which requests and responses of one client are late, lost or reset. In a mild run, losses are far apart. In any other, many of them
 * aim at one kind of request, because losses at random seldom meet the rare ones. Those may come in a streak that outlasts two
 * timeouts, while other requests pass.
 */
final class ClientLosses {
    /** In a frame, a letter for the step or the question precedes the length of the lock's name. */
    private static final String JOINS_A_QUEUE = "\\x01a\\x00{3}.[\\w/-]*locks/";

    static final Pattern SEEKS_A_PLACE = Pattern.compile("(?s)\\x06o\\x00{3}.[\\w/-]*locks/");

    private static final long MAX_LATE_NANOS = 15 * SECOND;
    private static final long MILD_DISTANCE_NANOS = 25 * SECOND;
    private static final long STREAK_NANOS = 25 * SECOND;
    private static final double AIMED = 0.2;
    private static final double STREAK = 0.15;
    private static final double PAUSE = 0.01;

    private final ClientHost host;
    private final ClientRun run;
    private final boolean isMild;
    private final double probability;

    /** A text in the requests at which the losses aim. */
    private final String target;

    private final Lots streaks;
    private final Lots pauses;
    private long streakEndNanos;
    private long nextNanos;

    ClientLosses(ClientHost host) {
        this.host = host;
        this.run = host.run;
        this.streaks = new Lots(run.plan().seed(), "streaks of " + host.id());
        this.pauses = new Lots(run.plan().seed(), "pauses of " + host.id());
        this.isMild = run.plan().isMild();
        this.probability = host.random.oneOf(List.of(0.0, 0.003, isMild ? 0.003 : 0.04));
        this.target = host.random.oneOf(List.of(
                JOINS_A_QUEUE,
                "services/",
                ApiRoute.SESSIONS.path(),
                ApiRoute.SUBSCRIPTIONS.path(),
                ApiRoute.RENEW_LEASES.path()));
    }

    private boolean aimsAt(String request) {
        return !isMild && run.hasFaults() && request.matches("(?s).*" + target + ".*");
    }

    boolean strikes(ClientSituation loss, String request) {
        boolean isAimed = aimsAt(request);
        boolean isInStreak = isAimed && loss == ClientSituation.RESPONSE_RESET && run.now() < streakEndNanos;
        if (!run.hasFaults()
                || run.now() < nextNanos
                || !(isInStreak || host.random.happens(isAimed ? AIMED : probability))) {
            return false;
        }
        run.count(ClientSituation.STREAK_OF_RESETS, isInStreak);
        if (isAimed && streakEndNanos == 0 && streaks.happens(STREAK)) {
            streakEndNanos = run.now() + STREAK_NANOS;
        }
        nextNanos = isMild ? run.now() + MILD_DISTANCE_NANOS : 0;
        host.note(loss::name);
        run.count(loss, true);
        run.progress().lost(host);
        return true;
    }

    /**
     * Sometimes pauses the client while a renewal is in flight, outside of mild runs. A lease with the default TTL expires meanwhile, but
     * the response that waits in the socket would still extend it.
     */
    void mayPauseAt(String request) {
        if (!isMild && run.hasFaults() && request.contains(ApiRoute.RENEW_LEASES.path()) && pauses.happens(PAUSE)) {
            long nanos = pauses.between(9 * SECOND, 14 * SECOND);
            host.note(() -> "is paused during a renewal");
            run.count(ClientSituation.PAUSED_DURING_A_RENEWAL, true);
            run.progress().excuse(host, nanos);
            host.pause(nanos);
        }
    }

    /** Returns whether the balancer acts as an HTTP proxy with an error of its own. That happens only in runs that are not mild. */
    boolean strikesAtProxy(ClientSituation loss, String request) {
        return !isMild && strikes(loss, request);
    }

    /** Returns the delay of a request or a response. After a late renewal, no further one may get through, so that the lease expires. */
    long lateNanos(ClientSituation loss, String request) {
        if (!strikes(loss, request)) {
            return 0;
        }
        if (loss == ClientSituation.RESPONSE_LATE && aimsAt(request) && target.equals(ApiRoute.RENEW_LEASES.path())) {
            for (StoreHost node : run.nodes()) {
                run.network().cut(host.id(), node.id());
                run.eventQueue().in(8 * SECOND, () -> run.network().heal(host.id(), node.id()));
            }
        }
        return host.random.between(0, host.random.happens(0.6) ? 3 * SECOND / 2 : MAX_LATE_NANOS);
    }
}
