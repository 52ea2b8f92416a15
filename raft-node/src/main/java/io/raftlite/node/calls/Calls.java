package io.raftlite.node.calls;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.RaftException.Rejected;
import io.raftlite.RepairStep;
import io.raftlite.Status;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Executes calls at the leader of the cluster, for the embedding program or for HTTP requests. Each call finds the leader,
 * and is retried as long as that cannot apply it twice. Thread-safe; nothing blocks.
 *
 * <p>The commands of one thread of a program use one queue, so they are applied in the order in which it submitted them, as
 * long as the leader stays. HTTP requests share one queue, and only the commands of one request have an order.
 */
public final class Calls implements AutoCloseable {
    /** The maximum size of a command of users. */
    public static final int MAX_COMMAND_BYTES = 1 << 20;

    /** The maximum size in the log: a command of users, and its session or key, or what a restore adds. */
    public static final int MAX_ENTRY_BYTES = MAX_COMMAND_BYTES + (4 << 10);

    private static final int QUEUES = 4;
    private static final Origin ANONYMOUS = new Origin.Anonymous();

    private final CallContext context;
    private final FutureCompleter completer;
    private final boolean isLocalOnly;
    /** The owner of the embedding program's idempotency keys. */
    private final long keyOwner;

    private final CallQueue[] commands;
    private final CallQueue registrations;
    private final CallQueue others;
    private final CallQueue reads;
    private final SessionOwners owners = new SessionOwners(this::owner);

    private Calls(
            CallContext context, QueueKind kind, CallQueue.Timeout timeout, FutureCompleter completer, long keyOwner) {
        this.context = context;
        this.keyOwner = keyOwner;
        this.isLocalOnly = timeout.limit().isZero();
        this.completer = completer;
        registrations = new CallQueue(
                QueueKind.UNBATCHED, context, timeout, new FutureCompleter(Runnable::run), Calls::noSession);
        others = new CallQueue(QueueKind.UNBATCHED, context, timeout, completer, Calls::noSession);
        reads = new CallQueue(QueueKind.READS, context, timeout, completer, Calls::noSession);
        Supplier<CompletableFuture<Applied>> register =
                () -> registrations.call(new Call.Register(SessionOwners.PROGRAM), false, _ -> {});
        commands = new CallQueue[kind.equals(QueueKind.ORDERED) ? QUEUES : 1];
        Arrays.setAll(commands, _ -> new CallQueue(kind, context, timeout, completer, register));
    }

    /**
     * Returns the calls of the program in which the node runs.
     *
     * @param limit the timeout of a call; zero to ask this node only, and once
     * @param completer completes the futures of the program
     * @param hasClients whether the clients of the cluster have names. Then none shares an idempotency key with the program,
     *     or it would get the result of a command of the program
     */
    public static Calls ofProgram(CallContext context, Duration limit, FutureCompleter completer, boolean hasClients) {
        long keyOwner = hasClients ? SessionOwners.PROGRAM : SessionOwners.ANYBODY;
        return new Calls(context, QueueKind.ORDERED, new CallQueue.Timeout(limit, true), completer, keyOwner);
    }

    /**
     * Returns the calls for HTTP requests.
     *
     * @param limit how long a call may search for a leader
     */
    public static Calls ofRequests(CallContext context, Duration limit) {
        return new Calls(
                context,
                QueueKind.SHARED,
                new CallQueue.Timeout(limit, false),
                new FutureCompleter(Runnable::run),
                SessionOwners.ANYBODY);
    }

    private static CompletableFuture<Applied> noSession() {
        throw new IllegalStateException("nothing here is numbered");
    }

    /** Returns the reason why a call has failed. */
    public static RaftException reason(Throwable failure) {
        Throwable cause =
                failure.getCause() != null && !(failure instanceof RaftException) ? failure.getCause() : failure;
        return cause instanceof RaftException known ? known : new RaftException.OutcomeUnknown(cause.toString());
    }

    /** Returns why a command of a user is refused, if it is too large. */
    public static Optional<RaftException> tooLarge(ByteBuffer command) {
        return tooLarge(command, MAX_COMMAND_BYTES);
    }

    private static Optional<RaftException> tooLarge(ByteBuffer command, int maxBytes) {
        return command.remaining() <= maxBytes
                ? Optional.empty()
                : Optional.of(new Rejected(
                        Rejected.Reason.TOO_LARGE,
                        "the command has " + command.remaining() + " bytes, at most " + maxBytes + " are allowed"));
    }

    private CallQueue queue() {
        return commands[(int) (context.threadId() % commands.length)];
    }

    /** Submits a command that is applied once. */
    public CompletableFuture<Applied> submit(ByteBuffer command) {
        return submit(command, ANONYMOUS, true);
    }

    /**
     * Like {@link #submit(ByteBuffer)}, for a caller that can repeat the command at another member.
     *
     * @param onQueued gets what returns the command's origin after a failure. That is anonymous if the command has no number, and so was not applied
     */
    public CompletableFuture<Applied> submitNumbered(ByteBuffer command, Consumer<Supplier<Origin>> onQueued) {
        Call call = new Call.Submit(command, ANONYMOUS);
        return context.refusal(command)
                .map(CompletableFuture::<Applied>failedFuture)
                .orElseGet(() -> queue().call(call, true, pending -> onQueued.accept(pending::origin)));
    }

    /** Submits a command with a number or a key of the caller; without one, it is applied at most once. */
    public CompletableFuture<Applied> submit(ByteBuffer command, Origin origin) {
        return submit(command, origin, false);
    }

    private CompletableFuture<Applied> submit(ByteBuffer command, Origin origin, boolean isOnce) {
        // The store's restore commands add a few bytes to a command of the maximum size.
        return context.refusal(command)
                .or(() -> tooLarge(command, isOnce ? MAX_COMMAND_BYTES : MAX_ENTRY_BYTES))
                .map(CompletableFuture::<Applied>failedFuture)
                .orElseGet(() -> call(queue(), owned(copy(command), origin, keyOwner), isOnce));
    }

    /** Returns a command whose idempotency key, if it has one, belongs to {@code owner}. */
    private static Call owned(ByteBuffer command, Origin origin, long owner) {
        return new Call.Submit(command, origin, origin instanceof Origin.Keyed ? owner : SessionOwners.ANYBODY);
    }

    /** Like {@link #submit(ByteBuffer)}, but also accepts the commands of a restore. */
    public CompletableFuture<Applied> submitOwn(ByteBuffer command) {
        return call(queue(), new Call.Submit(copy(command), ANONYMOUS), true);
    }

    /** Like {@link #execute(String, ByteBuffer, Origin)}, but also accepts the commands of a restore. */
    public CompletableFuture<Applied> submitOwn(String client, ByteBuffer command, Origin.Keyed key) {
        long owner = client.isEmpty() ? SessionOwners.ANYBODY : SessionOwners.of(client);
        return call(queue(), new Call.Submit(copy(command), key, owner), false);
    }

    private CompletableFuture<Applied> call(CallQueue queue, Call call, boolean isOnce) {
        return isLocalOnly ? completer.relay(context.execute(call)) : queue.call(call, isOnce, _ -> {});
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    /**
     * Executes a batch of commands and queries, the commands in this order. It needs one iteration of the event loop if this
     * node leads, and one request to the leader if not.
     */
    public void execute(List<CallRequest> together) {
        Status status = context.status();
        CallQueue queue = queue();
        List<CallRequest> local = new ArrayList<>(together.size());
        List<CallRequest> remote = new ArrayList<>();
        for (CallRequest one : together) {
            Optional<RaftException> refusal =
                    one.call() instanceof Call.Submit submit ? context.refusal(submit.command()) : Optional.empty();
            if (refusal.isPresent()) {
                one.result().onFailure(refusal.get());
            } else if (one.call() instanceof Call.Read read) {
                local.add(
                        read.consistency() == Consistency.STALE
                                ? one
                                : new CallRequest(read, new LocalFirst(one, reads, status.leader())));
            } else if (status.isLeader()) {
                local.add(new CallRequest(one.call(), new LocalFirst(one, queue, status.leader())));
            } else {
                remote.add(one);
            }
        }
        if (!local.isEmpty()) {
            context.execute(local);
        }
        if (!remote.isEmpty()) {
            queue.call(remote);
        }
    }

    /**
     * Executes commands and queries like {@link #execute(List)}, but refuses commands in the sessions of others. Idempotency
     * keys belong to the client.
     *
     * @param client the name of the client; empty if it may use every session
     */
    public void execute(String client, List<CallRequest> together) {
        owners.check(
                client,
                together,
                allowed -> execute(
                        client.isEmpty()
                                ? allowed
                                : allowed.stream()
                                        .map(one -> owned(client, one))
                                        .toList()));
    }

    private static CallRequest owned(String client, CallRequest one) {
        return one.call() instanceof Call.Submit submit && submit.origin() instanceof Origin.Keyed key
                ? new CallRequest(new Call.Submit(submit.command(), key, SessionOwners.of(client)), one.result())
                : one;
    }

    /** Executes one command like {@link #execute(String, List)}. Its bytes must not change. */
    public CompletableFuture<Applied> execute(String client, ByteBuffer command, Origin origin) {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        execute(client, List.of(CallRequest.command(command, origin, ResultReceiver.completing(result))));
        return result;
    }

    /** Receives the result of a call that is first tried at this node. If it fails, as after a change of leader, a queue takes it over. */
    private record LocalFirst(CallRequest request, CallQueue queue, NodeId leader) implements ResultReceiver {
        @Override
        public void onResult(Applied applied) {
            request.result().onResult(applied);
        }

        @Override
        public void onFailure(Throwable failure) {
            queue.resume(request, leader, failure);
        }
    }

    /**
     * Queries the state machine of this node, after it has applied everything that was acknowledged before on any node.
     */
    public CompletableFuture<Applied> read(ByteBuffer query) {
        return read(copy(query), Consistency.LINEARIZABLE, 0);
    }

    /**
     * Queries the state machine of this node, after it has applied {@code minIndex} and what {@code consistency}
     * requires.
     *
     * @param query must not change
     */
    public CompletableFuture<Applied> read(ByteBuffer query, Consistency consistency, long minIndex) {
        Call read = new Call.Read(query, consistency, minIndex);
        return consistency == Consistency.STALE ? completer.relay(context.execute(read)) : call(reads, read, false);
    }

    /** Like {@link #read(ByteBuffer)}, but a timeout is not retried, because the caller can ask another member. */
    public CompletableFuture<Applied> tryRead(ByteBuffer query) {
        return call(reads, new Call.Read(copy(query), Consistency.LINEARIZABLE, 0, false), false);
    }

    public CompletableFuture<Applied> change(ConfigurationChange change) {
        return call(others, new Call.Change(change), false);
    }

    /** Takes a step of a repair if this node leads; it is not forwarded. */
    public CompletableFuture<Applied> repair(RepairStep step) {
        return context.repair(step);
    }

    public CompletableFuture<Applied> transferLeadership(NodeId target) {
        NodeId former = context.status().leader();
        CompletableFuture<Applied> transfer = call(others, new Call.Transfer(target), false);
        var _ = transfer.thenRun(() -> context.transferred(former, target));
        return transfer;
    }

    /** Makes the log continue above {@code index}, and at {@code timeMillis} or later. */
    public CompletableFuture<Applied> jump(long index, long timeMillis) {
        return call(others, new Call.Jump(index, timeMillis), false);
    }

    /** Raises the version of the group, unless it has that version already; this node may apply the rise later. */
    public CompletableFuture<Applied> raiseVersion(int version) {
        if (version > context.versionInForce()) {
            return call(others, new Call.Raise(version), false);
        }
        // The version never falls, so this needs no leader, which may be too old for the call.
        Status status = context.status();
        return CompletableFuture.completedFuture(
                new Applied(ByteBuffer.allocate(0), status.commitIndex(), status.term()));
    }

    /** Opens a session that no client with a token can use. */
    public CompletableFuture<Applied> register() {
        return call(others, new Call.Register(SessionOwners.PROGRAM), false);
    }

    /** Opens a session that only this client can use; see {@link #execute(String, List)}. */
    public CompletableFuture<Applied> register(String client) {
        long owner = SessionOwners.of(client);
        return call(others, new Call.Register(owner), false).thenApply(opened -> {
            owners.learn(opened.index(), owner);
            return opened;
        });
    }

    private CompletableFuture<Applied> owner(long session) {
        return call(reads, new Call.Owner(session), false);
    }

    /** Refuses new calls. */
    public void refuse() {
        queues().forEach(CallQueue::refuse);
    }

    /** Returns whether every call has ended. */
    public boolean isIdle() {
        return queues().stream().allMatch(CallQueue::isIdle);
    }

    private List<CallQueue> queues() {
        List<CallQueue> all = new ArrayList<>(List.of(commands));
        all.add(others);
        all.add(reads);
        return all;
    }

    /** Ends all open calls with {@link RaftException.NodeStopped}. */
    @Override
    public void close() {
        queues().forEach(CallQueue::close);
        registrations.close();
    }
}
