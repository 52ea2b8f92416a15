package io.raftlite.http.codec;

import io.raftlite.Message;
import java.util.Arrays;
import java.util.Optional;

/** The remote procedure calls, each with its own path. A heartbeat is an append_entries without entries. */
public enum Rpc {
    REQUEST_VOTE("/request_vote"),
    PRE_VOTE("/pre_vote"),
    APPEND_ENTRIES("/append_entries"),
    INSTALL_SNAPSHOT("/install_snapshot"),
    TIMEOUT_NOW("/timeout_now"),
    READ_INDEX("/read_index");

    private final String path;

    Rpc(String path) {
        this.path = path;
    }

    public String path() {
        return path;
    }

    /** Returns the call of which a message is the request or the response. */
    public static Rpc of(Message message) {
        if (message instanceof Message.VoteRequest || message instanceof Message.VoteResponse) {
            return REQUEST_VOTE;
        }
        if (message instanceof Message.PreVoteRequest || message instanceof Message.PreVoteResponse) {
            return PRE_VOTE;
        }
        if (message instanceof Message.InstallSnapshot || message instanceof Message.InstallSnapshotResponse) {
            return INSTALL_SNAPSHOT;
        }
        if (message instanceof Message.ReadIndexRequest || message instanceof Message.ReadIndexResponse) {
            return READ_INDEX;
        }
        return message instanceof Message.TimeoutNow ? TIMEOUT_NOW : APPEND_ENTRIES;
    }

    public static Optional<Rpc> ofPath(String path) {
        return Arrays.stream(values()).filter(rpc -> rpc.path.equals(path)).findFirst();
    }
}
