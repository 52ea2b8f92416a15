package io.raftlite.node.http;

import io.raftlite.node.calls.Calls;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes a POST that came as a part of a larger request to its route, after the checks of {@link ApiDispatcher}. */
public final class PartDispatcher {
    /**
     * A part of a request.
     *
     * @param life its value of {@link Host#LIFE}; may be empty
     */
    public record Part(String path, String query, String life, String contentType, ByteBuffer body) {}

    private static final Logger logger = LoggerFactory.getLogger(ApiDispatcher.class);

    private final List<Route> routes;
    private final Host host;

    public PartDispatcher(List<Route> routes, Host host) {
        this.routes = routes;
        this.host = host;
    }

    /** Returns the response to a part; the future never fails. */
    public CompletableFuture<Answer> dispatch(Sender sender, Part part) {
        CompletableFuture<Answer> response;
        try {
            response = handle(sender, part);
        } catch (IllegalArgumentException wrong) {
            response = CompletableFuture.completedFuture(Problem.ofWrong(wrong, host));
        } catch (RuntimeException bug) {
            response = CompletableFuture.failedFuture(bug);
        }
        return response.handle((done, failure) -> {
            if (failure != null) {
                logger.error("a request failed path={}", part.path, failure);
                return Problem.INTERNAL.answer(
                        String.valueOf(Calls.reason(failure).getMessage()), host);
            }
            if (done.isSuccess()) {
                return done.with(Host.LIFE, host.life());
            }
            host.refusals().write(sender, "POST " + part.path, done);
            return done;
        });
    }

    private CompletableFuture<Answer> handle(Sender sender, Part part) {
        if (sender.isStranger()) {
            return refuse(Problem.UNAUTHORIZED, "the token is not valid any more", host.forStrangers());
        }
        Route route = route(part.path).orElse(null);
        if (route == null) {
            return refuse(Problem.NO_SUCH_PATH, "no route for " + part.path, host);
        }
        sender.rights().require(route.need());
        if (host.isOtherLife(part.life)) {
            return refuse(
                    Problem.CLUSTER_REPLACED,
                    "this cluster has none of the disks in " + Host.LIFE + "; nothing was done",
                    host);
        }
        QueryString query = QueryString.read(part.path, part.query, route);
        return route.handler()
                .apply(new ApiRequest(
                        route.method(),
                        query.pathAndQuery(),
                        query.values(),
                        part.body,
                        Optional.empty(),
                        part.contentType,
                        "",
                        Condition.NONE,
                        false,
                        "",
                        sender));
    }

    private Optional<Route> route(String path) {
        return routes.stream()
                .filter(route -> route.path().equals(path) && route.method().equals("POST"))
                .findFirst();
    }

    private static CompletableFuture<Answer> refuse(Problem problem, String detail, Host host) {
        return CompletableFuture.completedFuture(problem.answer(detail, host));
    }
}
