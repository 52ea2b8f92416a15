package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.protocol.ApiRoute;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One endpoint is the plain address of a node with TLS, which answers only probes there. */
class RecoveryPlanTest {
    private final FakeNode encrypted = node(FakeNode.problem(400, "not-encrypted", "not-applied", false));
    private final FakeNode survivor =
            node(new FakeNode.Response(200, "{\"plan\":\"p1\",\"lost\":[\"C\"],\"survivors\":[\"A\"],\"groups\":[]}"));

    private static FakeNode node(FakeNode.Response plan) {
        return new FakeNode()
                .serving(ApiRoute.LIVENESS.path(), probe -> new FakeNode.Response(200, "{\"status\":\"ok\"}"))
                .serving(ApiRoute.RECOVER.path(), request -> plan);
    }

    @AfterEach
    void stop() {
        encrypted.close();
        survivor.close();
    }

    @Test
    void the_plan_comes_from_another_endpoint() {
        try (RaftClient client = FakeNode.connect(encrypted.url(), survivor.url())) {
            assertThat(client.admin().planRecovery(List.of("C")).survivors()).containsExactly("A");
        }
    }

    @Test
    void without_another_endpoint_the_error_names_the_cause() {
        try (RaftClient client = FakeNode.connect(encrypted.url())) {
            assertThatThrownBy(() -> client.admin().planRecovery(List.of("C")))
                    .isInstanceOfSatisfying(
                            RaftClientException.class,
                            refusal -> assertThat(refusal.code()).isEqualTo("not-encrypted"));
        }
    }
}
