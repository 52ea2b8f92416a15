package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Versions;
import io.raftlite.typed.TypedMachine;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("SameNameButDifferent") // Two releases of one program have the same names.
class ForgottenSinceTest {
    static final class First extends TypedMachine<First.Command, Long, Long> {
        sealed interface Command {}

        record Book() implements Command {}

        @Override
        public Optional<Versions> declaredVersions() {
            return Optional.of(new Versions(1, 1));
        }

        @Override
        protected Long apply(Command command) {
            return 0L;
        }

        @Override
        protected Long state() {
            return 0L;
        }

        @Override
        protected void restore(Long state) {}
    }

    static final class Second extends TypedMachine<Second.Command, Long, Long> {
        sealed interface Command {}

        record Book() implements Command {}

        record Cancel() implements Command {}

        @Override
        public Optional<Versions> declaredVersions() {
            return Optional.of(new Versions(1, 2));
        }

        @Override
        protected Long apply(Command command) {
            return 0L;
        }

        @Override
        protected Long state() {
            return 0L;
        }

        @Override
        protected void restore(Long state) {}
    }

    @Test
    void new_command_is_refused_beside_an_older_member_also_after_a_restart(@TempDir Path data) throws Exception {
        URI a = URI.create("http://127.0.0.1:" + FreePorts.next());
        URI b = URI.create("http://127.0.0.1:" + FreePorts.next());
        NodeConfig leader =
                NodeConfig.builder("hotel", "A", Map.of("A", a)).data(data).build();
        try (RaftNode node = RaftNode.start(leader, new First())) {
            node.submit(new First(), new First.Book()).get(1, MINUTES);
        }
        try (RaftNode node = RaftNode.start(leader, new Second())) {
            node.ready().get(1, MINUTES);
        }

        Second second = new Second();
        try (RaftNode node = RaftNode.start(leader, second);
                RaftNode older = RaftNode.start(
                        NodeConfig.joining("B", b, a).standby().inMemory().build(), new First())) {
            older.ready().get(1, MINUTES);

            assertThatThrownBy(() -> node.submit(second, new Second.Cancel()).get(1, MINUTES))
                    .hasMessageContaining("Cancel is new, and lacks @Since(2): B knows only version 1");
            node.submit(second, new Second.Book()).get(1, MINUTES);
        }
    }
}
