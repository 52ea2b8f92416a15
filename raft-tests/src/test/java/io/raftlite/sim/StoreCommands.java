package io.raftlite.sim;

import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.node.kv.Query;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.Scan;
import io.raftlite.protocol.Scan.Option;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.protocol.StoreTransaction.Test;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/** Random commands and queries for the key-value store, with few keys and leases, so that they affect each other. */
final class StoreCommands {
    private static final List<String> KEYS = List.of("a", "b", "c", "q/x");
    private static final List<String> VALUES = List.of("1", "2", "3");
    private static final List<String> PREFIXES = List.of("q/", "r/");

    /** Keys at the edges of folders: '.' and '0' are the neighbours of the slash, and UTF-8 sorts the last three otherwise. */
    private static final List<String> EDGE_KEYS = List.of(
            "a/",
            "a/b",
            "a/b/",
            "a/b/c",
            "a/b/d e",
            "a/b.",
            "a/b0",
            "a//",
            "a0",
            "a=b",
            " ",
            "a\0",
            "q/x/\n",
            "a/b/\uD83D\uDE00",
            "a/b/\uE000",
            "a/b/\uFFFF/z");

    private static final List<String> FOLDERS = List.of("", "a", "a/", "a/b", "a/b/", "q/", "r/");

    /** The first two are binary. The text U+FFFD is what a decoder would make of the first. */
    private static final List<Content> EDGE_VALUES = List.of(
            Content.of(new byte[] {-1}), Content.of(new byte[] {0, '1', -61}), Content.of("\uFFFD"), Content.EMPTY);

    private static final List<Long> TTLS = List.of(1_000L, 1_000L, 1_000L, 3_000L);
    private static final long LEASES = 5;
    private static final long RANGE_KEYS = 300;

    private StoreCommands() {}

    static ByteBuffer drawn(Lots random) {
        return switch ((int) random.between(0, 9)) {
            case 0 -> LeaseCommand.open(lease(random), random.oneOf(TTLS));
            case 1 -> LeaseCommand.renew(random.happens(0.5) ? List.of(lease(random), lease(random)) : List.of());
            case 2 -> random.happens(0.2) ? LeaseCommand.end(lease(random)) : plain(random);
            default -> transaction(random).encoded();
        };
    }

    /** Also sets and deletes ranges of keys, so that the store's tree splits and merges. */
    static ByteBuffer drawnWithRanges(Lots random) {
        if (random.happens(0.7)) {
            return drawn(random);
        }
        if (random.happens(0.3)) {
            String key = rangeKey(random.between(0, RANGE_KEYS - 1));
            String prefix = key.substring(0, random.oneOf(List.of(0, 2, 4, 4, 4)));
            return new StoreTransaction(List.of(), List.of(Step.of(Action.DELETE_PREFIX, prefix))).encoded();
        }
        boolean deletes = random.happens(0.3);
        long lease = random.happens(0.2) ? lease(random) : 0;
        long ttlMillis = lease == 0 && random.happens(0.5) ? random.oneOf(TTLS) : 0;
        Content value = value(random);
        long first = random.between(0, RANGE_KEYS - 1);
        List<Step> steps = LongStream.range(first, first + random.between(1, RANGE_KEYS / 2))
                .mapToObj(number -> rangeKey(number % RANGE_KEYS))
                .map(key -> deletes ? Step.delete(key) : new Step(Action.SET, key, value, lease, ttlMillis))
                .toList();
        return new StoreTransaction(List.of(), steps).encoded();
    }

    /** The keys of ranges fill folders below {@code a/}, where the scans find them. */
    private static String rangeKey(long number) {
        return "a/" + number / 50 + "/" + (10 + number % 50);
    }

    private static long lease(Lots random) {
        return random.between(1, LEASES);
    }

    private static String key(Lots random) {
        return random.oneOf(random.happens(0.4) ? EDGE_KEYS : KEYS);
    }

    private static Content value(Lots random) {
        return random.happens(0.25) ? random.oneOf(EDGE_VALUES) : Content.of(random.oneOf(VALUES));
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
        String key = key(random);
        return switch ((int) random.between(0, 3)) {
            case 0 -> Condition.ofVersion(key, 0);
            case 1 -> new Condition(key, Test.OTHER_VERSION, Content.EMPTY, List.of(0L, random.between(1, 50)));
            default -> Condition.ofValue(key, value(random));
        };
    }

    private static Step step(Lots random) {
        long lease = random.happens(0.3) ? lease(random) : 0;
        long ttlMillis = lease == 0 && random.happens(0.7) ? random.oneOf(TTLS) : 0;
        if (random.happens(0.05)) {
            return Step.of(Action.DELETE_PREFIX, random.oneOf(FOLDERS));
        }
        return switch ((int) random.between(0, 6)) {
            case 0 -> Step.delete(key(random));
            case 1 -> Step.of(random.happens(0.3) ? Action.GET_BYTES : Action.GET, key(random));
            case 2, 3 -> new Step(Action.APPEND, random.oneOf(PREFIXES), "x", lease, ttlMillis);
            default -> new Step(Action.SET, key(random), value(random), lease, ttlMillis);
        };
    }

    static ByteBuffer randomQuery(Lots random) {
        String prefix = random.oneOf(PREFIXES);
        return switch ((int) random.between(0, 6)) {
            case 0 -> Query.get(key(random));
            case 1 -> Query.scan(new Scan(prefix, "", 20, Set.of()));
            case 2 ->
                Query.queue(new QueueQuery(
                        QueueQuery.Question.WAITERS_AHEAD,
                        prefix.substring(0, prefix.length() - 1),
                        random.between(1, 50),
                        0,
                        ""));
            case 3 -> Query.scan(Scan.of(key(random)));
            default -> Query.scan(scan(random));
        };
    }

    private static Scan scan(Lots random) {
        Set<Option> options = EnumSet.noneOf(Option.class);
        for (Option option : List.of(Option.CHILDREN, Option.KEYS, Option.COUNT, Option.LEASED)) {
            if (random.happens(option == Option.CHILDREN ? 0.6 : 0.25)) {
                options.add(option);
            }
        }
        String after = random.happens(0.4) ? key(random) : "";
        return new Scan(random.oneOf(FOLDERS), after, random.oneOf(List.of(1, 2, 20)), options);
    }
}
