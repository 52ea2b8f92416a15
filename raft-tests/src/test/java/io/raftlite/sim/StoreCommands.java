package io.raftlite.sim;

import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.StoreTransaction;
import io.raftlite.node.kv.StoreTransaction.Action;
import io.raftlite.node.kv.StoreTransaction.Condition;
import io.raftlite.node.kv.StoreTransaction.Step;
import io.raftlite.node.kv.StoreTransaction.Test;
import io.raftlite.protocol.Content;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Random commands and queries for the key-value store, with few keys and leases, so that they affect each other. */
final class StoreCommands {
    private static final List<String> KEYS = List.of("a", "b", "c", "q/x");
    private static final List<String> VALUES = List.of("1", "2", "3");
    private static final List<String> PREFIXES = List.of("q/", "r/");
    private static final List<Long> TTLS = List.of(1_000L, 1_000L, 1_000L, 3_000L);
    private static final long LEASES = 5;

    private StoreCommands() {}

    static ByteBuffer drawn(Lots random) {
        return switch ((int) random.between(0, 9)) {
            case 0 -> LeaseCommand.open(lease(random), random.oneOf(TTLS));
            case 1 -> LeaseCommand.renew(random.happens(0.5) ? List.of(lease(random), lease(random)) : List.of());
            case 2 -> random.happens(0.2) ? LeaseCommand.end(lease(random)) : plain(random);
            default -> transaction(random).encoded();
        };
    }

    private static long lease(Lots random) {
        return random.between(1, LEASES);
    }

    private static ByteBuffer plain(Lots random) {
        String key = random.oneOf(KEYS);
        return WordListMachine.bytes(random.oneOf(
                List.of("SET " + key + "=1", "INCR " + key, "CAS " + key + " 1 2", "DEL " + key, "GET " + key)));
    }

    private static StoreTransaction transaction(Lots random) {
        List<Condition> conditions = new ArrayList<>();
        for (long left = random.between(-2, 2); left > 0; left--) {
            conditions.add(condition(random));
        }
        List<Step> steps = new ArrayList<>();
        for (long left = random.between(0, 4); left > 0; left--) {
            steps.add(step(random));
        }
        return new StoreTransaction(conditions, steps);
    }

    private static Condition condition(Lots random) {
        String key = random.oneOf(KEYS);
        return switch ((int) random.between(0, 3)) {
            case 0 -> Condition.ofVersion(key, 0);
            case 1 -> new Condition(key, Test.OTHER_VERSION, Content.EMPTY, List.of(0L, random.between(1, 50)));
            default -> Condition.ofValue(key, random.oneOf(VALUES));
        };
    }

    private static Step step(Lots random) {
        long lease = random.happens(0.3) ? lease(random) : 0;
        long ttlMillis = lease == 0 && random.happens(0.7) ? random.oneOf(TTLS) : 0;
        return switch ((int) random.between(0, 6)) {
            case 0 -> Step.delete(random.oneOf(KEYS));
            case 1 -> Step.get(random.oneOf(KEYS));
            case 2, 3 -> new Step(Action.APPEND, random.oneOf(PREFIXES), "x", lease, ttlMillis);
            default -> new Step(Action.SET, random.oneOf(KEYS), random.oneOf(VALUES), lease, ttlMillis);
        };
    }

    static ByteBuffer randomQuery(Lots random) {
        String prefix = random.oneOf(PREFIXES);
        return switch ((int) random.between(0, 2)) {
            case 0 -> Query.get(random.oneOf(KEYS));
            case 1 -> Query.list(prefix, "", 20);
            default -> Query.place(prefix, StoreTransaction.appendedKey(prefix, random.between(1, 50)));
        };
    }
}
