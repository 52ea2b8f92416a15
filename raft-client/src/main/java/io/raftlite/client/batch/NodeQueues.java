package io.raftlite.client.batch;

import io.raftlite.client.http.HttpCaller;
import io.raftlite.client.text.Endpoint;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The queue of each node, which a client shares with the clients of its groups. Thread-safe. */
final class NodeQueues implements HttpCaller.Listener {
    private final HttpCaller caller;
    private final ResultDelivery delivery;
    private final BulkWindow bulkWindow = new BulkWindow();
    private final Map<String, NodeQueue> queues = new ConcurrentHashMap<>();

    /** @param caller the caller that owns the connections */
    NodeQueues(HttpCaller caller) {
        this.caller = caller;
        this.delivery = new ResultDelivery(caller.callbacks());
    }

    BulkWindow bulkWindow() {
        return bulkWindow;
    }

    /** Returns the queue of a node, for its address or that of one of its groups. */
    NodeQueue of(URI node) {
        String url = node.toString().replaceFirst("/+$", "");
        String port = url.substring(0, url.length() - Endpoint.groupPath(node).length());
        return queues.computeIfAbsent(port, same -> new NodeQueue(port, caller, delivery));
    }

    @Override
    public void onStreamOffered(URI node) {
        of(node).streams().offered();
    }

    @Override
    public void onNodeStopping(URI node) {
        of(node).streams().retire();
    }

    @Override
    public void onClose() {
        queues.values().forEach(queue -> queue.streams().cancel());
    }
}
