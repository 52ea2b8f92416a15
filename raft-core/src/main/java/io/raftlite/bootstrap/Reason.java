package io.raftlite.bootstrap;

import java.util.Locale;

/** The rows of the {@link BootstrapRule}, in the order in which it tries them. */
public enum Reason {
    SECOND_LOG(Action.HALT, "%s knows this node with another disk"),
    MEMBER(Action.JOIN, "it has a log, or was started to join one"),
    LOST_NODE_HAS_LOG(Action.WAIT, "%s responds with data"),
    LOST_NODE_STARTING(Action.WAIT, "%s runs, and has not said whether it has data"),
    LOST_NODES_GONE(Action.BOOTSTRAP, "no lost node responds with data"),
    OUTDATED_BACKUP(Action.HALT, "%s knows this node with another disk"),
    RECOVERED_CLUSTER(Action.JOIN, "%s has recovered the cluster"),
    WIPED(Action.WAIT, "%s knows this node with another disk"),
    RUNNING_CLUSTER(Action.JOIN, "%s has the log and a leader"),
    LOG_ELSEWHERE(Action.WAIT, "%s has data of a cluster with this name"),
    BACKUP_ELSEWHERE(Action.WAIT, "%s begins with a backup that this node lacks"),
    FOUNDER_MISSING(Action.WAIT, "all founders must respond, and %s has not"),
    NO_RESPONSE_YET(Action.WAIT, "%s has not responded yet"),
    NO_PERMIT(Action.WAIT, "the catalog has not permitted it"),
    NO_DATA(Action.BOOTSTRAP, "no node responds with data");

    /** What a node does. */
    public enum Action {
        /** It takes part in the first election of a log, or applies its plan. */
        BOOTSTRAP,
        /** It starts no log now, and keeps asking. It still votes for a candidate that has entries. */
        WAIT,
        /** It starts no log, and follows one that exists. */
        JOIN,
        /** It stops, keeps its data, and refuses to start on it. */
        HALT
    }

    private final Action action;
    private final String text;

    Reason(Action action, String text) {
        this.action = action;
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

    String describe(String nodes) {
        return text.replace("%s", nodes);
    }
}
