package io.raftlite.endtoend;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.Permit;
import io.raftlite.client.recipes.ReadWriteLock;
import io.raftlite.client.recipes.Registration;
import io.raftlite.client.recipes.Semaphore;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A program with a client of its own, which registers itself, and runs a task whenever a recipe lets it. */
final class RecipeContender {
    static final String GROUP = "jobs";
    static final Duration TTL = Duration.ofSeconds(2);

    /** How long the task of a closed election takes to end, unless it loses its lease meanwhile. */
    static final Duration CLEANUP = Duration.ofSeconds(3);

    /** The weight of an exclusive task, which all running tasks together must not exceed. */
    static final int CAPACITY = 6;

    private static final Duration WAIT = Duration.ofSeconds(5);

    enum Recipe {
        ELECTION,
        LOCK,
        SEMAPHORE,
        READ_WRITE_LOCK,
        CALLBACKS
    }

    /** A running task, which returns when its latch opens. */
    record Task(RecipeContender owner, int weight, CountDownLatch end) {}

    private final RaftClient parent;
    private final RaftClient client;
    private final String name;
    private final Set<Task> running;
    private final Registration registration;
    private final Optional<LeaderElection> election;
    private final Thread worker;
    private final boolean hasValue;
    private final String registeredKey;
    private final AtomicInteger value = new AtomicInteger();
    private volatile boolean isLeaving;
    private volatile boolean isClientClosed;

    RecipeContender(RaftClient parent, String folder, Recipe recipe, int id, Set<Task> running) {
        this.parent = parent;
        this.client = parent.group(GROUP);
        this.name = folder + "lock";
        this.running = running;
        this.hasValue = id % 2 == 0;
        this.registration = hasValue
                ? Registration.withValue(client, folder + "services", "value-" + id, "0", TTL.multipliedBy(2))
                : new Registration(client, folder + "services", "host-" + id, TTL.multipliedBy(2));
        this.registeredKey = folder + "services/value-" + id;
        // Only a client's later acquisitions use its session.
        for (int i = 0; id % 3 != 0 && i < 8; i++) {
            Lock.acquire(client, folder + "warm-up", WAIT).close();
        }
        this.worker = new Thread(() -> contend(recipe, id), "contender");
        this.election = recipe == Recipe.ELECTION
                ? Optional.of(new LeaderElection(client, name, "host-" + id, token -> lead(), TTL))
                : recipe == Recipe.CALLBACKS
                        ? Optional.of(LeaderElection.withCallbacks(
                                client,
                                name,
                                "host-" + id,
                                token -> running.add(new Task(this, CAPACITY, new CountDownLatch(1))),
                                () -> running.removeIf(task -> task.owner == this),
                                TTL))
                        : Optional.empty();
        if (election.isEmpty()) {
            worker.setDaemon(true);
            worker.start();
        }
    }

    private void lead() throws InterruptedException {
        Task task = new Task(this, CAPACITY, new CountDownLatch(1));
        running.add(task);
        try {
            task.end().await();
        } catch (InterruptedException stop) {
            if (isLeaving) {
                Thread.sleep(CLEANUP.toMillis());
            }
        } finally {
            running.remove(task);
        }
    }

    private void contend(Recipe recipe, int id) {
        for (int round = id; !isLeaving && !isClientClosed; round++) {
            try {
                Thread.sleep(100);
                if (recipe == Recipe.LOCK) {
                    hold(Lock.acquire(client, name, WAIT, TTL));
                } else if (recipe == Recipe.SEMAPHORE) {
                    hold(Semaphore.acquire(client, name, 2, WAIT), CAPACITY / 2);
                } else if (round % 2 == 0) {
                    hold(ReadWriteLock.write(client, name, WAIT));
                } else {
                    hold(ReadWriteLock.read(client, name, WAIT), 1);
                }
            } catch (RaftClientException | InterruptedException expected) {
                // The program tries again.
            }
        }
    }

    private void hold(Lock lock) {
        try (lock) {
            work(CAPACITY, lock::onLost);
        }
    }

    private void hold(Permit permit, int weight) {
        try (permit) {
            work(weight, permit::onLost);
        }
    }

    private void work(int weight, Consumer<Runnable> onLost) {
        Task task = new Task(this, weight, new CountDownLatch(1));
        onLost.accept(task.end()::countDown);
        running.add(task);
        try {
            task.end().await();
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        } finally {
            running.remove(task);
        }
    }

    /** Publishes a new value. One that is refused for good is tried again; any other must arrive by itself. */
    synchronized void update() throws InterruptedException {
        String next = String.valueOf(value.incrementAndGet());
        while (hasValue && !isLeaving && !isClientClosed) {
            try {
                registration.update(next);
                return;
            } catch (RaftClientException failure) {
                if (failure.isRetryable() || failure instanceof RaftClientException.OutcomeUnknown) {
                    return;
                }
                wait(100);
            }
        }
    }

    boolean showsItsValue(RaftClient reader) {
        return !hasValue || reader.get(registeredKey).join().equals(Optional.of(value.toString()));
    }

    void interrupt() {
        worker.interrupt();
    }

    /** Closes the recipes, and leaves the client open. */
    void leave() {
        isLeaving = true;
        worker.interrupt();
        election.ifPresent(LeaderElection::close);
        registration.close();
    }

    /** Closes only the client from which that of the group came. */
    void closeClient() {
        isClientClosed = true;
        parent.close();
    }
}
