package io.raftlite.http.link;

import io.raftlite.Envelope;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.bootstrap.RecoveryNotice;
import io.raftlite.http.admission.AdmissionSchedule;
import io.raftlite.http.admission.LocalHandshake;
import io.raftlite.http.codec.Frame;
import io.raftlite.http.codec.FrameReader;
import io.raftlite.http.codec.FrameWriter;
import io.raftlite.http.codec.HeaderLines;
import io.raftlite.http.codec.LinkFrame;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.ProblemJson;
import io.raftlite.http.codec.WireHeaders;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The sending end of a channel: one group's messages and calls to one peer, on an {@link OutboundLink}. It is opened when
 * there is something to send, and again after it has ended or was refused. The link's lock guards its fields.
 */
public final class OutboundChannel {
    /** The bytes that one channel may write before the link serves the next group (round robin). */
    private static final long QUANTUM_BYTES = 64 << 10;

    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * The longest backoff after a refusal. It is long because thousands of groups may be refused; a node reports when it
     * starts a group that it has refused.
     */
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The other way to a peer, for the time in which no link gets through to it. */
    public interface Fallback {
        /** Returns whether requests go the other way after this failure. If so, it takes over the unsent ones. */
        boolean takesOver(Failure failure, List<Message> unsent);

        /** Called when the peer has accepted a channel. */
        void onAccepted();
    }

    private enum State {
        IDLE,
        OPENING,
        OPEN,
        REFUSED
    }

    /** The node that has accepted the channel. Only the thread that reads from the link changes it. */
    private final class Receiver {
        private final long channelId = number;
        private final WireHeaders headers;
        private final FrameReader frames;
        private final AdmissionSchedule recheck = new AdmissionSchedule(self);
        private boolean isAdmitted;

        private Receiver(WireHeaders headers) {
            this.headers = headers;
            this.frames = new FrameReader(headers.envelope());
        }
    }

    private final OutboundLink link;
    private final Envelope hello;
    private final Fallback fallback;
    private final LocalHandshake self;
    private final PeerListener peer;
    private final BackOff refusals = new BackOff(FIRST_BACKOFF_NANOS, MAX_BACKOFF_NANOS);
    private final SendQueue waiting = new SendQueue();
    private final ArrayDeque<OutboundCall> calls = new ArrayDeque<>(0);
    private Destination destination;
    private State state = State.IDLE;
    private long number;
    private long startedNanos;

    /** The handshake in the headers that have opened the channel; the peer judges all its requests by it. */
    private Handshake announced = new Handshake(0, 0, 0, 0);

    /** The {@link WireHeaders#notice} in those headers. */
    private RecoveryNotice announcedNotice = RecoveryNotice.NONE;

    private volatile @Nullable Receiver receiver;

    /** Whether the channel is to be opened even without a message. */
    private boolean isProbing;

    /** Whether the channel is in the link's queue of channels that are ready to write. */
    private boolean isQueued;

    /** Whether a timer will retry the channel after its backoff. */
    private boolean isDelayed;

    private boolean isClosed;

    /** @param hello the envelope that opens the channel */
    public OutboundChannel(
            OutboundLink link,
            LocalHandshake self,
            Envelope hello,
            Destination destination,
            PeerListener peer,
            Fallback fallback) {
        this.link = link;
        this.hello = hello;
        this.fallback = fallback;
        this.self = self;
        this.destination = destination;
        this.peer = peer;
    }

    /** Sends a message as soon as possible, or drops it if the queue is full. */
    public void send(Message request) {
        synchronized (link) {
            Message message = waiting.trimAfterGap(request);
            FrameWriter buffer = link.buffer();
            if (state == State.OPEN
                    && buffer != null
                    && link.isFree(buffer)
                    && waiting.isEmpty()
                    && isAnnounced(message)) {
                buffer.write(number, message);
            } else {
                enqueue(message);
            }
        }
        link.write();
    }

    /**
     * Returns whether the headers of this channel hold for a request: they name its log, and for an election also the incarnation
     * whose vote counts.
     */
    private boolean isAnnounced(Message request) {
        Handshake own = request.envelope().handshake().orElse(announced);
        boolean isElection = request instanceof Message.PreVoteRequest || request instanceof Message.VoteRequest;
        return own.logId() == announced.logId()
                && !hasOldNotice()
                && (!isElection || own.peerIncarnation() == announced.peerIncarnation());
    }

    /**
     * Returns whether the headers name a log that this node has founded and then dropped, after a split first election. The peer
     * would refuse a call under them, and warn of lost data.
     */
    private boolean namesDroppedLog() {
        return self.hasCommittedOtherLog(announced.logId());
    }

    @SuppressWarnings("ReferenceEquality") // This runs for each message.
    private boolean hasOldNotice() {
        return announcedNotice != self.notice();
    }

    private boolean needsNewHeaders() {
        if (hasWork() && hasOldNotice()) {
            return true;
        }
        return waiting.isEmpty() ? !calls.isEmpty() && namesDroppedLog() : !isAnnounced(waiting.first());
    }

    private void enqueue(Message message) {
        long before = waiting.bytes();
        if (!link.hasCapacity(before, SendQueue.bytes(message))) {
            waiting.drop(message);
        } else if (!isClosed && (link.lane() == Lane.CONTROL || !isBackedOff())) {
            waiting.add(message);
            link.addWaitingBytes(waiting.bytes() - before);
            schedule();
        }
    }

    /** Sends a call as soon as possible, and returns false if the peer cannot take it now. */
    public boolean send(OutboundCall call) {
        synchronized (link) {
            if (isClosed || isBackedOff()) {
                return false;
            }
            // Calls that have ended while they waited would pile up behind a write that blocks.
            calls.removeIf(OutboundCall::isOver);
            calls.add(call);
            schedule();
        }
        link.write();
        return true;
    }

    private boolean isBackedOff() {
        long now = link.network().nanoTime();
        return state != State.OPEN && (refusals.remainingNanos(now) > 0 || link.backoffNanos(now) > 0);
    }

    /** Changes this channel under the link's lock, and then writes whatever has become ready. */
    private void change(Runnable change) {
        synchronized (link) {
            change.run();
            schedule();
        }
        link.write();
    }

    /** Opens the channel, if it is not open with current headers, even without a message to send. */
    public void probe() {
        change(() -> isProbing = state == State.IDLE || state == State.REFUSED || hasOldNotice());
    }

    public boolean isAccepted() {
        return receiver != null;
    }

    private boolean hasWork() {
        return !isClosed && (!waiting.isEmpty() || !calls.isEmpty() || isProbing);
    }

    /** Queues this channel at the link if it has something to write: now, or after the backoff. */
    private void schedule() {
        if (isQueued || !hasWork() || state == State.OPENING) {
            return;
        }
        long backoff =
                state == State.OPEN ? 0 : refusals.remainingNanos(link.network().nanoTime());
        if (backoff == 0) {
            isQueued = true;
            link.enqueue(this);
        } else if (!isDelayed) {
            isDelayed = true;
            link.network().after(backoff, () -> change(() -> isDelayed = false));
        }
    }

    /** Adds the next frames of this channel to the buffer of the link. */
    void writeFrames(FrameWriter buffer) {
        isQueued = false;
        if (state == State.OPEN && needsNewHeaders()) {
            // The new channel replaces this one at the peer, which would take a close for the end of this process.
            state = State.IDLE;
        }
        if (state == State.OPEN) {
            isProbing = isProbing && hasOldNotice();
            writeWaiting(buffer);
            schedule();
        } else if (hasWork()) {
            reset();
            number = link.register(this);
            state = State.OPENING;
            startedNanos = link.network().nanoTime();
            isProbing = false;
            WireHeaders headers = self.headers(nextHello(), destination.incarnation());
            announced = headers.handshake();
            announcedNotice = headers.notice();
            HeaderLines lines = new HeaderLines()
                    .add(HeaderLines.GROUP, destination.group())
                    .add(headers);
            buffer.write(LinkFrame.OPEN, number, lines.bytes());
        }
    }

    /** Returns the envelope that opens this channel, with the handshake of the next request. */
    private Envelope nextHello() {

        return waiting.isEmpty()
                ? hello
                : waiting.first().envelope().handshake().map(hello::with).orElse(hello);
    }

    private void writeWaiting(FrameWriter buffer) {
        long end = buffer.sizeBytes() + QUANTUM_BYTES;
        long before = waiting.bytes();
        while (!waiting.isEmpty() && isAnnounced(waiting.first()) && buffer.sizeBytes() < end) {
            buffer.write(number, waiting.remove());
        }
        link.addWaitingBytes(waiting.bytes() - before);
        while (!calls.isEmpty() && !namesDroppedLog() && buffer.sizeBytes() < end) {
            OutboundCall call = calls.remove();
            if (call.begin()) {
                ByteBuffer id = ByteBuffer.allocate(Long.BYTES).putLong(0, link.register(call));
                buffer.write(LinkFrame.CALL, number, id, call.body());
            }
        }
    }

    /** Receives a frame of the peer, on the thread that reads from the link. */
    void read(Frame frame, long now) {
        long channelId = frame.number();
        try {
            switch (frame.kind()) {
                case MESSAGE -> responded(frame, now);
                case ACCEPT -> accepted(channelId, WireHeaders.readResponse(hello, HeaderLines.read(frame.content())));
                case REFUSE -> ended(channelId, Failure.of(ProblemJson.read(frame.content())), false);
                case CLOSE -> ended(channelId, Failure.CLOSED, false);
                case STARTED -> change(refusals::end);
                default -> throw new MalformedException("a frame " + frame.kind() + " makes no sense on a channel");
            }
        } catch (MalformedException e) {
            ended(channelId, Failure.of(e), true);
        }
    }

    private void responded(Frame frame, long now) throws MalformedException {
        Receiver from = receiver;
        if (from == null || from.channelId != frame.number()) {
            return;
        }
        Message response = from.frames.read(frame);
        if (from.recheck.isDue(now)) {
            from.isAdmitted = peer.onResponse(from.headers);
        }
        if (from.isAdmitted) {
            peer.receive(response);
        }
    }

    private void accepted(long channelId, WireHeaders headers) {
        long since;
        synchronized (link) {
            if (number != channelId || state != State.OPENING) {
                return;
            }
            receiver = new Receiver(headers);
            since = startedNanos;
        }
        fallback.onAccepted();
        peer.accepted(headers, since);
        synchronized (link) {
            if (number == channelId) {
                state = State.OPEN;
                refusals.end();
                schedule();
            }
        }
        link.write();
    }

    /** Ends or backs off the channel after a failure. If {@code isOpen}, the peer still thinks it open, and is notified. */
    private void ended(long channelId, Failure failure, boolean isOpen) {
        Runnable report;
        synchronized (link) {
            if (number != channelId) {
                return;
            }
            if (isOpen) {
                link.forget(channelId, true);
            }
            boolean isRefused = failure.kind() == Failure.Kind.REFUSED;
            report = report(failure, startedNanos, isRefused);
            if (isRefused) {
                // A refused channel keeps its number, because the peer reports on it when the group has started.
                state = State.REFUSED;
                receiver = null;
                refusals.failed(startedNanos, link.network().nanoTime());
            } else {
                state = State.IDLE;
                reset();
                schedule();
            }
        }
        report.run();
        link.write();
    }

    /** Records the end of the link's connection, and returns the callback that notifies the group. */
    Runnable lost(Failure failure, boolean wasOpen, long openedNanos) {
        // A group that was refused has no connection that it could lose.
        Runnable report = state == State.REFUSED
                ? () -> {}
                : report(failure, wasOpen ? startedNanos : openedNanos, state != State.OPEN);
        isQueued &= wasOpen;
        reset();
        // The next connection may reach another process, so earlier refusals no longer count.
        refusals.end();
        schedule();
        return report;
    }

    /** Returns the callback that notifies the group of a failure; run it without the lock. */
    private Runnable report(Failure failure, long since, boolean dropsWaiting) {
        List<Message> messages = dropsWaiting ? takeMessages() : List.of();
        List<OutboundCall> unsent = dropsWaiting ? takeCalls() : List.of();
        isProbing &= !dropsWaiting;
        boolean isUsed = !isClosed;
        return () -> {
            if (isUsed && !fallback.takesOver(failure, messages)) {
                peer.failed(failure, since);
            }
            unsent.forEach(call -> call.fail(failure.reason()));
        };
    }

    /** Called when the other node has been silent for an election timeout. */
    void silent() {
        peer.silent();
    }

    /** Updates the incarnation that the peer must have; its address stays. Reopens the channel if it leads to another one. */
    public void update(Destination other) {
        change(() -> {
            Receiver to = receiver;
            boolean isSameMember = to == null
                    ? destination.equals(other)
                    : other.admits(to.headers.envelope().incarnation());
            destination = other;
            refusals.end();
            if (!isSameMember) {
                reset();
            }
        });
    }

    /** Ends the channel, unless it goes to this run of the peer's process. */
    public void abort(long current) {
        change(() -> {
            // The peer's run id is unknown while the channel is being opened.
            Receiver to = receiver;
            long run = to == null ? WireHeaders.NO_RUN : to.headers.run();
            if (current == WireHeaders.NO_RUN || (run != WireHeaders.NO_RUN && run != current)) {
                reset();
            }
        });
    }

    private void reset() {
        link.forget(number, state == State.OPENING || state == State.OPEN);
        number = 0;
        state = State.IDLE;
        receiver = null;
    }

    /**
     * Ends the channel, and returns the unsent messages. Control messages are still sent, because one may transfer
     * leadership.
     */
    public List<Message> close() {
        List<Message> rest;
        List<OutboundCall> unsent;
        synchronized (link) {
            FrameWriter buffer = link.buffer();
            if (state == State.OPEN && buffer != null && link.lane() == Lane.CONTROL) {
                writeWaiting(buffer);
            }
            rest = takeMessages();
            unsent = takeCalls();
            isClosed = true;
            reset();
        }
        link.write();
        // Fail the calls on another thread: their callbacks must not run under the locks that the caller may hold.
        unsent.forEach(call -> link.network().after(0, () -> call.fail("it was removed or has moved")));
        return rest;
    }

    private List<Message> takeMessages() {
        link.addWaitingBytes(-waiting.bytes());
        return waiting.removeAll();
    }

    private List<OutboundCall> takeCalls() {
        List<OutboundCall> all = List.copyOf(calls);
        calls.clear();
        return all;
    }
}
