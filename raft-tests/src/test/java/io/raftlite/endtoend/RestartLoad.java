package io.raftlite.endtoend;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/** Increments and reads a counter in a loop, so that a command that was lost or applied twice is noticed at once. */
final class RestartLoad {
    /** Executes a command. */
    @FunctionalInterface
    interface Client {
        String submit(String command) throws IOException;
    }

    private final String name;
    private final Duration pause;
    private final Client client;
    private final List<String> failures = new ArrayList<>();
    private final Thread thread;
    private long responses;
    private volatile boolean isOver;

    private RestartLoad(String name, Duration pause, Client client) {
        this.pause = pause;
        this.name = name;
        this.client = client;
        this.thread = new Thread(this::run, name);
        thread.setDaemon(true);
    }

    static RestartLoad of(String name, Client client) {
        return of(name, Duration.ofMillis(5), client);
    }

    /** @param pause that between two requests, which leaves CPU time for starting nodes */
    static RestartLoad of(String name, Duration pause, Client client) {
        RestartLoad load = new RestartLoad(name, pause, client);
        load.thread.start();
        return load;
    }

    private void run() {
        long expected = 0;
        while (!isOver) {
            expected++;
            expected = ask("INCR " + name, expected);
            expected = ask("GET " + name, expected);
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    private long ask(String command, long expected) {
        String problem = "";
        long next = expected;
        try {
            next = Long.parseLong(client.submit(command));
            if (next != expected) {
                problem = " answers " + next + ", not " + expected;
            }
        } catch (IOException | CompletionException failure) {
            problem = " fails: " + failure;
        }
        synchronized (this) {
            responses++;
            if (!problem.isEmpty()) {
                failures.add(command + problem);
            }
            notifyAll();
        }
        return next;
    }

    /** Waits for {@code count} more responses. */
    synchronized void awaitResponses(int count) throws InterruptedException {
        long enough = responses + count;
        while (responses < enough) {
            wait();
        }
    }

    void end() throws InterruptedException {
        isOver = true;
        thread.join();
    }

    synchronized List<String> failures() {
        return List.copyOf(failures);
    }

    /** Waits until every node is ready for traffic, as a load balancer sees it. */
    static void awaitReady(List<URI> nodes) {
        for (URI node : nodes) {
            await(node + " to be ready").atMost(RunningProcess.LIMIT).until(() -> isReady(node));
        }
    }

    private static boolean isReady(URI node) {
        try (PlainConnection connection = new PlainConnection(node)) {
            return connection.send("GET", "/readyz", "").status() == 200;
        } catch (IOException notYet) {
            return false;
        }
    }
}
