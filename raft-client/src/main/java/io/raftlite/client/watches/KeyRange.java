package io.raftlite.client.watches;

import com.google.gson.JsonObject;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ErrorCodes;

/**
 * The keys that a watch covers.
 *
 * @param text a key, or the prefix of keys
 */
public record KeyRange(boolean isPrefix, String text) {
    private static final long MAX_INDEX = (1L << 53) - 1;

    /** The keys are read with a URL, which cannot be longer. */
    private static final int MAX_CHARACTERS = 16 << 10;

    public KeyRange {
        if (isPrefix) {
            StoreRequests.requireText("prefix", text);
        } else {
            StoreRequests.requireKey(text);
        }
        if (text.length() > MAX_CHARACTERS) {
            throw new RaftClientException.Refused(
                    "the key or prefix is too long for a watch", ErrorCodes.TOO_LARGE, "watch a shorter prefix");
        }
    }

    /** Returns its entry in the request of a subscription. */
    JsonObject watch(long number, WatchPosition after) {
        JsonObject json = Json.of(field(), text);
        json.addProperty("watch", number);
        if (after.index() >= 0) {

            // A larger number would make the node refuse all watches of the request.
            json.addProperty("from", Math.min(after.index(), MAX_INDEX));
        }
        if (after.incarnation().isKnown()) {
            json.addProperty("incarnation", after.incarnation().disks());
        }
        return json;
    }

    private String field() {
        return isPrefix ? "prefix" : "key";
    }

    /** Returns the request for the keys in this range after another key; a single key is the first of its prefix. */
    ClientRequest read(String after) {
        return StoreRequests.listing(text, after, isPrefix ? 1_000 : 1);
    }

    boolean contains(String key) {
        return isPrefix || key.equals(text);
    }
}
