package io.raftlite.client.http;

import io.raftlite.client.Consistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The parameters of a request on which its way depends.
 *
 * @param waitMillis how long the node may delay the response to a long poll; 0 for any other request
 */
public record RequestOptions(Consistency consistency, Batching batching, long waitMillis) {
    public static final RequestOptions NONE = of(Consistency.LINEARIZABLE);

    /** Which frames may share a batch with this one. A batch takes as long as its slowest frame. */
    public enum Batching {
        /** Any that a node executes at once. */
        USUAL,
        /** Short scans, whose results may still add up to megabytes. */
        SCANS,
        /** Reads that wait for an index which some node has reached. */
        AFTER_INDEX,
        /** None. The batch waits for no other one, and none waits for it. */
        ALONE
    }

    public static RequestOptions of(Consistency consistency) {
        return new RequestOptions(consistency, Batching.USUAL, 0);
    }

    public static RequestOptions alone(Consistency consistency, Duration wait) {
        return new RequestOptions(consistency, Batching.ALONE, wait.toMillis());
    }

    /** Returns the parameters that differ from the defaults. */
    List<String> parameters() {
        List<String> parameters = new ArrayList<>();
        if (consistency != Consistency.LINEARIZABLE) {
            parameters.add("consistency=" + consistency.name().toLowerCase(Locale.ROOT));
        }
        if (waitMillis > 0) {
            parameters.add("wait=" + waitMillis + "ms");
        }
        return parameters;
    }
}
