package io.raftlite.node;

import io.raftlite.node.calls.CallbackThreads;
import io.raftlite.node.calls.SerialExecutor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The threads of an {@link Engine}: its own, or those that the groups of a port share.
 *
 * @param loop runs the protocol
 * @param applier runs the state machine
 * @param completer gives the answers that the applier does not
 * @param background runs tasks that may block
 * @param own those that end with the engine
 */
record EngineThreads(
        Executor loop,
        SerialExecutor applier,
        SerialExecutor completer,
        Executor background,
        List<ExecutorService> own) {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    static EngineThreads of(NodeConfig config) {
        return config.tuning().host().map(host -> shared(host, config)).orElseGet(() -> own(config.name()));
    }

    private static EngineThreads shared(GroupHost host, NodeConfig config) {
        return new EngineThreads(
                host.loop(config.advertise()),
                new SerialExecutor(host.workers()),
                new SerialExecutor(host.workers()),
                host.background(),
                List.of());
    }

    private static EngineThreads own(String name) {
        ExecutorService loop = thread("raft-loop-" + name);
        ExecutorService applier = thread("raft-apply-" + name);
        ExecutorService completer = thread("raft-answer-" + name);
        return new EngineThreads(
                loop,
                new SerialExecutor(applier),
                new SerialExecutor(completer),
                new CallbackThreads("raft-task-" + name),
                List.of(loop, applier, completer));
    }

    private static ExecutorService thread(String name) {
        return Executors.newSingleThreadExecutor(task -> new NodeThread(task, name));
    }

    /** Waits for the state machine and the answers, unless one of them calls this. The loop has ended. */
    void close() throws InterruptedException {
        applier.close(PATIENCE);
        completer.close(PATIENCE);
        own.forEach(ExecutorService::shutdown);
    }
}
