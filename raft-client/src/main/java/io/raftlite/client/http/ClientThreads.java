package io.raftlite.client.http;

import io.raftlite.common.Timer;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads of a client, of its callbacks, and of OkHttp's calls. If there is no thread now, a task waits for one. A task that is dropped
 * would end its chain: a call would never complete, and OkHttp would count it against its limit forever.
 */
final class ClientThreads extends ThreadPoolExecutor {
    /** Leaves threads for requests while the allowed numbers of waiters, long polls and callbacks all block. */
    private static final int MAX_THREADS = 5_120;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    ClientThreads() {
        super(0, MAX_THREADS, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), ClientThreads::newThread);
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "raft-client");
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void execute(Runnable task) {
        try {
            super.execute(task);
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            Timer.OF_CLIENTS.after(PAUSE_NANOS, () -> execute(task));
        }
    }

    void endWhenIdle() {
        setKeepAliveTime(PAUSE_NANOS, TimeUnit.NANOSECONDS);
    }
}
