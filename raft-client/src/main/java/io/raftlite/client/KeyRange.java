package io.raftlite.client;

import io.raftlite.client.http.ClientRequest;
import io.raftlite.protocol.ApiRoute;

/**
 * The keys that a watch covers.
 *
 * @param text a key, or the prefix of keys
 */
record KeyRange(boolean isPrefix, String text) {
    KeyRange {
        if (isPrefix) {
            StoreRequests.requireText("prefix", text);
        } else {
            StoreRequests.requireKey(text);
        }
    }

    /** Returns the path to watch it; {@code after} is -1 to begin now. */
    String path(long after) {
        return ApiRoute.WATCH.path() + "?" + (isPrefix ? "prefix=" : "key=") + StoreRequests.encode(text)
                + "&binary=true" + (after < 0 ? "" : "&from=" + after);
    }

    /** Returns the request for the keys in this range after another key; a single key is the first of its prefix. */
    ClientRequest read(String after) {
        return StoreRequests.scan(text, after, isPrefix ? 1_000 : 1, "");
    }

    boolean contains(String key) {
        return isPrefix || key.equals(text);
    }
}
