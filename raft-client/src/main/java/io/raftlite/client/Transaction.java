package io.raftlite.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Json;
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
 * most 1,000 conditions and steps, and 1 MiB. Methods throw {@link RaftClientException.InvalidCommand} for a key that is not one word without
 * {@code =}. Not thread-safe.
 */
public final class Transaction {
    private static final String PATH = "/api/v1/txn";

    private final ClientContext cluster;
    private final KnownIncarnation incarnation;
    private final JsonArray conditions = new JsonArray();
    private final JsonArray steps = new JsonArray();
    private final Set<Lease> used = new LinkedHashSet<>();
    private boolean hasVersion;

    /** @param incarnation the cluster incarnation of the versions in its conditions */
    Transaction(ClientContext cluster, KnownIncarnation incarnation) {
        this.cluster = cluster;
        this.incarnation = incarnation;
    }

    /** Requires that a key has this value. */
    public Transaction ifValue(String key, String value) {
        JsonObject condition = condition(key);
        condition.addProperty("value", StoreRequests.requireText("value", value));
        return this;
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
        JsonObject condition = Json.of("key", StoreRequests.requireKey(key));
        conditions.add(condition);
        return condition;
    }

    /** Sets the value of a key, which then belongs to no lease. */
    public Transaction set(String key, String value) {
        step("set", StoreRequests.requireKey(key)).addProperty("value", StoreRequests.requireText("value", value));
        return this;
    }

    /** Sets the value of a key that expires after this time, 1 second to 365 days, unless it is set again. */
    public Transaction set(String key, String value, Duration ttl) {
        LeaseRenewer.requireTtl(ttl);
        JsonObject step = step("set", StoreRequests.requireKey(key));
        step.addProperty("value", StoreRequests.requireText("value", value));
        step.addProperty("ttl", LeaseRenewer.text(ttl));
        return this;
    }

    /** Sets the value of a key that is deleted when the lease ends. */
    public Transaction set(String key, String value, Lease lease) {
        return owned("set", StoreRequests.requireKey(key), value, lease);
    }

    /** Removes a key, if it has a value. */
    public Transaction delete(String key) {
        step("delete", StoreRequests.requireKey(key));
        return this;
    }

    /** Reads a key as it is before the transaction: {@link TransactionResult#value}. */
    public Transaction get(String key) {
        step("get", StoreRequests.requireKey(key));
        return this;
    }

    /**
     * Sets a new key that is deleted when the lease ends. Its name is the prefix and the index of this transaction in the log,
     * with 20 digits, so it comes after all earlier ones.
     */
    public Transaction append(String prefix, String value, Lease lease) {
        return owned("append", StoreRequests.requireKey(prefix), value, lease);
    }

    private Transaction owned(String verb, String key, String value, Lease lease) {
        JsonObject step = step(verb, key);
        step.addProperty("value", StoreRequests.requireText("value", value));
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
        if (steps.isEmpty()) {
            return CompletableFuture.failedFuture(
                    StoreRequests.invalid("the transaction has no step", "add one, such as set(key, value)"));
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
        return cluster.calls().begin(() -> open.thenCompose(done -> send(request)), TransactionResult::of);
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
