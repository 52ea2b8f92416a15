package io.raftlite.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Json;
import io.raftlite.client.text.Keys;
import io.raftlite.protocol.Content;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Conditions, and steps that are done together, in one log entry, if all conditions hold; else nothing changes.
 *
 * <pre>{@code
 * TransactionResult paid = client.transaction()
 *         .ifValue("alice", "100").ifValue("bob", "20")
 *         .set("alice", "90").set("bob", "30")
 *         .submit().join();
 * if (!paid.isDone()) { ... } // paid.failed() has what the keys are instead
 * }</pre>
 *
 * <p>Reads return what was there before the transaction; then the other steps are done in order. A transaction has at
 * most 1,000 conditions and steps, and 1 MiB. Methods throw {@link RaftClientException.InvalidCommand} for an empty key. Not thread-safe.
 *
 * <p>A binary value, a key that is not one word without {@code =}, and a delete by prefix raise the store to version 4, from which there is
 * no way back to release 1.5. While a member is older or down, that fails with {@link RaftClientException.Refused} and the code {@code conflict}.
 */
public final class Transaction {
    private static final String PATH = "/api/v1/txn?binary=true";

    private final ClientContext cluster;
    private final KnownIncarnation incarnation;
    private final JsonArray conditions = new JsonArray();
    private final JsonArray steps = new JsonArray();
    private final Set<Lease> used = new LinkedHashSet<>();
    private boolean hasVersion;

    /** Whether it has anything that release 1.5 lacks. */
    private boolean isExtended;

    /** @param incarnation the cluster incarnation of the versions in its conditions */
    Transaction(ClientContext cluster, KnownIncarnation incarnation) {
        this.cluster = cluster;
        this.incarnation = incarnation;
    }

    /** Requires that a key has this value. */
    public Transaction ifValue(String key, String value) {
        return with(text(value), condition(key));
    }

    /** Requires that a key has these bytes. */
    public Transaction ifBytes(String key, byte[] value) {
        return with(content(value), condition(key));
    }

    private static Content text(String value) {
        return Content.of(StoreRequests.requireText("value", value));
    }

    private static Content content(byte[] value) {
        return Content.of(Objects.requireNonNull(value, "value"));
    }

    private Transaction with(Content value, JsonObject part) {
        part.addProperty(value.field(), value.toString());
        isExtended |= value.isBinary();
        return this;
    }

    private String key(String key) {
        isExtended |= !Keys.isPlain(StoreRequests.requireKey(key));
        return key;
    }

    /** Requires that a key has no value. */
    public Transaction ifAbsent(String key) {
        condition(key).addProperty("absent", true);
        return this;
    }

    /**
     * Requires that a key was last changed at this index: {@link KeyPage.Item#version()}.
     *
     * <p>A new cluster at the same addresses counts from 1 again. If there is one when you submit, nothing changes, and the
     * future fails with {@link RaftClientException.Refused} and the code {@code cluster-replaced}: read again. Later
     * transactions are for the new cluster. So if threads share the client, begin each transaction before you read.
     */
    public Transaction ifVersion(String key, long version) {
        condition(key).addProperty("version", version);
        hasVersion = true;
        return this;
    }

    private JsonObject condition(String key) {
        JsonObject condition = Json.of("key", key(key));
        conditions.add(condition);
        return condition;
    }

    /** Sets the value of a key, which then belongs to no lease. */
    public Transaction set(String key, String value) {
        return with(text(value), step("set", key(key)));
    }

    /** Like {@link #set(String, String)}, for any bytes. They are copied. */
    public Transaction setBytes(String key, byte[] value) {
        return with(content(value), step("set", key(key)));
    }

    /** Sets the value of a key that expires after this time, 1 second to 365 days, unless it is set again. */
    public Transaction set(String key, String value, Duration ttl) {
        return expiring(key, text(value), ttl);
    }

    /** Like {@link #set(String, String, Duration)}, for any bytes. */
    public Transaction setBytes(String key, byte[] value, Duration ttl) {
        return expiring(key, content(value), ttl);
    }

    private Transaction expiring(String key, Content value, Duration ttl) {
        LeaseRenewer.requireTtl(ttl);
        JsonObject step = step("set", key(key));
        with(value, step);
        step.addProperty("ttl", LeaseRenewer.text(ttl));
        return this;
    }

    /** Sets the value of a key that is deleted when the lease ends. */
    public Transaction set(String key, String value, Lease lease) {
        return owned("set", key(key), text(value), lease);
    }

    /** Like {@link #set(String, String, Lease)}, for any bytes. */
    public Transaction setBytes(String key, byte[] value, Lease lease) {
        return owned("set", key(key), content(value), lease);
    }

    /** Removes a key, if it has a value. */
    public Transaction delete(String key) {
        step("delete", key(key));
        return this;
    }

    /** Removes all keys that begin with a prefix, also those of leases and locks. It cannot be empty: see {@link #deleteAll}. */
    public Transaction deletePrefix(String prefix) {
        if (StoreRequests.requireText("prefix", prefix).isEmpty()) {
            throw StoreRequests.invalid("the prefix is empty", "to remove every key: Transaction.deleteAll()");
        }
        isExtended = true;
        step("deletePrefix", prefix);
        return this;
    }

    /** Removes every key of the store. */
    public Transaction deleteAll() {
        isExtended = true;
        step("deletePrefix", "").addProperty("all", true);
        return this;
    }

    /** Reads a key as it is before the transaction: {@link TransactionResult#value}. */
    public Transaction get(String key) {
        step("get", key(key));
        return this;
    }

    /**
     * Sets a new key that is deleted when the lease ends. Its name is the prefix and the index of this transaction in the log,
     * with 20 digits, so it comes after all earlier ones.
     */
    public Transaction append(String prefix, String value, Lease lease) {
        return owned("append", key(prefix), text(value), lease);
    }

    private Transaction owned(String verb, String key, Content value, Lease lease) {
        JsonObject step = step(verb, key);
        with(value, step);
        step.addProperty("lease", Objects.requireNonNull(lease, "lease").id());
        used.add(lease);
        return this;
    }

    private JsonObject step(String verb, String key) {
        JsonObject step = Json.of(verb, key);
        steps.add(step);
        return step;
    }

    /**
     * Sends the transaction, which is applied once, however often it must be sent. If a lease has ended, the future
     * fails with {@link RaftClientException.Refused} and the code {@code lease-expired}. All nodes must support
     * transactions; until then it is refused, and nothing changes.
     */
    public CompletableFuture<TransactionResult> submit() {
        return cluster.calls().begin(this::send, TransactionResult::of);
    }

    CompletableFuture<NodeResponse> send() {
        if (steps.isEmpty()) {
            throw StoreRequests.invalid("the transaction has no step", "add one, such as set(key, value)");
        }
        JsonObject body = new JsonObject();
        if (!conditions.isEmpty()) {
            body.add("if", conditions);
        }
        body.add("then", steps);
        ClientRequest keyed =
                ClientRequest.post(PATH, body).keyed(UUID.randomUUID().toString());
        ClientRequest request = hasVersion ? keyed.of(incarnation) : keyed;
        CompletableFuture<?> open =
                CompletableFuture.allOf(used.stream().map(Lease::opened).toArray(CompletableFuture<?>[]::new));
        CompletableFuture<NodeResponse> response = open.thenCompose(done -> send(request));
        return isExtended ? response.exceptionallyCompose(failure -> OlderNodes.explain(failure, cluster)) : response;
    }

    private CompletableFuture<NodeResponse> send(ClientRequest request) {
        return cluster.leader().send(request).whenComplete((response, failure) -> {
            if (failure != null
                    && ClientFutures.toClientException(failure).code().equals(LeaseRenewer.EXPIRED)) {
                used.forEach(Lease::renewNow);
            }
        });
    }
}
