package notes;

import io.raftlite.EntryId;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Transport;
import io.raftlite.wire.MessageCodec;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Sends messages to the other members, and asks them for snapshots. The first byte of a connection says which it is for. */
public class TcpSender implements Transport, AutoCloseable {

    static final int MESSAGES = 'M';
    static final int SNAPSHOT = 'S';
    static final int TIMEOUT_MILLIS = 10_000;

    private final Map<NodeId, InetSocketAddress> addresses;
    private final Map<NodeId, BlockingQueue<Message>> queues = new HashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Each peer has its own queue and thread, so one that is down delays no other. */
    public TcpSender(Map<NodeId, InetSocketAddress> addresses) {
        this.addresses = addresses;
        for (NodeId peer : addresses.keySet()) {
            BlockingQueue<Message> queue = new ArrayBlockingQueue<>(256);
            queues.put(peer, queue);
            threads.execute(() -> sendAll(peer, queue));
        }
    }

    /** Never blocks. The protocol repeats what is dropped. */
    @Override
    public void send(Message message) {
        BlockingQueue<Message> queue = queues.get(message.envelope().to());
        if (queue != null) {
            queue.offer(message);
        }
    }

    private void sendAll(NodeId peer, BlockingQueue<Message> queue) {
        try {
            while (true) {
                Message message = queue.take();
                try (Socket socket = connect(peer, MESSAGES)) {
                    for (; ; message = queue.take()) {
                        socket.getOutputStream().write(MessageCodec.encode(message));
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
        Socket socket = connect(peer, SNAPSHOT, snapshot.index(), snapshot.term());
        return socket.getInputStream(); // closing the stream closes the socket
    }

    private Socket connect(NodeId peer, int purpose, long... numbers) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(addresses.get(peer), TIMEOUT_MILLIS);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.write(purpose);
            for (long number : numbers) {
                out.writeLong(number);
            }
            return socket;
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
