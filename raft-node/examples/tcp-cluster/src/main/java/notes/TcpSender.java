package notes;

import io.raftlite.EntryId;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Transport;
import io.raftlite.wire.MessageCodec;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Sends messages to the other members, and asks them for snapshots. A connection begins with the id and the address of its sender. Then
 * follow frames, whose first byte says what they are.
 */
public class TcpSender implements Transport, AutoCloseable {

    static final int MESSAGE = 'M';
    static final int PACKET = 'P';
    static final int SNAPSHOT = 'S';
    static final int TIMEOUT_MILLIS = 10_000;

    private static final int MAX_PEERS = 64;

    private interface Frame {
        void writeTo(DataOutputStream out) throws IOException;
    }

    private final NodeId self;
    private final Map<NodeId, InetSocketAddress> addresses = new ConcurrentHashMap<>();
    private final Map<NodeId, BlockingQueue<Frame>> queues = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** The known addresses include the one at which this member listens. */
    public TcpSender(NodeId self, Map<NodeId, InetSocketAddress> known) {
        this.self = self;
        known.forEach(this::learn);
    }

    public InetSocketAddress address() {
        return addresses.get(self);
    }

    /**
     * Records the address of a peer. A member that was down may not know its leader from any configuration, and must respond all the
     * same. Each peer has its own queue and thread, so one that is down delays no other.
     */
    public synchronized void learn(NodeId peer, InetSocketAddress address) {
        if (queues.containsKey(peer)) {
            addresses.put(peer, address);
        } else if (queues.size() < MAX_PEERS && !threads.isShutdown()) {
            BlockingQueue<Frame> queue = new ArrayBlockingQueue<>(256);
            addresses.put(peer, address);
            queues.put(peer, queue);
            threads.execute(() -> sendAll(peer, queue));
        }
    }

    /** Never blocks. The protocol repeats what is dropped. */
    @Override
    public void send(Message message) {
        offer(message.envelope().to(), out -> {
            out.write(MESSAGE);
            out.write(MessageCodec.encode(message));
        });
    }

    /** Sends a packet of the program, which may be dropped too. */
    public void send(NodeId peer, byte[] packet) {
        offer(peer, out -> {
            out.write(PACKET);
            out.writeInt(packet.length);
            out.write(packet);
        });
    }

    private void offer(NodeId peer, Frame frame) {
        BlockingQueue<Frame> queue = queues.get(peer);
        if (queue != null) {
            queue.offer(frame);
        }
    }

    private void sendAll(NodeId peer, BlockingQueue<Frame> queue) {
        try {
            while (true) {
                Frame first = queue.take();
                try (Socket socket = connect(peer, first)) {
                    DataOutputStream out = output(socket);
                    for (; ; out.flush()) {
                        queue.take().writeTo(out);
                    }
                } catch (IOException | IllegalArgumentException lost) {
                    queue.clear();
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    public InputStream openSnapshot(NodeId peer, EntryId snapshot) throws IOException {
        Socket socket = connect(peer, out -> {
            out.write(SNAPSHOT);
            out.writeLong(snapshot.index());
            out.writeLong(snapshot.term());
        });
        return socket.getInputStream(); // closing the stream closes the socket
    }

    private Socket connect(NodeId peer, Frame first) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(addresses.get(peer), TIMEOUT_MILLIS);
            DataOutputStream out = output(socket);
            out.writeUTF(self.value());
            out.writeUTF(address().getHostString());
            out.writeShort(address().getPort());
            first.writeTo(out);
            out.flush();
            return socket;
        } catch (IOException | IllegalArgumentException failure) {
            socket.close();
            throw failure;
        }
    }

    private static DataOutputStream output(Socket socket) throws IOException {
        return new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    }

    @Override
    public synchronized void close() {
        threads.shutdownNow();
    }
}
