package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.SnapshotMeta;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Transports under test, with the operations that the rules of {@link TransportContract} use. Nodes are numbered from
 * 0.
 */
final class TransportFixture {
    /** No component has its default. */
    static final Configuration MEMBERS = new Configuration(
            List.of(
                    new Member(NodeId.of("A"), "http://a:5000", Member.Kind.VOTER, 51),
                    new Member(NodeId.of("B"), "http://b:5000", Member.Kind.LEAVING, 52),
                    new Member(NodeId.of("C"), "http://c:5000", Member.Kind.LEARNER, 53)),
            List.of(NodeId.of("A"), NodeId.of("B")),
            2,
            54);

    static final SnapshotMeta SNAPSHOT = new SnapshotMeta(new EntryId(900, 2), 1_234, 4, MEMBERS);

    private static final long SESSION = 21;

    private static final long MAX_TRIES = 10_000;

    private final TransportContract.Bench bench;

    TransportFixture(TransportContract.Bench bench) {
        this.bench = bench;
    }

    Envelope envelope(int from, int to, long nonce) {
        return new Envelope(bench.cluster(), node(from), node(to), 1, SESSION, nonce);
    }

    int maxMessageBytes() {
        return bench.maxMessageBytes();
    }

    private NodeId node(int number) {
        return bench.nodes().get(number);
    }

    Message heartbeat(int from, int to, long nonce) {
        return new Message.Heartbeat(envelope(from, to, nonce), 3, 6, 0);
    }

    void respond(int node, Function<Message, Optional<Message>> how) {
        bench.answer(node(node), how);
    }

    void send(Message message) {
        try {
            bench.transport(message.envelope().from()).send(message);
        } catch (Exception failure) {
            throw new SimulationException("send throws nothing, and did: " + failure + " at " + message, failure);
        }
    }

    void stop(int node) throws IOException {
        bench.stop(node(node));
    }

    void start(int node) throws IOException {
        bench.start(node(node));
    }

    void requireArrival(Message message) {
        NodeId to = message.envelope().to();
        bench.await(() -> bench.received(to).contains(message));
        List<Message> received = List.copyOf(bench.received(to));
        boolean isHandshakeFree =
                bench.hasOwnHandshakes() || message.envelope().handshake().isEmpty();
        if (received.stream()
                .anyMatch(one -> one.equals(message)
                        && (isHandshakeFree
                                || one.envelope()
                                        .handshake()
                                        .equals(message.envelope().handshake())))) {
            return;
        }
        String text = received.stream()
                .filter(one -> received.size() == 1 && one.getClass() == message.getClass())
                .findFirst()
                .flatMap(changed -> FieldDifference.between(message, changed))
                .map(field -> "it arrived with " + field.path() + " = " + field.other() + " in place of " + field.one()
                        + ": " + message)
                .orElse("it did not arrive: " + message + "; " + to + " received " + received);
        throw new SimulationException(text);
    }

    /** Sends one message after the other, until one has arrived. */
    void requireArrivalOfOne(LongFunction<Message> messages) {
        NodeId to = messages.apply(0).envelope().to();
        int before = bench.received(to).size();
        long[] tries = new long[1];
        bench.await(() -> {
            if (tries[0] < MAX_TRIES) {
                send(messages.apply(tries[0]++));
            }
            return bench.received(to).size() > before;
        });
        SafetyChecker.require(bench.received(to).size() > before, "none of " + tries[0] + " messages arrived at " + to);
    }

    /** Checks that no node has received a message for another one. */
    void requireOnlyOwn() {
        for (NodeId node : bench.nodes()) {
            for (Message message : bench.received(node)) {
                SafetyChecker.require(message.envelope().to().equals(node), node + " received " + message);
            }
        }
    }
}
