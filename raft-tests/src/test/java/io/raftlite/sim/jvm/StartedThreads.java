package io.raftlite.sim.jvm;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** The threads that the processes of a run have started. Each runs as a task on a carrier of {@link SimThreads}. */
public final class StartedThreads {
    private final IdentityHashMap<Thread, SimJvm> alive = new IdentityHashMap<>();
    private final IdentityHashMap<Thread, Thread> carriers = new IdentityHashMap<>();
    private final IdentityHashMap<Thread, Thread> byCarrier = new IdentityHashMap<>();

    /** The threads that were interrupted before they got a carrier. */
    private final Set<Thread> interrupted = Collections.newSetFromMap(new IdentityHashMap<>());

    public void start(Thread thread) {
        SimJvm jvm = SimJvm.current();
        alive.put(thread, jvm);
        jvm.enterIn(jvm.host().threadNanos(), () -> run(thread));
    }

    @SuppressWarnings("DoNotCall") // The carrier stands in for the thread.
    private void run(Thread thread) {
        Thread carrier = Thread.currentThread();
        carriers.put(thread, carrier);
        byCarrier.put(carrier, thread);
        SimThreads.interrupt(carrier, interrupted.remove(thread));
        try {
            thread.run();
        } finally {
            alive.remove(thread);
            byCarrier.remove(carriers.remove(thread));
        }
    }

    /** Returns the started thread that calls this, or else the carrier, which stands for a thread of a pool. */
    Thread current() {
        return byCarrier.getOrDefault(Thread.currentThread(), Thread.currentThread());
    }

    public boolean isAlive(Thread thread) {
        return alive.containsKey(thread);
    }

    /** Returns the names of the threads that still run in any process. */
    public List<String> names() {
        return alive.keySet().stream()
                .filter(thread -> !alive.get(thread).hasEnded())
                .map(Thread::getName)
                .sorted()
                .toList();
    }

    public void interrupt(Thread thread) {
        if (alive.containsKey(thread) && !carriers.containsKey(thread)) {
            interrupted.add(thread);
        }
        SimThreads.interrupt(carriers.getOrDefault(thread, thread), true);
    }

    boolean isInterrupted(Thread thread) {
        return interrupted.contains(thread) || SimThreads.isInterrupted(carriers.getOrDefault(thread, thread));
    }
}
