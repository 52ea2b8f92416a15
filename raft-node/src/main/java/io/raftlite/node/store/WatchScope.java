package io.raftlite.node.store;

import io.raftlite.node.http.AccessRights;
import io.raftlite.node.http.ApiRequest;
import io.raftlite.node.http.Parameter;
import io.raftlite.node.http.TokenRole;
import io.raftlite.protocol.StoreTransaction;

/**
 * What a client watches.
 *
 * @param text a key, or the beginning of all the keys
 */
record WatchScope(String text, boolean isPrefix) {
    /**
     * Returns the scope of a request, if its sender may read those keys.
     *
     * @throws IllegalArgumentException saying what is wrong
     */
    static WatchScope of(ApiRequest request) {
        boolean isPrefix = request.parameter(Parameter.PREFIX).isPresent();
        if (isPrefix == request.parameter(Parameter.KEY).isPresent()) {
            throw new IllegalArgumentException("watch one key or one prefix: ?key=config or ?prefix=services/");
        }
        AccessRights rights = request.sender().rights();
        if (isPrefix) {
            String prefix = request.parameter(Parameter.PREFIX).orElse("");
            StorePermissions.requireListing(rights, prefix, "");
            return new WatchScope(prefix, true);
        }
        String key =
                StoreTransaction.requireKey(request.parameter(Parameter.KEY).orElse(""));
        rights.requireKey(TokenRole.READ, key);
        return new WatchScope(key, false);
    }

    boolean covers(String key) {
        return isPrefix ? key.startsWith(text) : key.equals(text);
    }
}
