package io.raftlite.http.socket;

import io.raftlite.http.codec.LinkFrame;
import io.raftlite.http.codec.ProblemJson;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import java.io.IOException;
import java.net.URI;
import okhttp3.Request;
import okhttp3.Response;

/** Builds the HTTP requests to other nodes, and reads their refusals. */
public final class PeerRequests {
    private PeerRequests() {}

    /** Starts a request to the member at an address. */
    public static Request.Builder request(URI address, String path, WireHeaders headers) {
        Request.Builder request = request(address, path);
        headers.write(request::header);
        return request;
    }

    /** Starts a request to the node at an address, whichever of its members it is for. */
    public static Request.Builder request(URI address, String path) {
        String base = address.toString();
        return new Request.Builder()
                .url((base.endsWith("/") ? base.substring(0, base.length() - 1) : base) + path)
                .header("User-Agent", "raft-lite")
                // Without this header OkHttp would ask for compressed responses.
                .header("Accept-Encoding", "identity");
    }

    /** Completes a request that asks for the upgrade to a link. */
    public static Request upgrade(Request.Builder request) {
        return request.header("Connection", "upgrade")
                .header("Upgrade", InboundConnection.PROTOCOL)
                .build();
    }

    /** Reads why a request was refused. */
    public static Refusal refusal(Response response) throws IOException {
        return ProblemJson.read(
                response.code(), response.peekBody(LinkFrame.MAX_SMALL_BYTES).bytes());
    }
}
