package io.raftlite.endtoend;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.endtoend.FaultyHttpProxy.Fault;
import io.raftlite.endtoend.RecipeContender.Recipe;
import io.raftlite.endtoend.RecipeContender.Task;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;

/** One seed of {@link RecipesUnderFaultsTest}. Each step starts a fault, takes an action, heals, and expects progress. */
final class RecipeRun {
    private static final int CONTENDERS = 3;
    private static final int STEPS = 4;
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The manual allows an overlap while a thread is paused, as it may be on a busy machine. */
    private static final int MAX_OVERLAP_TICKS = 15;

    private enum Action {
        FINISH,
        INTERRUPT,
        LEAVE,
        LEAVE_INTERRUPTED,
        CLOSE_CLIENT,
        CLOSE_CLIENT_AND_LEAVE,
        DELETE
    }

    private final long seed;
    private final SplittableRandom random;
    private final Recipe recipe;
    private final String folder;
    private final RaftClient direct;
    private final FaultyHttpProxy proxy;
    private final Set<Task> running = ConcurrentHashMap.newKeySet();
    private final List<RecipeContender> started = new ArrayList<>();
    private final List<RecipeContender> active = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    private int overlapTicks;
    private boolean mayOverlap;

    RecipeRun(long seed, URI node, RaftClient direct) throws IOException {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.recipe = List.of(Recipe.values()).get(Math.floorMod(seed, Recipe.values().length));
        this.folder = "run-" + seed + "/";
        this.direct = direct;
        this.proxy = new FaultyHttpProxy(node, random.split());
    }

    /** Returns what went wrong, if anything. */
    Optional<String> run() throws InterruptedException {
        try (proxy) {
            expectProgress();
            for (int i = 0; i < STEPS; i++) {
                step();
                expectProgress();
            }
            history.add("all leave");
            active.forEach(contender -> leave(contender, false));
            expect(
                    "no task or key is left",
                    () -> running.isEmpty() && direct.count(folder).join() == 0);
            return Optional.empty();
        } catch (AssertionError | RuntimeException failure) {
            return Optional.of(recipe + " " + history + ": " + failure
                    + "; replay it with -Dtest=RecipesUnderFaultsTest -Draft.recipes.seeds=1 -Draft.first=" + seed);
        } finally {
            started.forEach(RecipeContender::closeClient);
        }
    }

    private void step() throws InterruptedException {
        Fault fault = pick(Fault.values());
        Action action = pick(Action.values());
        history.add(action + " under " + fault);
        List<Task> before = List.copyOf(running);
        RecipeContender any = active.get(random.nextInt(CONTENDERS));
        RecipeContender target = random.nextInt(4) == 0
                ? any
                : before.stream()
                        .map(Task::owner)
                        .filter(active::contains)
                        .findFirst()
                        .orElse(any);
        proxy.set(fault);
        new Thread(
                        new FutureTask<>(() -> {
                            any.update();
                            return null;
                        }),
                        "contender")
                .start();
        switch (action) {
            case FINISH -> before.forEach(task -> task.end().countDown());
            case INTERRUPT -> target.interrupt();
            case LEAVE, LEAVE_INTERRUPTED -> {
                active.remove(target);
                leave(target, action == Action.LEAVE_INTERRUPTED);
            }
            case CLOSE_CLIENT -> {
                active.remove(target);
                target.closeClient();
            }
            case CLOSE_CLIENT_AND_LEAVE -> {
                active.remove(target);
                leave(target, false);
                target.closeClient();
            }
            case DELETE -> {
                mayOverlap = true;
                // Only a registration with a value comes back.
                direct.deletePrefix(folder + "services/value-").join();
                direct.deletePrefix(folder + "lock/").join();
            }
        }
        observe(Duration.ofMillis(random.nextInt(500, 3_000)));
        proxy.set(Fault.NONE);
        if (mayOverlap) {
            // The holders learn of it at their next renewal. Permits and write locks have a TTL of 15 seconds.
            observe(
                    recipe == Recipe.ELECTION || recipe == Recipe.LOCK || recipe == Recipe.CALLBACKS
                            ? RecipeContender.TTL
                            : Duration.ofSeconds(6));
            mayOverlap = false;
            expect("the holders of deleted keys stop", () -> before.stream().noneMatch(running::contains));
        }
    }

    private <T> T pick(T[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static void leave(RecipeContender contender, boolean isInterrupted) {
        new Thread(
                        () -> {
                            if (isInterrupted) {
                                Thread.currentThread().interrupt();
                            }
                            contender.leave();
                        },
                        "contender")
                .start();
    }

    private void expectProgress() throws InterruptedException {
        while (active.size() < CONTENDERS) {
            expect("a contender starts", this::startContender);
        }
        expect("those that left stop", () -> running.stream().map(Task::owner).allMatch(active::contains));
        expect("a task runs", () -> !running.isEmpty());
        expect(
                "each contender is registered",
                () -> direct.count(folder + "services/").join() == CONTENDERS);
        expect("each registration has its last value", () -> active.stream()
                .allMatch(one -> one.showsItsValue(direct)));
    }

    private boolean startContender() {
        RaftClient client = RaftClient.builder()
                .endpoints(List.of(proxy.url()))
                .onlyEndpoints(true)
                .build();
        try {
            RecipeContender next = new RecipeContender(client, folder, recipe, started.size(), running);
            started.add(next);
            active.add(next);
            return true;
        } catch (RaftClientException busyMachine) {
            history.add("no start: " + busyMachine.code());
            client.close();
            return false;
        }
    }

    private void expect(String what, BooleanSupplier condition) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError("expected that " + what);
            }
            observe(TICK);
        }
    }

    /** Lets time pass, and fails if too many tasks run. */
    private void observe(Duration time) throws InterruptedException {
        for (long i = 0; i < time.dividedBy(TICK); i++) {
            Thread.sleep(TICK.toMillis());
            boolean overlaps = running.stream().mapToInt(Task::weight).sum() > RecipeContender.CAPACITY;
            overlapTicks = overlaps && !mayOverlap ? overlapTicks + 1 : 0;
            if (overlapTicks > MAX_OVERLAP_TICKS) {
                throw new AssertionError("tasks overlap");
            }
        }
    }
}
