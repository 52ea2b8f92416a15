package io.raftlite.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlite.client.FakeNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs every command in four situations. A node that was late or had no leader then refuses the token, which is a response that all
 * commands understand. So exit code 5 shows that a command has waited.
 */
@Tag("long")
class RetriesTest {
    enum Situation {
        LATE_NODE,
        NO_LEADER,
        WRONG_TOKEN,
        UNKNOWN_GROUP
    }

    /** The exit code in each situation, and the command; n is a note, after which it runs until this JVM ends. Surveys report what they find. */
    private static final List<String> TABLE = """
            5 5 5 5 submit hello
            5 5 5 5 machine submit {}
            5 5 5 5 machine read {}
            5 5 5 5 get k
            5 5 5 5 get k --watch
            5 5 5 5 set k v
            5 5 5 5 del k
            5 5 5 5 scan
            5 5 5 5 scan --watch
            5 5 5 5 export --prefix k
            5 5 5 5 import --file FILE
            5 5 5 5 backup NEW
            5 5 5 5 backup -
            5 5 5 5 restore FILE
            5 5 5 5 snapshot
            5 5 5 5 snapshot A
            5 5 5 5 transfer
            5 5 5 5 drain A
            5 5 5 5 recover --lost B
            5 5 5 5 usage
            3 3 3 3 logs
            3 3 3 3 bench --clients 1 --warmup 1ms --duration 100ms
            3 3 3 5 check data
            5 5 5 5 lock l -- true
            n n n n elect e -- true
            5 5 5 5 members
            5 5 5 5 members list
            5 5 5 5 members add URL
            5 5 5 5 members remove B
            5 5 5 5 members promote B
            5 5 5 5 members demote B
            5 5 5 5 members move B URL
            5 5 5 5 members replace B C URL
            5 5 5 5 members repair B
            5 5 5 5 members upgrade
            5 5 5 5 groups
            5 5 5 5 groups create g
            5 5 5 5 groups move g A B
            5 5 5 5 groups rebalance
            5 5 5 5 groups delete g
            5 5 5 5 groups prune g A
            5 5 5 5 groups purge g
            3 3 3 3 status
            3 3 3 3 leader
            3 3 3 3 health
            1 1 1 1 doctor
            """.lines().toList();

    private static final int COMMAND_COLUMN = 8;
    private static final int NOTE = 'n' - '0';

    @TempDir
    Path directory;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<HttpServer> servers = new ArrayList<>();

    private record Run(String command, int expected, URI node, CliRunner cli, Future<Integer> exitCode) {}

    @AfterEach
    void close() {
        servers.forEach(server -> threads.execute(() -> server.stop(0)));
        threads.shutdown();
    }

    @Test
    void the_table_has_every_command_that_asks_a_node() {
        assertThat(RaftClientCommand.commandNames())
                .filteredOn(name -> !name.matches("help|context.*|" + CompletionCommand.NAME))
                .allMatch(name -> TABLE.stream().anyMatch(row -> row.startsWith(name, COMMAND_COLUMN)));
    }

    @ParameterizedTest
    @EnumSource
    void every_command_waits_for_what_may_pass_and_for_nothing_else(Situation situation) throws Exception {
        Files.writeString(directory.resolve("file"), "{\"key\":\"k\",\"value\":\"v\"}\n");
        List<Run> runs = new ArrayList<>();
        for (String row : TABLE) {
            runs.add(start(row, situation));
        }
        if (situation == Situation.LATE_NODE) {
            // The nodes come after a less patient command has given up.
            assertThat(new CliRunner(FakeNode.dead()).run("scan", "--timeout", "2s"))
                    .isEqualTo(ExitCode.UNAVAILABLE);
            for (Run run : runs) {
                listen(run.node, situation);
            }
        }

        List<String> wrong = new ArrayList<>();
        for (Run run : runs) {
            if (run.expected == NOTE) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> run.cli.err().startsWith("note: waits for the cluster"));
                continue;
            }
            if (run.exitCode.get() != run.expected) {
                wrong.add(run.command + ": " + run.exitCode.get() + " " + run.cli.err());
            }
        }
        assertThat(wrong).isEmpty();
    }

    private Run start(String row, Situation situation) throws IOException {
        URI node = FakeNode.dead();
        if (situation != Situation.LATE_NODE) {
            listen(node, situation);
        }
        List<String> words = new ArrayList<>(List.of("--yes", "--timeout", "1m"));
        if (situation == Situation.UNKNOWN_GROUP) {
            words.addAll(List.of("--group", "g"));
        }
        String command = row.substring(COMMAND_COLUMN);
        for (String word : command.split(" ", -1)) {
            words.add(
                    switch (word) {
                        case "FILE" -> directory.resolve("file").toString();
                        case "NEW" -> directory.resolve("new").toString();
                        case "URL" -> node.toString();
                        default -> word;
                    });
        }
        CliRunner cli = new CliRunner(node);
        int expected = row.charAt(2 * List.of(Situation.values()).indexOf(situation)) - '0';
        return new Run(command, expected, node, cli, threads.submit(() -> cli.run(words.toArray(String[]::new))));
    }

    private void listen(URI node, Situation situation) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.getPort()), 0);
        Set<String> asked = ConcurrentHashMap.newKeySet();
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (path.startsWith("/groups/g/") && situation == Situation.UNKNOWN_GROUP) {
                respond(exchange, new FakeNode.Response(503, """
                        {"code":"no-group","detail":"no group g","outcome":"not-applied","retryable":true,"presence":"unlisted"}"""));
            } else if (situation == Situation.NO_LEADER && asked.add(path)) {
                respond(exchange, FakeNode.problem(503, "no-leader", "not-applied", true));
            } else {
                respond(exchange, FakeNode.problem(401, "unauthorized", "not-applied", false));
            }
        });
        servers.add(server);
        server.start();
    }

    private static void respond(HttpExchange exchange, FakeNode.Response response) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            byte[] body = response.body().getBytes(UTF_8);
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
