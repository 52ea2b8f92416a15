package io.raftlite.common;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.SocketFactory;

/** Creates the TCP sockets of one request, and keeps them: OkHttp only reveals the TLS socket on top. Thread-safe. */
final class TrackedSockets extends SocketFactory {
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    List<Socket> all() {
        return List.copyOf(sockets);
    }

    @Override
    public Socket createSocket() {
        return track(new Socket());
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return track(getDefault().createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        return track(getDefault().createSocket(host, port, local, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return track(getDefault().createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        return track(getDefault().createSocket(host, port, local, localPort));
    }

    private Socket track(Socket socket) {
        sockets.add(socket);
        return socket;
    }
}
