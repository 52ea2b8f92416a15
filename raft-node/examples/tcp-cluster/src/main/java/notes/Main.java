package notes;

import io.raftlite.NodeId;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.node.storage.DiskStorage;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** One of three members, A, B or C. It takes the commands "put NAME TEXT", "add NAME TEXT", "get NAME" and "count" from its input. */
public class Main {

    static final Map<NodeId, InetSocketAddress> ADDRESSES = Map.of(
            NodeId.of("A"), new InetSocketAddress("127.0.0.1", 5000),
            NodeId.of("B"), new InetSocketAddress("127.0.0.1", 5001),
            NodeId.of("C"), new InetSocketAddress("127.0.0.1", 5002));

    public static void main(String[] args) throws Exception {
        String id = args[0];
        Notes notes = new Notes();
        ScheduledExecutorService pool = Executors.newScheduledThreadPool(5);
        try (TcpSender sender = new TcpSender(NodeId.of(id), ADDRESSES)) {
            ReplicaDriver member = ReplicaDriver.builder(id, List.of("A", "B", "C"), notes)
                    .storage(DiskStorage.in(Path.of("data", id)))
                    .transport(sender, sender::openSnapshot)
                    .clock(System::nanoTime)
                    .start(pool::schedule);
            Forwarder forwarder = new Forwarder(member, sender::send, pool::schedule);
            new TcpReceiver(sender.address(), sender::learn, member::receive, forwarder::receive, member::openSnapshot);
            member.stopped().whenComplete((done, failure) -> System.exit(failure == null ? 0 : 1));

            System.out.println("the leader is " + member.awaitLeader().join());
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                CompletableFuture<?> result =
                        execute(member, forwarder, notes, input.nextLine().split(" ", 3));
                try {
                    System.out.println(result.join());
                } catch (CompletionException failure) {
                    System.out.println(failure.getCause());
                }
            }
            member.stop().join();
        } finally {
            pool.shutdown();
        }
    }

    static CompletableFuture<?> execute(ReplicaDriver member, Forwarder forwarder, Notes notes, String[] words) {
        return switch (words[0] + "/" + words.length) {
            case "put/3", "add/3" ->
                forwarder.submit(
                        UUID.randomUUID().toString(), new Notes.Put(words[1], words[2], words[0].equals("add")));
            case "get/2" -> member.read(() -> notes.texts.getOrDefault(words[1], "no such note"));
            case "count/1" -> member.read(() -> notes.texts.size() + " notes");
            default -> CompletableFuture.completedFuture("type put NAME TEXT, add NAME TEXT, get NAME or count");
        };
    }
}
