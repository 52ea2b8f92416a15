package io.raftlite.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlite.Entry;
import io.raftlite.Message;
import io.raftlite.Status;
import java.time.Duration;

/**
 * A and B bootstrap a log, commit a command and crash. B loses its disk, and bootstraps a second log with C, which was never there. Both
 * logs count from term 1, so only their ids keep A from appending the second log to the first when it returns.
 */
public final class SecondBootstrapScenario {
    private SecondBootstrapScenario() {}

    /** Returns the violation if A has continued its log with the other one; else the empty text. */
    public static String run() {
        Simulation first = bootstrap(Simulation.of(3).config(config -> config.maxAppendBytes(1)), "A");
        // An id that comes after the command does not reach A.
        first.network()
                .drop(message -> message instanceof Message.AppendRequest append
                        && append.entries().stream().anyMatch(entry -> entry.type() == Entry.Type.CONFIGURATION));
        commit(first, "first");
        Simulation second = bootstrap(Simulation.of(3).otherDisks(), "C");
        commit(second, "second");
        commit(second, "second, again");
        SimServer survivor = first.server("A");
        Status before = survivor.status();
        survivor.crash();
        first.server("B").crash();
        first.network().reset(survivor.id(), first.server("B").id());
        first.sharesNetworkWith(second);
        second.sharesNetworkWith(first);

        survivor.start();
        for (int slice = 0; slice < 100; slice++) {
            first.run(Duration.ofMillis(20));
            second.run(Duration.ofMillis(20));
        }

        Status after = survivor.status();
        return after.lastIndex() == before.lastIndex()
                ? ""
                : "logs are never spliced: A was " + before + ", and is now " + after;
    }

    private static Simulation bootstrap(Simulation.Builder builder, String follower) {
        Simulation cluster = builder.build();
        SimServer leader = cluster.server("B");
        leader.start();
        cluster.server(follower).start();
        leader.campaign();
        cluster.awaitUntil("B has committed", () -> leader.status().commitIndex() > 0);
        return cluster;
    }

    private static void commit(Simulation cluster, String command) {
        var _ = cluster.await(cluster.server("B").submit(UTF_8.encode(command)));
    }
}
