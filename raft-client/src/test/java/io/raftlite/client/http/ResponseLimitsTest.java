package io.raftlite.client.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.text.Json;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ResponseLimitsTest {
    @Test
    void json_with_more_values_or_levels_than_any_node_sends_is_not_read() {
        assertThat(Json.object("{\"x\":[" + "0,".repeat(250_000) + "0]}").isPresent())
                .isFalse();
        assertThat(Json.object("{\"x\":" + "[".repeat(64) + "]".repeat(64) + "}"))
                .isEmpty();
        assertThat(Json.object("{\"x\":[" + "[],".repeat(10_000) + "0]}")).isPresent();
    }

    @Test
    void text_behind_the_object_is_not_json() {
        assertThat(Json.object("{} {}")).isEmpty();
        assertThat(Json.object("")).isEmpty();
    }

    @Test
    void a_batch_has_no_more_results_than_it_can_have_commands() {
        ByteBuffer problems = ByteBuffer.allocate(1_025 * 5);
        while (problems.hasRemaining()) {
            problems.putInt(1).put((byte) 2);
        }

        assertThatThrownBy(() -> NodeResponse.ofBatch(URI.create("http://a:1"), ByteBuffer.wrap(problems.array())))
                .isInstanceOf(ProtocolException.class);
    }
}
