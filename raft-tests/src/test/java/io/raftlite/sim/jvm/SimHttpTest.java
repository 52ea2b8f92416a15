package io.raftlite.sim.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import okhttp3.Headers;
import org.junit.jupiter.api.Test;

class SimHttpTest {
    private static SimHttp.Reply late(String body) {
        return new SimHttp.Reply(
                202, Headers.of("Content-Type", "application/vnd.raft-lite.late"), body.getBytes(UTF_8));
    }

    @Test
    void the_checkers_see_the_real_response_in_a_late_one() {
        SimHttp.Reply real = late("\n\n200\nContent-Length: 4\n\n\na\nb").unwrapped();

        assertThat(real.isOk()).isTrue();
        assertThat(real.headers()).isEqualTo(Headers.of("Content-Length", "4"));
        assertThat(real.body()).asString(UTF_8).isEqualTo("\na\nb");
    }

    @Test
    void a_late_refusal_keeps_its_status() {
        assertThat(late("\n409\n\n{}").unwrapped().status()).isEqualTo(409);
    }

    @Test
    void a_late_response_that_ends_in_its_head_has_no_result() {
        assertThat(late("\n\n200\n").unwrapped().isOk()).isFalse();
    }
}
