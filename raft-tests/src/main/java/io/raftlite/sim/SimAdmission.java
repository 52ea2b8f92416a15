package io.raftlite.sim;

import io.raftlite.Envelope;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.Status;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Carries the {@link Handshake} of requests between simulated servers, in one of the ways of real transports. */
final class SimAdmission {
    /** How a transport treats handshakes. */
    enum Mode {
        /** Each request arrives with its own, as in a transport that passes objects. */
        PER_REQUEST,

        /**
         * The sender makes one when it opens a stream, as the HTTP transport does. So the receiver decides by an outdated one,
         * until a refusal, a restart or another log id ends the stream.
         */
        PER_STREAM,

        /** They are dropped, so the protocol itself must reject foreign servers. */
        NONE
    }

    /** A stream from one process to another. */
    private record Stream(long fromDisk, long fromStart, long toDisk, long toStart) {}

    private final Mode mode;
    private final Map<Stream, Handshake> open = new HashMap<>();

    SimAdmission(Mode mode) {
        this.mode = mode;
    }

    /** Called when a message is sent. At its arrival, the result returns what the receiver gets; nothing if it is refused. */
    Supplier<Optional<Message>> send(SimServer from, SimServer to, Message message) {
        Envelope envelope = message.envelope();
        if (mode == Mode.PER_REQUEST || envelope.handshake().isEmpty()) {
            return () -> Optional.of(message);
        }
        if (mode == Mode.NONE) {
            Envelope bare = new Envelope(
                    envelope.cluster(),
                    envelope.from(),
                    envelope.to(),
                    envelope.incarnation(),
                    envelope.session(),
                    envelope.nonce());
            return () -> Optional.of(with(bare, message));
        }
        Stream stream = new Stream(from.incarnation(), from.starts(), to.incarnation(), to.starts());
        Handshake sent =
                open.merge(stream, envelope.handshake().get(), (old, own) -> holds(old, own, message) ? old : own);
        boolean isCommitted = sent.equals(envelope.handshake().get())
                && sent.configurationIndex() <= from.status().commitIndex();
        return () -> {
            Status status = to.status();
            Handshake own = Handshake.of(status, to.incarnation(), from.id());
            if (own.judge(sent, status.firstIndex(), status.committedConfigurationIndex())
                    .allows(message)) {
                return Optional.of(with(envelope.with(sent), message));
            }
            open.remove(stream, sent);
            if (isCommitted && own.isCalledWipedBy(sent)) {
                to.barredBy(sent);
            }
            return Optional.empty();
        };
    }

    private static boolean holds(Handshake announced, Handshake own, Message request) {
        boolean isElection = request instanceof Message.PreVoteRequest || request instanceof Message.VoteRequest;
        return own.logId() == announced.logId()
                && (!isElection || own.peerIncarnation() == announced.peerIncarnation());
    }

    /** Returns a request with another envelope. */
    private static Message with(Envelope envelope, Message request) {
        long term = request.term();
        return switch (request) {
            case Message.AppendRequest append ->
                new Message.AppendRequest(
                        envelope,
                        term,
                        append.previous(),
                        append.entries(),
                        append.leaderCommit(),
                        append.readSequence());
            case Message.Heartbeat beat ->
                new Message.Heartbeat(
                        envelope, term, beat.leaderCommit(), beat.readSequence(), beat.leaseMillis(), beat.sleeps());
            case Message.PreVoteRequest preVote -> new Message.PreVoteRequest(envelope, term, preVote.lastLog());
            case Message.VoteRequest vote -> new Message.VoteRequest(envelope, term, vote.lastLog(), vote.transfer());
            case Message.InstallSnapshot offer ->
                new Message.InstallSnapshot(envelope, term, offer.snapshot(), offer.session(), offer.readSequence());
            case Message.TimeoutNow _ -> new Message.TimeoutNow(envelope, term);
            default -> new Message.ReadIndexRequest(envelope, term);
        };
    }
}
