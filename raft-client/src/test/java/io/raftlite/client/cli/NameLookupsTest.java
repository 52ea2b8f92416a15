package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.common.ShortCacheDns.Resolver;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Test;

class NameLookupsTest {
    private static final URI A = URI.create("http://a.test:1");
    private static final URI B = URI.create("http://b.test:1");

    /** Returns a resolver whose lookups end when all parties have arrived. */
    private static Resolver waitingFor(Phaser parties) {
        return host -> {
            parties.arriveAndAwaitAdvance();
            return List.of(InetAddress.getLoopbackAddress());
        };
    }

    @Test
    void all_lookups_start_before_the_first_one_ends() throws InterruptedException {
        NameLookups lookups = new NameLookups(List.of(A, B), waitingFor(new Phaser(2)), 60_000);

        assertThat(lookups.endsInTime(A)).isTrue();
    }

    @Test
    void nobody_waits_for_a_lookup_after_the_timeout() throws InterruptedException {
        Phaser never = new Phaser(3);
        NameLookups lookups = new NameLookups(List.of(A, B), waitingFor(never), 0);

        assertThat(List.of(lookups.endsInTime(A), lookups.endsInTime(B))).containsOnly(false);
        never.forceTermination();
    }
}
