package io.raftlite.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.client.http.Connections;
import io.raftlite.http.SimulatedLinks;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.events.EventQueue;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimMachine;
import io.raftlite.sim.jvm.SimSocket;
import io.raftlite.sim.jvm.SimWorld;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class SimSocketTest {
    private final Simulation cluster = Simulation.of(2).build();
    private final StringBuilder received = new StringBuilder();

    @Test
    void nothing_arrives_that_is_written_after_a_reset() {
        SimSocket sender = socket("A");
        sender.connect(socket("B"));
        sender.resetAfter(2, true);
        sender.write(UTF_8.encode("abcd"));
        cluster.awaitUntil("the connection is reset", () -> !received.isEmpty());
        assertThat(sender.isClosed()).isFalse();

        sender.write(UTF_8.encode("ef"));
        cluster.run(Duration.ofSeconds(1));

        assertThat(received).hasToString("ab");
    }

    private SimSocket socket(String id) {
        Lots random = new Lots(1, id);
        SimMachine host = new Machine(NodeId.of(id), cluster.server(id).clock());
        SimJvm jvm = new SimJvm(host, cluster.eventQueue(), new MemoryVolume(1, file -> {}), random);
        SimSocket socket = new SimSocket(new World(cluster.eventQueue(), cluster.network()), host, jvm, random);
        socket.listen(new SimulatedLinks.Events() {
            @Override
            public void read(ByteBuffer bytes) {
                received.append(UTF_8.decode(bytes));
            }

            @Override
            public void ended(SimulatedLinks.End end) {}
        });
        return socket;
    }

    private record World(EventQueue eventQueue, SimNetwork network) implements SimWorld {
        @Override
        public SimMachine host(NodeId id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Connections connections() {
            return new Connections(100, 0, 0);
        }

        @Override
        public boolean hasFaults() {
            return false;
        }

        @Override
        public void count(EngineSituation situation, boolean isReached) {}
    }

    private record Machine(NodeId id, SimClock clock) implements SimMachine {
        @Override
        public long pausedUntilNanos() {
            return 0;
        }

        @Override
        public long threadNanos() {
            return 0;
        }

        @Override
        public long diskNanos() {
            return 0;
        }

        @Override
        public boolean isDiskStalled() {
            return false;
        }

        @Override
        public boolean isOff() {
            return false;
        }

        @Override
        public boolean isListening() {
            return false;
        }

        @Override
        public SimJvm jvm() {
            throw new UnsupportedOperationException();
        }

        @Override
        public SimulatedLinks links() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void note(Supplier<String> text) {}
    }
}
