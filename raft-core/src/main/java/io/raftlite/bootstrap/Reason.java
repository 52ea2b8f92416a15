package io.raftlite.bootstrap;

import java.util.List;
import java.util.Locale;

/**
 * The rows of the {@link BootstrapRule}, in the order in which it tries them.
 *
 * @hidden
 */
public enum Reason {
    SECOND_LOG(Action.HALT, "knows", "know", "this node with another disk"),
    MEMBER(Action.JOIN, "it has a log, or was started to join one"),
    LOST_NODE_HAS_LOG(Action.WAIT, "responds", "respond", "with data"),
    LOST_NODE_STARTING(Action.WAIT, "has", "have", "not opened the data yet"),
    LOST_NODES_GONE(Action.BOOTSTRAP, "no lost node responds with data"),
    OUTDATED_BACKUP(Action.HALT, "knows", "know", "this node with another disk"),
    RECOVERED_CLUSTER(Action.JOIN, "has", "have", "recovered the cluster"),
    WIPED(Action.WAIT, "knows", "know", "this node with another disk"),
    FOUNDER_MISSING(Action.WAIT, "has", "have", "not responded as a founder"),
    RUNNING_CLUSTER(Action.JOIN, "has", "have", "the log and a leader"),
    LOG_ELSEWHERE(Action.WAIT, "has", "have", "data of a cluster with this name"),
    BACKUP_ELSEWHERE(Action.WAIT, "begins", "begin", "with a backup that this node lacks"),
    NO_RESPONSE_YET(Action.WAIT, "has", "have", "not responded yet"),
    NO_PERMIT(Action.WAIT, "the catalog has not permitted it"),
    NO_DATA(Action.BOOTSTRAP, "no node responds with data");

    /**
     * What a node does.
     *
     * @hidden
     */
    public enum Action {
        /** It takes part in the first election of a log, or applies its plan. */
        BOOTSTRAP,
        /** It starts no log now, and keeps asking. See {@link Decision#allowsVoteForEntries} for other votes. */
        WAIT,
        /** It starts no log, and follows one that exists. */
        JOIN,
        /** It stops, keeps its data, and refuses to start on it. */
        HALT
    }

    private final Action action;
    private final String verbOfOne;
    private final String verbOfMany;
    private final String text;

    Reason(Action action, String clause) {
        this(action, "", "", clause);
    }

    Reason(Action action, String verbOfOne, String verbOfMany, String text) {
        this.action = action;
        this.verbOfOne = verbOfOne;
        this.verbOfMany = verbOfMany;
        this.text = text;
    }

    public Action action() {
        return action;
    }

    /** Returns whether a node may stay without a log for this reason until somebody acts. */
    public boolean needsOperator() {
        return switch (this) {
            case LOST_NODE_HAS_LOG, LOST_NODE_STARTING -> true;
            case RECOVERED_CLUSTER, WIPED, LOG_ELSEWHERE, BACKUP_ELSEWHERE, FOUNDER_MISSING -> true;
            default -> false;
        };
    }

    /** Returns the name in logs and in the manual, such as {@code founder-missing}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @param nodes empty if it is not known any more which node gave the reason */
    String describe(List<String> nodes) {
        if (verbOfOne.isEmpty()) {
            return text;
        }
        String subject = nodes.isEmpty() ? "a member" : String.join(" and ", nodes);
        return subject + " " + (nodes.size() > 1 ? verbOfMany : verbOfOne) + " " + text;
    }
}
