package io.raftlite.sim;

import io.raftlite.ConfigurationChange;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.typed.TypedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Keeps every command, and returns its position. A negative one breaks it. */
class Journal extends TypedMachine<Long, Integer, List<Long>> {

    static final Journal CODECS = new Journal();

    List<Long> commands = new ArrayList<>();

    @Override
    protected Integer apply(Long command) {
        if (command < 0) {
            throw new IllegalStateException("a bug of the machine");
        }
        commands.add(command);
        return commands.size() - 1;
    }

    @Override
    protected List<Long> state() {
        return List.copyOf(commands);
    }

    @Override
    protected void restore(List<Long> state) {
        commands = state;
    }

    /** Has a command applied, at whichever member leads. */
    static void write(DriverCluster<Journal, ?> cluster, long command) {
        for (int attempt = 0; attempt < 20; attempt++) {
            ReplicaDriver leader = cluster.driver(cluster.awaitLeader());
            if (cluster.await(leader.submit(CODECS, command).handle((position, failure) -> failure == null))) {
                return;
            }
            cluster.run(Duration.ofSeconds(1));
        }
        throw new SimulationException("no leader takes a command");
    }

    /** Starts the founders, and returns when all know the incarnations of the others. */
    static <P> DriverCluster<Journal, P> founded(DriverCluster.Builder<Journal, P> builder) {
        DriverCluster<Journal, P> cluster = builder.build();
        cluster.founders().forEach(cluster::start);
        write(cluster, 0);
        cluster.run(Duration.ofSeconds(2));
        return cluster;
    }

    static void change(DriverCluster<Journal, ?> cluster, ConfigurationChange.Step step) {
        cluster.await(cluster.driver(cluster.awaitLeader()).change(ConfigurationChange.of(step)));
        cluster.run(Duration.ofSeconds(5));
    }
}
