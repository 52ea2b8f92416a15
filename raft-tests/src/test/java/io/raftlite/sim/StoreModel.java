package io.raftlite.sim;

import io.raftlite.node.kv.CommandKind;
import io.raftlite.node.kv.Reply;
import io.raftlite.node.store.SimulatedStore.Change;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.protocol.StoreTransactionResult;
import io.raftlite.protocol.StoreTransactionResult.Item;
import io.raftlite.protocol.StoreTransactionResult.Outcome;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/**
 * The store after one command, as the manual describes it: a sorted map of keys, and one of leases. It shares with the real store
 * only the records of commands and results, and searches all keys where that has an index.
 */
final class StoreModel {
    static final StoreModel EMPTY = new StoreModel(0, 0, new TreeMap<>(), new TreeMap<>());

    static final long NEVER = Long.MAX_VALUE;

    private static final int HEADER_BYTES = 5;
    private static final Pattern INDEX = Pattern.compile("[0-9]{20}");

    /**
     * @param lease 0 for none
     * @param endMillis the end of the key's own TTL, or {@link #NEVER}
     */
    record Key(Content value, long version, long lease, long endMillis) {}

    private record Lease(long ttlMillis, long endMillis) {}

    /**
     * What a command has done.
     *
     * @param result a {@link Reply} or a {@link StoreTransactionResult}
     * @param expired how many of the changes are keys that expired
     */
    record Effect(StoreModel after, Record result, List<Change> changes, int expired) {}

    private final long index;
    private final long timeMillis;
    private final NavigableMap<String, Key> keys;
    private final NavigableMap<Long, Lease> leases;
    private final List<Change> changes = new ArrayList<>();

    private StoreModel(long index, long timeMillis, NavigableMap<String, Key> keys, NavigableMap<Long, Lease> leases) {
        this.index = index;
        this.timeMillis = timeMillis;
        this.keys = keys;
        this.leases = leases;
    }

    NavigableMap<String, Key> keys() {
        return keys;
    }

    /** Returns the log time at which a key expires, or {@link #NEVER}. */
    long endMillis(Key key) {
        return key.lease == 0 ? key.endMillis : leases.get(key.lease).endMillis;
    }

    /** Applies a command to a copy, because a slow server is still compared with this state. */
    Effect apply(long nextIndex, long nextMillis, ByteBuffer command) {
        StoreModel next = new StoreModel(nextIndex, nextMillis, new TreeMap<>(keys), new TreeMap<>(leases));
        int expired = next.removeAll((name, key) -> endMillis(key) <= nextMillis);
        next.leases.values().removeIf(lease -> lease.endMillis <= nextMillis);
        Record result = next.execute(command.duplicate());
        return new Effect(next, result, next.changes, expired);
    }

    private Record execute(ByteBuffer command) {
        if (!CommandKind.hasKind(command)) {
            return plain(StandardCharsets.UTF_8.decode(command).toString().split(" ", -1));
        }
        ByteBuffer fields = command.duplicate().position(command.position() + HEADER_BYTES);
        return switch (CommandKind.of(command)) {
            case OPEN_LEASE -> open(fields.getLong(), fields.getLong());
            case RENEW_LEASES -> renew(fields);
            case END_LEASE -> revoke(fields.getLong());
            default -> transaction(StoreTransaction.decode(command));
        };
    }

    private Reply plain(String[] words) {
        return switch (words[0]) {
            case "SET" -> {
                String[] setting = words[1].split("=", 2);
                put(setting[0], new Key(Content.of(setting[1]), index, 0, NEVER));
                yield ok("OK", index);
            }
            case "DEL" -> ok(removeAll((name, key) -> name.equals(words[1])), 0);
            case "CAS" -> compareAndSet(words[1], words[2], words[3]);
            case "INCR" -> increment(words[1]);
            case "GET" -> get(words[1]);
            default -> throw new IllegalArgumentException("the model lacks the verb " + words[0]);
        };
    }

    /** A reader of text learns of a binary value only its version. */
    Reply get(String name) {
        Key key = keys.get(name);
        return key == null || key.value.isBinary()
                ? new Reply(Reply.Outcome.NOT_FOUND, "", version(name))
                : ok(key.value.text(), key.version);
    }

    private Reply compareAndSet(String name, String expected, String value) {
        return value(name).equals(Optional.of(Content.of(expected)))
                ? replaceValue(name, value, "OK")
                : refusal(Reply.Outcome.NOT_EQUAL, name);
    }

    private Reply increment(String name) {
        Content old = value(name).orElse(Content.of("0"));
        if (old.isBinary() || !old.text().matches("[0-9]+")) {
            return refusal(Reply.Outcome.NOT_A_NUMBER, name);
        }
        String sum = String.valueOf(Long.parseLong(old.text()) + 1);
        return replaceValue(name, sum, sum);
    }

    /** The key keeps its lease or TTL. */
    private Reply replaceValue(String name, String value, String result) {
        Key old = keys.getOrDefault(name, new Key(Content.EMPTY, 0, 0, NEVER));
        put(name, new Key(Content.of(value), index, old.lease, old.endMillis));
        return ok(result, index);
    }

    private Reply refusal(Reply.Outcome outcome, String name) {
        Reply found = get(name);
        if (found.outcome() == Reply.Outcome.OK) {
            return new Reply(outcome, "NO " + found.text(), found.version());
        }
        return keys.containsKey(name) ? found : new Reply(outcome, "NO", 0);
    }

    private Reply open(long id, long ttlMillis) {
        leases.put(id, new Lease(ttlMillis, timeMillis + ttlMillis));
        return ok(id, 0);
    }

    private Reply renew(ByteBuffer ids) {
        StringJoiner unknown = new StringJoiner(" ");
        for (int left = ids.getInt(); left > 0; left--) {
            long id = ids.getLong();
            Lease lease = leases.get(id);
            if (lease == null) {
                unknown.add(String.valueOf(id));
            } else {
                leases.put(id, new Lease(lease.ttlMillis, timeMillis + lease.ttlMillis));
            }
        }
        return ok(unknown, 0);
    }

    private Reply revoke(long id) {
        leases.remove(id);
        return ok(removeAll((name, key) -> key.lease == id), 0);
    }

    private StoreTransactionResult transaction(StoreTransaction transaction) {
        List<Item> failed = transaction.conditions().stream()
                .filter(condition -> !holds(condition))
                .map(condition -> read(condition.key()))
                .toList();
        if (!failed.isEmpty()) {
            return new StoreTransactionResult(Outcome.COMPARE_FAILED, failed);
        }
        for (Step step : transaction.steps()) {
            if (step.lease() != 0 && !leases.containsKey(step.lease())) {
                return new StoreTransactionResult(Outcome.LEASE_EXPIRED, List.of(item(step.key(), step.lease())));
            }
        }
        for (Step step : transaction.steps()) {
            if (step.action() == Action.GET
                    && value(step.key()).filter(Content::isBinary).isPresent()) {
                return new StoreTransactionResult(Outcome.NOT_TEXT, List.of(item(step.key(), version(step.key()))));
            }
        }
        StoreModel before = new StoreModel(index, timeMillis, new TreeMap<>(keys), leases);
        List<Item> items = new ArrayList<>();
        for (Step step : transaction.steps()) {
            items.add(execute(step, before));
        }
        return new StoreTransactionResult(Outcome.DONE, items);
    }

    private boolean holds(Condition condition) {
        return switch (condition.test()) {
            case VALUE -> value(condition.key()).equals(Optional.of(condition.value()));
            case VERSION -> condition.versions().contains(version(condition.key()));
            case OTHER_VERSION -> !condition.versions().contains(version(condition.key()));
            case DIGEST -> throw new IllegalArgumentException("the model has no long values");
        };
    }

    private Item execute(Step step, StoreModel before) {
        String name = step.key();
        Key written = new Key(
                step.value(), index, step.lease(), step.ttlMillis() == 0 ? NEVER : timeMillis + step.ttlMillis());
        return switch (step.action()) {
            case GET, GET_BYTES -> before.read(name);
            case DELETE -> item(name, removeAll((other, key) -> other.equals(name)));
            case DELETE_PREFIX -> item(name, removeAll((other, key) -> other.startsWith(name)));
            case SET -> {
                put(name, written);
                yield item(name, index);
            }
            case CHANGE -> {
                Key old = keys.get(name);
                put(name, old == null ? written : new Key(step.value(), index, old.lease, old.endMillis));
                yield item(name, index);
            }
            case APPEND -> {
                String appended = name + String.format(Locale.ROOT, "%020d", index);
                List<String> ahead = appendedBefore(name, appended);
                put(appended, written);
                yield new Item(appended, index, ahead.stream().findFirst().map(Content::of));
            }
        };
    }

    /** Returns the appended keys with a prefix that precede a key, the nearest first. */
    List<String> appendedBefore(String prefix, String end) {
        return keys.headMap(end, false).descendingKeySet().stream()
                .filter(name -> name.startsWith(prefix)
                        && INDEX.matcher(name.substring(prefix.length())).matches())
                .toList();
    }

    private void put(String name, Key key) {
        keys.put(name, key);
        changes.add(new Change(index, name, Optional.of(key.value)));
    }

    private int removeAll(BiPredicate<String, Key> isRemoved) {
        List<String> names = new ArrayList<>();
        keys.forEach((name, key) -> {
            if (isRemoved.test(name, key)) {
                names.add(name);
            }
        });
        for (String name : names) {
            keys.remove(name);
            changes.add(new Change(index, name, Optional.empty()));
        }
        return names.size();
    }

    private Item read(String name) {
        return new Item(name, version(name), value(name));
    }

    private Optional<Content> value(String name) {
        return Optional.ofNullable(keys.get(name)).map(Key::value);
    }

    private long version(String name) {
        return keys.containsKey(name) ? keys.get(name).version : 0;
    }

    private static Item item(String name, long number) {
        return new Item(name, number, Optional.empty());
    }

    private static Reply ok(Object text, long version) {
        return new Reply(Reply.Outcome.OK, text.toString(), version);
    }
}
