package io.raftlite.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Runs tasks one after the other, in their order, on any threads. Thread-safe. */
final class SerialTasks implements Executor {

    private final Executor threads;
    private final Consumer<Throwable> failed;
    private List<Runnable> waiting = new ArrayList<>();
    private boolean isScheduled;

    /** @param failed gets what a task throws; the later tasks still run */
    SerialTasks(Executor threads, Consumer<Throwable> failed) {
        this.threads = threads;
        this.failed = failed;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            waiting.add(task);
            if (isScheduled) {
                return;
            }
            isScheduled = true;
        }
        threads.execute(this::run);
    }

    /** Gives the thread back after each batch, because other members may share it. */
    private void run() {
        for (Runnable task : take()) {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                failed.accept(failure);
            }
        }
        synchronized (this) {
            isScheduled = !waiting.isEmpty();
            if (!isScheduled) {
                return;
            }
        }
        threads.execute(this::run);
    }

    private synchronized List<Runnable> take() {
        List<Runnable> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
    }
}
