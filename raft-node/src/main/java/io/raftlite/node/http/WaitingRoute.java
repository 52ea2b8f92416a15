package io.raftlite.node.http;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The routes whose response may wait for as long as a client likes. They are declared here, because a node that forwards a request
 * does not have the routes of its group. {@link Route} refuses a route that takes {@code ?wait=} and is missing.
 */
public enum WaitingRoute {
    QUERY("/api/v1/machine/read", Optional.of(Parameter.INDEX), false),
    WATCH("/api/v1/watch", Optional.empty(), false),
    EVENTS("/api/v1/events", Optional.empty(), false),
    LOCK("/api/v1/locks/{name}", Optional.of(Parameter.WAIT), true);

    private final String path;
    private final Optional<Parameter> onlyWith;
    private final boolean mayWrite;

    /** @param onlyWith the parameter without which a request does not wait */
    WaitingRoute(String path, Optional<Parameter> onlyWith, boolean mayWrite) {
        this.path = path;
        this.onlyWith = onlyWith;
        this.mayWrite = mayWrite;
    }

    public String path() {
        return path;
    }

    /** Returns the route of a path within a group. */
    static Optional<WaitingRoute> at(String asked) {
        return Stream.of(values())
                .filter(route -> Route.matches(route.path, asked))
                .findFirst();
    }

    /** @param hasParameter tells the parameters of a request by their names */
    boolean waits(Predicate<String> hasParameter) {
        return onlyWith.map(parameter -> hasParameter.test(parameter.toString()))
                .orElse(true);
    }

    /** Returns whether a request may change something. A query does not, although it has a body. */
    boolean mayWrite() {
        return mayWrite;
    }
}
