package io.raftlite.bench;

import io.raftlite.endtoend.Jars;
import io.raftlite.endtoend.RealCluster;
import io.raftlite.endtoend.RunningProcess;
import io.raftlite.node.RaftNode;
import io.raftlite.replica.StateMachine;
import java.util.ArrayList;
import java.util.List;

/** A member with {@link ValueCommands} and a heap of 128 MiB. */
final class ValueNode {

    enum Machine {
        MEMORY,
        ROCKSDB,
        SQLITE
    }

    private ValueNode() {}

    static RealCluster.Program with(Machine machine) {
        return (cluster, name) ->
                RunningProcess.start(cluster.directory(), command(machine, cluster, name, cluster.port(name)));
    }

    /** Returns a program that listens on another port than it advertises, because a proxy has that. */
    static RealCluster.Program behindProxy(Machine machine, int port) {
        return (cluster, name) -> RunningProcess.start(cluster.directory(), command(machine, cluster, name, port));
    }

    private static List<String> command(Machine machine, RealCluster cluster, String name, int port) {
        List<String> command = javaCommand(
                "-Xmx128m",
                "-Djava.io.tmpdir=" + cluster.directory().toAbsolutePath(),
                ValueNode.class.getName(),
                machine.name(),
                String.valueOf(port));
        command.addAll(cluster.arguments(name));
        return command;
    }

    /** Returns a mutable command that runs this Java with this class path. */
    static List<String> javaCommand(String... arguments) {
        List<String> command = new ArrayList<>(List.of(Jars.java(), "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Takes the machine, the port on which it listens, and the {@link RealCluster#arguments}. */
    public static void main(String[] args) throws Exception {
        StateMachine machine = switch (Machine.valueOf(args[0])) {
            case MEMORY -> new ValueCommands.InMemory();
            case ROCKSDB -> new RocksDbMachine();
            case SQLITE -> new SqliteMachine();
        };
        try (RaftNode node = RaftNode.start(
                RealCluster.config("values", List.of(args).subList(2, args.length))
                        .listen("127.0.0.1", Integer.parseInt(args[1]))
                        .build(),
                machine)) {
            node.closeAtExit();
            node.stopped().join();
        }
    }
}
