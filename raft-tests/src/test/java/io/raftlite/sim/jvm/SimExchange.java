package io.raftlite.sim.jvm;

import io.raftlite.sim.KitInternals;
import io.undertow.connector.ByteBufferPool;
import io.undertow.server.Connectors;
import io.undertow.server.DefaultByteBufferPool;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.HttpUpgradeListener;
import io.undertow.server.SSLSessionInfo;
import io.undertow.server.ServerConnection;
import io.undertow.util.HttpString;
import io.undertow.util.Protocols;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import okhttp3.Headers;
import org.xnio.ChannelListener;
import org.xnio.IoUtils;
import org.xnio.Option;
import org.xnio.OptionMap;
import org.xnio.StreamConnection;
import org.xnio.XnioIoThread;
import org.xnio.XnioWorker;
import org.xnio.channels.Configurable;
import org.xnio.channels.ConnectedChannel;
import org.xnio.conduits.ConduitStreamSinkChannel;
import org.xnio.conduits.ConduitStreamSourceChannel;
import org.xnio.conduits.StreamSinkConduit;
import org.xnio.conduits.StreamSourceConduit;

/** A connection for one HTTP request to the production handlers of a node. It replaces Undertow's socket and parser. */
public final class SimExchange extends ServerConnection {
    private static final int BUFFER_BYTES = 1024;
    private static final ByteBufferPool BUFFERS = new DefaultByteBufferPool(false, BUFFER_BYTES, -1, 0);
    static final SocketAddress ADDRESS = InetSocketAddress.createUnresolved("client.invalid", 1);
    static final XnioIoThread IO_THREAD = new IoThread();

    private final HttpServerExchange exchange = new HttpServerExchange(this);
    private final ByteBuffer request;
    private final ByteArrayOutputStream response = new ByteArrayOutputStream();
    private final ConduitStreamSourceChannel source =
            new ConduitStreamSourceChannel(Configurable.EMPTY, conduit(StreamSourceConduit.class));
    private final ConduitStreamSinkChannel sink =
            new ConduitStreamSinkChannel(Configurable.EMPTY, conduit(StreamSinkConduit.class));
    private final List<CloseListener> listeners = new ArrayList<>();
    private final Consumer<SimHttp.Reply> receiver;
    private final Consumer<SimHttp.Reply> parts;
    private HttpUpgradeListener upgradeListener;
    private SimUpgrade upgraded;
    private boolean isWritten;
    private boolean isOpen = true;

    /**
     * Prepares the exchange, which allows keep-alive, endless responses and upgrades.
     *
     * @param receiver gets the last part of the response once; {@link SimHttp.Reply#RESET} if the connection ends before
     * @param parts gets each other part of the body, and each write after an upgrade
     */
    SimExchange(SimHttp.Message message, Consumer<SimHttp.Reply> receiver, Consumer<SimHttp.Reply> parts) {
        this.parts = parts;
        this.request = ByteBuffer.wrap(message.body());
        this.receiver = receiver;
        String[] target = message.target().split("\\?", 2);
        exchange.setProtocol(Protocols.HTTP_1_1)
                .setRequestMethod(new HttpString(message.method()))
                .setPersistent(true)
                .setRequestScheme("http")
                .setRequestURI(target[0])
                .setRequestPath(target[0])
                .setRelativePath(target[0])
                .setQueryString(target.length > 1 ? target[1] : "");
        for (int i = 0; i < message.headers().size(); i++) {
            exchange.getRequestHeaders()
                    .add(
                            new HttpString(message.headers().name(i)),
                            message.headers().value(i));
        }
        exchange.getRequestHeaders().put(io.undertow.util.Headers.CONTENT_LENGTH, request.remaining());
        if (!request.hasRemaining()) {
            Connectors.terminateRequest(exchange);
        }
    }

    /** Passes bytes of the client to the handler of the upgraded connection. */
    void receive(byte[] bytes) {
        upgraded.receive(bytes);
    }

    void serve(HttpHandler handler) {
        SimJvm jvm = SimJvm.current();
        Connectors.executeRootHandler(
                own -> {
                    try {
                        handler.handleRequest(own);
                    } catch (Exception bug) {
                        // Undertow would only log it.
                        jvm.log(() -> "a handler has failed", bug);
                        throw bug;
                    }
                },
                exchange);
    }

    private <T> T conduit(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                SimExchange.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> call(method, arguments)));
    }

    /** Implements both conduits; they never wait. */
    private Object call(Method method, Object[] arguments) throws ClosedChannelException {
        if (!isOpen && method.getName().equals("write")) {
            throw new ClosedChannelException();
        }
        return switch (method.getName()) {
            case "read" -> read((ByteBuffer) arguments[0]);
            case "transferTo" -> (long) read(ByteBuffer.allocate(request.remaining()));
            case "write", "writeFinal" -> {
                isWritten |= method.getName().equals("writeFinal");
                if (arguments[0] instanceof ByteBuffer[] parts) {
                    yield Arrays.stream(parts)
                            .skip((int) arguments[1])
                            .limit((int) arguments[2])
                            .mapToLong(this::write)
                            .sum();
                }
                yield write((ByteBuffer) arguments[0]);
            }
            case "terminateWrites" -> {
                isWritten = true;
                yield null;
            }
            case "flush" -> {
                if (isWritten) {
                    Connectors.terminateResponse(exchange);
                } else if (isOpen) {
                    parts.accept(takeWritten());
                }
                yield true;
            }
            case "isWriteShutdown" -> isWritten;
            case "isReadShutdown", "isReadResumed", "isWriteResumed" -> false;
            case "getReadThread", "getWriteThread" -> IO_THREAD;
            default -> {
                if (method.getReturnType() != void.class) {
                    throw SimJvm.fail(KitInternals.violation("SimExchange lacks " + method));
                }
                yield null;
            }
        };
    }

    private int read(ByteBuffer into) {
        if (!request.hasRemaining()) {
            Connectors.terminateRequest(exchange);
            return -1;
        }
        int count = Math.min(into.remaining(), request.remaining());
        into.put(request.slice(request.position(), count));
        request.position(request.position() + count);
        return count;
    }

    private int write(ByteBuffer from) {
        byte[] bytes = new byte[from.remaining()];
        from.get(bytes);
        response.writeBytes(bytes);
        return bytes.length;
    }

    @Override
    protected void exchangeComplete(HttpServerExchange completed) {
        if (upgradeListener == null || !isOpen) {
            end(takeWritten());
            return;
        }
        SimHttp.Reply head = takeWritten();
        parts.accept(head);
        upgraded = new SimUpgrade(
                bytes -> parts.accept(new SimHttp.Reply(head.status(), head.headers(), bytes)), this::close);
        upgradeListener.handleUpgrade(upgraded, exchange);
    }

    private SimHttp.Reply takeWritten() {
        Headers.Builder headers = new Headers.Builder();
        exchange.getResponseHeaders()
                .forEach(values ->
                        headers.addUnsafeNonAscii(values.getHeaderName().toString(), values.getFirst()));
        if (!exchange.isPersistent() && upgradeListener == null) {
            headers.set("Connection", "close");
        }
        byte[] body = response.toByteArray();
        response.reset();
        return new SimHttp.Reply(exchange.getStatusCode(), headers.build(), body);
    }

    @Override
    public void close() {
        end(SimHttp.Reply.RESET);
    }

    private void end(SimHttp.Reply reply) {
        if (isOpen) {
            isOpen = false;
            IoUtils.safeClose(upgraded);
            listeners.forEach(listener -> listener.closed(this));
            receiver.accept(reply);
        }
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public void addCloseListener(CloseListener listener) {
        listeners.add(listener);
    }

    @Override
    protected ConduitStreamSinkChannel getSinkChannel() {
        return sink;
    }

    @Override
    protected ConduitStreamSourceChannel getSourceChannel() {
        return source;
    }

    @Override
    protected StreamSinkConduit getSinkConduit(HttpServerExchange own, StreamSinkConduit conduit) {
        return conduit;
    }

    @Override
    public ByteBufferPool getByteBufferPool() {
        return BUFFERS;
    }

    @Override
    public int getBufferSize() {
        return BUFFER_BYTES;
    }

    @Override
    public XnioIoThread getIoThread() {
        return IO_THREAD;
    }

    @Override
    public OptionMap getUndertowOptions() {
        return OptionMap.EMPTY;
    }

    @Override
    public SocketAddress getPeerAddress() {
        return ADDRESS;
    }

    @Override
    public <A extends SocketAddress> A getPeerAddress(Class<A> type) {
        return type.cast(ADDRESS);
    }

    @Override
    public SocketAddress getLocalAddress() {
        return ADDRESS;
    }

    @Override
    public <A extends SocketAddress> A getLocalAddress(Class<A> type) {
        return type.cast(ADDRESS);
    }

    @Override
    public String getTransportProtocol() {
        return "http/1.1";
    }

    @Override
    @SuppressWarnings("deprecation")
    public org.xnio.Pool<ByteBuffer> getBufferPool() {
        return null;
    }

    @Override
    public XnioWorker getWorker() {
        return null;
    }

    @Override
    public HttpServerExchange sendOutOfBandResponse(HttpServerExchange own) {
        return null;
    }

    @Override
    public SSLSessionInfo getSslSessionInfo() {
        return null;
    }

    @Override
    protected StreamConnection upgradeChannel() {
        return null;
    }

    @Override
    public ChannelListener.Setter<? extends ConnectedChannel> getCloseSetter() {
        return null;
    }

    @Override
    public <T> T getOption(Option<T> option) {
        return null;
    }

    @Override
    public <T> T setOption(Option<T> option, T value) {
        return null;
    }

    @Override
    public boolean supportsOption(Option<?> option) {
        return false;
    }

    @Override
    public boolean isContinueResponseSupported() {
        return false;
    }

    @Override
    public boolean isRequestTrailerFieldsSupported() {
        return false;
    }

    @Override
    protected boolean isUpgradeSupported() {
        return true;
    }

    @Override
    protected boolean isConnectSupported() {
        return false;
    }

    @Override
    public void terminateRequestChannel(HttpServerExchange own) {}

    @Override
    public void setSslSessionInfo(SSLSessionInfo session) {}

    @Override
    protected void setUpgradeListener(HttpUpgradeListener listener) {
        upgradeListener = listener;
    }

    @Override
    protected void setConnectListener(HttpUpgradeListener listener) {}

    @Override
    protected void maxEntitySizeUpdated(HttpServerExchange own) {}

    /** Stands for the I/O threads of all nodes. It is never started: its tasks are events of the process that adds them. */
    private static final class IoThread extends XnioIoThread {
        private final SimExecutor tasks = new SimExecutor(1, task -> new Thread(task, "raft-io"));

        private IoThread() {
            super(null, 0);
        }

        @Override
        public void execute(Runnable task) {
            tasks.execute(task);
        }

        @Override
        public Key executeAfter(Runnable task, long time, TimeUnit unit) {
            ScheduledFuture<?> planned = tasks.schedule(task, time, unit);
            return () -> planned.cancel(false);
        }

        @Override
        public Key executeAtInterval(Runnable task, long time, TimeUnit unit) {
            ScheduledFuture<?> planned = tasks.scheduleWithFixedDelay(task, time, time, unit);
            return () -> planned.cancel(false);
        }
    }
}
