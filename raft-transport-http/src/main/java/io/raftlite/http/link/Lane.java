package io.raftlite.http.link;

import io.raftlite.Message;
import java.util.Arrays;
import java.util.Optional;

/** The traffic classes between two nodes. Each has its own connection, so that short messages never wait behind long ones. */
public enum Lane {
    /** For heartbeats, votes and other short messages. */
    CONTROL("control"),
    /** For appends and calls, and their responses. */
    BULK("bulk");

    private final String linkPath;

    Lane(String name) {
        this.linkPath = "/raft/v1/links/" + name;
    }

    /** Returns the path that opens a connection for all groups of a node. */
    public String linkPath() {
        return linkPath;
    }

    public static Lane of(Message message) {
        return message instanceof Message.AppendRequest || message instanceof Message.AppendResponse ? BULK : CONTROL;
    }

    public static Optional<Lane> ofPath(String path) {
        return Arrays.stream(values())
                .filter(lane -> path.equals(lane.linkPath))
                .findFirst();
    }
}
