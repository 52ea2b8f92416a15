package io.raftlite.http.peer;

import io.raftlite.http.admission.PeerAddresses;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses among the possible addresses of a peer: the one that the peer announces, the one that this node's settings
 * provide, and the one in the configuration. If the peer is not at the current address, the next one is tried, and a node
 * that identifies itself there as the peer is accepted. Otherwise two of three nodes could not elect the leader that writes
 * the new address into the configuration.
 *
 * <p>An address where the peer was just reached is kept for a grace period: its process may be restarting or slow, and a
 * copy of its data may run elsewhere.
 */
public final class AddressResolver {
    /** How long to keep an address where nothing listens: longer than a process takes to restart. */
    static final long GRACE_NANOS = 3_000_000_000L;
    /** How long to keep an address where requests time out: the process or its machine may hang or be disconnected. */
    static final long TIMEOUT_GRACE_NANOS = 10_000_000_000L;

    private URI configured;
    private @Nullable URI announced;
    private @Nullable URI provided;
    private volatile URI current;
    /** Since when {@code current} is in use. */
    private long sinceNanos;
    /** The last address where the peer was reached, or the one in the configuration. */
    private URI known;

    private boolean isAnnouncementNew;
    private boolean isConfirmed;
    private volatile long confirmedNanos;
    private long graceNanos = GRACE_NANOS;

    AddressResolver(URI configured, long now) {
        this.configured = configured;
        this.current = configured;
        this.known = configured;
        this.sinceNanos = now;
    }

    URI current() {
        return current;
    }

    /** Returns where the peer was reached last, or should be. */
    synchronized URI known() {
        return known;
    }

    /** Sets the address from this node's settings. Its scheme reflects this node's own TLS settings, and is ignored. */
    public synchronized void provided(URI address) {
        provided = isSamePort(address, configured) ? configured : address;
    }

    /** Returns the addresses from the configuration and the settings, but not the one that the peer announces. */
    synchronized List<URI> assigned() {
        return Stream.of(configured, provided)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** Sets the address in the configuration, and returns whether the address in use has changed. */
    synchronized boolean configured(URI address, long now) {
        if (address.equals(configured)) {
            return false;
        }
        configured = address;
        known = address;
        return !address.equals(current) && use(address, now);
    }

    /**
     * Sets the address that the peer announces, and returns whether it differs from the one in use. An address that
     * this version does not support is ignored: later versions may have other kinds.
     */
    synchronized boolean announced(URI address) {
        if (!address.equals(announced) && PeerAddresses.isSupported(address)) {
            announced = address;
            isAnnouncementNew = true;
        }
        return address.equals(announced) && !address.equals(current);
    }

    /**
     * Switches back to the configured address if a new process of the peer announces that one. Returns whether the address
     * in use has changed.
     */
    synchronized boolean switchToConfigured(long now) {
        return !current.equals(configured) && configured.equals(announced) && use(configured, now);
    }

    /** Returns whether a request that started at this time went to the configured address. */
    synchronized boolean usedConfigured(long startedNanos) {
        return startedNanos - sinceNanos >= 0 && current.equals(configured);
    }

    /** Records a response of the peer, and returns whether the peer's known address has changed. */
    synchronized boolean reached(long startedNanos, long now) {
        if (startedNanos - sinceNanos < 0) {
            // The request went to an address that is no longer in use.
            return false;
        }
        isConfirmed = true;
        confirmedNanos = now;
        boolean hasChanged = !known.equals(current);
        known = current;
        return hasChanged;
    }

    /** Records a further response on a connection on which the peer was already reached. */
    void stillReachable(long now) {
        confirmedNanos = now;
    }

    /** Returns whether the peer was reached at the address in use so recently that it may come back there. */
    public synchronized boolean isExpected(long now) {
        return isConfirmed && now - confirmedNanos < graceNanos;
    }

    /**
     * Records a failed attempt to reach the peer, and returns whether the address in use has changed.
     *
     * @param isTimeout whether the attempt timed out, instead of being refused
     */
    synchronized boolean failed(long startedNanos, long now, boolean isTimeout) {
        if (startedNanos - sinceNanos < 0) {
            // The request went to an address that is no longer in use.
            return false;
        }
        if (isConfirmed && startedNanos - confirmedNanos <= 0) {
            // The peer was reached on this connection, so it was there until now.
            confirmedNanos = now;
        }
        graceNanos = isTimeout ? TIMEOUT_GRACE_NANOS : GRACE_NANOS;
        URI next = next();
        boolean isGone = !isExpected(now) || isSamePort(next, current);
        return isGone && !next.equals(current) && use(next, now);
    }

    /** Returns whether two addresses have the same host and port, and so lead to the same process. */
    private static boolean isSamePort(URI one, URI other) {
        return one.getAuthority().equals(other.getAuthority());
    }

    private URI next() {
        List<URI> candidates = Stream.of(announced, provided, configured)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        return candidates.get((candidates.indexOf(current) + 1) % candidates.size());
    }

    private boolean use(URI address, long now) {
        current = address;
        sinceNanos = now;
        isConfirmed = false;
        return true;
    }

    /** Returns whether the address in use is a newly announced one; true only once for each announcement. */
    synchronized boolean takeNewAnnouncement() {
        boolean isNew = isAnnouncementNew && current.equals(announced);
        isAnnouncementNew &= !isNew;
        return isNew;
    }
}
