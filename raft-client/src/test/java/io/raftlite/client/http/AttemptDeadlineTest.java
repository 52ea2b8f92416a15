package io.raftlite.client.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.RaftClient;
import io.raftlite.protocol.ApiRoute;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A query gets no response at the first of two nodes. */
class AttemptDeadlineTest {
    private static final String READ = "/api/v1/machine/read";

    private final FakeNode first = new FakeNode().silentFor(READ);
    private final FakeNode second = new FakeNode().silentFor(READ);
    private final RaftClient client = RaftClient.builder()
            .endpoints(List.of(first.url(), second.url()))
            .timeout(Duration.ofMinutes(1))
            // A cold JVM must fit two requests for the status into the last third.
            .attemptTimeout(Duration.ofSeconds(6))
            .build();

    @AfterEach
    void close() {
        client.close();
        first.close();
        second.close();
    }

    private static FakeNode.Response status(String fields) {
        return new FakeNode.Response(200, "{\"id\":\"A\"" + fields + "}");
    }

    @Test
    @Tag("long")
    void a_node_is_left_only_when_it_no_longer_works_on_the_query() throws Exception {
        first.on(ApiRoute.STATUS.path(), status(",\"queryMillis\":100"), status(""));

        var _ = client.read(ByteBuffer.allocate(1));
        second.awaitSilenced();

        assertThat(first.received(ApiRoute.STATUS.path())).hasSize(2);
        assertThat(first.received(READ)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void behind_a_load_balancer_or_a_node_without_the_group_any_member_may_have_the_query(boolean hasGroup)
            throws Exception {
        try (FakeNode member = new FakeNode().on(ApiRoute.STATUS.path(), status(",\"queryMillis\":100"), status(""))) {
            first.on(
                    ApiRoute.STATUS.path(),
                    hasGroup
                            ? status(",\"members\":[{\"url\":\"" + member.url() + "\"}]")
                            : new FakeNode.Response(
                                    404, "{\"code\":\"no-group\",\"nodes\":[\"" + member.url() + "\"]}"));

            var _ = client.read(ByteBuffer.allocate(1));
            second.awaitSilenced();

            assertThat(member.received(ApiRoute.STATUS.path())).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",\"queryMillis\":3600000"})
    @Tag("long")
    void a_node_is_left_if_it_runs_no_query_or_an_earlier_one(String fields) throws Exception {
        first.on(ApiRoute.STATUS.path(), status(fields));

        var _ = client.read(ByteBuffer.allocate(1));
        second.awaitSilenced();

        assertThat(first.received(ApiRoute.STATUS.path())).hasSizeLessThan(2);
    }
}
