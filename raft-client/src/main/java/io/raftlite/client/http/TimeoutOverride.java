package io.raftlite.client.http;

import java.time.Duration;
import okhttp3.HttpUrl;

/** Lets tests extend timeouts, also those that no setting governs, because their machine may stall for seconds. */
public interface TimeoutOverride {
    /** What every program has. */
    TimeoutOverride NONE = new TimeoutOverride() {};

    /** Returns the timeout for looking up a name, or for opening a connection. */
    default Duration ofConnect(Duration usual) {
        return usual;
    }

    /** Returns how long to wait for the response to one HTTP request. */
    default Duration ofResponse(HttpUrl url, Duration usual) {
        return usual;
    }
}
