package hotel;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.typed.TypedMachine;
import java.net.URI;
import java.util.Map;
import java.util.Scanner;
import java.util.function.Function;
import java.util.function.Supplier;

/** One of three members, A, B or C, with release 1 or 2. It takes "book GUEST NIGHTS", "extend BOOKING NIGHTS" and "show" from its input. */
public class Reception {

    static final Map<String, URI> MEMBERS = Map.of(
            "A", URI.create("http://localhost:5000"),
            "B", URI.create("http://localhost:5001"),
            "C", URI.create("http://localhost:5002"));

    public static void main(String[] args) throws Exception {
        if (args[1].equals("1")) {
            FirstHotel hotel = new FirstHotel();
            serve(args[0], hotel, FirstHotel::parse, hotel::state);
        } else {
            Hotel hotel = new Hotel();
            serve(args[0], hotel, Hotel::parse, hotel::state);
        }
    }

    static <C> void serve(String id, TypedMachine<C, ?, ?> hotel, Function<String[], C> parse, Supplier<?> stays)
            throws Exception {
        try (RaftNode node =
                RaftNode.start(NodeConfig.builder("hotel", id, MEMBERS).build(), hotel)) {
            node.closeAtExit();
            node.ready().join();
            System.out.println("ready");
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                String line = input.nextLine();
                try {
                    Object result = line.equals("show")
                            ? node.read(stays).join()
                            : node.submit(hotel, parse.apply(line.split(" "))).join();
                    System.out.println(result);
                } catch (RuntimeException failure) {
                    System.out.println(failure.getMessage());
                }
            }
        }
    }
}
