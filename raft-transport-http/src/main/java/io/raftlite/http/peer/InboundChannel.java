package io.raftlite.http.peer;

import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.http.admission.AdmissionSchedule;
import io.raftlite.http.codec.Frame;
import io.raftlite.http.codec.FrameReader;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.http.link.InboundLink;
import io.raftlite.http.link.Lane;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving end of a channel: the requests of one peer to one group, on a link. One thread at a time reads them; any
 * thread may respond.
 */
final class InboundChannel implements InboundLink.Channel {
    private static final Logger logger = LoggerFactory.getLogger(InboundChannel.class);

    private final InboundLink link;
    private final long number;
    private final InboundChannels group;
    private final WireHeaders headers;
    private final FrameReader frames;
    private final AdmissionSchedule recheck;
    private final AdmissionSchedule recheckOfCalls;

    // The results of the latest admission check.
    private Handshake.Verdict verdict = Handshake.Verdict.ADMITTED;
    private Consumer<Message> inbox = message -> {};

    InboundChannel(InboundLink link, long number, InboundChannels group, WireHeaders headers) {
        this.link = link;
        this.number = number;
        this.group = group;
        this.headers = headers;
        this.frames = new FrameReader(headers.requestEnvelope());
        this.recheck = new AdmissionSchedule(group.self());
        this.recheckOfCalls = new AdmissionSchedule(group.self());
    }

    NodeId sender() {
        return headers.envelope().from();
    }

    Lane lane() {
        return link.lane();
    }

    @Override
    public void start() {
        group.add(this);
    }

    /** Receives a request. A sender that is no longer admitted gets the reason when it opens its next channel. */
    @Override
    public void receive(Frame frame, long now) {
        try {
            Message request = frames.read(frame);
            if ((!recheck.isDue(now) || isAdmitted()) && verdict.allows(request)) {
                inbox.accept(request);
                return;
            }
        } catch (MalformedException e) {
            logger.warn("ends the channel of peer={} reason=\"{}\"", sender(), e.reason());
        }
        end(true);
    }

    private boolean isAdmitted() {
        if (group.admission().refusal(headers).isPresent()) {
            return false;
        }
        verdict = group.admission().verdictOnRequests(headers);
        inbox = group.onRequest(headers);
        return true;
    }

    @Override
    public Optional<Refusal> call(long call, ByteBuffer body, long now) {
        InboundChannels.Calls calls = group.calls();
        if (calls == null) {
            return Optional.of(Refusal.stopping());
        }
        Optional<Refusal> refusal =
                recheckOfCalls.isDue(now) ? calls.admission().refusal(link.session(), headers) : Optional.empty();
        if (refusal.isPresent()) {
            // The check used the headers that opened this channel. Those of a new channel may be admitted.
            end(false);
            return refusal;
        }
        return calls.sink().take(sender(), body, (result, release) -> link.send(call, result, release));
    }

    void send(Message response) {
        link.send(number, response);
    }

    @Override
    public void silent() {
        group.silent(sender());
    }

    @Override
    public void end(boolean isDisconnect) {
        group.remove(this, isDisconnect);
        link.close(number, this);
    }
}
