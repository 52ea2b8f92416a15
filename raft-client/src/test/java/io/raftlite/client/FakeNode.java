package io.raftlite.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.raftlite.client.http.ClientSecurity;
import io.raftlite.client.http.TimeoutOverride;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.Forwarding;
import io.raftlite.tls.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import okhttp3.HttpUrl;

/**
 * A node with scripted responses: each request for a path takes the next one, and the last one repeats.
 *
 * <p>Take its clients from {@link #settings} or {@link #connect}, so that the test bears a machine that stalls.
 */
public final class FakeNode implements AutoCloseable {
    /** A timeout that no test reaches. */
    public static final Duration LONG = Duration.ofMinutes(2);

    /**
     * Lets a client wait for each response that will come, even if the test has chosen a short timeout. That timeout still ends
     * the retries, and the wait at a {@linkplain #timed timed} path or at another server.
     */
    public static final TimeoutOverride PATIENT = new TimeoutOverride() {
        @Override
        public Duration ofConnect(Duration usual) {
            return LONG;
        }

        @Override
        public Duration ofResponse(HttpUrl url, Duration usual) {
            Set<String> timed = TIMED_PATHS.get(url.port());
            boolean isTimed = timed == null || timed.stream().anyMatch(url.encodedPath()::startsWith);
            return isTimed ? usual : usual.plus(LONG);
        }
    };

    /** What a node says of its cluster unless a test says otherwise. */
    public static final String DISK = "disk";

    /** Has the port of every node, dead or alive. */
    private static final Map<Integer, Set<String>> TIMED_PATHS = new ConcurrentHashMap<>();

    /** Bound, and not listening: so nobody else gets the port of a node before it listens or after it is closed. */
    private static final Queue<Socket> TAKEN = new ConcurrentLinkedQueue<>();

    /** A response; status 0 breaks the connection. To a batch it may be one for each command. */
    public record Response(int status, String body, List<Response> each, String disks, Map<String, String> headers) {
        public Response(int status, String body) {
            this(status, body, List.of(), "", Map.of());
        }

        /** Returns this response from a cluster with certain disks, which refuses what is for another one. */
        public Response ofDisks(String words) {
            return new Response(status, body, each, words, headers);
        }

        public Response with(String header, String value) {
            return new Response(status, body, each, disks, Map.of(header, value));
        }

        private boolean isForOne() {
            return status == NEWER || body.contains(status == 200 ? "\"result\"" : "\"outcome\"");
        }

        private byte[] bytes() {
            return each.isEmpty() ? body.getBytes(StandardCharsets.UTF_8) : frames(each);
        }
    }

    /** A request as it arrived. A command also counts as a request for {@code /submit}, with its text and numbers. */
    public record Received(String method, String pathAndQuery, String body) {}

    /** A command as it arrived in a batch. */
    public record Command(String text, long session, long sequence, long seen) {
        public static Command of(String text) {
            return new Command(text, 0, 0, 0);
        }

        private String json() {
            JsonObject json = new JsonObject();
            json.addProperty("command", text);
            if (session > 0) {
                json.addProperty("session", session);
                json.addProperty("sequence", sequence);
                json.addProperty("seen", seen);
            }
            return json.toString();
        }
    }

    private static final int SILENT = -1;
    private static final int NEWER = 1_000;
    private static final String INCARNATION = "X-Raft-Life";
    private static final String SUBMIT = "/submit";
    private static final String CLUSTER = "/api/v1/cluster";
    private static final String BATCH = "/api/v1/submit-batch";
    private static final String SESSIONS = "/api/v1/sessions";

    /** The paths whose requests a client sends as frames. */
    private static final String FRAMES = "((?<!/machine)/submit|/api/v1/txn|/api/v1/locks.*)";

    private static final Pattern FRAMES_BELOW = Pattern.compile("(/.+)" + FRAMES);

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Received> received = new CopyOnWriteArrayList<>();
    private final List<CommandFrames.Command> allFrames = new CopyOnWriteArrayList<>();
    private final List<String> keys = new CopyOnWriteArrayList<>();
    private final List<String> authorizations = new CopyOnWriteArrayList<>();
    private final List<String> incarnations = new CopyOnWriteArrayList<>();
    private final List<Integer> connections = new CopyOnWriteArrayList<>();
    private final Map<String, Queue<Response>> responses = new ConcurrentHashMap<>();
    private final Map<String, Function<Received, Response>> handlers = new ConcurrentHashMap<>();
    private final Set<String> contexts = ConcurrentHashMap.newKeySet();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Semaphore arrived = new Semaphore(0);
    private volatile long pauseMillis;
    private volatile boolean isStopping;
    private volatile CountDownLatch gate = new CountDownLatch(0);

    public FakeNode() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), takePort()), 0);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        server.setExecutor(threads);
        serveFrames("");
        serve(CLUSTER, this::describeCluster);
        server.start();
    }

    private void serve(String path, HttpHandler handler) {
        if (contexts.add(path)) {
            server.createContext(path, handler);
        }
    }

    /** Serves batches and sessions below a prefix, such as that of a group. */
    private void serveFrames(String prefix) {
        serve(prefix + BATCH, exchange -> responseEach(exchange, prefix));
        if (!responses.containsKey(prefix + SESSIONS)) {
            on(prefix + SESSIONS, new Response(200, "{\"session\":12}"));
        }
    }

    private void serveFramesFor(String path) {
        Matcher below = FRAMES_BELOW.matcher(path);
        if (below.matches()) {
            serveFrames(below.group(1));
        }
    }

    /** Returns the settings of a client with long timeouts. Only a test of a timeout shortens one. */
    public static RaftClient.Builder settings(URI... endpoints) {
        return withLongTimeouts(RaftClient.builder().endpoints(List.of(endpoints)));
    }

    public static RaftClient connect(URI... endpoints) {
        return settings(endpoints).build();
    }

    public static RaftClient.Builder withLongTimeouts(RaftClient.Builder client) {
        return patient(client).timeout(LONG).attemptTimeout(LONG.dividedBy(2));
    }

    /** Keeps the timeouts of a client, and makes it {@link #PATIENT}. */
    public static RaftClient.Builder patient(RaftClient.Builder client) {
        return client.override(PATIENT);
    }

    /** Returns an address where nobody listens, and nobody else will: its port stays taken as long as the tests run. */
    public static URI dead() {
        return URI.create("http://localhost:" + takePort());
    }

    private static int takePort() {
        Socket socket = new Socket();
        try {
            // Lets the server of this node listen on the port all the same.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        TAKEN.add(socket);
        TIMED_PATHS.put(socket.getLocalPort(), ConcurrentHashMap.newKeySet());
        return socket.getLocalPort();
    }

    public static Response ok(String result, long index, long term) {
        return new Response(
                200,
                "{\"success\":true,\"result\":\"" + result + "\",\"index\":" + index + ",\"term\":" + term
                        + ",\"leaderId\":\"A\"}");
    }

    public static Response problem(int status, String code, String outcome, boolean retryable) {
        return new Response(
                status,
                "{\"success\":false,\"code\":\"" + code + "\",\"detail\":\"it is " + code + "\",\"leader\":null,"
                        + "\"outcome\":\"" + outcome + "\",\"retryable\":" + retryable + ",\"hint\":\"look\"}");
    }

    public static Response ledBy(FakeNode leader) {
        return new Response(
                307,
                "{\"success\":false,\"code\":\"not-leader\",\"detail\":\"the leader is"
                        + " elsewhere\",\"leader\":{\"id\":\"A\",\"name\":\"A\",\"url\":\"" + leader.url()
                        + "\"},\"outcome\":\"not-applied\",\"retryable\":true,\"hint\":\"\"}");
    }

    /** Returns the refusal of a token that has no session left. */
    public static Response noSessionLeft() {
        return problem(503, "overloaded", "not-applied", false);
    }

    public static Response broken() {
        return new Response(0, "");
    }

    /** Stands for a response that never comes. */
    public static Response silent() {
        return new Response(SILENT, "");
    }

    /** Makes a response to a command of a batch that is of a kind which no client knows yet. */
    public static Response newer() {
        return new Response(NEWER, "{}");
    }

    public URI url() {
        return URI.create("http://localhost:" + server.getAddress().getPort());
    }

    /** Waits before each response, as a node does that waits for a leader. */
    public FakeNode after(Duration pause) {
        pauseMillis = pause.toMillis();
        return this;
    }

    /** Says in each response that this node is about to stop. */
    public FakeNode stopping() {
        isStopping = true;
        return this;
    }

    /** Holds every response back until the gate is open. */
    public FakeNode heldBy(CountDownLatch opened) {
        gate = opened;
        return this;
    }

    /** Leaves the requests for a path without a response, until this node is closed. */
    public FakeNode silentFor(String path) {
        return on(path, silent()).timed(path);
    }

    /** Lets the requests for a path time out as they would in production. */
    public FakeNode timed(String path) {
        TIMED_PATHS.get(server.getAddress().getPort()).addAll(List.of(path, path.replaceFirst(FRAMES + "$", BATCH)));
        return this;
    }

    /** Waits until a request has come that gets no response. */
    public void awaitSilenced() throws InterruptedException {
        arrived.acquire();
    }

    public FakeNode on(String path, Response... all) {
        Queue<Response> queue = new ArrayDeque<>(List.of(all));
        responses.put(path, queue);
        serve(path, exchange -> respondInTurn(exchange, path));
        serveFramesFor(path);
        return this;
    }

    private void respondInTurn(HttpExchange exchange, String path) throws IOException {
        String body = read(exchange);
        note(exchange, exchange.getRequestURI().toString(), body);
        response(exchange, next(path));
    }

    /** A client probes a learned address with this path. Without a script, all nodes name one disk, and so are of one cluster. */
    private void describeCluster(HttpExchange exchange) throws IOException {
        if (responses.containsKey(CLUSTER)) {
            respondInTurn(exchange, CLUSTER);
            return;
        }
        try (exchange) {
            exchange.getResponseHeaders().set(INCARNATION, DISK);
            exchange.sendResponseHeaders(200, -1);
        }
    }

    /** Computes the response to each request for a path, on any thread. */
    public FakeNode serving(String path, Function<Received, Response> handler) {
        handlers.put(path, handler);
        serveFramesFor(path);
        serve(path, exchange -> {
            Received request = new Received(
                    exchange.getRequestMethod(), exchange.getRequestURI().toString(), read(exchange));
            note(exchange, request.pathAndQuery(), request.body());
            // On a connection that stays open, Nagle's algorithm delays each body by 40 ms.
            exchange.getResponseHeaders().set("Connection", "close");
            response(exchange, handler.apply(request));
        });
        return this;
    }

    /** Gives each request for a path the next stream, which stays open and sends whatever the test adds to it. */
    public FakeNode streaming(String path, List<BlockingQueue<String>> streams) {
        Queue<BlockingQueue<String>> waiting = new ConcurrentLinkedQueue<>(streams);
        server.createContext(path, exchange -> {
            try (exchange) {
                BlockingQueue<String> events = waiting.remove();
                note(exchange, exchange.getRequestURI().toString(), read(exchange));
                exchange.sendResponseHeaders(200, 0);
                while (true) {
                    // A comment keeps the client from giving up a quiet stream.
                    String event = Objects.requireNonNullElse(events.poll(1, TimeUnit.SECONDS), ":\n");
                    exchange.getResponseBody().write(event.getBytes(StandardCharsets.UTF_8));
                    exchange.getResponseBody().flush();
                }
            } catch (InterruptedException end) {
                Thread.currentThread().interrupt();
            }
        });
        return this;
    }

    private Response next(String path) {
        Queue<Response> queue = responses.get(path);
        synchronized (queue) {
            return queue.size() > 1 ? queue.remove() : queue.element();
        }
    }

    /**
     * Takes each command of a batch for a request of its own, unless a test says how to respond to batches. A response that
     * no node gives to a single command is for the whole batch.
     */
    private void responseEach(HttpExchange exchange, String prefix) throws IOException {
        String pathAndQuery = exchange.getRequestURI().toString();
        String body = read(exchange);
        List<CommandFrames.Command> frames = frames(body.getBytes(StandardCharsets.ISO_8859_1));
        allFrames.addAll(frames);
        frames.stream()
                .map(CommandFrames.Command::key)
                .filter(key -> !key.isEmpty())
                .forEach(keys::add);
        if (!responses.containsKey(prefix + BATCH) && frames.stream().noneMatch(frame -> isText(frame, prefix))) {
            respondInBatch(exchange, frames.stream().map(frame -> ofStore(exchange, frame, prefix)));
            return;
        }
        note(exchange, pathAndQuery, body);
        frames.forEach(frame -> received.add(new Received(
                "POST", pathAndQuery.replace(BATCH, SUBMIT), command(frame).json())));
        if (responses.containsKey(prefix + BATCH)) {
            response(exchange, next(prefix + BATCH));
            return;
        }
        respondInBatch(
                exchange,
                frames.stream()
                        .map(frame ->
                                isText(frame, prefix) ? next(prefix + SUBMIT) : ofStore(exchange, frame, prefix)));
    }

    /** The read of a key counts as the text {@code GET key}, unless only listings have a script. */
    private boolean isText(CommandFrames.Command frame, String prefix) {
        return switch (frame.kind()) {
            case PLAIN -> !(isScripted(prefix + FakeLocks.PATH) && FakeLocks.takes(frame));
            case KEY -> isScripted(prefix + SUBMIT) || !isScripted(prefix + "/api/v1/kv");
            case TRANSACTION, QUEUE, SCAN -> false;
        };
    }

    private boolean isScripted(String path) {
        return Stream.concat(responses.keySet().stream(), handlers.keySet().stream())
                .anyMatch(known -> known.startsWith(path));
    }

    private Response ofStore(HttpExchange exchange, CommandFrames.Command frame, String prefix) {
        Function<Received, Response> script = below -> {
            Received request = new Received(below.method(), prefix + below.pathAndQuery(), below.body());
            note(exchange, request);
            String path = URI.create(request.pathAndQuery()).getPath();
            return Stream.concat(responses.keySet().stream(), handlers.keySet().stream())
                    .filter(path::startsWith)
                    .max(Comparator.comparingInt(String::length))
                    .map(known ->
                            handlers.containsKey(known) ? handlers.get(known).apply(request) : next(known))
                    .orElse(new Response(404, ""));
        };
        return isScripted(prefix + FakeLocks.PATH) && FakeLocks.takes(frame)
                ? FakeLocks.respond(frame, exchange.getRequestURI().getQuery(), script)
                : FakeStore.respond(frame, script);
    }

    private void respondInBatch(HttpExchange exchange, Stream<Response> scripted) throws IOException {
        List<Response> each = new ArrayList<>();
        for (Response next : (Iterable<Response>) scripted::iterator) {
            if (!next.isForOne()) {
                response(exchange, next);
                return;
            }
            each.add(next);
        }
        response(
                exchange,
                each(each.toArray(Response[]::new)).ofDisks(each.get(0).disks()));
    }

    /** Makes the response to a batch of one for each command. */
    public static Response each(Response... responses) {
        return new Response(200, "", List.of(responses), "", Map.of());
    }

    /** Reads a batch that was received. */
    public static List<Command> commands(Received batch) {
        return frames(batch.body().getBytes(StandardCharsets.ISO_8859_1)).stream()
                .map(FakeNode::command)
                .toList();
    }

    /** Returns the frames of a batch that was received. */
    public static List<CommandFrames.Command> frames(Received batch) {
        return frames(batch.body().getBytes(StandardCharsets.ISO_8859_1));
    }

    private static List<CommandFrames.Command> frames(byte[] batch) {
        return CommandFrames.split(ByteBuffer.wrap(batch)).stream()
                .map(CommandFrames::readCommand)
                .toList();
    }

    private static Command command(CommandFrames.Command frame) {
        String text = (frame.kind() == CommandFrames.Kind.KEY ? "GET " : "")
                + StandardCharsets.UTF_8.decode(frame.bytes().duplicate());
        return frame.position()
                .map(at -> new Command(text, at.session(), at.sequence(), at.seen()))
                .orElse(Command.of(text));
    }

    private static byte[] frames(List<Response> responses) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            for (Response response : responses) {
                writeFrame(response, out);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    private static void writeFrame(Response response, DataOutputStream out) throws IOException {
        JsonObject json = JsonParser.parseString(response.body()).getAsJsonObject();
        if (response.status() == 200) {
            String text = json.get("result").getAsString();
            byte[] result =
                    json.has("isBase64") ? Base64.getDecoder().decode(text) : text.getBytes(StandardCharsets.UTF_8);
            out.writeInt(17 + result.length);
            out.writeByte(json.has("replayed") ? 1 : 0);
            out.writeLong(json.get("index").getAsLong());
            out.writeLong(json.get("term").getAsLong());
            out.write(result);
        } else if (response.status() == NEWER) {
            out.writeInt(1);
            out.writeByte(9);
        } else {
            json.addProperty("status", response.status());
            byte[] document = json.toString().getBytes(StandardCharsets.UTF_8);
            out.writeInt(1 + document.length);
            out.writeByte(2);
            out.write(document);
        }
    }

    /** Responds to status requests, as a member of a cluster of {@code members}. */
    public FakeNode status(String name, String role, long term, long commitIndex, List<URI> members) {
        URI leading = role.equals("leader") || members.isEmpty() ? url() : members.get(0);
        StringBuilder json = new StringBuilder("{\"id\":\"" + url() + "\",\"name\":\"" + name + "\",\"url\":\"" + url()
                + "\",\"role\":\"" + role + "\",\"term\":" + term + ",\"commitIndex\":" + commitIndex
                + ",\"appliedIndex\":" + commitIndex + ",\"leader\":{\"id\":\"" + leading
                + "\"},\"diskFull\":false,\"members\":[");
        for (int i = 0; i < members.size(); i++) {
            URI member = members.get(i);
            json.append(i == 0 ? "" : ",")
                    .append("{\"id\":\"" + member + "\",\"name\":\"" + (member.equals(url()) ? name : member)
                            + "\",\"url\":\"" + member + "\",\"kind\":\"voter\",\"leader\":" + member.equals(leading)
                            + "}");
        }
        Response status = new Response(200, json + "]}");
        return on("/api/v1/status", status).on(CLUSTER, status.ofDisks(DISK));
    }

    /** Reads a body as text, which for a batch has a letter for each byte. */
    private static String read(HttpExchange exchange) throws IOException {
        boolean isBatch =
                CommandFrames.CONTENT_TYPE.equals(exchange.getRequestHeaders().getFirst("Content-Type"));
        return new String(
                exchange.getRequestBody().readAllBytes(),
                isBatch ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8);
    }

    private void note(HttpExchange exchange, String pathAndQuery, String body) {
        note(exchange, new Received(exchange.getRequestMethod(), pathAndQuery, body));
    }

    private void note(HttpExchange exchange, Received request) {
        received.add(request);
        connections.add(exchange.getRemoteAddress().getPort());
        String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
        if (key != null) {
            keys.add(key);
        }
        String authorization = exchange.getRequestHeaders().getFirst("Authorization");
        if (authorization != null) {
            authorizations.add(authorization);
        }
        String incarnation = exchange.getRequestHeaders().getFirst(INCARNATION);
        if (incarnation != null) {
            incarnations.add(incarnation);
        }
    }

    private void response(HttpExchange exchange, Response response) throws IOException {
        try (exchange) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
            await(gate);
            if (response.status() == SILENT) {
                awaitClose();
            }
            if (response.status() <= 0) {
                return;
            }
            String incarnation = exchange.getRequestHeaders().getFirst(INCARNATION);
            if (incarnation != null && !response.disks().isEmpty() && disjoint(incarnation, response.disks())) {
                response =
                        problem(410, "cluster-replaced", "not-applied", false).ofDisks(response.disks());
            }
            byte[] bytes = response.bytes();
            response.headers().forEach(exchange.getResponseHeaders()::set);
            if (isStopping) {
                exchange.getResponseHeaders().set(Forwarding.STOPPING_HEADER, "true");
            }
            if (!response.each().isEmpty()) {
                exchange.getResponseHeaders().set("Content-Type", CommandFrames.CONTENT_TYPE);
            }
            if (!response.disks().isEmpty()) {
                exchange.getResponseHeaders().set(INCARNATION, response.disks());
            }
            exchange.sendResponseHeaders(response.status(), bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private static boolean disjoint(String words, String others) {
        return Collections.disjoint(List.of(words.split(" ")), List.of(others.split(" ")));
    }

    private void awaitClose() {
        arrived.release();
        await(closed);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns for each request the client's port, by which its connection is known. */
    public List<Integer> connections() {
        return List.copyOf(connections);
    }

    /** Returns the frames for the store that came, in order. */
    public List<CommandFrames.Command> frames() {
        return List.copyOf(allFrames);
    }

    /** Returns the idempotency keys that came, in order. */
    public List<String> keys() {
        return List.copyOf(keys);
    }

    /** Returns the Authorization headers of the requests, in order. */
    public List<String> authorizations() {
        return List.copyOf(authorizations);
    }

    /** Returns the cluster incarnations that requests named, in order. */
    public List<String> incarnations() {
        return List.copyOf(incarnations);
    }

    /** Returns the requests for a path, in order. */
    public List<Received> received(String path) {
        return received.stream()
                .filter(one -> one.pathAndQuery().startsWith(path))
                .toList();
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
        threads.shutdownNow();
    }

    /** Returns the settings of a client without certificates and token. */
    public static ClientSecurity noSecurity() {
        TlsFiles none = new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        return new ClientSecurity(none, Optional.empty(), Optional.empty(), Optional.empty());
    }
}
