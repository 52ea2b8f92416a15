package io.raftlite.tls;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.ConnectionSpec;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;

/**
 * TLS with certificates from files, which may change. Connections that are made after {@link #refresh} use the new
 * files. Open connections stay open, unless the peer's certificate has expired, or its CA was removed.
 */
public final class Tls {
    /**
     * The ALPN name that a node offers beside HTTP/1.1. No server selects it. But an overloaded node sees it before the handshake, and
     * admits that connection sooner.
     */
    public static final String ALPN_MEMBER = "raft-lite-member";

    /** The ALPN name of the Java client's other connections. */
    public static final String ALPN_CLIENT = "raft-lite-client";

    /** Like {@link #ALPN_MEMBER}, for a connection that the Java client opens to renew leases, or to ask a node about its load. */
    public static final String ALPN_URGENT = "raft-lite-renewal";

    private final TlsFiles files;
    private final Check check;
    private final TrustedConnections connections;
    private volatile TlsCredentials current;
    private List<Object> lastFingerprint;

    private Tls(TlsFiles files, Check check) throws IOException {
        this.files = files;
        this.check = check;
        this.lastFingerprint = fingerprint(files);
        this.current = read();
        this.connections = new TrustedConnections(current.trust(), InstantSource.system());
    }

    /** An additional check of the own certificate and the CA certificates. It also runs on each reload. */
    public interface Check {
        /** Throws an exception with a message for users if they cannot be used. */
        void accept(X509Certificate own, List<X509Certificate> authorities) throws IOException;
    }

    /** Reads the files. The message of an exception has the invalid file and what to do. */
    public static Tls read(TlsFiles files) throws IOException {
        return read(files, (own, authorities) -> {});
    }

    /** Reads the files of a program that needs a certificate of a certain kind. */
    public static Tls read(TlsFiles files, Check check) throws IOException {
        return new Tls(files, check);
    }

    private TlsCredentials read() throws IOException {
        TlsCredentials next = TlsCredentials.read(files);
        if (next.certificate().isPresent()) {
            check.accept(next.certificate().get(), List.of(next.trust().getAcceptedIssuers()));
        }
        return next;
    }

    /**
     * Closes the connections whose certificates have expired, reads the files again if they have changed, and returns whether
     * the new content is now in use.
     *
     * @throws IOException if they are invalid, with a message for users; the old content stays in use, and the next
     *     call reads the files again
     */
    public synchronized boolean refresh() throws IOException {
        connections.closeExpired();
        List<Object> now = fingerprint(files);
        if (now.equals(lastFingerprint)) {
            return false;
        }
        current = read();
        lastFingerprint = now;
        connections.trust(current.trust());
        return true;
    }

    /**
     * Closes a connection as soon as {@link #refresh} finds that the certificate of its peer is no longer trusted; at once
     * if that is so already. Call it after the handshake. The connections of {@link #sockets} need no such call.
     *
     * @param isOpen returns false once the connection has ended, which is then forgotten
     * @param end closes the connection; runs on any thread, and must not block
     */
    public void closeWhenDistrusted(SSLSession session, BooleanSupplier isOpen, Closeable end) {
        connections.add(session, isOpen, end);
    }

    /** Returns modification times, sizes and real paths, which differ if the files have changed. */
    private static List<Object> fingerprint(TlsFiles files) throws IOException {
        List<Object> attributes = new ArrayList<>();
        for (Path file : files.all().toList()) {
            try {
                BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
                if (!now.isRegularFile()) {
                    throw new IOException(file + " is not a file");
                }
                attributes.addAll(List.of(now.lastModifiedTime(), now.size(), file.toRealPath()));
            } catch (FileSystemException failure) {
                throw PemFile.unreadable(file, failure);
            }
        }
        return attributes;
    }

    public SSLContext context() {
        return current.context();
    }

    /** Returns the own certificate, if there is one. */
    public Optional<X509Certificate> certificate() {
        return current.certificate();
    }

    /** Returns the own certificate, if there is one, and its issuers, up to a trusted CA. */
    public List<X509Certificate> path() {
        return current.path();
    }

    /** Returns a socket factory that uses the current certificates for each new connection. */
    public SSLSocketFactory sockets() {
        return new CurrentSockets(List::of);
    }

    /**
     * Lets a client use the {@link #sockets} for {@code https://} addresses, and offer a further ALPN name.
     *
     * @param alpnName is asked for each connection, on the thread of its handshake
     */
    @SuppressWarnings(
            "deprecation") // OkHttp has no other way to keep the ALPN names of a socket. Java adds SNI itself.
    public OkHttpClient.Builder secure(OkHttpClient.Builder client, Supplier<String> alpnName) {
        ConnectionSpec tls = new ConnectionSpec.Builder(ConnectionSpec.MODERN_TLS)
                .supportsTlsExtensions(false)
                .build();
        return client.connectionSpecs(List.of(tls, ConnectionSpec.CLEARTEXT))
                .sslSocketFactory(
                        new CurrentSockets(() -> List.of(Protocol.HTTP_1_1.toString(), alpnName.get())), trust());
    }

    /** Returns the trust manager for the certificates of peers. */
    public X509TrustManager trust() {
        return current.trust();
    }

    private final class CurrentSockets extends SSLSocketFactory {
        private final Supplier<List<String>> alpnNames;

        private CurrentSockets(Supplier<List<String>> alpnNames) {
            this.alpnNames = alpnNames;
        }

        private SSLSocketFactory now() {
            return context().getSocketFactory();
        }

        private Socket watched(Socket encrypted) {
            return watched(encrypted, encrypted);
        }

        /** @param transport the socket to close: closing an encrypted one waits for a thread that writes to it */
        private Socket watched(Socket encrypted, Socket transport) {
            SSLSocket socket = (SSLSocket) encrypted;
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(alpnNames.get().toArray(String[]::new));
            socket.setSSLParameters(parameters);
            socket.addHandshakeCompletedListener(
                    done -> closeWhenDistrusted(done.getSession(), () -> !encrypted.isClosed(), transport));
            return encrypted;
        }

        @Override
        public Socket createSocket(Socket connected, String host, int port, boolean autoClose) throws IOException {
            return watched(now().createSocket(connected, host, port, autoClose), connected);
        }

        @Override
        public Socket createSocket() throws IOException {
            return watched(now().createSocket());
        }

        @Override
        public Socket createSocket(String host, int port) throws IOException {
            return watched(now().createSocket(host, port));
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
            return watched(now().createSocket(host, port, local, localPort));
        }

        @Override
        public Socket createSocket(InetAddress host, int port) throws IOException {
            return watched(now().createSocket(host, port));
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
            return watched(now().createSocket(host, port, local, localPort));
        }

        @Override
        public String[] getDefaultCipherSuites() {
            return now().getDefaultCipherSuites();
        }

        @Override
        public String[] getSupportedCipherSuites() {
            return now().getSupportedCipherSuites();
        }
    }
}
