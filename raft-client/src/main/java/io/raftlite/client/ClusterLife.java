package io.raftlite.client;

import java.util.Collections;
import java.util.List;
import okhttp3.Request;
import okhttp3.Response;

/**
 * The cluster that a session, a version or a position is of. A new cluster at the same addresses counts the same numbers
 * again, so each request with such a number names the cluster, and a node of another one refuses it.
 *
 * <p>Nodes name a cluster by its disks, which may be replaced one after the other. So the name is taken anew from each
 * answer. It is empty before the first one, and for nodes that do not say it. Thread-safe.
 */
final class ClusterLife {
    /** The code of the refusal. */
    static final String REPLACED = "cluster-replaced";

    private static final String HEADER = "X-Raft-Life";

    private volatile String disks;
    private volatile boolean isOver;

    ClusterLife() {
        this("");
    }

    /** @param disks a name that a program has kept */
    ClusterLife(String disks) {
        this.disks = disks;
    }

    boolean isKnown() {
        return !disks.isEmpty();
    }

    String disks() {
        return disks;
    }

    void nameIn(Request.Builder request) {
        if (isKnown()) {
            request.header(HEADER, disks);
        }
    }

    /** Takes the name from an answer, unless another cluster sent it. */
    void learnFrom(Response answer) {
        String now = answer.header(HEADER);
        if (answer.isSuccessful() && now != null) {
            learn(now);
        }
    }

    /** Takes the name of a successful response, unless it is that of another cluster. */
    void learn(String now) {
        if (isOfSame(now)) {
            disks = now;
        }
    }

    private boolean isOfSame(String now) {
        return !isKnown() || now.equals(disks) || !Collections.disjoint(each(now), each(disks));
    }

    private static List<String> each(String disks) {
        return List.of(disks.split(" "));
    }

    /** Notes that a node has refused the numbers of this cluster. */
    void end() {
        isOver = true;
    }

    boolean isOver() {
        return isOver;
    }
}
