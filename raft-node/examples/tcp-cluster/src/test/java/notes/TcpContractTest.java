package notes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Transport;
import io.raftlite.sim.TransportContract;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class TcpContractTest {

    @TestFactory
    Stream<DynamicTest> the_transport_keeps_the_contract() {
        return TransportContract.checks(Bench::new).stream().map(check -> dynamicTest(check.name(), check::run));
    }

    @Test
    void a_closed_receiver_frees_its_port_at_once() throws IOException {
        try (Bench bench = new Bench()) {
            for (int restart = 0; restart < 1000; restart++) {
                bench.stop(NodeId.of("A"));
                assertDoesNotThrow(() -> bench.start(NodeId.of("A")));
            }
        }
    }

    @Test
    void a_member_responds_to_a_leader_that_was_added_while_it_was_down() throws IOException {
        NodeId member = NodeId.of("A");
        NodeId leader = NodeId.of("D");
        Message response = new Message.HeartbeatResponse(new Envelope("contract", member, leader, 1, 1, 1), 3, 0, 0, 0);
        try (Bench bench = new Bench()) {
            bench.answer(member, heartbeat -> Optional.of(response));
            bench.listen(leader);
            try (TcpSender sender = new TcpSender(leader, bench.addresses)) {
                bench.senders.put(leader, sender);

                sender.send(new Message.Heartbeat(new Envelope("contract", leader, member, 1, 1, 1), 3, 0, 0));

                bench.await(() -> !bench.received(leader).isEmpty());
                assertEquals(List.of(response), bench.received(leader));
            } finally {
                bench.stop(leader);
            }
        }
    }

    static class Bench implements TransportContract.Bench {

        private final Map<NodeId, InetSocketAddress> addresses = new HashMap<>();
        private final Map<NodeId, TcpSender> senders = new ConcurrentHashMap<>();
        private final Map<NodeId, TcpReceiver> receivers = new HashMap<>();
        private final Map<NodeId, List<Message>> received = new ConcurrentHashMap<>();
        private final Map<NodeId, Function<Message, Optional<Message>>> responders = new ConcurrentHashMap<>();

        Bench() {
            try {
                for (NodeId node : nodes()) {
                    listen(node);
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            nodes().forEach(node -> senders.put(node, new TcpSender(node, addresses)));
        }

        private void listen(NodeId node) throws IOException {
            try (ServerSocket free = new ServerSocket(0)) {
                addresses.put(node, new InetSocketAddress("127.0.0.1", free.getLocalPort()));
            }
            start(node);
        }

        @Override
        public String cluster() {
            return "contract";
        }

        @Override
        public List<NodeId> nodes() {
            return List.of(NodeId.of("A"), NodeId.of("B"), NodeId.of("C"));
        }

        @Override
        public Transport transport(NodeId node) {
            return senders.get(node);
        }

        @Override
        public void answer(NodeId node, Function<Message, Optional<Message>> how) {
            responders.put(node, how);
        }

        @Override
        public List<Message> received(NodeId node) {
            return received.computeIfAbsent(node, first -> new CopyOnWriteArrayList<>());
        }

        private void receive(NodeId node, Message message) {
            received(node).add(message);
            responders
                    .getOrDefault(node, any -> Optional.empty())
                    .apply(message)
                    .ifPresent(senders.get(node)::send);
        }

        @Override
        public void start(NodeId node) throws IOException {
            receivers.put(
                    node,
                    new TcpReceiver(
                            addresses.get(node),
                            (peer, address) -> senders.get(node).learn(peer, address),
                            message -> receive(node, message),
                            (peer, packet) -> {},
                            none -> InputStream.nullInputStream()));
        }

        @Override
        public void stop(NodeId node) throws IOException {
            receivers.get(node).close();
        }

        @Override
        public void await(BooleanSupplier condition) {
            long deadline = System.nanoTime() + 30_000_000_000L;
            while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
                LockSupport.parkNanos(1_000_000);
            }
        }

        @Override
        public void close() throws IOException {
            for (NodeId node : nodes()) {
                senders.get(node).close();
                stop(node);
            }
        }
    }
}
