package io.raftlite.client;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.client.FakeNode.Received;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransactionResult;
import io.raftlite.protocol.StoreTransactionResult.Item;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lets a test script the frames of a lock as requests below {@code /api/v1/locks}, with responses in the JSON of that route.
 *
 * <pre>
 *   POST    NAME?lease=   joins the queue                  {"held":false,"token":41}
 *   GET     NAME/TOKEN    asks whether it is first         {"held":true}
 *   READ    NAME/TOKEN    asks whether no writer is ahead  {"held":true}
 *   FIND    NAME/TOKEN    asks for the next own tokens     {"tokens":[41,57]}
 *   DELETE  NAME/TOKEN    removes keys, which are the body any
 * </pre>
 */
public final class FakeLocks {
    public static final String PATH = "/api/v1/locks";
    public static final String LEASES = "/api/v1/leases";
    public static final Response LEASE_OPENED = new Response(200, "{\"lease\":\"x\",\"index\":4}");

    private static final Pattern RELEASE = Pattern.compile("DEL ((\\S+)/(\\d{20}).*)");

    private FakeLocks() {}

    /** Returns the response that a place with this token has nobody ahead of it. */
    public static Response first(long token) {
        return new Response(200, "{\"held\":true,\"token\":" + token + "}");
    }

    public static Response behind(long token) {
        return new Response(200, "{\"held\":false,\"token\":" + token + "}");
    }

    /** Returns one page of the search for a lost place. */
    public static Response found(long... tokens) {
        return new Response(200, "{\"tokens\":" + Arrays.toString(tokens) + "}");
    }

    public static String key(String queue, long token) {
        return StoreTransaction.appendedKey(queue + "/", token);
    }

    /** Returns the requests of locks as {@code METHOD NAME/TOKEN}, in order. */
    public static List<String> requests(FakeNode node) {
        return node.received(PATH).stream()
                .map(one -> one.method() + " "
                        + URI.create(one.pathAndQuery()).getPath().substring(PATH.length() + 1))
                .toList();
    }

    /** Returns the keys that the client has removed, in order. */
    public static List<String> removedKeys(FakeNode node) {
        return node.received(PATH).stream()
                .filter(one -> one.method().equals("DELETE"))
                .flatMap(one -> Stream.of(one.body().split(" ")))
                .toList();
    }

    static boolean takes(CommandFrames.Command frame) {
        return switch (frame.kind()) {
            case QUEUE -> true;
            case SCAN -> false;
            case KEY -> false;
            case PLAIN -> release(frame).matches();
            case TRANSACTION -> firstStep(frame).action() == StoreTransaction.Action.APPEND;
        };
    }

    private static Matcher release(CommandFrames.Command frame) {
        return RELEASE.matcher(StandardCharsets.UTF_8.decode(frame.bytes().duplicate()));
    }

    private static StoreTransaction.Step firstStep(CommandFrames.Command frame) {
        return StoreTransaction.decode(frame.bytes()).steps().getFirst();
    }

    /** @param parameters those of the batch */
    static Response respond(CommandFrames.Command frame, String parameters, Function<Received, Response> script) {
        if (frame.kind() == CommandFrames.Kind.QUEUE) {
            return ask(QueueQuery.decode(frame.bytes()), parameters, script);
        }
        Matcher release = release(frame);
        if (!release.matches()) {
            return join(firstStep(frame), script);
        }
        String waiter = PATH + "/" + release.group(2) + "/" + Long.parseLong(release.group(3));
        return done(
                script.apply(new Received("DELETE", waiter, release.group(1))),
                json -> ByteBuffer.wrap(new byte[] {'1'}));
    }

    private static Response join(StoreTransaction.Step append, Function<Received, Response> script) {
        String name = append.key().substring(0, append.key().length() - 1);
        String target = PATH + "/" + name + "?lease=" + HexFormat.of().toHexDigits(append.lease());
        return done(script.apply(new Received("POST", target, append.value().text())), json -> {
            long token = Json.number(json, "token");
            Optional<Content> before = Json.isTrue(json, "held") ? Optional.empty() : Optional.of(Content.of("other"));
            Item appended = new Item(StoreTransaction.appendedKey(append.key(), token), token, before);
            return new StoreTransactionResult(StoreTransactionResult.Outcome.DONE, List.of(appended)).encode();
        });
    }

    private static Response ask(QueueQuery query, String parameters, Function<Received, Response> script) {
        String method = switch (query.question()) {
            case WAITERS_AHEAD -> "GET";
            case WRITERS_AHEAD -> "READ";
            case OWN_TOKENS -> "FIND";
        };
        String target = PATH + "/" + query.name() + "/" + query.token() + "?" + parameters;
        return done(
                script.apply(new Received(method, target, query.text())),
                json -> method.equals("FIND")
                        ? QueueQuery.result(Json.elements(json, "tokens")
                                .mapToLong(JsonElement::getAsLong)
                                .toArray())
                        : QueueQuery.result(Json.isTrue(json, "held") ? 0 : 1));
    }

    private static Response done(Response scripted, Function<JsonObject, ByteBuffer> result) {
        return scripted.status() == 200 ? FakeStore.done(scripted, result.apply(FakeStore.json(scripted))) : scripted;
    }
}
