package notes;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.driver.Scheduler;
import io.raftlite.typed.Codec;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Takes commands at any member, and sends them to the leader until it responds. Their keys make the retries safe. */
public class Forwarder {

    sealed interface Packet {}

    record Request(String key, Notes.Put command) implements Packet {}

    record Result(String key, int notes) implements Packet {}

    record Rejection(String key, String reason) implements Packet {}

    /** One each second. All must fit into the two minutes for which the cluster remembers a key. */
    private static final int ATTEMPTS = 30;

    private static final Codec<Packet> PACKETS = Codec.of(Packet.class);
    private static final Notes CODECS = new Notes();

    private final ReplicaDriver member;
    private final BiConsumer<NodeId, byte[]> network;
    private final Scheduler scheduler;
    private final Map<String, CompletableFuture<Integer>> open = new ConcurrentHashMap<>();

    public Forwarder(ReplicaDriver member, BiConsumer<NodeId, byte[]> network, Scheduler scheduler) {
        this.member = member;
        this.network = network;
        this.scheduler = scheduler;
    }

    /** Has a command applied once at most. No other command may have its key, on any member. */
    public CompletableFuture<Integer> submit(String key, Notes.Put command) {
        CompletableFuture<Integer> result = open.computeIfAbsent(key, first -> new CompletableFuture<>());
        attempt(new Request(key, command), result, ATTEMPTS);
        return result.whenComplete((notes, failure) -> open.remove(key));
    }

    private void attempt(Request request, CompletableFuture<Integer> result, int left) {
        if (left == 0) {
            result.completeExceptionally(new RaftException.OutcomeUnknown("no leader has responded"));
        } else if (!result.isDone()) {
            send(member.status().leader(), request);
            scheduler.schedule(() -> attempt(request, result, left - 1), 1, TimeUnit.SECONDS);
        }
    }

    private void send(NodeId to, Packet packet) {
        if (to.equals(member.config().self())) {
            handle(to, packet);
        } else if (!to.isNone()) {
            ByteBuffer encoded = PACKETS.encode(packet);
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            network.accept(to, bytes);
        }
    }

    public void receive(NodeId from, byte[] bytes) {
        handle(from, PACKETS.decode(ByteBuffer.wrap(bytes)));
    }

    private void handle(NodeId from, Packet packet) {
        if (packet instanceof Request request) {
            // Any other failure needs no response: the sender tries again, at the leader that it knows then.
            member.submit(CODECS, request.command(), request.key()).whenComplete((notes, failure) -> {
                if (failure == null) {
                    send(from, new Result(request.key(), notes));
                } else if (failure instanceof RaftException.Rejected rejected) {
                    send(from, new Rejection(request.key(), rejected.getMessage()));
                }
            });
        } else if (packet instanceof Result result) {
            waiter(result.key()).complete(result.notes());
        } else if (packet instanceof Rejection rejection) {
            waiter(rejection.key()).completeExceptionally(new RaftException.Rejected(rejection.reason()));
        }
    }

    /** A response may come twice, or after a restart. */
    private CompletableFuture<Integer> waiter(String key) {
        return open.getOrDefault(key, new CompletableFuture<>());
    }
}
