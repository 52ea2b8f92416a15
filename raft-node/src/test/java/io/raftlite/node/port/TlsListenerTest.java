package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.tls.Tls;
import io.raftlite.tls.TlsFiles;
import io.undertow.connector.ByteBufferPool;
import io.undertow.connector.PooledByteBuffer;
import io.undertow.server.DefaultByteBufferPool;
import io.undertow.server.protocol.http.HttpOpenListener;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.xnio.ChannelListener;
import org.xnio.ChannelListeners;
import org.xnio.OptionMap;
import org.xnio.StreamConnection;
import org.xnio.Xnio;
import org.xnio.XnioWorker;
import org.xnio.channels.AcceptingChannel;
import org.xnio.conduits.StreamSourceConduit;

class TlsListenerTest {
    private static byte[] clientHello(Tls tls) throws SSLException {
        SSLEngine client = tls.context().createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }

    @Test
    void a_socket_is_not_polled_while_its_handshake_is_queued() throws Exception {
        Tls tls = Tls.read(new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()));
        ByteBufferPool buffers = new DefaultByteBufferPool(false, 16 << 10);
        HttpOpenListener http = new HttpOpenListener(buffers);
        CompletableFuture<Runnable> queued = new CompletableFuture<>();
        CompletableFuture<StreamSourceConduit> accepted = new CompletableFuture<>();
        TlsListener listener = new TlsListener(Xnio.getInstance(), tls, queued::complete, http, http);
        PooledByteBuffer hello = buffers.allocate();
        hello.getBuffer().put(clientHello(tls)).flip();
        ChannelListener<StreamConnection> observed = connection -> {
            accepted.complete(connection.getSourceChannel().getConduit());
            listener.serve(connection, hello);
        };
        XnioWorker worker = Xnio.getInstance().createWorker(OptionMap.EMPTY);
        try (AcceptingChannel<StreamConnection> port = worker.createStreamConnectionServer(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        ChannelListeners.openListenerAdapter(observed),
                        OptionMap.EMPTY);
                Socket client = new Socket()) {
            port.resumeAccepts();
            client.connect(port.getLocalAddress());

            StreamSourceConduit socket = accepted.get();
            CompletableFuture<Boolean> isPolled =
                    queued.thenApplyAsync(task -> socket.isReadResumed(), socket.getReadThread());
            assertThat(isPolled.get()).isFalse();
        } finally {
            worker.shutdownNow();
        }
    }
}
