package io.raftlite.http.link;

import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.Refusal;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * Why a request or a connection has failed.
 *
 * @param refusal not null if the peer has responded
 */
public record Failure(Kind kind, String reason, @Nullable Refusal refusal) {
    /** What the failure says about the peer. */
    public enum Kind {
        /** The peer or the network may only be slow. */
        TIMEOUT,
        /** Nothing listens at the peer's address. */
        UNREACHABLE,
        /** The peer closed its end of the connection. */
        BROKEN,
        /** The peer runs, and has refused the request. */
        REFUSED,
        /** This node canceled the request, which says nothing about the peer. */
        CANCELED
    }

    /** The status with which a link has begun. */
    private static final int SWITCHING_PROTOCOLS = 101;

    public static final Failure CANCELED = new Failure(Kind.CANCELED, "this node ended it", null);
    public static final Failure CLOSED = broken("it ended the stream");
    public static final Failure SILENT = new Failure(Kind.TIMEOUT, "it does not respond any more", null);

    public static Failure broken(String reason) {
        return new Failure(Kind.BROKEN, reason, null);
    }

    public static Failure of(Refusal refusal) {
        return new Failure(Kind.REFUSED, refusal.message(), refusal);
    }

    /** Returns the failure for a malformed frame from the peer. */
    public static Failure of(MalformedException cause) {
        return of(Refusal.notANode(SWITCHING_PROTOCOLS, "its response is malformed: " + cause.reason()));
    }

    public static Failure of(IOException cause, boolean isCanceled) {
        String reason = String.valueOf(cause.getMessage());
        // OkHttp cancels a call that takes too long, so the timeout is checked first.
        if (cause instanceof InterruptedIOException) {
            return new Failure(Kind.TIMEOUT, reason, null);
        }
        if (isCanceled) {
            return CANCELED;
        }
        boolean isUnreachable = cause instanceof ConnectException
                || cause instanceof NoRouteToHostException
                || cause instanceof UnknownHostException;
        return new Failure(isUnreachable ? Kind.UNREACHABLE : Kind.BROKEN, reason, null);
    }
}
