package io.raftlite.client.http;

import io.raftlite.client.Consistency;
import io.raftlite.client.ReadOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * The parameters of a request on which its way depends.
 *
 * @param minIndex the index that a read must reflect; 0 for any
 * @param waitMillis how long the node may delay the response to a long poll; 0 for any other request
 */
public record RequestOptions(Consistency consistency, long minIndex, long waitMillis) {
    public static final RequestOptions NONE = of(Consistency.LINEARIZABLE);

    public static RequestOptions of(Consistency consistency) {
        return new RequestOptions(consistency, 0, 0);
    }

    public static RequestOptions of(ReadOptions read) {
        return new RequestOptions(Objects.requireNonNull(read, "options").consistency(), read.minIndex(), 0);
    }

    public static RequestOptions waiting(Duration wait) {
        return new RequestOptions(Consistency.LINEARIZABLE, 0, wait.toMillis());
    }

    /** Returns the parameters that differ from the defaults. */
    List<String> parameters() {
        List<String> parameters = new ArrayList<>();
        if (consistency != Consistency.LINEARIZABLE || minIndex > 0) {
            parameters.add("consistency=" + consistency.name().toLowerCase(Locale.ROOT));
        }
        if (minIndex > 0) {
            parameters.add("minIndex=" + minIndex);
        }
        if (waitMillis > 0) {
            parameters.add("wait=" + waitMillis + "ms");
        }
        return parameters;
    }
}
