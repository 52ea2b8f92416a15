package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.SessionWindow;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimHttp;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import okhttp3.Headers;

/**
 * Refuses the further sessions of one client, and lets its sessions expire. A run has neither tokens nor an idle hour. So a refusal
 * is made here, and the writes of an expired session get an id that the nodes do not know.
 */
final class SessionFaults {
    /** The size of a client's {@link SessionWindow} in a run with floods. */
    static final int WINDOW = 4;

    static final SimHttp.Reply QUOTA_USED_UP = new SimHttp.Reply(
            503, Headers.of("Content-Type", "application/problem+json"), """
            {"code":"overloaded","outcome":"not-applied","retryable":false,"detail":"the quota of sessions is used up"}
            """.getBytes(StandardCharsets.UTF_8));

    private static final long IDLE_NANOS = 3 * SECOND;
    private static final long LONGEST_CALL_NANOS = 20 * SECOND;
    private static final long UNKNOWN_IDS = 1L << 40;

    private static final class Session {
        private final ClientProgram owner;
        private long usedNanos;
        private boolean isExpired;

        private Session(ClientProgram owner, long nowNanos) {
            this.owner = owner;
            this.usedNanos = nowNanos;
        }
    }

    private final ClientHost host;
    private final ClientRun run;
    private final Lots random;
    private final IdentityHashMap<SessionWindow, Session> sessions = new IdentityHashMap<>();
    private final IdentityHashMap<KnownIncarnation, Long> firstAskedNanos = new IdentityHashMap<>();

    SessionFaults(ClientHost host) {
        this.host = host;
        this.run = host.run;
        this.random = new Lots(run.plan().seed(), "sessions of " + host.id());
    }

    /** Records that the client asks for a session. For a first one, it knows no incarnation until the response arrives. */
    void opens(KnownIncarnation cluster) {
        firstAskedNanos.put(cluster, run.now());
    }

    /** A first session is never refused, because the writes would then fail. At a learned address, its request looks like that for a further one. */
    boolean refuses(SimHttp.Message request) {
        firstAskedNanos
                .entrySet()
                .removeIf(asked -> asked.getKey().isKnown() || run.now() - asked.getValue() > LONGEST_CALL_NANOS);
        boolean refuses = request.target().contains(ApiRoute.SESSIONS.path())
                && request.headers().get("X-Raft-Life") != null
                && firstAskedNanos.isEmpty()
                && random.happens(0.2);
        run.count(ClientSituation.FURTHER_SESSION_REFUSED, refuses);
        return refuses;
    }

    /** Numbers a write, whose session may expire just before it. */
    SessionWindow.Position number(SessionWindow window) {
        SessionWindow.Position position = window.next();
        Session session = sessions.computeIfAbsent(window, first -> new Session(host.program(), run.now()));
        if (!session.isExpired) {
            use(session);
        }
        if (session.isExpired) {
            host.callCost().losesSession();
        }
        return session.isExpired
                ? new SessionWindow.Position(UNKNOWN_IDS + position.session(), position.sequence(), position.seen())
                : position;
    }

    private void use(Session session) {
        // With groups, the other sessions of a program may be those of other groups.
        boolean isFurther = !run.plan().hasGroups()
                && sessions.values().stream()
                                .filter(any -> any.owner == session.owner && !any.isExpired)
                                .count()
                        > 1;
        run.count(ClientSituation.FURTHER_SESSION_USED, isFurther);
        if (run.now() - session.usedNanos >= IDLE_NANOS) {
            session.isExpired = random.happens(0.2);
            run.count(ClientSituation.IDLE_FURTHER_SESSION_EXPIRED, session.isExpired && isFurther);
        } else if (!run.plan().isMild() && run.hasFaults()) {
            session.isExpired = random.happens(0.005);
            run.count(ClientSituation.BUSY_SESSION_EXPIRED, session.isExpired);
        }
        session.usedNanos = run.now();
    }
}
