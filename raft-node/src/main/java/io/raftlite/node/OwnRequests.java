package io.raftlite.node;

import io.raftlite.node.access.MemberCredentials;
import okhttp3.Request;

/** The requests that a node sends to the HTTP API of others on its own behalf. No client is behind them. */
public final class OwnRequests {
    private OwnRequests() {}

    /** Starts a request that other nodes with the same tokens accept as one of a member. */
    public static Request.Builder to(NodeConfig config, String url) {
        return MemberCredentials.request(config.settings().tokens(), url);
    }
}
