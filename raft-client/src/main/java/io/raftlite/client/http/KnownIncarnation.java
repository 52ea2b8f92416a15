package io.raftlite.client.http;

import java.util.Objects;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * The cluster incarnation that a session, a version or a position belongs to. A new cluster at the same addresses counts the
 * same numbers again, so each request with such a number names the cluster, and a node of another one refuses it.
 *
 * <p>Nodes name a cluster by its disks, which may be replaced one after the other. So the name is updated from each
 * response. It is empty before the first one, and for nodes that do not say it. Thread-safe.
 */
public final class KnownIncarnation {
    static final String HEADER = "X-Raft-Life";

    /** The incarnation of the group, if this is the view of a handle; it then has the disks. */
    private final @Nullable KnownIncarnation shared;

    private volatile String disks;
    private volatile boolean isReplaced;

    public KnownIncarnation() {
        this("");
    }

    /** @param disks the disk ids from a saved watch position */
    public KnownIncarnation(String disks) {
        this(disks, null);
    }

    private KnownIncarnation(String disks, @Nullable KnownIncarnation shared) {
        this.disks = disks;
        this.shared = shared;
    }

    /** Returns a view with the disks of this incarnation. The view counts as replaced only after a refusal of its own. */
    public KnownIncarnation view() {
        return new KnownIncarnation("", this);
    }

    public boolean isKnown() {
        return !disks().isEmpty();
    }

    public String disks() {
        return shared == null ? disks : shared.disks;
    }

    void addHeaderTo(Request.Builder request) {
        if (isKnown()) {
            request.header(HEADER, disks());
        }
    }

    /** Updates the disk ids from a response, unless another cluster sent it. */
    void updateFrom(Response response) {
        String now = disksOf(response);
        if (response.isSuccessful() && !now.isEmpty()) {
            update(now);
        }
    }

    /** Returns the disk ids that a response names; empty for none. */
    static String disksOf(Response response) {
        return Objects.requireNonNullElse(response.header(HEADER), "");
    }

    /** Updates the disk ids from a successful response, unless they belong to another cluster. */
    public void update(String now) {
        // This runs for each command, so it writes only on a change.
        if (!now.equals(disks()) && isSameCluster(now)) {
            Objects.requireNonNullElse(shared, this).disks = now;
        }
    }

    /** Returns whether these disk ids are of this incarnation, or this one is not known yet. */
    public boolean isSameCluster(String now) {
        return !isKnown() || KnownDisks.overlap(disks(), now);
    }

    /** Records that a node has refused this incarnation, because a new cluster has replaced it. */
    public void markReplaced() {
        isReplaced = true;
        if (shared != null) {
            shared.markReplaced();
        }
    }

    public boolean isReplaced() {
        return isReplaced;
    }
}
