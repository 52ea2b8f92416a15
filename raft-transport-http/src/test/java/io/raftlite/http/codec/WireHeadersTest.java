package io.raftlite.http.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WireHeadersTest {
    @Test
    void an_address_is_read_and_what_is_none_is_passed_over() throws MalformedException {
        assertThat(read("http://a:1").address()).contains(URI.create("http://a:1"));
        assertThat(read("http://a%20b:1").address()).isEmpty();
        assertThat(read("").address()).isEmpty();
    }

    @Test
    void a_node_of_release_1_1_is_known_by_its_frames() throws MalformedException {
        Map<String, String> written = new HashMap<>();
        WireHeaders.of(Samples.HELLO, "").write(written::put);

        assertThat(written).doesNotContainKey("X-Raft-Frames");
        assertThat(WireHeaders.read(written::get).isOfUnsupportedRelease()).isFalse();
        written.putAll(Map.of("X-Raft-Run", "7", "X-Raft-Frames", "16"));
        assertThat(WireHeaders.read(written::get).isOfUnsupportedRelease()).isTrue();
        written.put("X-Raft-Frames", "17");
        assertThat(WireHeaders.read(written::get).isOfUnsupportedRelease()).isFalse();
    }

    private static WireHeaders read(String address) throws MalformedException {
        Map<String, String> headers = new HashMap<>();
        headers.put("X-Raft-Cluster", "c");
        headers.put("X-Raft-From", "a");
        headers.put("X-Raft-To", "b");
        headers.put("X-Raft-Address", address);
        return WireHeaders.read(headers::get);
    }
}
