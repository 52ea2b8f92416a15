package io.raftlite.sim;

import io.raftlite.Handshake;
import io.raftlite.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Judges requests by the admission rule of the nodes, as their transport does. A sender makes its {@link Handshake} when it opens
 * a stream, so the receiver judges by an old one until a refusal or a restart ends the stream.
 */
final class SimAdmission {
    /** A stream from one process to another. */
    private record Stream(long fromDisk, long fromStart, long toDisk, long toStart) {}

    private final Map<Stream, Handshake> open = new HashMap<>();

    /** Called when a message is sent; returns what decides at its arrival whether it reaches the protocol. */
    BooleanSupplier check(SimServer from, SimServer to, Message message) {
        if (!isRequest(message)) {
            return () -> true;
        }
        Stream stream = new Stream(from.incarnation(), from.starts(), to.incarnation(), to.starts());
        Handshake sent = open.computeIfAbsent(stream, unused -> handshake(from, to));
        return () -> handshake(to, from).judge(sent).allows(message) || end(stream, sent);
    }

    private boolean end(Stream stream, Handshake refused) {
        open.remove(stream, refused);
        return false;
    }

    private static Handshake handshake(SimServer server, SimServer peer) {
        return Handshake.of(server.status(), server.incarnation(), peer.id());
    }

    static boolean isRequest(Message message) {
        return message instanceof Message.PreVoteRequest
                || message instanceof Message.VoteRequest
                || message instanceof Message.AppendRequest
                || message instanceof Message.Heartbeat
                || message instanceof Message.InstallSnapshot
                || message instanceof Message.TimeoutNow
                || message instanceof Message.ReadIndexRequest;
    }
}
