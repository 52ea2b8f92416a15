package io.raftlite.node.store;

import io.raftlite.common.Durations;
import io.raftlite.node.http.JsonBody;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.node.kv.StoreTransaction;
import io.raftlite.node.kv.StoreTransaction.Action;
import io.raftlite.node.kv.StoreTransaction.Condition;
import io.raftlite.node.kv.StoreTransaction.Step;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The body of {@code /api/v1/txn}: conditions under {@code if}, and steps under {@code then}. */
final class TransactionBody {
    private static final String FORM =
            "the body must be a JSON object like {\"if\":[{\"key\":\"a\",\"value\":\"1\"}],\"then\":[{\"set\":\"a\","
                    + "\"value\":\"2\"}]}";

    private static final Map<String, JsonBody.Kind> FIELDS =
            Map.of("if", JsonBody.Kind.OBJECTS, "then", JsonBody.Kind.OBJECTS);

    private static final Map<String, Action> ACTIONS = new TreeMap<>(
            Map.of("set", Action.SET, "delete", Action.DELETE, "get", Action.GET, "append", Action.APPEND));

    private static final Map<String, JsonBody.Kind> PARTS = Map.of(
            "key", JsonBody.Kind.TEXT,
            "value", JsonBody.Kind.TEXT,
            "version", JsonBody.Kind.NUMBER,
            "absent", JsonBody.Kind.FLAG,
            "set", JsonBody.Kind.TEXT,
            "delete", JsonBody.Kind.TEXT,
            "get", JsonBody.Kind.TEXT,
            "append", JsonBody.Kind.TEXT,
            "ttl", JsonBody.Kind.TEXT,
            "lease", JsonBody.Kind.TEXT);

    private static final JsonBody.Lists LISTS =
            new JsonBody.Lists(StoreTransaction.MAX_PARTS, StoreTransaction.TOO_MANY, PARTS);

    private TransactionBody() {}

    /**
     * Parses a body.
     *
     * @throws IllegalArgumentException saying what is wrong
     */
    static StoreTransaction parse(ByteBuffer body) {
        JsonBody fields = JsonBody.parse(body, FORM, FIELDS, LISTS);
        List<Condition> conditions =
                fields.objects("if").stream().map(TransactionBody::condition).toList();
        List<Step> steps =
                fields.objects("then").stream().map(TransactionBody::step).toList();
        if (steps.isEmpty()) {
            throw new IllegalArgumentException("a transaction needs a step under \"then\"; " + FORM);
        }
        StoreTransaction transaction = new StoreTransaction(conditions, steps);
        transaction.requireValid();
        return transaction;
    }

    private static Condition condition(JsonBody part) {
        String key = part.requireText("key");
        part.requireOnly("key", "value", "version", "absent");
        if (part.count() != 2) {
            throw new IllegalArgumentException(
                    "the condition for '" + key + "' needs exactly one of \"value\", \"version\" and \"absent\":true");
        }
        if (part.has("absent") && !part.flag("absent", true)) {
            throw new IllegalArgumentException(
                    "\"absent\" can only be true; leave the condition for '" + key + "' out");
        }
        return part.has("value")
                ? Condition.ofValue(key, part.requireText("value"))
                : Condition.ofVersion(key, part.number("version", 0));
    }

    private static Step step(JsonBody part) {
        List<String> named = ACTIONS.keySet().stream().filter(part::has).toList();
        if (named.size() != 1) {
            throw new IllegalArgumentException("a step has exactly one of " + ACTIONS.keySet() + ", not " + named);
        }
        String name = named.get(0);
        Action action = Objects.requireNonNull(ACTIONS.get(name));
        String key = part.requireText(name);
        if (action == Action.GET || action == Action.DELETE) {
            part.requireOnly(name);
            return action == Action.GET ? Step.get(key) : Step.delete(key);
        }
        part.requireOnly(name, "value", "ttl", "lease");
        return leased(action, key, part.requireText("value"), part.text("lease"), part.text("ttl"));
    }

    /** @throws IllegalArgumentException if the TTL is invalid; so is 0, which would mean that the key never expires */
    static long timeToLive(String text) {
        return LeaseCommand.requireTimeToLive(Durations.parse("ttl", text).toMillis());
    }

    /**
     * Creates a step that sets a key which may expire.
     *
     * @throws IllegalArgumentException if the lease or the TTL is invalid
     */
    static Step leased(Action action, String key, String value, Optional<String> lease, Optional<String> ttl) {
        return new Step(
                action,
                key,
                value,
                lease.map(LeaseId::parse).orElse(0L),
                ttl.map(TransactionBody::timeToLive).orElse(0L));
    }
}
