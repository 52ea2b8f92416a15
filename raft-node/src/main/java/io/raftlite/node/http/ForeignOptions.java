package io.raftlite.node.http;

import java.util.Locale;
import java.util.Optional;

/** The parameters by which Consul and etcd change what a write does. A write that ignored one would do something else. */
final class ForeignOptions {
    private ForeignOptions() {}

    /** Returns how this API does the same, if {@code name} is such a parameter, in any case and with or without underscores. */
    static Optional<String> advice(String name) {
        return Optional.ofNullable(
                switch (name.toLowerCase(Locale.ROOT).replace("_", "")) {
                    case "cas", "previndex", "prevexist" ->
                        "use PUT or DELETE /api/v1/kv/KEY with the header If-None-Match: * for a key that must not exist,"
                                + " If-Match: * for one that must, or If-Match with its ETag";
                    case "prevvalue" -> "use POST /api/v1/compare-and-set, or a condition of POST /api/v1/txn";
                    case "acquire", "release" ->
                        "take a lock by POST /api/v1/locks/NAME?lease=, and release it by DELETE /api/v1/locks/NAME/TOKEN";
                    case "recurse", "recursive", "rangeend" -> Parameter.PREFIX.advice();
                    case "dir" -> "there are no directories; a key may contain slashes";
                    case "refresh", "ignorevalue", "ignorelease" ->
                        "a write replaces value and TTL; to extend only the TTL, use a lease and POST /api/v1/leases/renew";
                    case "prevkv" -> "to read the old value, use POST /api/v1/txn with a step \"get\"";
                    case "value" -> "send the value as the body";
                    case "flags" -> "a key has no flags; put them into its value";
                    case "dc", "ns", "partition" -> "keep keys apart by a prefix, or in groups";
                    default -> null;
                });
    }
}
