package io.raftlite.node.api;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.Status;
import io.raftlite.http.PlainHttp;
import io.raftlite.http.Security;
import io.raftlite.node.http.JsonTree;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last status of each other member. A member may come back with another version or less memory, so whoever depends
 * on that asks about once a second. A node has one of these, so that those who ask at the same time share the answers.
 */
public final class MemberStatuses {
    private static final Logger logger = LoggerFactory.getLogger(MemberStatuses.class);
    private static final JsonObject UNKNOWN = new JsonObject();
    private static final int KEEP_SECONDS = 3;
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    /** Reading from a socket ignores interrupts, so these threads do it. */
    private static final ExecutorService THREADS = PlainHttp.threads("raft-members");

    /** A node has answered with a problem. */
    public static final class RefusedException extends IOException {
        private RefusedException(int code) {
            super("it answers " + code);
        }
    }

    private final ServedNode node;
    private final StatusHandlers own;
    private final Function<String, Request.Builder> requests;
    private final OkHttpClient client;
    /** Those who wait here heed an interrupt. */
    private final ReentrantLock asking = new ReentrantLock();

    private final Map<URI, JsonObject> told = new ConcurrentHashMap<>();
    private final Map<URI, IOException> failures = new ConcurrentHashMap<>();
    private long askedNanos = System.nanoTime() - FRESH_NANOS;

    /**
     * @param requests starts a request of this node itself to a URL
     * @param client is from {@link #client}
     */
    public MemberStatuses(ServedNode node, Function<String, Request.Builder> requests, OkHttpClient client) {
        this.node = node;
        this.own = new StatusHandlers(node, new Members(node));
        this.requests = requests;
        this.client = client;
    }

    /** Returns a client for the questions of all groups of a port; {@code limit} is the time for an answer. */
    public static OkHttpClient client(Security security, Duration limit) {
        return security.client(limit)
                // A connection lasts from one question to the next. If the member was restarted, the question is
                // repeated.
                .connectionPool(new ConnectionPool(Configuration.MAX_MEMBERS, KEEP_SECONDS, TimeUnit.SECONDS))
                .retryOnConnectionFailure(true)
                .build();
    }

    /**
     * Asks all other members at once, and waits for their answers. If one is silent, its last answer counts. Returns at
     * once if somebody has just asked.
     */
    public void ask() throws InterruptedException {
        asking.lockInterruptibly();
        try {
            if (System.nanoTime() - askedNanos < FRESH_NANOS) {
                return;
            }
            Status status = node.status();
            List<URI> others = status.configuration().members().stream()
                    .filter(member -> !member.id().equals(status.self()))
                    .map(Member::address)
                    .map(URI::create)
                    .toList();
            told.keySet().retainAll(others);
            failures.keySet().retainAll(others);
            others.forEach(other -> told.putIfAbsent(other, UNKNOWN));
            THREADS.invokeAll(others.stream()
                    .map(other -> Executors.callable(() -> ask(other)))
                    .toList());
            askedNanos = System.nanoTime();
        } finally {
            asking.unlock();
        }
    }

    private void ask(URI member) {
        try {
            told.replace(member, statusOf(member.toString()));
            failures.remove(member);
        } catch (IOException | RuntimeException silent) {
            logger.debug("[MEMBER] {} does not tell its status", member, silent);
            failures.put(member, silent instanceof IOException failure ? failure : new IOException(silent));
        }
    }

    /**
     * Asks one member, and waits for its answer.
     *
     * @throws RefusedException if a node answers, but not with a status
     */
    public JsonObject statusOf(String member) throws IOException {
        Request question = requests.apply(member + "/api/v1/status").build();
        try (Response answer = client.newCall(question).execute()) {
            if (!answer.isSuccessful()) {
                throw new RefusedException(answer.code());
            }
            return JsonTree.object(JsonTree.text(answer.body().byteStream()));
        }
    }

    /**
     * Returns the lowest number in this field of the statuses.
     *
     * @param unknown stands for the number of a member that has never answered, or has no such field
     */
    public long lowest(String field, long unknown) {
        return told.values().stream()
                .mapToLong(status -> status.get(field) instanceof JsonPrimitive number ? number.getAsLong() : unknown)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns what this node says about itself, and what the members have said that have answered the last time. */
    public Map<URI, String> answers() {
        Map<URI, String> answers = new TreeMap<>();
        told.forEach((member, status) -> answers.put(member, status.toString()));
        answers.keySet().removeAll(failures.keySet());
        answers.put(
                node.report().url(),
                StandardCharsets.UTF_8.decode(own.status().body()).toString());
        return answers;
    }

    /** Returns why the other members have not answered the last time. */
    public Map<URI, IOException> failures() {
        return Map.copyOf(failures);
    }
}
