package io.raftlite.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.FakeStore;
import io.raftlite.client.Handles;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.protocol.StoreTransaction.Step;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a registration does when it has checked its key after a renewal. */
class RegistrationTest {
    private static final String RENEW = "/api/v1/leases/renew";
    private static final String WRITE = "/api/v1/txn";

    private final FakeNode node = new FakeNode()
            .on("/api/v1/leases", new Response(200, "{\"lease\":\"x\",\"index\":4}"))
            .on(WRITE, new Response(200, "{\"success\":true,\"results\":[],\"index\":5}"));
    private final RaftClient client = FakeNode.connect(node.url());
    private final Registration here = new Registration(client, "services", "here", Duration.ofDays(1));

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private void renewUntilReceived(String path, int count) {
        Lease lease = (Lease) assertThat(here).extracting("owner").actual();
        await().atMost(FakeNode.LONG).until(() -> {
            Handles.userOf(lease).renewNow();
            return node.received(path).size() >= count;
        });
    }

    @Test
    void an_address_whose_key_has_disappeared_is_registered_again() {
        node.on(RENEW, new Response(200, "{\"renewed\":[],\"expired\":[]}"))
                .on("/submit", FakeNode.problem(404, "not-found", "applied", false))
                .on("/api/v1/kv", new Response(200, "{\"items\":[]}"));

        renewUntilReceived(WRITE, 2);

        assertThat(FakeStore.transactions(node).get(1).steps())
                .extracting(Step::key)
                .contains("services/here");
    }

    /** A second copy of the service may have written it. */
    @Test
    void a_key_that_exists_is_not_written_again() {
        node.on(RENEW, new Response(200, "{\"renewed\":[],\"expired\":[],\"checked\":{\"keys\":[\"services/here\"]}}"));

        renewUntilReceived(RENEW, 3);

        assertThat(node.received(WRITE)).hasSize(1);
        assertThat(here.isRegistered()).isTrue();
    }
}
