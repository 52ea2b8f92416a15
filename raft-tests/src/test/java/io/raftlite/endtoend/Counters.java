package io.raftlite.endtoend;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Tries the program {@code Counter} that the documents show, with three members. */
final class Counters {

    static final List<String> IDS = List.of("A", "B", "C");
    static final String SOURCE = "Counter.java";

    private Counters() {}

    /** @param program starts the member of an id */
    static RealCluster cluster(Path directory, List<Integer> ports, Function<String, RunningProcess> program) {
        return new RealCluster(directory, ports.subList(0, IDS.size())).running((cluster, id) -> program.apply(id));
    }

    /** Returns the README's command for member A, changed to start the member of this id. */
    static Readme.Line command(Readme readme, String id) {
        Readme.Line shown = readme.shellLines().stream()
                .filter(line -> line.starts(SOURCE))
                .findFirst()
                .orElseThrow();
        return new Readme.Line(
                shown.words().stream().map(word -> word.equals("A") ? id : word).toList(), shown.prints());
    }

    /** Starts all members, kills the leader with SIGKILL, restarts it, and waits until it continues counting. */
    static void countThroughTheKillOfTheirLeader(RealCluster cluster) throws InterruptedException {
        cluster.startAll();
        for (String id : IDS) {
            cluster.process(id).awaitLine("its count", line -> line.startsWith("now "));
        }
        String killed = cluster.awaitLeader();
        cluster.process(killed).kill();
        cluster.start(killed).awaitLine("its next count", "counted to 4"::equals);
    }
}
