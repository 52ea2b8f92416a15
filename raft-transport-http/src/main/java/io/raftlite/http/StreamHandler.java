package io.raftlite.http;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.http.codec.FrameReader;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.WireHeaders;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import io.undertow.util.Methods;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.xnio.StreamConnection;

/** Accepts the streams of peers, each on a connection of its own or as a channel of a link. */
final class StreamHandler implements HttpHandler {
    private final HttpTransport transport;
    private final InboundStreams streams;
    private final Admission admission;
    private final Responder responder;

    StreamHandler(HttpTransport transport, InboundStreams streams, Admission admission, Responder responder) {
        this.transport = transport;
        this.streams = streams;
        this.admission = admission;
        this.responder = responder;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) {
        Optional<Lane> lane = Lane.ofPath(exchange.getRequestPath());
        if (lane.isEmpty() || !exchange.getRequestMethod().equals(Methods.GET)) {
            responder.methodNotAllowed(exchange, "GET");
        } else if (InboundConnection.isAsked(exchange)) {
            admit(Responder.headers(exchange), exchange.getConnection(), refusal -> responder.refuse(exchange, refusal))
                    .ifPresent(headers -> begin(exchange, lane.get(), headers));
        }
    }

    /** Reads the headers that open a stream. If they are not accepted, {@code refuse} gets the reason. */
    Optional<WireHeaders> admit(WireHeaders.Lookup lookup, ServerConnection sender, Consumer<Refusal> refuse) {
        Optional<WireHeaders> headers = Responder.admit(lookup, sender, admission, refuse);
        Optional<Refusal> obstacle = headers.flatMap(this::obstacle);
        obstacle.ifPresent(refuse);
        return obstacle.isPresent() ? Optional.empty() : headers;
    }

    private Optional<Refusal> obstacle(WireHeaders headers) {
        if (transport.isClosed()) {
            return Optional.of(Refusal.stopping());
        }
        return streams.hasRoomFor(headers.envelope().from())
                ? Optional.empty()
                : Optional.of(Refusal.tooManyStrangers());
    }

    private void begin(HttpServerExchange exchange, Lane lane, WireHeaders headers) {
        transport.needsSweeps();
        responder.identifyTo(exchange, headers.envelope());
        String sender = headers.envelope().from().toString();
        InboundConnection.upgrade(exchange, sender, connection -> new Talk(connection, lane, headers));
    }

    /** Returns whether a group is served by this transport. */
    boolean isOf(HttpTransport other) {
        return transport == other;
    }

    /** Returns the headers of this node for the answer to a request. */
    WireHeaders identity(WireHeaders request) {
        return responder.identity(request.envelope());
    }

    /** The requests of one stream. Not thread-safe. */
    final class Requests {
        private final Lane lane;
        private final WireHeaders headers;
        private final Answers answers;
        private final FrameReader frames;
        private boolean needsHandshake;

        /** @param probed called for a probe */
        Requests(Lane lane, WireHeaders headers, Answers answers, Runnable probed) {
            this.lane = lane;
            this.headers = headers;
            this.answers = answers;
            this.frames = new FrameReader(headers.envelope(), probed);
            streams.add(headers, lane, answers);
        }

        NodeId sender() {
            return headers.envelope().from();
        }

        void read(ByteBuffer bytes) throws MalformedException {
            frames.read(bytes, this::receive);
        }

        private void receive(Message request) {
            if (admission.allows(headers, request)) {
                transport.receive(headers, request);
            } else {
                needsHandshake = true;
            }
        }

        /** Returns whether the sender would still be accepted. */
        boolean isAccepted() {
            return !needsHandshake
                    && !transport.isClosed()
                    && admission.refusal(headers).isEmpty();
        }

        /** Ends the stream; nothing happens if it has ended already. */
        void end() {
            streams.remove(headers, lane, answers);
            answers.end();
        }
    }

    /** A stream on a connection of its own. */
    private final class Talk implements InboundConnection.Talk {
        private final AnswerStream answers;
        private final Requests requests;
        private boolean isProbed;

        Talk(StreamConnection connection, Lane lane, WireHeaders headers) {
            this.answers = new AnswerStream(connection, headers.frames());
            this.requests = new Requests(lane, headers, answers, () -> isProbed = true);
        }

        @Override
        public void read(ByteBuffer bytes) throws MalformedException {
            answers.heard();
            requests.read(bytes);
            if (isProbed) {
                isProbed = false;
                answers.answerProbe();
            }
        }

        @Override
        public boolean isAccepted() {
            return requests.isAccepted();
        }

        @Override
        public void end() {
            requests.end();
        }
    }
}
