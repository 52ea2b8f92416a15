package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The fields for many clients, which only a request that opts in gets. */
class FleetRoutesTest {
    @Test
    void a_renewal_confirms_only_the_keys_that_exist() throws Exception {
        try (OneNode node = OneNode.start()) {
            node.submit("SET held=1");
            String leases = "{\"leases\":[\"0123456789abcdef\"]}";

            assertThat(node.send("POST", "/api/v1/leases/renew?check=hel%20held%20gone", leases)
                            .body())
                    .contains("\"keys\":[\"held\"]");
            assertThat(node.send("POST", "/api/v1/leases/renew", leases).body())
                    .contains("expired")
                    .doesNotContain("checked");
        }
    }

    @Test
    void a_large_listing_is_whole_and_counts_as_one_read() throws Exception {
        try (OneNode node = OneNode.start()) {
            node.submit("SET app/a=" + "x".repeat(40_000));
            node.submit("SET app/b=1");

            assertThat(node.send("GET", "/api/v1/kv?prefix=app/", "").body())
                    .contains("app/a", "app/b", "\"next\":null");
            assertThat(node.send("GET", "/api/v1/clients", "").body())
                    .contains("\"app/\":1")
                    .doesNotContain("tokens");
            assertThat(node.send("GET", "/api/v1/clients?byToken=true", "").body())
                    .contains("tokens");
        }
    }
}
