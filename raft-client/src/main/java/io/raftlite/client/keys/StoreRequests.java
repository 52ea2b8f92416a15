package io.raftlite.client.keys;

import com.google.gson.JsonObject;
import io.raftlite.client.Applied;
import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClientException.InvalidCommand;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Json;
import io.raftlite.client.text.Keys;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.Scan;
import io.raftlite.protocol.StoreTransaction;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Creates requests for the key-value store, and reads its responses.
 *
 * <p>Its commands are texts, in which a key ends at a blank or at {@code =}. Arguments that would change the meaning of
 * a command are refused here, before it is sent.
 */
public final class StoreRequests {
    private static final Pattern IDEMPOTENCY_KEY = Pattern.compile("[!-~]([ -~]{0,126}[!-~])?");

    private StoreRequests() {}

    public static ClientRequest command(String command) {
        return ClientRequest.command(requireText("command", command));
    }

    public static ClientRequest command(String command, String idempotencyKey) {
        return keyed(command(command), idempotencyKey);
    }

    /** Adds the idempotency key of a program to a request of any kind. */
    public static ClientRequest keyed(ClientRequest request, String idempotencyKey) {
        if (!IDEMPOTENCY_KEY
                .matcher(Objects.requireNonNull(idempotencyKey, "idempotencyKey"))
                .matches()) {
            throw invalid(
                    "an idempotency key is 1 to 128 characters of visible ASCII, with spaces only inside",
                    "use a random UUID");
        }
        return request.keyed(idempotencyKey);
    }

    /** Creates a request for the route of compare-and-set; without an expected value, the key must have none. */
    public static ClientRequest compareAndSet(String key, Optional<String> expected, String value) {
        JsonObject body = Json.of("key", key);
        expected.ifPresent(text -> body.addProperty("expected", text));
        body.addProperty("value", value);
        return ClientRequest.post(ApiRoute.COMPARE_AND_SET, body).keyed();
    }

    /** Returns a valid scan. */
    public static Scan scan(String prefix, String after, int limit, Set<Scan.Option> options) {
        if (limit < 1 || limit > Scan.MAX_LIMIT) {
            throw invalid(
                    "a page has 1 to 1,000 keys, not " + limit,
                    "ask for the next page after the last key: KeyPage.next()");
        }
        return new Scan(requireText("prefix", prefix), requireText("key after which to begin", after), limit, options);
    }

    /** Creates a request for the route that lists keys as JSON. */
    public static ClientRequest listing(String prefix, String after, int limit) {
        return ClientRequest.get(
                ApiRoute.KEYS,
                "?prefix=" + encode(prefix) + "&after=" + encode(after) + "&limit=" + limit + "&binary=true");
    }

    /** Returns the command that removes keys together. Its result is a number for a text command, and else that of a transaction. */
    public static ClientRequest delete(List<String> keys) {
        return keys.stream().map(StoreRequests::requireKey).allMatch(Keys::isPlain)
                ? ClientRequest.command("DEL " + String.join(" ", keys))
                : ClientRequest.transaction(new StoreTransaction(
                        List.of(),
                        keys.stream().map(StoreTransaction.Step::delete).toList()));
    }

    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    public static String requireKey(String key) {
        if (Objects.requireNonNull(key, "key").isEmpty()) {
            throw invalid("a key cannot be empty", "choose another key");
        }
        return requireText("key", key);
    }

    public static String requirePlainKey(String key) {
        if (!Keys.isPlain(requireKey(key))) {
            throw invalid("a counter needs a key of one word without '=', unlike '" + key + "'", "choose another key");
        }
        return key;
    }

    public static String requireText(String what, String text) {
        if (!canEncode(Objects.requireNonNull(text, what))) {
            throw invalid(
                    "the " + what + " has half a surrogate pair, which is not a character", "correct the " + what);
        }
        return text;
    }

    /** Returns whether a text can be encoded in UTF-8 without loss: half a surrogate pair would become a '?'. */
    private static boolean canEncode(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return StandardCharsets.UTF_8.newEncoder().canEncode(text);
            }
        }
        return true;
    }

    public static InvalidCommand invalid(String reason, String hint) {
        return new InvalidCommand(reason + "; nothing was done", ErrorCodes.INVALID_COMMAND, hint);
    }

    /** Returns the outcome of a command that was done. The results of the store are text. */
    public static Applied applied(NodeResponse response) {
        CommandFrames.Done done = response.done().orElseThrow();
        String value = StandardCharsets.UTF_8.decode(done.bytes().duplicate()).toString();
        return new Applied(value, done.index(), done.term(), done.replayed());
    }

    public static KeyPage page(JsonObject json) {
        List<KeyPage.Item> items =
                Json.objects(json, "items").stream().map(StoreRequests::item).toList();
        return new KeyPage(items, Json.optional(json, "next"));
    }

    public static KeyPage.Item item(JsonObject json) {
        return new KeyPage.Item(
                Json.string(json, "key"),
                StoreValues.of(json).orElse(""),
                Json.number(json, "version"),
                StoreValues.isBinary(json));
    }
}
