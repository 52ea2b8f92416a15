package stock;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import java.net.URI;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;

/** One of three members, A, B or C. Each takes "put ITEM", "take ITEM" and "count ITEM" from its input. */
public class Service {

    static final Map<String, URI> MEMBERS = Map.of(
            "A", URI.create("http://localhost:5000"),
            "B", URI.create("http://localhost:5001"),
            "C", URI.create("http://localhost:5002"));

    public static void main(String[] args) throws Exception {
        Stock stock = new Stock();
        try (RaftNode node =
                RaftNode.start(NodeConfig.builder("stock", args[0], MEMBERS).build(), stock)) {
            node.closeAtExit();
            node.ready().join();
            System.out.println("ready");
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                CompletableFuture<?> result =
                        execute(node, stock, input.nextLine().split(" ", 2));
                System.out.println(result.handle((value, failure) -> failure == null ? value : failure)
                        .join());
            }
        }
    }

    static CompletableFuture<?> execute(RaftNode node, Stock stock, String[] words) {
        return switch (words.length == 2 ? words[0] : "") {
            case "put" -> node.submit(stock, new Stock.Put(words[1], 1));
            case "take" -> node.submit(stock, new Stock.Take(words[1], 1));
            case "count" -> node.read(() -> stock.count(words[1]));
            default -> CompletableFuture.completedFuture("type put ITEM, take ITEM or count ITEM");
        };
    }
}
