package io.raftlite.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ShortCacheDnsTest {
    private static final InetAddress OLD = InetAddress.getLoopbackAddress();
    private static final int JAVA_KEEPS_SECONDS = 30;

    private final List<String> asked = new ArrayList<>();
    private long seconds;

    @Test
    void moved_host_is_found_within_seconds_though_java_keeps_its_old_address() throws UnknownHostException {
        Map<String, Long> kept = new HashMap<>();
        Map<String, InetAddress> found = new HashMap<>();
        InetAddress moved = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        ShortCacheDns.Resolver java = host -> {
            if (seconds >= kept.getOrDefault(host, 0L)) {
                kept.put(host, seconds + JAVA_KEEPS_SECONDS);
                found.put(host, seconds < 100 ? OLD : moved);
            }
            return List.of(found.get(host));
        };
        ShortCacheDns names = new ShortCacheDns(java, () -> TimeUnit.SECONDS.toNanos(seconds));

        for (seconds = 0; seconds < 100; seconds++) {
            assertThat(names.lookup("node-1.example")).containsExactly(OLD);
        }
        seconds = 102;

        assertThat(names.lookup("node-1.example")).containsExactly(moved);
        assertThat(names.lookup("node-1.example").get(0)).hasToString("node-1.example/127.0.0.2");
        assertThat(kept).hasSizeLessThanOrEqualTo(32);
    }

    @Test
    void host_that_is_known_in_small_letters_alone_is_found() throws UnknownHostException {
        ShortCacheDns.Resolver strict = host -> {
            asked.add(host);
            if (!host.equals("node")) {
                throw new UnknownHostException(host);
            }
            return List.of(OLD);
        };
        ShortCacheDns names = new ShortCacheDns(strict, () -> TimeUnit.SECONDS.toNanos(2));

        assertThat(names.lookup("node")).containsExactly(OLD);

        assertThat(new HashSet<>(asked)).containsExactlyInAnyOrder("Node", "node");
    }
}
