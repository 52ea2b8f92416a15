package io.raftlite.client.doctor;

import io.raftlite.client.NodeStatus;
import io.raftlite.client.http.HttpFailure;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.Endpoint;
import io.raftlite.client.text.Json;
import java.util.Arrays;

/**
 * Why a node has not reported its status. Only a stopped one must be started.
 *
 * <p>The code of the node's error, or the type of the failure, decides the reason. The public {@link NodeStatus} has only a text
 * for it, so the client begins that text with the reason's own mark. What a node has written follows the mark, and decides nothing.
 */
public enum UnreachableReason {
    UNAUTHORIZED("needs a token: ", Advice.TOKEN),
    FORBIDDEN("denies access: ", Advice.of("use another token, or have its line changed in the file of tokens")),
    UNGROUPED(
            "it has no groups",
            Advice.of("name no group: ", new Advice("omit RaftClient.group()", "omit --group, unset RAFT_GROUP"))),
    GROUPED(
            "there are several groups on this port",
            Advice.of(
                    "list them: ",
                    new Advice("ClusterAdmin.groups()", "raft-client groups"),
                    "; then examine one: ",
                    new Advice("RaftClient.group()", "raft-client --group NAME doctor"))),
    NOT_OPENED(
            "this node has not started the group ",
            Advice.of("check the name: ", Advice.GROUPS, "; " + UnreachableReason.NOT_OPENED_BY_MEMBER)),
    DISTRUSTED("is not trusted: ", Advice.TRUST),
    NO_TLS(HttpFailure.NO_TLS, Advice.of("correct the addresses: ", Advice.ENDPOINTS)),
    TLS_ONLY(
            "it accepts only TLS, so its address begins with https://",
            Advice.of("correct the addresses: ", Advice.ENDPOINTS)),
    SUSPENDED(
            HttpFailure.NO_RESPONSE,
            Advice.of("its process is suspended or overloaded: resume it with kill -CONT PID, or look at its machine")),
    CONNECT_TIMEOUT(
            HttpFailure.NO_CONNECTION,
            Advice.of("check that its machine runs, and that the network lets connections through")),
    STOPPED(
            "",
            Advice.of("start it; if it runs, check its address and its port; if it ends again, its own log says why"));

    /** The advice for a node that is known to be a member of the group. */
    static final String NOT_OPENED_BY_MEMBER =
            "wait if the node has just started; else its log says why, or its program does not start the group";

    private final String mark;

    @SuppressWarnings("ImmutableEnumChecker") // Advice holds only two strings.
    private final Advice advice;

    UnreachableReason(String mark, Advice advice) {
        this.mark = mark;
        this.advice = advice;
    }

    /** Returns the reason with whose mark {@link NodeStatus#problem} begins. */
    public static UnreachableReason of(NodeStatus node) {
        return Arrays.stream(values())
                .filter(reason -> node.problem().startsWith(reason.mark))
                .findFirst()
                .orElse(STOPPED);
    }

    /** Returns the problem of a node that could not be asked. */
    public static String problem(Throwable failure) {
        String reason = String.valueOf(failure.getMessage());
        return failure instanceof HttpFailure http && http.isDistrust() ? DISTRUSTED.mark + reason : reason;
    }

    /** Returns the problem of a node that has responded with something other than its status. */
    public static String problem(NodeResponse response) {
        boolean namesGroup = !Endpoint.groupPath(response.from()).isEmpty();
        return switch (response.code()) {
            case "unauthorized" -> UNAUTHORIZED.mark + response.reason();
            case "forbidden" -> FORBIDDEN.mark + response.reason();
            case "not-encrypted" -> TLS_ONLY.mark;
            case "group-required" -> GROUPED.mark;
            case "no-group" -> NOT_OPENED.mark + Endpoint.groupName(response.from()) + cause(response);
            case "no-such-path" -> namesGroup ? UNGROUPED.mark : response.reason();
            default -> response.reason();
        };
    }

    private static String cause(NodeResponse response) {
        String cause = Json.string(response.json(), "cause");
        return cause.isEmpty() ? "" : ": " + cause;
    }

    /** Returns the verdict for a cluster in which no node has sent its status, one of them for this reason. */
    String summary(NodeStatus node) {
        return switch (this) {
            case NOT_OPENED, UNGROUPED -> "found no group " + Endpoint.groupName(node.url());
            case UNAUTHORIZED, FORBIDDEN, GROUPED -> "the nodes refuse the request";
            default -> "no node responds";
        };
    }

    /** Returns whether no process is known to run at the address. */
    public boolean isDown() {
        return this == STOPPED || this == CONNECT_TIMEOUT;
    }

    /** Returns whether nothing at the address has responded. */
    boolean isSilent() {
        return isDown() || this == SUSPENDED;
    }

    Advice advice() {
        return advice;
    }
}
