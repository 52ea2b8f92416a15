package notes;

import io.raftlite.EntryId;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.wire.MessageCodec;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The other end of a {@link TcpSender}. It trusts whoever connects, so use it only on a private network. */
public class TcpReceiver implements AutoCloseable {

    public interface Snapshots {
        InputStream open(EntryId snapshot) throws IOException;
    }

    private static final int MAX_CONNECTIONS = 64;
    private static final int IDLE_MILLIS = 600_000;

    private final ServerSocket server = new ServerSocket();
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> accepting;
    private final BiConsumer<NodeId, InetSocketAddress> peers;
    private final Consumer<Message> messages;
    private final BiConsumer<NodeId, byte[]> packets;
    private final Snapshots snapshots;

    public TcpReceiver(
            InetSocketAddress address,
            BiConsumer<NodeId, InetSocketAddress> peers,
            Consumer<Message> messages,
            BiConsumer<NodeId, byte[]> packets,
            Snapshots snapshots)
            throws IOException {
        this.peers = peers;
        this.messages = messages;
        this.packets = packets;
        this.snapshots = snapshots;
        server.setReuseAddress(true);
        server.bind(address);
        accepting = CompletableFuture.runAsync(this::acceptAll, task -> new Thread(task).start());
    }

    private void acceptAll() {
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                connections.add(socket);
                new Thread(() -> serve(socket)).start();
            } catch (IOException failure) {
                // The server was closed, or this connection is gone.
            }
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            if (connections.size() > MAX_CONNECTIONS) {
                return;
            }
            socket.setSoTimeout(IDLE_MILLIS);
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            NodeId peer = NodeId.of(in.readUTF());
            peers.accept(peer, new InetSocketAddress(in.readUTF(), in.readUnsignedShort()));
            while (!server.isClosed()) {
                switch (in.read()) {
                    case TcpSender.MESSAGE -> messages.accept(MessageCodec.read(in));
                    case TcpSender.PACKET -> packets.accept(peer, readPacket(in));
                    case TcpSender.SNAPSHOT -> {
                        try (InputStream snapshot = snapshots.open(new EntryId(in.readLong(), in.readLong()))) {
                            snapshot.transferTo(socket.getOutputStream());
                        }
                        return;
                    }
                    default -> throw new IOException("the connection has ended, or is of another program");
                }
            }
        } catch (IOException | IllegalArgumentException ended) {
            // The peer connects again, and notices a snapshot that was cut short.
        } finally {
            connections.remove(socket);
        }
    }

    private static byte[] readPacket(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MessageCodec.MAX_BYTES) {
            throw new IOException("a packet has the length " + length);
        }
        byte[] packet = new byte[length];
        in.readFully(packet);
        return packet;
    }

    @Override
    public void close() throws IOException {
        server.close();
        // The port stays bound until the thread has returned from accept().
        accepting.join();
        for (Socket socket : connections) {
            socket.close();
        }
    }
}
