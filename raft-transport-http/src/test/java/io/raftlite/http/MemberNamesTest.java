package io.raftlite.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.http.link.Lane;
import io.raftlite.http.link.Network;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemberNamesTest {
    private final List<String> resolved = new ArrayList<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final MemberNames names = new MemberNames(new Recorder());

    private void set(String group, String... hosts) {
        names.set(
                group,
                Stream.of(hosts)
                        .map(host -> URI.create("http://" + host + ":5000"))
                        .toList());
    }

    @Test
    void a_name_is_resolved_at_once_and_in_each_interval_however_many_groups_have_it() {
        set("accounts", "a.test", "b.test");
        set("orders", "b.test", "c.test");
        assertThat(resolved).containsExactly("a.test", "b.test", "c.test");

        resolved.clear();
        timers.remove().run();

        assertThat(resolved).containsExactlyInAnyOrder("a.test", "b.test", "c.test");
        assertThat(timers).hasSize(1);
    }

    @Test
    void the_timer_ends_with_the_last_name() {
        set("orders", "a.test");
        set("orders", "localhost", "127.0.0.1", "[::1]");

        timers.remove().run();

        assertThat(resolved).containsExactly("a.test");
        assertThat(timers).isEmpty();
    }

    private final class Recorder implements Network {
        @Override
        public void resolve(String host) {
            resolved.add(host);
        }

        @Override
        public void after(long nanos, Runnable task) {
            timers.add(task);
        }

        @Override
        public long nanoTime() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void execute(Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Outgoing connect(URI node, Lane lane, Listener listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Boolean> probe(URI address) {
            throw new UnsupportedOperationException();
        }
    }
}
