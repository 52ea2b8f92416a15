package io.raftlite.node;

import io.raftlite.http.ByteBudget;
import io.raftlite.node.api.CommandFrames;
import io.raftlite.node.http.Answer;
import io.raftlite.node.http.ApiRequest;
import io.raftlite.node.http.Host;
import io.raftlite.node.http.Need;
import io.raftlite.node.http.PartDispatcher;
import io.raftlite.node.http.PartStream;
import io.raftlite.node.http.Problem;
import io.raftlite.node.http.Route;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the batches of several groups in one request. Each part stands for a request to its group, and passes the same access
 * checks and limits there. The responses stream back as they complete, so a slow group delays no other. A text is a u16 length,
 * then UTF-8:
 *
 * <pre>
 *   u32       length of what follows in this part
 *   request   text path and query, text X-Raft-Life, the body in {@link CommandFrames}
 *   response  u16 number of the request's part, u16 status, text X-Raft-Life, text Location, text Content-Type, the body
 * </pre>
 */
final class GroupBatches {
    private static final String CONTENT_TYPE = "application/vnd.raft-lite.batches";
    private static final Pattern TARGET = Pattern.compile(
            "/groups/([a-z0-9_-]{1,255})(/api/v1/(?:submit-batch|machine/submit|machine/read))(?:\\?([!-~]{0,1024}))?");

    private record Part(String group, PartDispatcher.Part request) {}

    private final Function<String, Optional<NodeHandler>> groups;
    private final Host host;
    private final ByteBudget responses;

    GroupBatches(Function<String, Optional<NodeHandler>> groups, Host host, ByteBudget responses) {
        this.groups = groups;
        this.host = host;
        this.responses = responses;
    }

    /** The request needs no permission beyond those of its parts. Like every POST, it still needs a valid token. */
    Route route() {
        return new Route(Need.NOTHING, "POST", "/api/v1/batches", this::receive);
    }

    private CompletableFuture<Answer> receive(ApiRequest request) {
        if (!request.idempotencyKey().isEmpty()) {
            throw new IllegalArgumentException(
                    "a batch cannot have an Idempotency-Key: number its commands in a session");
        }
        List<Part> parts = parts(request.body());
        String client = request.sender().rights().client();
        Answer.Live body =
                exchange -> serve(exchange, parts, new PartStream(exchange, parts.size(), responses.open(client)));
        return CompletableFuture.completedFuture(Answer.stream(CONTENT_TYPE, body));
    }

    /** Reads all parts before any is executed, so that a refusal of the request means that nothing was done. */
    private static List<Part> parts(ByteBuffer body) {
        List<Part> parts = new ArrayList<>();
        int commands = 0;
        for (ByteBuffer frame : CommandFrames.cut(body)) {
            Part part = part(frame, parts.size());
            commands += CommandFrames.cut(part.request.body()).size();
            if (commands > CommandFrames.MAX_COMMANDS) {
                throw new IllegalArgumentException(
                        "the batches of a request have at most " + CommandFrames.MAX_COMMANDS + " commands together");
            }
            parts.add(part);
        }
        if (parts.isEmpty()) {
            throw new IllegalArgumentException("a request needs at least one batch");
        }
        return parts;
    }

    private static Part part(ByteBuffer frame, int number) {
        try {
            Matcher target = TARGET.matcher(text(frame));
            if (!target.matches()) {
                throw new IllegalArgumentException("part " + number + " must go to /groups/NAME/api/v1/submit-batch,"
                        + " machine/submit or machine/read");
            }
            String query = target.group(3) == null ? "" : target.group(3);
            return new Part(
                    target.group(1),
                    new PartDispatcher.Part(
                            target.group(2), query, text(frame), CommandFrames.CONTENT_TYPE, frame.slice()));
        } catch (BufferUnderflowException cut) {
            throw new IllegalArgumentException("part " + number + " is incomplete", cut);
        }
    }

    private static String text(ByteBuffer in) {
        byte[] text = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    private void serve(HttpServerExchange exchange, List<Part> parts, PartStream out) {
        for (int i = 0; i < parts.size(); i++) {
            int number = i;
            var unused = execute(exchange, parts.get(i)).thenAccept(response -> out.send(encode(number, response)));
        }
    }

    private CompletableFuture<Answer> execute(HttpServerExchange exchange, Part part) {
        return groups.apply(part.group)
                .map(group -> group.handlePart(exchange, part.request))
                .orElseGet(() -> CompletableFuture.completedFuture(
                        Problem.NO_GROUP.answer("this node has not started the group " + part.group, host)));
    }

    private static ByteBuffer encode(int number, Answer response) {
        byte[] life = bytes(response.headers().getOrDefault(Host.LIFE, ""));
        byte[] location = bytes(response.headers().getOrDefault(Headers.LOCATION_STRING, ""));
        byte[] type = bytes(response.contentType());
        int length = 5 * Short.BYTES
                + life.length
                + location.length
                + type.length
                + response.body().remaining();
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + length).putInt(length);
        out.putShort((short) number).putShort((short) response.status());
        for (byte[] text : List.of(life, location, type)) {
            out.putShort((short) text.length).put(text);
        }
        return out.put(response.body().duplicate()).flip();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
