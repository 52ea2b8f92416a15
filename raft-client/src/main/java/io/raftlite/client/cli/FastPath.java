package io.raftlite.client.cli;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.raftlite.client.text.Endpoint;
import io.raftlite.client.text.Json;
import io.raftlite.client.text.Keys;
import io.raftlite.protocol.ApiRoute;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringTokenizer;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Executes a simple get, set, del or scan with one plain HTTP request, for a fast start. The client and picocli take ten
 * times as long to load as such a command takes, so this class uses neither, and no lambda.
 *
 * <p>It handles only success. After any failure, and for other commands, {@link RaftClientCommand} takes over. It
 * resends a write with the same idempotency key, so the write takes effect once.
 */
final class FastPath {
    /** Enough for a value of 1 MiB whose characters are all escaped. */
    private static final int MAX_RESPONSE_BYTES = 8 << 20;

    /** A node waits two election timeouts for a leader before it responds that nothing was done. */
    private static final int TIMEOUT_MILLIS = 3_000;

    /** The time for all lookups. A slower one is left to the full client, after the other endpoints. */
    private static final int LOOKUP_MILLIS = 1_000;

    /** @param command the text to submit; empty for a scan */
    private record Request(String path, Optional<String> command) {}

    private final int timeoutMillis;
    private final int lookupMillis;
    private String idempotencyKey = "";
    private boolean isOutcomeUnknown;
    private long spentSeconds;

    FastPath() {
        this(TIMEOUT_MILLIS, LOOKUP_MILLIS);
    }

    FastPath(int timeoutMillis, int lookupMillis) {
        this.timeoutMillis = timeoutMillis;
        this.lookupMillis = lookupMillis;
    }

    /** Returns the idempotency key of the command. It is created lazily, because a random UUID is slow to load. */
    String idempotencyKey() {
        if (idempotencyKey.isEmpty()) {
            idempotencyKey = UUID.randomUUID().toString();
        }
        return idempotencyKey;
    }

    /** Returns whether the command may have taken effect, although there was no result. */
    boolean isOutcomeUnknown() {
        return isOutcomeUnknown;
    }

    /** Returns the timeout minus the time that the fast path has used, but enough for one attempt. */
    Duration remaining(Duration timeout) {
        return timeout.minusSeconds(Math.min(spentSeconds, timeout.toSeconds() * 2 / 3));
    }

    /** Returns whether the command is done, and its result printed. */
    boolean tryExecute(Terminal terminal) {
        List<String> words = new ArrayList<>();
        Optional<String> given = Optional.empty();
        Optional<String> group = Optional.empty();
        for (int i = 0; i < terminal.arguments().size(); i++) {
            String word = terminal.arguments().get(i);
            boolean hasValue = i + 1 < terminal.arguments().size()
                    && !terminal.arguments().get(i + 1).startsWith("-");
            if (hasValue && given.isEmpty() && (word.equals("-e") || word.equals("--endpoints"))) {
                i++;
                given = Optional.of(terminal.arguments().get(i));
            } else if (hasValue && group.isEmpty() && word.equals("--group")) {
                i++;
                group = Optional.of(terminal.arguments().get(i));
            } else if (!word.equals(Strict.OPTION)) {
                words.add(word);
            }
        }
        Optional<Request> request = request(words);
        if (request.isEmpty()) {
            return false;
        }
        long begunNanos = System.nanoTime();
        try {
            // Only commands of the store get here, so they pass either way. A wrong value is left to the full client.
            var _ = Strict.isSetIn(terminal.environment());
            Map<String, String> variables =
                    given.isPresent() ? terminal.environment() : Contexts.chosen(terminal.environment(), null);
            if (hasOtherSettings(variables)) {
                return false;
            }
            String endpoints = given.orElse(variables.getOrDefault(Contexts.ENDPOINTS, Endpoint.DEFAULTS));
            String variable = terminal.environment().getOrDefault(Contexts.GROUP, "");
            String name = group.orElse(variable.isEmpty() ? variables.getOrDefault(Contexts.GROUP, "") : variable);
            Optional<String> result = send(request.get(), nodes(endpoints, name), terminal);
            spentSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begunNanos);
            if (result.isPresent()) {
                terminal.out().print(result.get());
            }
            return result.isPresent();
        } catch (IllegalArgumentException | UsageException | IOException noAddress) {
            return false;
        }
    }

    /** Returns whether the variables name a token or certificates. */
    private static boolean hasOtherSettings(Map<String, String> variables) {
        for (String name : Contexts.VARIABLES) {
            if (!name.equals(Contexts.ENDPOINTS)
                    && !name.equals(Contexts.ONLY_ENDPOINTS)
                    && !name.equals(Contexts.GROUP)
                    && variables.containsKey(name)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the request for these arguments; empty unless they are unambiguous. */
    private static Optional<Request> request(List<String> words) {
        for (String word : words) {
            if (word.startsWith("-") || !isPlain(word)) {
                return Optional.empty();
            }
        }
        if (!words.isEmpty() && words.size() <= 2 && words.get(0).equals("scan")) {
            return Optional.of(new Request(FastScan.path(words.size() == 1 ? "" : words.get(1)), Optional.empty()));
        }
        Optional<String> command = command(words);
        return command.isEmpty() ? Optional.empty() : Optional.of(new Request(ApiRoute.SUBMIT_PATH, command));
    }

    private static Optional<String> command(List<String> words) {
        String first = words.isEmpty() ? "" : words.get(0);
        List<String> others = words.isEmpty() ? words : words.subList(1, words.size());
        int end = first.indexOf(' ');
        String verb = end < 0 ? first : first.substring(0, end);
        return switch (first) {
            case "get" ->
                others.size() == 1 && Keys.isPlain(others.get(0))
                        ? Optional.of("GET " + others.get(0))
                        : Optional.empty();
            case "set" ->
                others.size() == 2 && Keys.isPlain(others.get(0))
                        ? Optional.of("SET " + String.join("=", others))
                        : Optional.empty();
            case "del" -> areKeys(others) ? Optional.of("DEL " + String.join(" ", others)) : Optional.empty();
            default ->
                BareCommand.isVerb(verb)
                                && (end > 0 || !others.isEmpty())
                                && BareCommand.splitArgument(words).isEmpty()
                        ? Optional.of(String.join(" ", words))
                        : Optional.empty();
        };
    }

    private static boolean areKeys(List<String> words) {
        for (String word : words) {
            if (!Keys.isPlain(word)) {
                return false;
            }
        }
        return !words.isEmpty();
    }

    /** Returns whether a word has only characters that any locale can have read, and that one {@code char} holds. */
    private static boolean isPlain(String word) {
        for (int i = 0; i < word.length(); i++) {
            if (word.charAt(i) >= Character.MIN_SURROGATE) {
                return false;
            }
        }
        return true;
    }

    /** @throws IllegalArgumentException if one is no address, or needs TLS, a password or a path */
    private static List<URI> nodes(String endpoints, String group) {
        List<URI> nodes = new ArrayList<>();
        StringTokenizer tokens = new StringTokenizer(endpoints, ", \t\r\n");
        while (tokens.hasMoreTokens()) {
            String token = tokens.nextToken();
            URI node = URI.create(token.contains("://") ? token : "http://" + token);
            if (node.getHost() == null || !node.toString().equals("http://" + node.getHost() + ":" + node.getPort())) {
                throw new IllegalArgumentException(token);
            }
            nodes.add(group.isEmpty() ? node : Endpoint.group(node, group));
        }
        return nodes;
    }

    /** Sends the request to the first node that listens. Returns the output, or empty if there is none. */
    private Optional<String> send(Request request, List<URI> nodes, Terminal terminal) {
        NameLookups lookups = new NameLookups(nodes, NameLookups.SYSTEM, lookupMillis);
        for (URI node : nodes) {
            try {
                if (!lookups.endsInTime(node)) {
                    continue;
                }
                HttpURLConnection connection = (HttpURLConnection)
                        URI.create(node + request.path).toURL().openConnection(Proxy.NO_PROXY);
                connection.setConnectTimeout(timeoutMillis);
                connection.setReadTimeout(timeoutMillis);
                connection.setInstanceFollowRedirects(false);
                return request.command.isPresent()
                        ? submit(connection, request.command.get(), terminal)
                        : scan(connection, terminal);
            } catch (ConnectException refused) {
                // Nothing was sent, so try the next node.
            } catch (IOException failure) {
                return Optional.empty();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    private static Optional<String> scan(HttpURLConnection connection, Terminal terminal) throws IOException {
        return connection.getResponseCode() == HttpURLConnection.HTTP_OK
                ? FastScan.output(body(connection), terminal)
                : Optional.empty();
    }

    private Optional<String> submit(HttpURLConnection connection, String command, Terminal terminal)
            throws IOException {
        byte[] body = ("{\"command\":" + new JsonPrimitive(command) + "}").getBytes(StandardCharsets.UTF_8);
        connection.setDoOutput(true);
        // Otherwise Java sends the request again if its connection breaks, and a refusal of that copy would hide the
        // first one.
        connection.setFixedLengthStreamingMode(body.length);
        connection.setRequestProperty("Content-Type", "application/json");
        boolean isWrite = !command.regionMatches(true, 0, "GET ", 0, 4);
        if (isWrite) {
            connection.setRequestProperty("Idempotency-Key", idempotencyKey());
        }
        connection.connect();
        isOutcomeUnknown = isWrite;
        try (OutputStream out = connection.getOutputStream()) {
            out.write(body);
        }
        int status = connection.getResponseCode();
        JsonObject json = body(connection);
        boolean isRefused = status / 100 == 4 && status != HttpURLConnection.HTTP_CLIENT_TIMEOUT;
        isOutcomeUnknown &= !isRefused && !Json.string(json, "outcome").equals("not-applied");
        return status == HttpURLConnection.HTTP_OK && Json.isTrue(json, "success") && Json.number(json, "index") > 0
                ? Optional.of(terminal.forDisplay(Json.string(json, "result")) + "\n")
                : Optional.empty();
    }

    private static JsonObject body(HttpURLConnection connection) throws IOException {
        boolean isDone = connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        try (InputStream in = isDone ? connection.getInputStream() : connection.getErrorStream()) {
            return Json.object(in == null ? "" : new String(in.readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.UTF_8))
                    .orElse(new JsonObject());
        }
    }
}
