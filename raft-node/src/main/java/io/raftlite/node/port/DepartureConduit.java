package io.raftlite.node.port;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.xnio.StreamConnection;
import org.xnio.XnioIoThread;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Notices a plain caller that leaves between two requests, and {@linkplain Exchanges#closeOnOtherThread closes its connection cheaply}, in place of
 * Undertow. After an overload, thousands of callers leave at once. Closing those would stop an I/O thread for a second, in which further
 * callers would open connections, and leave. Without this class, a node that was offered twice its capacity does not recover at half of it.
 */
final class DepartureConduit extends AbstractStreamSourceConduit<StreamSourceConduit> {
    private final StreamConnection connection;
    private final BooleanSupplier isBetweenRequests;
    private volatile boolean hasLeft;

    private DepartureConduit(StreamConnection connection, BooleanSupplier isBetweenRequests) {
        super(connection.getSourceChannel().getConduit());
        this.connection = connection;
        this.isBetweenRequests = isBetweenRequests;
    }

    static void install(StreamConnection connection, BooleanSupplier isBetweenRequests) {
        connection.getSourceChannel().setConduit(new DepartureConduit(connection, isBetweenRequests));
    }

    @Override
    public int read(ByteBuffer buffer) throws IOException {
        int count = next.read(buffer);
        if (count >= 0 || hasLeft || !isBetweenRequests.getAsBoolean()) {
            return count;
        }
        hasLeft = true;
        next.suspendReads();
        // The close begins in a task of its own, so that it does not race with the rest of Undertow's listener.
        XnioIoThread thread = connection.getIoThread();
        return Exchanges.tryExecute(thread, () -> Exchanges.closeOnOtherThread(thread, List.of(connection)))
                ? 0
                : count;
    }

    @Override
    public void resumeReads() {
        if (!hasLeft) {
            next.resumeReads();
        }
    }
}
