package io.raftlite.node;

import com.google.gson.JsonObject;
import io.raftlite.http.Security;
import io.raftlite.node.access.Access;
import io.raftlite.node.access.Tokens;
import io.raftlite.node.http.JsonTree;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import okhttp3.Request;
import okhttp3.Response;

/** The requests that a node sends to the HTTP API of others on its own behalf. No client is behind them. */
public final class OwnRequests {
    private OwnRequests() {}

    /** Starts a request that other nodes with the same tokens accept as one of a member. */
    public static Request.Builder to(NodeConfig config, String url) {
        Request.Builder request = new Request.Builder().url(url);
        config.tuning().tokens().flatMap(Tokens::proof).ifPresent(proof -> request.header(Access.MEMBER, proof));
        return request;
    }

    /**
     * Asks a node one question, and waits for the answer.
     *
     * @throws IOException if there is none in time
     * @throws RuntimeException if it is not a JSON object
     */
    static JsonObject ask(NodeConfig config, Security security, URI question, Duration limit) throws IOException {
        Request request = to(config, question.toString())
                // Each question has its own client, which would keep the connection open for minutes.
                .header("Connection", "close")
                .build();
        try (Response response = security.client(limit).build().newCall(request).execute()) {
            return JsonTree.object(JsonTree.text(response.body().byteStream()));
        }
    }
}
