package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.CommandFrames;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientRequestTest {
    @Test
    void a_snapshot_may_take_longer_than_the_timeout() {
        Duration second = Duration.ofSeconds(1);

        assertThat(ClientRequest.post(ApiRoute.SNAPSHOT, new JsonObject()).attemptTimeout(second, second))
                .isEqualTo(Duration.ofMinutes(10));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET x=100",
                "",
                "SET x=\"a\"",
                "C:\\n",
                "two\nlines",
                "\u0000\u001f ~\u007f",
                "ä\u2028\uD83D\uDE00"
            })
    void a_command_with_a_key_is_in_its_frame_as_it_was_given(String command) {
        CommandFrames.Command frame =
                StoreRequests.command(command, "key").alone().frame();

        assertThat(frame.key()).isEqualTo("key");
        assertThat(StandardCharsets.UTF_8.decode(frame.bytes()).toString()).isEqualTo(command);
    }

    @Test
    void a_change_of_the_catalog_gets_longer_attempts_if_there_is_time_for_three() {
        ClientRequest create = ClientRequest.put(ApiRoute.GROUP, "orders", Json.of("kind", "store"));
        Duration usual = Duration.ofSeconds(3);

        assertThat(create.attemptTimeout(Duration.ofSeconds(30), usual)).hasSeconds(6);
        assertThat(create.attemptTimeout(Duration.ofSeconds(9), usual)).hasSeconds(3);
        assertThat(create.attemptTimeout(Duration.ofSeconds(1), usual)).hasSeconds(1);
    }
}
