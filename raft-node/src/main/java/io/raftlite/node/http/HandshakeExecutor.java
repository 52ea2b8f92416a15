package io.raftlite.node.http;

import io.raftlite.http.PlainHttp;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the key exchanges and signatures of TLS handshakes. On the I/O threads, a few hundred new connections would delay
 * heartbeats by seconds. Thread-safe.
 *
 * <p>The newest task runs first. So a handshake that has begun is completed, and a member that reconnects does not wait for
 * the backlog. In the order of arrival, a long backlog would make every handshake time out.
 */
final class HandshakeExecutor implements Executor {
    private static final Logger logger = LoggerFactory.getLogger(HandshakeExecutor.class);
    private static final int WORKERS = 2;

    private final Executor threads;
    private final int capacity;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private int workers;

    /** @param capacity how many tasks may wait; beyond that, the oldest is dropped, and its connection times out */
    HandshakeExecutor(int capacity) {
        this(capacity, PlainHttp.threads("raft-tls"));
    }

    HandshakeExecutor(int capacity, Executor threads) {
        this.capacity = capacity;
        this.threads = threads;
    }

    @Override
    public synchronized void execute(Runnable task) {
        tasks.addFirst(task);
        if (tasks.size() > capacity) {
            tasks.removeLast();
        }
        if (workers < WORKERS) {
            threads.execute(this::work);
            workers++;
        }
    }

    private void work() {
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (RejectedExecutionException serverStopped) {
                dropWaiting();
            } catch (RuntimeException | Error failure) {
                logger.warn("a TLS handshake failed", failure);
            }
        }
    }

    private synchronized void dropWaiting() {
        tasks.clear();
    }

    private synchronized @Nullable Runnable next() {
        if (tasks.isEmpty()) {
            workers--;
        }
        return tasks.pollFirst();
    }
}
