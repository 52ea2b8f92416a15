package io.raftlite.endtoend;

import io.raftlite.client.RaftClient;
import io.raftlite.client.Transaction;
import io.raftlite.client.recipes.Lock;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Runs many services, each with its own client, a lock and ten watches. One of those follows a counter, and must see each of its values. For
 * each line of input, which has the counter's value, it tries the other watches too, and prints what was lost so far.
 *
 * <p>Arguments: the endpoints, a name, the number of services, and optionally the files of the CA and of a token.
 */
public final class FleetProgram {
    static final String COUNTER = "settings/all";
    private static final int OWN_KEYS = 9;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private record Service(String name, RaftClient client, Lock lock, AtomicLong counted, AtomicLong ownChanges) {}

    private FleetProgram() {}

    public static void main(String[] args) {
        List<Service> services = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(args[2]); i++) {
            RaftClient.Builder client = RaftClient.builder()
                    .endpoints(
                            Stream.of(args[0].split(",", -1)).map(URI::create).toList());
            if (args.length > 3) {
                client.authorities(Path.of(args[3])).tokenFile(Path.of(args[4]));
            }
            services.add(start(args[1] + "-" + i, client.build()));
        }
        System.out.println("joined " + services.size());
        Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
        for (int round = 1; input.hasNextLong(); round++) {
            check(services, input.nextLong(), round);
        }
    }

    private static Service start(String name, RaftClient client) {
        Service service = new Service(
                name, client, Lock.acquire(client, "locks/" + name, LIMIT), new AtomicLong(), new AtomicLong());
        client.watch(
                COUNTER,
                change -> service.counted.updateAndGet(
                        last -> Long.parseLong(change.value().orElseThrow()) == last + 1 ? last + 1 : Long.MIN_VALUE));
        for (int i = 0; i < OWN_KEYS; i++) {
            client.watch("settings/" + name + "/" + i, change -> service.ownChanges.incrementAndGet());
        }
        return service;
    }

    private static void check(List<Service> services, long counter, long round) {
        for (Service service : services) {
            Transaction changes = service.client.transaction();
            for (int i = 0; i < OWN_KEYS; i++) {
                changes = changes.set("settings/" + service.name + "/" + i, String.valueOf(round));
            }
            changes.submit().join();
        }
        Predicate<Service> lacksEvents =
                service -> service.counted.get() != counter || service.ownChanges.get() != round * OWN_KEYS;
        try {
            Awaitility.await().atMost(LIMIT).until(() -> services.stream().noneMatch(lacksEvents));
        } finally {
            System.out.println("lost locks "
                    + services.stream()
                            .filter(service -> !service.lock.isHeld())
                            .count() + ", lost events "
                    + services.stream().filter(lacksEvents).count());
        }
    }
}
