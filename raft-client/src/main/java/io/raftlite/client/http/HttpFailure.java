package io.raftlite.client.http;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** A node could not be reached, or sent no readable response. */
public final class HttpFailure extends IOException {
    private static final String NO_RESPONSE = "no response in time";
    private static final String NO_CONNECTION = "no connection in time";
    private static final String NO_TLS = "it does not use TLS, so its address begins with http://";

    /** The message of Java's exception when a server responds to a TLS handshake in plain text. */
    private static final String PLAIN_TEXT = "Unsupported or unrecognized SSL message";

    private final boolean sent;

    public HttpFailure(IOException cause, boolean sent) {
        super(reason(cause, sent), cause);
        this.sent = sent;
    }

    private static String reason(IOException cause, boolean sent) {
        if (cause instanceof java.net.ConnectException) {
            return "connection refused";
        }
        if (isLookupLate(cause)) {
            return "no response from DNS";
        }
        if (cause instanceof java.net.UnknownHostException) {
            return "no such host";
        }
        if (cause instanceof java.io.InterruptedIOException) {
            return sent ? NO_RESPONSE : NO_CONNECTION;
        }
        if (isPlainText(cause)) {
            return NO_TLS;
        }
        if (cause instanceof SSLPeerUnverifiedException) {
            return "its certificate does not name this host as a subjectAltName";
        }
        if (cause instanceof java.net.ProtocolException) {
            return String.valueOf(cause.getMessage());
        }
        return sent ? "the connection broke: " + cause.getMessage() : String.valueOf(cause.getMessage());
    }

    /** If the call has timed out during the lookup, OkHttp wraps the failure of the lookup into that timeout. */
    private static boolean isLookupLate(@Nullable Throwable cause) {
        if (cause instanceof java.io.InterruptedIOException) {
            return isLookupLate(cause.getCause());
        }
        return cause instanceof java.net.UnknownHostException && cause.getCause() instanceof TimeoutException;
    }

    private static boolean isPlainText(@Nullable Throwable cause) {
        return cause instanceof javax.net.ssl.SSLException && PLAIN_TEXT.equals(cause.getMessage());
    }

    /** Returns whether the node has responded to a TLS handshake in plain text. */
    public boolean lacksTls() {
        return isPlainText(getCause());
    }

    /** Returns whether the connection or the response has not come in time. */
    public boolean isTimeout() {
        return getCause() instanceof java.io.InterruptedIOException;
    }

    /** Returns whether the lookup of the node's name still runs, so that a later attempt may succeed. */
    public boolean awaitsLookup() {
        return isLookupLate(getCause());
    }

    /** Returns whether the client does not trust the node's certificate. */
    public boolean isDistrust() {
        return getCause() instanceof SSLPeerUnverifiedException
                || (getCause() instanceof SSLHandshakeException refused
                        && refused.getCause() instanceof CertificateException);
    }

    /** Returns whether any of the request may have reached the node. */
    public boolean sent() {
        return sent;
    }
}
