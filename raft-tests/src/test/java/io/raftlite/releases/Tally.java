package io.raftlite.releases;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.typed.TypedMachine;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;

/** The program of the recorded directories {@code arrays}. It must compile with every release since 2.0; never change its types. */
final class Tally extends TypedMachine<Tally.Vote, Long, long[]> {
    record Vote(int choice) {}

    private long[] votes = new long[3];

    @Override
    protected Long apply(Vote vote) {
        return ++votes[vote.choice()];
    }

    @Override
    protected long[] state() {
        return votes.clone();
    }

    @Override
    protected void restore(long[] state) {
        votes = state.clone();
    }

    /** Adds three votes to the directory, and runs until the process ends. */
    public static void main(String[] directory) throws Exception {
        Tally tally = new Tally();
        RaftNode node = RaftNode.start(
                NodeConfig.builder("raft", "A", Map.of("A", URI.create("http://localhost:1")))
                        .data(Path.of(directory[0]))
                        .build(),
                tally);
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        node.ready().join();
        for (int choice : new int[] {2, 0, 2}) {
            node.submit(tally, new Vote(choice)).join();
        }
        System.out.println("counted");
        node.stopped().join();
    }
}
