package io.raftlite.ports;

import java.net.URI;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The nodes that a test runs in its own process, with their addresses. They start much faster than processes; a test that pauses, kills
 * or damages a node uses {@code RealCluster}.
 *
 * @param <N> a plain node, or one with groups
 */
public final class LocalNodes<N extends AutoCloseable> implements AutoCloseable {

    private final Map<String, URI> addresses = new TreeMap<>();
    private final Map<String, N> running = new TreeMap<>();

    /** Gives each of these nodes a free port. */
    public void reserve(String... ids) {
        reserveAt("http://localhost", ids);
    }

    /** Like {@link #reserve}, with a scheme and a host such as {@code https://localhost}. */
    public void reserveAt(String host, String... ids) {
        for (String id : ids) {
            addresses.put(id, URI.create(host + ":" + FreePorts.next()));
        }
    }

    /** Returns the addresses by id; a test may change them. */
    public Map<String, URI> addresses() {
        return addresses;
    }

    /** Keeps a node that was started until it is stopped, or the test ends. */
    public N put(String id, N node) {
        running.put(id, node);
        return node;
    }

    public N get(String id) {
        return Objects.requireNonNull(running.get(id), () -> id + " does not run");
    }

    public boolean runs(String id) {
        return running.containsKey(id);
    }

    public Collection<N> all() {
        return running.values();
    }

    /** Closes a node, if it runs. */
    public void stop(String id) {
        N node = running.remove(id);
        if (node != null) {
            close(node);
        }
    }

    private static void close(AutoCloseable node) {
        try {
            node.close();
        } catch (Exception failure) {
            throw new IllegalStateException(failure);
        }
    }

    /** Closes all nodes at the same time, so that none waits for a successor. */
    @Override
    public void close() {
        running.values().parallelStream().forEach(LocalNodes::close);
        running.clear();
    }
}
