package io.raftlite.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Every method and path of a node with the store {@code orders} and another state machine {@code sums}. {@code RolesTest} defines
 * the clients, and checks that no route is missing; {@code HeapLeakTest} repeats each row.
 */
public final class RouteTable {
    /**
     * Who may use which routes; {@code G} stands for both groups. The key in requests is outside the prefix, and in a batch
     * each command is checked by itself.
     */
    private static final String TABLE = """
            nobody outsider prefix read write tenant admin
              GET /livez /readyz G/livez G/readyz G/version
            prefix read write tenant admin
              GET G/ G/openapi.json G/metrics G/api/v1/status G/api/v1/cluster G/api/v1/events G/api/v1/members
              GET /groups/sums/api/v1/machine/version /groups/orders/api/v1/rights
              POST /groups/orders/submit /groups/orders/api/v1/submit-batch /groups/orders/api/v1/txn
              POST /groups/orders/api/v1/subscriptions /groups/orders/api/v1/subscriptions/{subscription}
            read write tenant admin
              GET G/api/v1/digest /groups/orders/api/v1/kv /groups/orders/api/v1/kv/{key} /groups/orders/api/v1/watch
              GET /groups/orders/api/v1/export
              POST /groups/sums/api/v1/machine/read
            prefix write tenant admin
              POST G/api/v1/sessions /groups/orders/api/v1/compare-and-set
              POST /groups/orders/api/v1/leases /groups/orders/api/v1/leases/renew
              DELETE /groups/orders/api/v1/leases/{lease}
            write tenant admin
              GET /groups/orders/api/v1/locks/{name}
              PUT /groups/orders/api/v1/kv/{key} /groups/orders/api/v1/locks/{name}
              POST /groups/orders/api/v1/kv/{key} /groups/sums/api/v1/machine/submit
              DELETE /groups/orders/api/v1/kv/{key} /groups/orders/api/v1/locks/{name}
            tenant admin
              GET G/api/v1/clients G/api/v1/backup /groups/orders/api/v1/leases
              POST G/api/v1/members G/api/v1/members/upgrade G/api/v1/transfer G/api/v1/snapshot G/api/v1/restore
              DELETE /groups/orders/api/v1/leases
            prefix read write admin
              GET / /openapi.json /metrics /groups /api/v1/groups /api/v1/groups/{group} /api/v1/drain /api/v1/overview
            admin
              GET G/api/v1/log G/api/v1/diagnosis /api/v1/recovery /api/v1/versions/{groups}
              PUT /api/v1/groups/{group} /api/v1/drain
              POST G/api/v1/log /api/v1/groups/{group} /api/v1/restore/{group} /api/v1/recover /api/v1/recovery
              DELETE /api/v1/groups/{group} /api/v1/leftovers/{group} /api/v1/damaged/{group} /api/v1/trash/{group} /api/v1/drain
            """;

    /** The routes that honour an idempotency key, each with a valid query and body. */
    public static final Map<String, List<String>> HONOUR_KEYS = Map.ofEntries(
            Map.entry("POST /submit", List.of("", "{\"command\":\"INCR n\"}")),
            Map.entry("POST /api/v1/txn", List.of("", "{\"then\":[{\"get\":\"n\"}]}")),
            Map.entry("POST /api/v1/compare-and-set", List.of("", "{\"key\":\"n\",\"value\":\"1\"}")),
            Map.entry("PUT /api/v1/kv/{key}", List.of("", "1")),
            Map.entry("POST /api/v1/kv/{key}", List.of("", "{\"value\":\"1\"}")),
            Map.entry("DELETE /api/v1/kv/{key}", List.of("", "")),
            Map.entry("POST /api/v1/leases", List.of("", "{\"ttl\":\"1m\"}")),
            Map.entry("POST /api/v1/leases/renew", List.of("", "{\"leases\":[\"0123456789abcdef\"]}")),
            Map.entry("DELETE /api/v1/leases/{lease}", List.of("", "")),
            Map.entry("PUT /api/v1/locks/{name}", List.of("?lease=0123456789abcdef", "{\"value\":\"1\"}")),
            Map.entry("DELETE /api/v1/locks/{name}", List.of("", "")),
            Map.entry("POST /api/v1/machine/submit", List.of("", "12345678")));

    public record Row(String method, String path, List<String> allowed) {
        public String target() {
            return path.replace("{name}", "other%2F1").replaceAll("\\{\\w+}", "other")
                    + (path.endsWith("/watch") ? "?key=other" : "");
        }

        @Override
        public String toString() {
            return method + " " + path;
        }
    }

    private RouteTable() {}

    public static List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        List<String> allowed = List.of();
        for (String line : TABLE.lines().toList()) {
            List<String> words = List.of(line.strip().split(" "));
            if (!line.startsWith(" ")) {
                allowed = words;
                continue;
            }
            for (String path : words.subList(1, words.size())) {
                for (String group : path.startsWith("G") ? List.of("/groups/orders", "/groups/sums") : List.of("")) {
                    rows.add(new Row(words.get(0), path.replaceFirst("^G", group), allowed));
                }
            }
        }
        return rows;
    }
}
