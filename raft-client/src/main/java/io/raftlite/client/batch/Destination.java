package io.raftlite.client.batch;

import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.HttpCaller;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.CommandFrames;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * One path of one group at a node, and the commands that wait for it. A batch has the commands of one destination. The waiting
 * commands are guarded by the {@link NodeQueue} of the node.
 */
public final class Destination {
    private final HttpCaller caller;
    private final URI node;
    private final String path;
    private final String target;
    private final ArrayDeque<Attempt> waiting = new ArrayDeque<>();

    /**
     * @param caller the caller of the group's client
     * @param path the path and the query, below {@code node}
     */
    Destination(HttpCaller caller, URI node, String path) {
        this.caller = caller;
        this.node = node;
        this.path = path;
        this.target = Endpoint.groupPath(node) + path;
    }

    HttpCaller caller() {
        return caller;
    }

    URI node() {
        return node;
    }

    String path() {
        return path;
    }

    /** Returns the path below the port of the node, so with the group. */
    String target() {
        return target;
    }

    void add(Attempt attempt) {
        waiting.add(attempt);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Returns until when each command may wait. */
    LongStream sendByNanos() {
        return waiting.stream().mapToLong(Attempt::sendByNanos);
    }

    /** Moves the commands that have waited too long to {@code late}. */
    void takeLate(long nowNanos, List<Attempt> late) {
        waiting.removeIf(attempt -> attempt.sendByNanos() - nowNanos <= 0 && late.add(attempt));
    }

    /** Removes the commands for the next batch, which are for one cluster incarnation. A single command may exceed the size. */
    List<Attempt> take(int maxBytes) {
        List<Attempt> batch = new ArrayList<>();
        int bytes = 0;
        int readingWrites = 0;
        Optional<KnownIncarnation> incarnation = Optional.empty();
        while (!waiting.isEmpty() && batch.size() < CommandFrames.MAX_COMMANDS) {
            ClientRequest next = waiting.element().request();
            bytes += next.length();
            readingWrites += next.content().orElseThrow().isReadingWrite() ? 1 : 0;
            boolean isForAnother = incarnation.isPresent()
                    && next.incarnation().isPresent()
                    && !next.incarnation().equals(incarnation);
            if (!batch.isEmpty()
                    && (bytes > maxBytes || readingWrites > CommandFrames.MAX_READING_WRITES || isForAnother)) {
                break;
            }
            incarnation = incarnation.or(next::incarnation);
            batch.add(waiting.remove());
        }
        return batch;
    }
}
