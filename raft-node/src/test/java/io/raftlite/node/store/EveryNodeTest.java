package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.cli.Flags;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The response to a client depends neither on the node that it asks, nor on how that node was started. */
class EveryNodeTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /**
     * Each response sets the placeholders that later requests use: TAG, SESSION and TOKEN. KEY and LEASE differ for
     * each node.
     */
    private static final List<List<String>> REQUESTS = List.of(
            List.of("POST", "/submit", "{\"command\":\"SET KEY=1\"}"),
            List.of("POST", "/submit", "{\"command\":\"GET KEY\"}"),
            List.of("POST", "/submit", "{\"command\":\"CAS KEY 2 3\"}"),
            List.of("POST", "/submit", "{\"command\":\"SET\"}"),
            List.of("POST", "/submit", "{\"command\":\"INCR KEY\"}", "Idempotency-Key", "once KEY"),
            List.of("POST", "/submit", "{\"command\":\"INCR KEY\"}", "Idempotency-Key", "once KEY"),
            List.of("POST", "/api/v1/txn", "{\"then\":[{\"get\":\"KEY\"}]}", "Idempotency-Key", "once KEY"),
            List.of("GET", "/api/v1/kv/KEY", ""),
            List.of("GET", "/api/v1/kv/KEY", "", "If-None-Match", "TAG"),
            List.of("PUT", "/api/v1/kv/KEY", "7", "If-Match", "TAG"),
            List.of("PUT", "/api/v1/kv/KEY", "8", "If-Match", "\"1\""),
            List.of("PUT", "/api/v1/kv/KEY", "8", "If-None-Match", "*"),
            List.of("PUT", "/api/v1/kv/KEY", "x".repeat((1 << 20) + 1)),
            List.of("POST", "/api/v1/compare-and-set", "{\"key\":\"KEY\",\"expected\":\"7\",\"value\":\"9\"}"),
            List.of("POST", "/api/v1/compare-and-set", "{\"key\":\"KEY\",\"expected\":\"7\",\"value\":\"9\"}"),
            List.of(
                    "POST",
                    "/api/v1/txn",
                    "{\"if\":[{\"key\":\"KEY\",\"value\":\"9\"}],\"then\":[{\"get\":\"KEY\"},{\"delete\":\"KEY\"}]}"),
            List.of("POST", "/api/v1/txn", "{\"if\":[{\"key\":\"KEY\",\"value\":\"9\"}],\"then\":[{\"get\":\"KEY\"}]}"),
            List.of("POST", "/api/v1/leases", "{\"ttl\":\"10m\",\"lease\":\"LEASE1\"}"),
            List.of("POST", "/api/v1/leases", "{\"ttl\":\"10m\",\"lease\":\"LEASE2\"}"),
            List.of("POST", "/api/v1/leases/renew", "{\"leases\":[\"LEASE1\",\"LEASE3\"]}"),
            List.of("PUT", "/api/v1/kv/KEY?lease=LEASE3", "1"),
            List.of("PUT", "/api/v1/kv/KEY?ttl=10m", "1"),
            List.of("POST", "/api/v1/locks/KEY?lease=LEASE2&wait=1s", "first", "Idempotency-Key", "first KEY"),
            List.of("POST", "/api/v1/locks/KEY?lease=LEASE1&wait=100ms", "second", "Idempotency-Key", "second KEY"),
            List.of("GET", "/api/v1/locks/KEY/TOKEN?wait=100ms", ""),
            List.of("DELETE", "/api/v1/leases/LEASE2", ""),
            List.of("GET", "/api/v1/locks/KEY/TOKEN?wait=1m", ""),
            List.of("DELETE", "/api/v1/locks/KEY/TOKEN", ""),
            List.of("GET", "/api/v1/locks/KEY/TOKEN", ""),
            List.of("POST", "/api/v1/sessions", ""),
            List.of("POST", "/submit", "{\"command\":\"INCR KEYn\",\"session\":SESSION,\"sequence\":1,\"seen\":0}"),
            List.of("POST", "/submit", "{\"command\":\"INCR KEYn\",\"session\":SESSION,\"sequence\":1,\"seen\":0}"),
            List.of("POST", "/submit", "{\"command\":\"INCR KEYn\",\"session\":SESSION,\"sequence\":2,\"seen\":1}"),
            List.of("POST", "/submit", "{\"command\":\"INCR KEYn\",\"session\":SESSION,\"sequence\":1,\"seen\":0}"),
            List.of("POST", "/submit", "{\"command\":\"INCR KEYn\",\"session\":987654321,\"sequence\":1,\"seen\":0}"),
            List.of(
                    "POST",
                    "/api/v1/submit-batch",
                    "{\"command\":\"SET KEY=1\"}\n{\"command\":\"GET KEY\"}\n{\"command\":\"SET\"}\n{\"command\":\"INCR KEY\"}\n"),
            List.of("GET", "/api/v1/kv?prefix=KEY", ""),
            List.of("DELETE", "/api/v1/kv/KEY", ""),
            List.of("DELETE", "/api/v1/kv/KEY", ""),
            List.of("POST", "/api/v1/members", "{\"change\":\"remove\",\"id\":\"nobody\"}"),
            List.of("POST", "/api/v1/members", "{\"change\":\"add\",\"id\":\"C\",\"url\":\"file:/etc\"}"),
            List.of("POST", "/api/v1/transfer", "{\"to\":\"nobody\"}"));

    /** The leader must stay on a busy machine too. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

    private static final List<String> HEADERS = List.of(
            "Content-Type", "ETag", "Retry-After", "X-Raft-Outcome", "X-Raft-Index", "X-Raft-Term", "X-Raft-Replayed");

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    @Tag("long")
    void a_follower_that_a_program_starts_responds_like_a_leader_of_the_command_line() throws Exception {
        int one = FreePorts.next();
        int other = FreePorts.next();
        URI leading = URI.create("http://localhost:" + one);
        URI following = URI.create("http://localhost:" + other);
        NodeConfig program = NodeConfig.builder("raft", "B", Map.of("A", leading, "B", following))
                .inMemory()
                .priority(0)
                .electionTimeout(ELECTION_TIMEOUT)
                .build();
        try (RaftNode leader = RaftNode.start(Flags.config(
                        "id",
                        "A",
                        "port",
                        String.valueOf(one),
                        "peers",
                        "B=" + following,
                        "in-memory",
                        "true",
                        "election-timeout",
                        ELECTION_TIMEOUT.toMillis() + "ms"));
                RaftNode follower = RaftNode.start(program)) {
            leader.ready().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            follower.ready().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(leader.status().isLeader()).isTrue();

            List<String> responses = responses(following, "b");
            List<String> expected = responses(leading, "a");
            for (int i = 0; i < REQUESTS.size(); i++) {
                assertThat(responses.get(i)).isEqualTo(expected.get(i));
            }
        }
    }

    private List<String> responses(URI node, String own) throws Exception {
        Map<String, String> words = new TreeMap<>(Map.of("KEY", own + "-key", "LEASE", own + "00000000000000"));
        List<String> responses = new ArrayList<>();
        for (List<String> asked : REQUESTS) {
            List<String> filled = asked.stream().map(text -> fill(text, words)).toList();
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node + filled.get(1)))
                    .method(filled.get(0), BodyPublishers.ofString(filled.get(2)))
                    .timeout(LIMIT);
            for (int i = 3; i < filled.size(); i += 2) {
                request.header(filled.get(i), filled.get(i + 1));
            }
            HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
            response.headers().firstValue("ETag").ifPresent(tag -> words.put("TAG", tag));
            learn("SESSION", "\"session\":(\\d+)", response.body(), words);
            learn("TOKEN", "\"token\":(\\d+)", response.body(), words);
            responses.add(String.join(" ", asked.subList(0, 2)) + ": " + shape(response, own));
        }
        return responses;
    }

    private static String fill(String text, Map<String, String> words) {
        String filled = text;
        for (Map.Entry<String, String> word : words.entrySet()) {
            filled = filled.replace(word.getKey(), word.getValue());
        }
        return filled;
    }

    private static void learn(String name, String pattern, String body, Map<String, String> words) {
        Matcher found = Pattern.compile(pattern).matcher(body);
        if (found.find()) {
            words.put(name, found.group(1));
        }
    }

    /** Returns the response without what differs from one time to the next. */
    private static String shape(HttpResponse<String> response, String own) {
        StringBuilder shape = new StringBuilder().append(response.statusCode());
        for (String header : HEADERS) {
            response.headers()
                    .firstValue(header)
                    .ifPresent(value ->
                            shape.append(' ').append(header).append('=').append(value));
        }
        return shape.append(' ')
                .append(response.body())
                .toString()
                .replace(own + "-key", "KEY")
                .replace(own + "0000", "LEASE")
                .replaceAll(
                        "(\"(index|term|version|token|session|key)\":\"?|index |ETag=\"|\\\\\"|[ /]|Index=|Term=)\\d+",
                        "$1N")
                .replaceAll("KEY/\\d+", "KEY/N");
    }
}
