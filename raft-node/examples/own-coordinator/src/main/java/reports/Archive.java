package reports;

import io.raftlite.client.RaftClient;
import java.util.Optional;

/** Stands for a database that checks fencing tokens, as in {@code UPDATE ... WHERE part = ? AND token <= ?}. It keeps its rows in the store. */
record Archive(RaftClient client) {
    /** Returns false if a later owner of the part has written already. */
    boolean write(int part, long token, String bill) {
        String key = "archive/" + part;
        String next = token + " " + bill;
        while (true) {
            Optional<String> row = client.get(key).join();
            if (row.isPresent() && Long.parseLong(row.get().split(" ", 2)[0]) > token) {
                return false;
            }
            if (row.map(seen -> client.compareAndSet(key, seen, next))
                    .orElseGet(() -> client.setIfAbsent(key, next))
                    .join()) {
                return true;
            }
        }
    }

    Optional<String> read(int part) {
        return client.get("archive/" + part).join().map(row -> row.split(" ", 2)[1]);
    }
}
