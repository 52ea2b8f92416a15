package io.raftlite.sim;

import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import io.raftlite.Status;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Observes what each server does, step by step, without changing anything. It may end the run with an exception.
 *
 * <p>One iteration of a server's event loop has several steps: the call that started it, each queued event, a tick, and
 * {@code Replica.flush}.
 */
interface Observer {
    Observer NONE = new Observer() {};

    /** The kinds of steps in one iteration of a server's event loop. */
    enum StepKind {
        ACTION,
        EVENT,
        TICK,
        FLUSH
    }

    /** Called when a server begins to handle a simulated event. The text is created only if it is needed. */
    default void onEvent(SimServer server, Supplier<String> text) {}

    /** Called when a fault is injected, with its name in the plan, and when all faults end. */
    default void onFault(String description) {}

    /** Called when the faults of the network's links change, with their summary; that is empty if there are none. */
    default void onLinkFaults(String description) {}

    /** Called when a message is lost, with the reason. */
    default void onMessageLost(Message message, String why) {}

    /** Called before the step in which a server receives a message. */
    default void onReceive(SimServer server, Message message) {}

    /** Called before the step in which a server learns that a connection has ended. */
    default void onDisconnect(SimServer server, NodeId peer) {}

    /** Called before the step in which a server starts a read, which will complete {@code result}. */
    default void onRead(SimServer server, Consistency consistency, CompletableFuture<Applied> result) {}

    /** Called before a server is notified that its writes up to {@code sequence} are durable. */
    default void onPersisted(NodeId server, long sequence) {}

    /** Called when an event is queued that the server will handle in a later step. */
    default void onEnqueue(SimServer server) {}

    /** Called when a server sends a message. */
    default void onSend(SimServer server, Message message) {}

    /** Called when a server issues a write, before the storage counts it as pending. */
    default void onWrite(NodeId server, SimStorage storage, Ready.Persist persist) {}

    /** Called before a snapshot is written, or replaces the log. */
    default void onSnapshot(SnapshotMeta snapshot) {}

    /** Called after each step of a server's event loop. */
    default void onStep(SimServer server, StepKind kind, Supplier<Status> status) {}

    /** Called after each iteration of a server's event loop, with its status before and after. */
    default void onIteration(SimServer server, Status before, Status now) {}

    /** Called before the step in which a transport reports a caller whose committed configuration has another disk for a server. */
    default void onBar(SimServer server, Handshake caller) {}

    /** Called when an image of a server's disk is taken. */
    default void onImage(SimServer server) {}

    /** Called before a server's disk is replaced by its last image. */
    default void onRollback(SimServer server) {}

    /** Called when a server's process ends, before its disk loses the pending writes. */
    default void onProcessEnd(SimServer server) {}
}
