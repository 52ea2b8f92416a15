package io.raftlite.client.http;

import io.raftlite.common.Timer;
import io.raftlite.protocol.ApiRoute;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/** Tracks whether one call of OkHttp was sent, and why it has ended. It is the tag of the call's request. Thread-safe. */
final class CallState extends EventListener {
    private final ClientSecurity security;
    private volatile boolean followsClose;
    private volatile boolean isSent;
    private volatile boolean isLate;
    private volatile boolean hasTimedOut;
    private volatile @Nullable Future<?> nextCheck;

    CallState(ClientSecurity security) {
        this.security = security;
    }

    static CallState of(Call call) {
        return Objects.requireNonNull(call.request().tag(CallState.class));
    }

    /** Returns whether the call is sent although the client is closed. */
    boolean followsClose() {
        return followsClose;
    }

    void setFollowsClose(boolean wanted) {
        followsClose = wanted;
    }

    boolean isSent() {
        return isSent;
    }

    /** Records that the node which has received the request has certainly neither executed nor forwarded it. */
    void markUnsent() {
        isSent = false;
    }

    /** Records that the deadline has passed while the call waited in OkHttp's queue. */
    void markLate() {
        isLate = true;
    }

    HttpFailure failure(IOException cause) {
        IOException reason = isLate
                ? new IOException("earlier requests had no response in time, and this one was not sent", cause)
                : hasTimedOut ? new InterruptedIOException("timeout") : cause;
        return new HttpFailure(reason, isSent);
    }

    /** Cancels a call at a deadline that may move, which OkHttp's own timeout cannot. */
    void follow(AttemptDeadline deadline, Call call) {
        hasTimedOut = deadline.check();
        if (hasTimedOut) {
            call.cancel();
        } else {
            Duration pause = Duration.ofNanos(deadline.nextNanos() - System.nanoTime());
            nextCheck = Timer.OF_CLIENTS.schedule(pause, () -> follow(deadline, call));
        }
    }

    @Override
    public void callEnd(Call call) {
        Future<?> check = nextCheck;
        if (check != null) {
            check.cancel(false);
        }
    }

    @Override
    public void callFailed(Call call, IOException cause) {
        callEnd(call);
    }

    @Override
    public void secureConnectStart(Call call) {
        // An overloaded node must keep its locks, and tell doctor about its load. Other requests for the status are not
        // urgent: each slow query sends one, so they would crowd out the renewals.
        HttpUrl url = call.request().url();
        String path = url.encodedPath();
        boolean asksForLoad = path.endsWith(ApiRoute.STATUS.path()) && url.queryParameter("load") != null;
        security.beforeHandshake(path.endsWith(ApiRoute.RENEW_LEASES.path()) || asksForLoad);
    }

    @Override
    public void requestHeadersStart(Call call) {
        isSent = true;
    }
}
