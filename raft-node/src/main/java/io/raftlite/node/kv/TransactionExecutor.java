package io.raftlite.node.kv;

import io.raftlite.protocol.Content;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.protocol.StoreTransactionResult;
import io.raftlite.protocol.StoreTransactionResult.Item;
import io.raftlite.protocol.StoreTransactionResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Executes a {@link StoreTransaction}: first everything that may refuse it, then the changes, which cannot fail. */
final class TransactionExecutor {
    /** A key with its own TTL gets a lease whose id combines the log index with these bits for the step's position. */
    private static final int STEP_BITS = 10;

    private TransactionExecutor() {}

    static StoreTransactionResult execute(StoreTransaction transaction, Keyspace keys, long index, long nowMillis) {
        List<String> failed = new ArrayList<>();
        for (Condition condition : transaction.conditions()) {
            if (!holds(condition, keys)) {
                failed.add(condition.key());
            }
        }
        if (!failed.isEmpty()) {
            // If the values are too large, the client can read them itself.
            List<Item> found = read(failed, keys)
                    .orElseGet(() ->
                            failed.stream().map(key -> withoutValue(key, keys)).toList());
            return new StoreTransactionResult(Outcome.COMPARE_FAILED, found);
        }
        for (Step step : transaction.steps()) {
            if (step.lease() != 0 && !keys.leases().has(step.lease())) {
                Item lease = new Item(step.key(), step.lease(), Optional.empty());
                return new StoreTransactionResult(Outcome.LEASE_EXPIRED, List.of(lease));
            }
        }
        List<String> wanted = new ArrayList<>();
        for (Step step : transaction.steps()) {
            if (step.action().isRead()) {
                wanted.add(step.key());
            }
            if (step.action() == Action.GET && keys.isBinary(step.key())) {
                return new StoreTransactionResult(Outcome.NOT_TEXT, List.of(withoutValue(step.key(), keys)));
            }
        }
        Optional<List<Item>> read = read(wanted, keys);
        if (read.isEmpty()) {
            return new StoreTransactionResult(Outcome.TOO_LARGE, List.of());
        }
        List<Item> items = new ArrayList<>();
        int reads = 0;
        for (int position = 0; position < transaction.steps().size(); position++) {
            Step step = transaction.steps().get(position);
            if (step.action().isRead()) {
                items.add(read.get().get(reads++));
            } else {
                items.add(change(step, keys, index, nowMillis, position));
            }
        }
        return new StoreTransactionResult(Outcome.DONE, items);
    }

    private static boolean holds(Condition condition, Keyspace keys) {
        Item found = switch (condition.test()) {
            case VALUE, DIGEST -> found(condition.key(), keys);
            case VERSION, OTHER_VERSION -> withoutValue(condition.key(), keys);
        };
        return condition.holds(found.value(), found.version());
    }

    /** Returns empty as soon as the values are too large together. Each is a copy, so a thousand would not fit into the heap. */
    private static Optional<List<Item>> read(List<String> wanted, Keyspace keys) {
        List<Item> items = new ArrayList<>();
        long letters = 0;
        for (String key : wanted) {
            Item item = found(key, keys);
            letters += item.value().map(Content::length).orElse(0);
            if (letters > KeyValueMachine.MAX_LISTING_BYTES) {
                return Optional.empty();
            }
            items.add(item);
        }
        return Optional.of(items);
    }

    private static Item found(String key, Keyspace keys) {
        Value value = keys.get(key);
        return value == null
                ? new Item(key, 0, Optional.empty())
                : new Item(key, value.version(), Optional.of(value.content()));
    }

    private static Item withoutValue(String key, Keyspace keys) {
        return new Item(key, keys.version(key), Optional.empty());
    }

    private static Item change(Step step, Keyspace keys, long index, long nowMillis, int position) {
        return switch (step.action()) {
            case GET, GET_BYTES -> throw new IllegalArgumentException("a read changes nothing");
            case DELETE -> new Item(step.key(), keys.remove(index, step.key()) ? 1 : 0, Optional.empty());
            case DELETE_PREFIX -> new Item(step.key(), keys.removeAll(index, step.key()), Optional.empty());
            case SET -> {
                keys.put(index, step.key(), step.value(), lease(step, keys, index, nowMillis, position));
                yield new Item(step.key(), index, Optional.empty());
            }
            case CHANGE -> {
                keys.change(index, step.key(), step.value(), keys.lease(step.key()));
                yield new Item(step.key(), index, Optional.empty());
            }
            case APPEND -> {
                long lease = lease(step, keys, index, nowMillis, position);
                String key = StoreTransaction.appendedKey(step.key(), index);
                Optional<String> before = keys.before(key, step.key());
                keys.put(index, key, step.value(), lease);
                yield new Item(key, index, before.map(Content::of));
            }
        };
    }

    /** Returns the lease to which a new value belongs; opens one for a value with its own TTL. */
    private static long lease(Step step, Keyspace keys, long index, long nowMillis, int position) {
        if (step.ttlMillis() <= 0) {
            return step.lease();
        }
        long own = -(index << STEP_BITS | position);
        keys.leases().open(own, step.ttlMillis(), nowMillis);
        return own;
    }
}
