package io.raftlite.client.doctor;

import io.raftlite.client.http.HttpFailure;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.Endpoint;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ErrorCodes;
import java.net.URI;

/**
 * Why a node has not reported its status. Only a stopped one must be started.
 *
 * <p>The code of the node's error, or the type of the failure, decides the reason.
 */
public enum UnreachableReason implements ProblemCode {
    UNAUTHORIZED(Advice.TOKEN),
    FORBIDDEN(Advice.of("use another token, or have its line changed in the file of tokens")),
    UNGROUPED(Advice.of("name no group: ", new Advice("omit RaftClient.group()", "omit --group, unset RAFT_GROUP"))),
    GROUPED(Advice.of(
            "list them: ",
            new Advice("ClusterAdmin.groups()", "raft-client groups"),
            "; then examine one: ",
            new Advice("RaftClient.group()", "raft-client --group NAME doctor"))),
    NOT_OPENED(Advice.of("check the name: ", Advice.GROUPS, "; " + UnreachableReason.NOT_OPENED_BY_MEMBER)),
    DISTRUSTED(Advice.TRUST),
    NO_TLS(Advice.of("correct the addresses: ", Advice.ENDPOINTS)),
    TLS_ONLY(Advice.of("correct the addresses: ", Advice.ENDPOINTS)),
    SUSPENDED(
            Advice.of("its process is suspended or overloaded: resume it with kill -CONT PID, or look at its machine")),
    CONNECT_TIMEOUT(Advice.of("check that its machine runs, and that the network lets connections through")),
    SLOW_DNS(Advice.of(
            "check the DNS servers of this machine, use IP addresses, or wait longer: ",
            new Advice("RaftClient.Builder.attemptTimeout()", "--timeout 30s"))),
    STOPPED(Advice.of("start it; if it runs, check its address and its port; if it ends again, its own log says why"));

    /** The advice for a node that is known to be a member of the group. */
    static final String NOT_OPENED_BY_MEMBER =
            "wait if the node has just started; else its log says why, or its program does not start the group";

    @SuppressWarnings("ImmutableEnumChecker") // Advice holds only two strings.
    private final Advice advice;

    UnreachableReason(Advice advice) {

        this.advice = advice;
    }

    /** Returns the status of a node that could not be asked. */
    static NodeState statusAfter(URI url, Throwable failure) {
        String text = String.valueOf(failure.getMessage());
        if (!(failure instanceof HttpFailure http)) {
            return STOPPED.status(url, text);
        }
        if (http.isDistrust()) {
            return DISTRUSTED.status(url, "is not trusted: " + text);
        }
        if (http.awaitsLookup()) {
            return SLOW_DNS.status(url, text);
        }
        if (http.isTimeout()) {
            return (http.sent() ? SUSPENDED : CONNECT_TIMEOUT).status(url, text);
        }
        return (http.lacksTls() ? NO_TLS : STOPPED).status(url, text);
    }

    /** Returns the status of a node that has responded with something else. */
    static NodeState statusAfter(URI url, NodeResponse response) {
        boolean namesGroup = !Endpoint.groupPath(response.from()).isEmpty();
        return switch (response.code()) {
            case ErrorCodes.UNAUTHORIZED -> UNAUTHORIZED.status(url, "needs a token: " + response.reason());
            case ErrorCodes.FORBIDDEN -> FORBIDDEN.status(url, "denies access: " + response.reason());
            case "not-encrypted" -> TLS_ONLY.status(url, "it accepts only TLS, so its address begins with https://");
            case ErrorCodes.GROUP_REQUIRED -> GROUPED.status(url, "there are several groups on this port");
            case ErrorCodes.NO_GROUP ->
                NOT_OPENED.status(
                        url,
                        "this node has not started the group " + Endpoint.groupName(response.from()) + cause(response));
            case ErrorCodes.NO_SUCH_PATH ->
                namesGroup ? UNGROUPED.status(url, "it has no groups") : STOPPED.status(url, response.reason());
            default -> STOPPED.status(url, response.reason());
        };
    }

    NodeState status(URI url, String problem) {
        return NodeState.unreachable(url, this, problem);
    }

    private static String cause(NodeResponse response) {
        String cause = Json.string(response.json(), "cause");
        return cause.isEmpty() ? "" : ": " + cause;
    }

    /** Returns the verdict for a cluster in which no node has sent its status, one of them for this reason. */
    String summary(NodeState node) {
        return switch (this) {
            case NOT_OPENED, UNGROUPED -> "found no group " + Endpoint.groupName(node.url());
            case UNAUTHORIZED, FORBIDDEN, GROUPED -> "the nodes refuse the request";
            default -> "no node responds";
        };
    }

    /** Returns whether no process is known to run at the address. */
    public boolean isDown() {
        return this == STOPPED || this == CONNECT_TIMEOUT || this == SLOW_DNS;
    }

    /** Returns whether nothing at the address has responded. */
    boolean isSilent() {
        return isDown() || this == SUSPENDED;
    }

    Advice advice() {
        return advice;
    }
}
