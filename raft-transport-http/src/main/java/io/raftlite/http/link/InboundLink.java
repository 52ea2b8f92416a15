package io.raftlite.http.link;

import io.raftlite.Message;
import io.raftlite.common.Timer;
import io.raftlite.http.codec.Frame;
import io.raftlite.http.codec.FrameWriter;
import io.raftlite.http.codec.HeaderLines;
import io.raftlite.http.codec.LinkFrame;
import io.raftlite.http.codec.LinkReader;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.ProblemJson;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A link that another node has opened, with a channel for each group that sends on it. Responses go back on it. While the
 * connection accepts no more bytes they are buffered, and those that do not fit are dropped.
 *
 * <p>One thread at a time reads; the other methods are thread-safe. Nothing blocks.
 */
public final class InboundLink {
    /** The maximum number of refused groups whose start is reported to the other node; it retries the others by itself. */
    private static final int MAX_AWAITED = 10_000;

    /** No group has a longer name. */
    private static final int MAX_NAME_CHARS = 64;

    private static final int MAX_WAITING_BYTES = 1 << 20;
    private static final Logger logger = LoggerFactory.getLogger(InboundLink.class);

    /** A group of this node, to which other nodes open channels. */
    public interface Group {
        /** Reads the headers that open a channel. If they are not accepted, {@code refuse} gets the reason. */
        Optional<WireHeaders> admit(WireHeaders.Lookup lookup, @Nullable SSLSession sender, Consumer<Refusal> refuse);

        /** Returns the headers with which the group accepts a channel. */
        WireHeaders identity(WireHeaders request);

        /** Creates the channel of an admitted sender. */
        Channel channel(InboundLink link, long number, WireHeaders headers);
    }

    /** A group's end of a channel. */
    public interface Channel {
        /** Called when the link knows the channel, and before any frame. */
        void start();

        /** Receives a request. */
        void receive(Frame frame, long now);

        /** Starts a call, or returns why it is refused. */
        Optional<Refusal> call(long call, ByteBuffer body, long now);

        /** Called when the sender's node has been silent for an election timeout. */
        void silent();

        /**
         * Ends the channel; nothing happens if it has ended already.
         *
         * @param isDisconnect whether to report to the group that the sender has disconnected
         */
        void end(boolean isDisconnect);
    }

    /** The unsent bytes of a call's result, and the callback that releases their memory. */
    private record Result(long call, ByteBuffer bytes, Runnable release) {}

    private final Network network;
    private final Timeouts timeouts;
    private final Map<String, Group> groups;
    private final Consumer<InboundLink> onEnd;
    private final Lane lane;
    private final Network.Incoming connection;
    private final LinkReader frames = new LinkReader(this::take);
    private final Runnable flush = this::flush;
    private final Map<Long, Channel> channels = new ConcurrentHashMap<>();

    /** The groups that do not run here, with the channel that was refused last. */
    private final Map<String, Long> awaited = new ConcurrentHashMap<>();

    // Used by the thread that reads.
    private long readNanos;
    private long signOfLifeNanos;
    private long silentNanos;
    private boolean isActive = true;
    private boolean isWarned;

    /** Whether the link itself has buffered responses to the frames just read, such as probes. */
    private boolean hasResponses;

    // Guarded by this object.
    private final FrameWriter out = new FrameWriter();

    /**
     * The results of calls. They are sent in parts, so that responses to appends do not wait behind a large one. Their
     * memory budget bounds this queue.
     */
    private final ArrayDeque<Result> results = new ArrayDeque<>();

    /** Whether the socket is full, so that writing resumes in {@link #writable}. */
    private boolean isBlocked;

    private volatile boolean isEnded;

    /** @param groups a view of the groups that run here, by name */
    InboundLink(
            Lane lane,
            Network.Incoming connection,
            Network network,
            Timeouts timeouts,
            Map<String, Group> groups,
            Consumer<InboundLink> onEnd) {
        this.network = network;
        this.timeouts = timeouts;
        this.groups = groups;
        this.onEnd = onEnd;
        this.lane = lane;
        this.connection = connection;
        this.signOfLifeNanos = network.nanoTime();
    }

    public Lane lane() {
        return lane;
    }

    @Nullable
    public SSLSession session() {
        return connection.session();
    }

    /** Returns whether no group has accepted a channel from the other node. */
    boolean isUnused() {
        return channels.isEmpty();
    }

    public void read(ByteBuffer bytes) throws MalformedException {
        isActive = true;
        readNanos = network.nanoTime();
        frames.read(bytes);
        if (readNanos - signOfLifeNanos >= timeouts.outboundIdle().toNanos() / 2) {
            // The sender's probe waits behind a large frame on a slow link. Closing channel 0, which does not exist, is
            // a keep-alive.
            signOfLifeNanos = readNanos;
            respond(LinkFrame.CLOSE, 0);
        }
        if (hasResponses) {
            hasResponses = false;
            flush();
        }
    }

    private void take(Frame frame) throws MalformedException {
        if (isEnded) {
            // The groups were notified of the end of this link, so they must get no more frames.
            return;
        }
        long number = frame.number();
        // Null also if the channel was ended here, and the sender does not know yet.
        Channel channel = channels.get(number);
        switch (frame.kind()) {
            case MESSAGE -> {
                if (channel != null) {
                    channel.receive(frame, readNanos);
                }
            }
            case CLOSE -> {
                if (channels.remove(number) != null && channel != null) {
                    channel.end(true);
                }
            }
            case CALL -> call(channel, frame.content());
            case OPEN -> open(number, HeaderLines.read(frame.content()));
            case PROBE -> {
                signOfLifeNanos = readNanos;
                respond(LinkFrame.PROBE, 0);
            }
            default ->
                throw new MalformedException("a frame " + frame.kind() + " comes only from the node that was called");
        }
    }

    private void open(long number, WireHeaders.Lookup lookup) throws MalformedException {
        if (channels.containsKey(number)) {
            throw new MalformedException("channel " + number + " is open already");
        }
        String name = Objects.requireNonNullElse(lookup.get(HeaderLines.GROUP), "");
        // Record the name before the lookup, or a group that starts in between would not be reported.
        if (awaited.size() < MAX_AWAITED && name.length() <= MAX_NAME_CHARS) {
            awaited.put(name, number);
        }
        Group group = groups.get(name);
        if (group == null) {
            refuse(LinkFrame.REFUSE, number, Refusal.noGroup(name, groups.containsKey("")));
            return;
        }
        awaited.remove(name);
        Optional<WireHeaders> headers =
                group.admit(lookup, session(), refusal -> refuse(LinkFrame.REFUSE, number, refusal));
        if (headers.isPresent()) {
            WireHeaders own = group.identity(headers.get());
            respond(LinkFrame.ACCEPT, number, new HeaderLines().add(own).bytes());
            add(number, group, headers.get());
        }
    }

    /** Adds a channel whose sender is admitted. */
    private void add(long number, Group group, WireHeaders headers) {
        Channel channel = group.channel(this, number, headers);
        frames.allowLargeFrames();
        channels.put(number, channel);
        channel.start();
        if (isEnded) {
            channel.end(false);
        }
    }

    private void call(@Nullable Channel channel, ByteBuffer content) throws MalformedException {
        if (content.remaining() < Long.BYTES || content.getLong(content.position()) >>> LinkFrame.NUMBER_BITS != 0) {
            throw new MalformedException("a call must begin with its number, which has 56 bits");
        }
        long call = content.getLong();
        Optional<Refusal> refusal =
                channel == null ? Optional.of(Refusal.stopping()) : channel.call(call, content, readNanos);
        refusal.ifPresent(reason -> refuse(LinkFrame.CALL_REFUSED, call, reason));
    }

    private void refuse(LinkFrame kind, long number, Refusal refusal) {
        if (refusal.status() == HttpURLConnection.HTTP_FORBIDDEN && !isWarned) {
            // Once for each link: thousands of groups may refuse the same certificate.
            isWarned = true;
            logger.warn("[ACCESS] refuses {}: {}", connection, refusal.message());
        }
        respond(kind, number, ProblemJson.write(refusal));
    }

    /** Adds a frame that is written after this read. */
    private void respond(LinkFrame kind, long number, ByteBuffer... content) {
        hasResponses = true;
        append(kind, number, content);
    }

    private synchronized void append(LinkFrame kind, long number, ByteBuffer... content) {
        if (out.sizeBytes() > MAX_WAITING_BYTES) {
            // Dropping the frame is no option, because the other node would wait for it forever.
            connection.close();
        } else {
            out.write(kind, number, content);
        }
    }

    /** Notifies the other node that a group has started, if it was refused before. */
    void started(String group) {
        Long refused = awaited.remove(group);
        if (refused != null) {
            append(LinkFrame.STARTED, refused);
            flush();
        }
    }

    /** Ends a channel, unless the other node has ended it. */
    public void close(long number, Channel channel) {
        if (channels.remove(number, channel)) {
            append(LinkFrame.CLOSE, number);
            flush();
        }
    }

    /** Sends a response on a channel, unless too many wait. */
    public synchronized void send(long number, Message response) {
        if (!isEnded && out.sizeBytes() <= MAX_WAITING_BYTES) {
            out.write(number, response);
            DeferredWrites.run(flush);
        }
    }

    /** Sends the result of a call, and runs {@code release} when its bytes are no longer needed. */
    public synchronized void send(long call, ByteBuffer result, Runnable release) {
        if (isEnded) {
            release.run();
        } else {
            results.add(new Result(call, result.duplicate(), release));
            DeferredWrites.run(flush);
        }
    }

    /** Called when the connection accepts bytes again. */
    public synchronized void writable() {
        isBlocked = false;
        flush();
    }

    private synchronized void flush() {
        while (!isBlocked && !isEnded) {
            while (!results.isEmpty() && out.sizeBytes() < LinkFrame.MAX_SMALL_BYTES) {
                writePart(results.remove());
            }
            // Write even if the buffer is empty, because TLS may hold unsent bytes.
            ByteBuffer bytes = ByteBuffer.wrap(out.array(), 0, out.sizeBytes());
            isBlocked = !connection.write(bytes);
            out.consumed(bytes.position());
            if (results.isEmpty()) {
                return;
            }
        }
    }

    private void writePart(Result result) {
        ByteBuffer rest = result.bytes;
        if (rest.remaining() <= LinkFrame.MAX_SMALL_BYTES) {
            out.write(LinkFrame.RESULT, result.call, rest);
            result.release.run();
        } else {
            out.write(LinkFrame.RESULT_PART, result.call, rest.slice(rest.position(), LinkFrame.MAX_SMALL_BYTES));
            rest.position(rest.position() + LinkFrame.MAX_SMALL_BYTES);
            results.add(result);
        }
    }

    /**
     * Checks periodically how long the other node has been silent; a live one sends probes. Delays of this node do not
     * count: the socket is read first, and a late check counts as one period.
     */
    void checkLater() {
        boolean isMonitored = lane == Lane.CONTROL && !groups.containsKey("");
        long periodNanos = timeouts.checkNanos(isMonitored);
        Runnable check = () -> {
            silentNanos = isActive ? 0 : silentNanos + periodNanos;
            isActive = false;
            if (isMonitored && timeouts.isFirstSilent(silentNanos, periodNanos)) {
                channels.values().forEach(channel -> Timer.runSafely(channel::silent));
            }
            if (silentNanos >= timeouts.inboundIdle().toNanos()) {
                end(false);
            } else if (!isEnded) {
                checkLater();
            }
        };
        network.after(periodNanos, () -> connection.afterReading(check));
    }

    /** Ends the connection and all channels. May be called again. */
    public void end() {
        end(true);
    }

    /** @param isDisconnect false after a timeout, which says nothing about the other node */
    private void end(boolean isDisconnect) {
        synchronized (this) {
            if (isEnded) {
                return;
            }
            isEnded = true;
            results.forEach(result -> result.release.run());
            results.clear();
        }
        onEnd.accept(this);
        connection.close();
        channels.values().forEach(channel -> Timer.runSafely(() -> channel.end(isDisconnect)));
    }
}
