package io.raftlite.sim.jvm;

import io.raftlite.sim.KitInternals;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.function.Consumer;
import okio.Buffer;
import org.xnio.StreamConnection;
import org.xnio.conduits.ReadReadyHandler;
import org.xnio.conduits.StreamSinkConduit;
import org.xnio.conduits.StreamSourceConduit;

/** The node's end of an upgraded connection, which carries a batch stream. Its writes never block. */
final class SimUpgrade extends StreamConnection {
    private final Buffer received = new Buffer();
    private final Consumer<byte[]> sender;
    private final Runnable onClose;
    private ReadReadyHandler reader;

    SimUpgrade(Consumer<byte[]> sender, Runnable onClose) {
        super(SimExchange.IO_THREAD);
        this.sender = sender;
        this.onClose = onClose;
        setSourceConduit(conduit(StreamSourceConduit.class));
        setSinkConduit(conduit(StreamSinkConduit.class));
    }

    void receive(byte[] bytes) {
        received.write(bytes);
        getIoThread().execute(this::notifyReader);
    }

    private void notifyReader() {
        while (isOpen() && received.size() > 0) {
            reader.readReady();
        }
    }

    private <T> T conduit(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                SimUpgrade.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> call(method, arguments)));
    }

    private Object call(Method method, Object[] arguments) throws java.io.IOException {
        return switch (method.getName()) {
            case "read" -> Math.max(0, received.read((ByteBuffer) arguments[0]));
            case "write" -> write((ByteBuffer) arguments[0]);
            case "flush" -> true;
            case "setReadReadyHandler" -> {
                reader = (ReadReadyHandler) arguments[0];
                yield null;
            }
            default -> {
                if (method.getReturnType() != void.class) {
                    throw SimJvm.fail(KitInternals.violation("SimUpgrade lacks " + method));
                }
                yield null;
            }
        };
    }

    private int write(ByteBuffer from) throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
        byte[] bytes = new byte[from.remaining()];
        from.get(bytes);
        sender.accept(bytes);
        return bytes.length;
    }

    @Override
    protected void closeAction() {
        onClose.run();
    }

    @Override
    protected void notifyReadClosed() {}

    @Override
    protected void notifyWriteClosed() {}

    @Override
    public SocketAddress getPeerAddress() {
        return SimExchange.ADDRESS;
    }

    @Override
    public SocketAddress getLocalAddress() {
        return SimExchange.ADDRESS;
    }
}
