package io.raftlite.sim.jvm;

import static io.raftlite.sim.jvm.SimRun.MILLI;

import io.raftlite.sim.KitInternals;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.Handshake;
import okhttp3.Protocol;
import okhttp3.Route;
import okio.Buffer;

/** The socket of a {@link SimConnection}, as network interceptors and batch streams use it. */
final class SimClientSocket extends Socket implements Connection {
    private static final int SEND_BUFFER_BYTES = 1 << 20;

    private final SimConnection connection;

    /** The call that has upgraded the connection; canceling it closes the socket. Null before that. */
    private Call upgrade;

    private int timeoutMillis;

    SimClientSocket(SimConnection connection) {
        this.connection = connection;
    }

    void upgradedBy(Call call) {
        upgrade = call;
    }

    @Override
    public Socket socket() {
        return this;
    }

    @Override
    public Protocol protocol() {
        return Protocol.HTTP_1_1;
    }

    @Override
    public Handshake handshake() {
        return null;
    }

    @Override
    public Route route() {
        throw SimJvm.fail(KitInternals.violation("a simulated connection has no route"));
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] into, int offset, int count) throws IOException {
                if (upgrade == null) {
                    return checkIdle();
                }
                Buffer read = new Buffer();
                long _ = connection.read(read, count, upgrade::isCanceled, timeoutMillis * MILLI);
                return read.read(into, offset, count);
            }
        };
    }

    /** The check of an idle connection waits a millisecond, which is not worth two switches of real threads. */
    private int checkIdle() throws SocketTimeoutException {
        if (connection.isBroken()) {
            return -1;
        }
        throw new SocketTimeoutException("Read timed out");
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int next) throws IOException {
                write(new byte[] {(byte) next}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int count) throws IOException {
                if (upgrade.isCanceled()) {
                    throw new SocketException("Socket closed");
                }
                connection.write(Arrays.copyOfRange(bytes, offset, offset + count));
            }
        };
    }

    @Override
    public synchronized int getSoTimeout() {
        return timeoutMillis;
    }

    @Override
    public synchronized void setSoTimeout(int millis) {
        timeoutMillis = millis;
    }

    @Override
    public synchronized int getSendBufferSize() {
        return SEND_BUFFER_BYTES;
    }

    @Override
    public void setTcpNoDelay(boolean isOn) {}

    @Override
    public void setSoLinger(boolean isOn, int seconds) {}

    @Override
    public synchronized void close() {
        connection.close();
    }
}
