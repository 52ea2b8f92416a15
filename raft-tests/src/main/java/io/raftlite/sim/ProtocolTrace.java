package io.raftlite.sim;

import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.Status;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Records what the servers of a {@link Simulation} do, as actions of the protocol's TLA+ specification: one JSON object
 * per line, in order.
 *
 * <p>The production code is not changed for this. The actions are derived from the status of each server before and
 * after each step, and from the messages and records that it sent meanwhile. After each step, a line of kind
 * {@code state} has the server's status, so that a missing action is visible in the next state.
 */
public final class ProtocolTrace {
    private final int limit;
    private final List<String> lines = new ArrayList<>();
    private final Map<NodeId, SpecActionMapper> servers = new TreeMap<>();
    private final Map<NodeId, Map<Long, Long>> readIndexNumbers = new TreeMap<>();
    private long readIndexRequests;
    private final List<NodeId> initialVoters = new ArrayList<>();

    /**
     * Creates an empty trace.
     *
     * @param limit the maximum number of lines, without the first one, which has the servers
     */
    public ProtocolTrace(int limit) {
        this.limit = limit;
    }

    /** Returns whether the trace has reached its limit. */
    public boolean isFull() {
        return lines.size() >= limit;
    }

    /** Returns the lines so far. The first one has the servers and the initial voters. */
    public List<String> lines() {
        List<String> all = new ArrayList<>();
        all.add(ProtocolTraceLine.header(servers.keySet(), initialVoters));
        all.addAll(lines.subList(0, Math.min(limit, lines.size())));
        return all;
    }

    Observer observer() {
        return new Recorder();
    }

    void setInitialVoters(List<NodeId> voters) {
        initialVoters.addAll(voters);
    }

    private SpecActionMapper of(NodeId id) {
        return servers.computeIfAbsent(id, server -> new SpecActionMapper(server, this::readIndexNumber));
    }

    /** Returns the number of a read-index request of its server, in the order of sending; 0 for other messages. */
    private long readIndexNumber(Message message, boolean isNew) {
        boolean asks = message instanceof Message.ReadIndexRequest;
        if (!asks && !(message instanceof Message.ReadIndexResponse)) {
            return 0;
        }
        Envelope envelope = message.envelope();
        Map<Long, Long> own =
                readIndexNumbers.computeIfAbsent(asks ? envelope.from() : envelope.to(), server -> new TreeMap<>());
        if (asks && isNew) {
            own.put(envelope.nonce(), ++readIndexRequests);
        }
        return own.getOrDefault(envelope.nonce(), 0L);
    }

    private final class Recorder implements Observer {
        @Override
        public void onReceive(SimServer server, Message message) {
            of(server.id()).receives(message);
        }

        @Override
        public void onDisconnect(SimServer server, NodeId peer) {
            of(server.id()).disconnects(peer);
        }

        @Override
        public void onRead(SimServer server, Consistency consistency, CompletableFuture<Applied> result) {
            if (consistency != Consistency.LINEARIZABLE) {
                return;
            }
            SpecActionMapper reader = of(server.id());
            long id = reader.reads();
            long run = reader.run();
            var _ = result.thenAccept(applied -> {
                if (reader.run() == run) {
                    lines.add(ProtocolTraceLine.of("answer", server.id())
                            .with("id", id)
                            .with("index", applied.index())
                            .end());
                }
            });
        }

        @Override
        public void onPersisted(NodeId server, long sequence) {
            of(server).flushed(sequence);
        }

        @Override
        public void onEnqueue(SimServer server) {
            of(server.id()).enqueued();
        }

        @Override
        public void onSend(SimServer server, Message message) {
            of(server.id()).sent(message);
        }

        @Override
        public void onWrite(NodeId server, SimStorage storage, Ready.Persist persist) {
            of(server).wrote(persist);
        }

        @Override
        public void onStep(SimServer server, StepKind kind, Supplier<Status> status) {
            lines.addAll(of(server.id()).endStep(kind, status.get()));
        }

        @Override
        public void onProcessEnd(SimServer server) {
            lines.add(of(server.id()).ended());
        }
    }
}
