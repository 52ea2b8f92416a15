package io.raftlite.sim;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Transport;
import io.raftlite.wire.MessageCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The requirements of {@link Transport} on a working network, as checks for any test framework. The transports of this
 * project pass them: the two of raft-transport-http, and the simulated network.
 *
 * <p>A transport may lose, delay, duplicate and reorder messages. It must not change one, deliver it to another node,
 * throw, or let a stopped node delay messages to others.
 */
public final class TransportContract {
    /**
     * The test fixture for a transport: three running nodes that know each other, each with a transport and a recording
     * inbox. The envelopes of the checks have the incarnation 1.
     */
    public interface Bench extends AutoCloseable {
        /** Returns the id of the cluster. */
        String cluster();

        /** Returns the ids of the three nodes. */
        List<NodeId> nodes();

        /** Returns the transport of a node. */
        Transport transport(NodeId node);

        /** Sets how a node responds to each message that it receives; at first it does not respond. */
        void answer(NodeId node, Function<Message, Optional<Message>> how);

        /** Returns what a node has received so far. */
        List<Message> received(NodeId node);

        /** Stops a node, which receives nothing until {@link #start}. */
        void stop(NodeId node) throws IOException;

        /** Starts a node again, at the same address. */
        void start(NodeId node) throws IOException;

        /**
         * Returns whether the transport sends a {@link Handshake} of its own in place of that in an envelope, and judges requests by it,
         * as {@code HttpTransport} does.
         */
        default boolean hasOwnHandshakes() {
            return false;
        }

        /**
         * Returns the size of the largest message that the transport carries, as {@link MessageCodec} encodes it: 65,507 for one
         * UDP datagram. No check sends a larger one. It must be 1,024 at least.
         */
        default int maxMessageBytes() {
            return MessageCodec.MAX_BYTES;
        }

        /** Waits until {@code condition} holds, or until a timeout. */
        void await(BooleanSupplier condition);

        @Override
        void close() throws IOException;
    }

    /** Checks one rule. */
    private interface Rule {
        void check(TransportFixture fixture) throws IOException;
    }

    private static final int LARGE_BYTES = 256 << 10;
    private static final int MIN_MESSAGE_BYTES = 1_024;
    private static final int MANY = 200;
    private static final long NONCE = 41;
    private static final Handshake HANDSHAKE = new Handshake(1, 1, 31, 32);

    /** A busy machine may delay a few calls for so long, but a {@code send} that waits for the network delays most. */
    private static final Duration SLOW_SEND = Duration.ofMillis(20);

    private static final int MAX_SLOW_SENDS = 40;
    private static final long HIGHEST = (1L << 53) - 1;

    private TransportContract() {}

    /**
     * Returns the checks.
     *
     * @param benches creates new nodes without earlier messages
     */
    public static List<ContractCheck> checks(Supplier<Bench> benches) {
        List<ContractCheck> checks = new ArrayList<>();
        for (Sample sample : samples()) {
            String name = "a message arrives as it was, and so does its answer: " + sample.name;
            checks.add(check(benches, name, fixture -> exchange(fixture, sample)));
        }
        checks.add(check(benches, "numbers up to 2^53 - 1 arrive as they were", TransportContract::highNumbers));
        checks.add(check(benches, "large entries arrive whole", TransportContract::largeEntries));
        checks.add(check(benches, "a message comes to the one it is addressed to", TransportContract::addressees));
        checks.add(check(benches, "a node that does not run keeps nobody waiting", TransportContract::stoppedNode));
        checks.add(check(benches, "a node that comes back is reached again", TransportContract::restartedNode));
        checks.add(check(benches, "what is sent to a stranger is dropped", TransportContract::unknownNode));
        checks.add(
                check(benches, "an answer that nobody asked for does no harm", TransportContract::unsolicitedResponse));
        return checks;
    }

    private static ContractCheck check(Supplier<Bench> benches, String name, Rule rule) {
        return new ContractCheck(name, () -> {
            try (Bench bench = benches.get()) {
                rule.check(new TransportFixture(bench));
            }
        });
    }

    /** A request that a node may send to another, and its response, if there is one. */
    private record Sample(
            String name, Function<Envelope, Message> request, Function<Envelope, Optional<Message>> response) {}

    private static List<Sample> samples() {
        // Each component differs from its default in some sample, so that its loss shows.
        OptionalLong applied = OptionalLong.of(4);
        List<Entry> entries = List.of(
                Entry.of(new EntryId(7, 3), 11, Entry.Type.NO_OP, ByteBuffer.allocate(0)),
                Entry.of(new EntryId(8, 3), 12, Entry.Type.COMMAND, ByteBuffer.wrap(new byte[] {-1, 0, 'x'})));
        return List.of(
                new Sample(
                        "pre-vote",
                        envelope -> new Message.PreVoteRequest(envelope, 4, new EntryId(7, 2)),
                        response -> Optional.of(new Message.PreVoteResponse(response, 3, true, new EntryId(2, 1)))),
                new Sample(
                        "vote",
                        envelope -> new Message.VoteRequest(envelope, 4, new EntryId(7, 2), true),
                        response -> Optional.of(new Message.VoteResponse(response, 4, false))),
                new Sample(
                        "granted vote",
                        envelope -> new Message.VoteRequest(envelope, 4, new EntryId(7, 2), false),
                        response -> Optional.of(new Message.VoteResponse(response, 4, true))),
                new Sample(
                        "refused pre-vote",
                        envelope -> new Message.PreVoteRequest(envelope, 4, EntryId.ZERO),
                        response -> Optional.of(new Message.PreVoteResponse(response, 3, false))),
                new Sample(
                        "append",
                        envelope -> new Message.AppendRequest(envelope, 3, new EntryId(6, 2), entries, 6, 5),
                        response -> Optional.of(new Message.AppendResponse(response, 3, true, 8, EntryId.ZERO, 5))),
                new Sample(
                        "append without entries",
                        envelope -> new Message.AppendRequest(envelope, 3, new EntryId(6, 2), List.of(), 6, 5),
                        response ->
                                Optional.of(new Message.AppendResponse(response, 3, false, 0, new EntryId(4, 1), 5))),
                new Sample(
                        "heartbeat",
                        envelope -> new Message.Heartbeat(envelope, 3, 6, 5, 400),
                        response -> Optional.of(new Message.HeartbeatResponse(response, 3, 6, 5, 400))),
                new Sample(
                        "heartbeat that lets a follower quiesce",
                        envelope -> new Message.Heartbeat(envelope, 3, 6, 5, 400, true),
                        response -> Optional.of(new Message.HeartbeatResponse(response, 3, 6, 5, 400, applied, true))),
                new Sample(
                        "failed snapshot",
                        envelope -> new Message.InstallSnapshot(envelope, 3, TransportFixture.SNAPSHOT, 12, 5),
                        response -> Optional.of(new Message.InstallSnapshotResponse(response, 3, 12, 0, true, 5))),
                new Sample(
                        "snapshot",
                        envelope -> new Message.InstallSnapshot(envelope, 3, TransportFixture.SNAPSHOT, 12, 5),
                        response -> Optional.of(new Message.InstallSnapshotResponse(response, 3, 12, 900, false, 5))),
                new Sample(
                        "read index",
                        envelope -> new Message.ReadIndexRequest(envelope, 3),
                        response -> Optional.of(new Message.ReadIndexResponse(response, 3, true, 7, 8))),
                new Sample(
                        "timeout now", envelope -> new Message.TimeoutNow(envelope, 3), response -> Optional.empty()));
    }

    private static void exchange(TransportFixture fixture, Sample sample) {
        Message request = sample.request.apply(fixture.envelope(0, 1, NONCE).with(HANDSHAKE));
        Optional<Message> response = sample.response.apply(fixture.envelope(1, 0, NONCE));
        fixture.respond(1, message -> message.equals(request) ? response : Optional.empty());

        fixture.send(request);

        fixture.requireArrival(request);
        response.ifPresent(fixture::requireArrival);
    }

    private static void highNumbers(TransportFixture fixture) {
        Message high = new Message.Heartbeat(fixture.envelope(0, 1, HIGHEST), HIGHEST, HIGHEST, HIGHEST, HIGHEST);

        fixture.send(high);

        fixture.requireArrival(high);
    }

    private static void largeEntries(TransportFixture fixture) {
        int maxBytes = fixture.maxMessageBytes();
        if (maxBytes < MIN_MESSAGE_BYTES) {
            throw new IllegalArgumentException(
                    "maxMessageBytes " + maxBytes + " must be " + MIN_MESSAGE_BYTES + " at least");
        }
        int freeBytes = maxBytes - MessageCodec.encode(append(fixture, 0)).length;
        Message append = append(fixture, Math.min(3 * LARGE_BYTES, freeBytes));

        fixture.send(append);

        fixture.requireArrival(append);
    }

    /** Returns an append of three entries, whose payloads have so many bytes together. */
    private static Message append(TransportFixture fixture, int payloadBytes) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            byte[] payload = new byte[(payloadBytes + i - 1) / 3];
            for (int at = 0; at < payload.length; at++) {
                payload[at] = (byte) (at * i);
            }
            entries.add(Entry.of(new EntryId(i, 3), 0, Entry.Type.COMMAND, ByteBuffer.wrap(payload)));
        }
        return new Message.AppendRequest(fixture.envelope(0, 1, 1), 3, EntryId.ZERO, entries, 0, 0);
    }

    private static void addressees(TransportFixture fixture) {
        List<Message> all = new ArrayList<>();
        for (int from = 0; from < 3; from++) {
            for (int to = 0; to < 3; to++) {
                if (from != to) {
                    all.add(fixture.heartbeat(from, to, 10L * from + to));
                }
            }
        }

        all.forEach(fixture::send);

        all.forEach(fixture::requireArrival);
        fixture.requireOnlyOwn();
    }

    private static void stoppedNode(TransportFixture fixture) throws IOException {
        fixture.stop(1);
        int slow = 0;
        for (int nonce = 1; nonce <= MANY; nonce++) {
            WallClockWaiter stopwatch = new WallClockWaiter();
            fixture.send(fixture.heartbeat(0, 1, nonce));
            fixture.send(new Message.AppendRequest(
                    fixture.envelope(0, 1, MANY + nonce), 3, new EntryId(6, 2), List.of(), 6, 0));
            slow += stopwatch.hasPassed(SLOW_SEND) ? 1 : 0;
            SafetyChecker.require(
                    slow < MAX_SLOW_SENDS,
                    "send never blocks, and " + slow + " of the first " + nonce + " rounds took more than "
                            + SLOW_SEND.toMillis()
                            + " ms: put the message into a bounded queue, and connect on another thread");
        }
        Message other = fixture.heartbeat(0, 2, 1);

        fixture.send(other);

        fixture.requireArrival(other);
    }

    private static void restartedNode(TransportFixture fixture) throws IOException {
        fixture.send(fixture.heartbeat(0, 1, 1));
        fixture.requireArrival(fixture.heartbeat(0, 1, 1));
        fixture.stop(1);
        fixture.send(fixture.heartbeat(0, 1, 2));
        fixture.start(1);

        fixture.requireArrivalOfOne(nonce -> fixture.heartbeat(0, 1, 2 + nonce));
    }

    private static void unknownNode(TransportFixture fixture) {
        Envelope toUnknownNode = new Envelope(
                fixture.envelope(0, 1, 1).cluster(), fixture.envelope(0, 1, 1).from(), NodeId.of("stranger"), 1, 0, 1);

        fixture.send(new Message.Heartbeat(toUnknownNode, 3, 6, 0));
        fixture.send(fixture.heartbeat(0, 1, 2));

        fixture.requireArrival(fixture.heartbeat(0, 1, 2));
        fixture.requireOnlyOwn();
    }

    private static void unsolicitedResponse(TransportFixture fixture) {
        fixture.send(new Message.VoteResponse(fixture.envelope(0, 1, 99), 3, true));
        fixture.send(fixture.heartbeat(0, 1, 2));

        fixture.requireArrival(fixture.heartbeat(0, 1, 2));
    }
}
