package io.raftlite.http.codec;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.SnapshotMeta;
import java.nio.ByteBuffer;

/** Reads one message from JSON; {@link JsonCodec} describes the fields. */
final class JsonDecoder {
    private final Envelope envelope;
    private final JsonFields fields;
    private final long term;

    JsonDecoder(Envelope envelope, byte[] body) throws MalformedException {
        this.envelope = envelope;
        this.fields = JsonFields.parse(body);
        this.term = fields.number("term");
    }

    Message request(Rpc rpc) throws MalformedException {
        return switch (rpc) {
            case REQUEST_VOTE -> {
                requireSender("candidateId");
                yield new Message.VoteRequest(envelope, term, id("lastLog"), fields.flagOrFalse("transfer"));
            }
            case PRE_VOTE -> {
                requireSender("candidateId");
                yield new Message.PreVoteRequest(envelope, term, id("lastLog"));
            }
            case APPEND_ENTRIES -> {
                requireSender("leaderId");
                yield appendOrHeartbeat();
            }
            case INSTALL_SNAPSHOT -> {
                requireSender("leaderId");
                yield new Message.InstallSnapshot(
                        envelope, term, snapshot(), fields.number("session"), fields.numberOrZero("readSequence"));
            }
            case TIMEOUT_NOW -> {
                requireSender("leaderId");
                yield new Message.TimeoutNow(envelope, term);
            }
            case READ_INDEX -> new Message.ReadIndexRequest(envelope, term);
        };
    }

    /** The body must name the same sender as the header. */
    private void requireSender(String name) throws MalformedException {
        NodeId from = envelope.from();
        String sender = fields.text(name);
        if (!sender.equals(from.value())) {
            throw new MalformedException("field $." + name + " is " + Quote.of(sender) + ", but the header "
                    + WireHeaders.FROM + " names " + Quote.of(from.value()) + ": they must agree");
        }
    }

    /** Reads the two fields that name an entry, such as {@code lastLogIndex} and {@code lastLogTerm}. */
    private EntryId id(String name) throws MalformedException {
        return new EntryId(fields.number(name + "Index"), fields.number(name + "Term"));
    }

    private Message appendOrHeartbeat() throws MalformedException {
        long leaderCommit = fields.number("leaderCommit");
        long readSequence = fields.numberOrZero("readSequence");
        boolean hasIndex = fields.has("prevLogIndex");
        boolean hasTerm = fields.has("prevLogTerm");
        boolean hasEntries = fields.has("entries");
        if (hasIndex && hasTerm && hasEntries) {
            return new Message.AppendRequest(
                    envelope, term, id("prevLog"), fields.entries(), leaderCommit, readSequence);
        }
        if (hasIndex || hasTerm || hasEntries) {
            throw new MalformedException("some of prevLogIndex, prevLogTerm and entries are missing:"
                    + " an append has all three of them, a heartbeat none");
        }
        return new Message.Heartbeat(
                envelope,
                term,
                leaderCommit,
                readSequence,
                fields.numberOrZero("leaseMillis"),
                fields.flagOrFalse("sleeps"));
    }

    private SnapshotMeta snapshot() throws MalformedException {
        ByteBuffer encoded = fields.binary("configuration");
        Configuration configuration = Configuration.decode(encoded);
        if (encoded.hasRemaining()) {
            throw new MalformedException("field $.configuration goes on for " + encoded.remaining()
                    + " bytes after the end of the configuration");
        }
        return new SnapshotMeta(
                id("lastIncluded"),
                fields.numberOrZero("timeMillis"),
                fields.numberOrZero("configurationIndex"),
                configuration.withLogId(fields.numberOrZero("logId")));
    }

    /** Reads the answer to {@code request}, which determines the kind of message. */
    Message answer(Message request) throws MalformedException {
        if (request instanceof Message.PreVoteRequest) {
            EntryId removedAt = new EntryId(fields.numberOrZero("removedIndex"), fields.numberOrZero("removedTerm"));
            return new Message.PreVoteResponse(envelope, term, fields.flag("voteGranted"), removedAt);
        }
        if (request instanceof Message.VoteRequest) {
            return new Message.VoteResponse(envelope, term, fields.flag("voteGranted"));
        }
        if (request instanceof Message.AppendRequest) {
            boolean success = fields.flag("success");
            return new Message.AppendResponse(
                    envelope,
                    term,
                    success,
                    success ? fields.number("matchIndex") : 0,
                    success ? EntryId.ZERO : id("hint"),
                    fields.numberOrZero("readSequence"));
        }
        if (request instanceof Message.Heartbeat) {
            return new Message.HeartbeatResponse(
                    envelope,
                    term,
                    fields.numberOrZero("matchIndex"),
                    fields.numberOrZero("readSequence"),
                    fields.numberOrZero("leaseMillis"),
                    fields.numberIfThere("appliedIndex"),
                    fields.flagOrFalse("sleeps"));
        }
        if (request instanceof Message.InstallSnapshot) {
            return new Message.InstallSnapshotResponse(
                    envelope,
                    term,
                    fields.number("session"),
                    fields.numberOrZero("matchIndex"),
                    fields.flagOrFalse("failed"),
                    fields.numberOrZero("readSequence"));
        }
        if (request instanceof Message.ReadIndexRequest) {
            boolean success = fields.flag("success");
            return new Message.ReadIndexResponse(
                    envelope,
                    term,
                    success,
                    success ? fields.number("readIndex") : 0,
                    success ? fields.number("leaderCommit") : 0);
        }
        throw new MalformedException("the request has no answer");
    }
}
