package io.raftlite.leaks;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlite.protocol.ApiRoute;
import io.raftlite.routes.RouteTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Repeats every route and every public call of the client in rounds, and counts the live objects of nodes and clients after each round.
 * Pools, caches and requests in flight make a count rise now and then. Only a leak makes it rise in every round.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class HeapLeakTest {
    private static final int MAX_ROUNDS = 16;
    private static final int REPEATS = 4;

    /** The fields whose content grows by design, each with its bound. What only they hold is not counted. */
    private static final Map<String, String> BOUNDED = Map.ofEntries(
            entry("io.raftlite.RaftLog.ring", "the cache of entries, which has a limit in bytes"),
            entry("io.raftlite.ConfigurationHistory.stack", "the configurations in the log, until it is compacted"),
            entry("io.raftlite.node.storage.EntryIndex.termStarts", "the terms in the log, until it is compacted"),
            entry("io.raftlite.node.storage.SharedLog.pending", "the writes since the last checkpoint"),
            entry("io.undertow.protocols.http2.Http2Channel.resetStreamTracker", "reset streams, for a minute"),
            entry("io.undertow.server.DefaultByteBufferPool.threadLocalDataList", "an entry for each thread"),
            entry("io.raftlite.replica.Sessions.sessions", "10,000 sessions, until they are idle for an hour"),
            entry("io.raftlite.replica.Sessions.keys", "100,000 idempotency keys, for an hour"),
            entry("io.raftlite.replica.RecentKeys.buckets", "hashes of idempotency keys, for 135 seconds"),
            entry("io.raftlite.http.Links.nodes", "10,000 ids of nodes"),
            entry("io.raftlite.http.codec.UriInterner.KNOWN", "weak references to addresses"),
            entry("io.raftlite.node.calls.SessionOwners.known", "10,000 sessions"),
            entry("io.raftlite.version.ResultChecksum.marks", "8 checksums"),
            entry("io.raftlite.node.events.RecentEvents.kept", "500 events"),
            entry("io.raftlite.node.store.KeyReadCounts.counts", "1,000 prefixes"),
            entry("io.raftlite.node.storage.Trash.copies", "4,000 deleted groups, for a day"),
            entry("io.raftlite.client.SharedGroups.named", "10,000 groups"),
            entry("io.raftlite.client.http.KnownDisks.groups", "10,000 groups"),
            entry("io.raftlite.common.FutureCopies.recent", "1,024 copies"),
            entry("io.raftlite.common.FutureCopies.all", "weak references to the copies"));

    private @TempDir Path directory;

    @Test
    void every_route_is_repeated() {
        List<String> repeated = Stream.concat(
                        RouteTable.rows().stream().map(RouteCalls::route),
                        RouteCalls.WITHOUT_ROW.stream().map(ApiRoute::path))
                .toList();

        assertThat(Stream.of(ApiRoute.values()).map(ApiRoute::path)).isSubsetOf(repeated);
    }

    @Test
    void every_bounded_field_exists() throws ClassNotFoundException {
        for (String field : BOUNDED.keySet()) {
            int dot = field.lastIndexOf('.');

            assertThat(Class.forName(field.substring(0, dot))).hasDeclaredFields(field.substring(dot + 1));
        }
    }

    @Tag("faults")
    @ParameterizedTest(name = "with groups: {0}")
    @ValueSource(booleans = {false, true})
    void routes_leave_nothing_behind(boolean hasGroups) throws Exception {
        try (Nodes nodes = new Nodes(directory, hasGroups);
                RouteCalls routes = new RouteCalls(nodes)) {
            assertNothingGrows(routes.all());
        }
    }

    @Tag("faults")
    @ParameterizedTest(name = "with groups: {0}")
    @ValueSource(booleans = {false, true})
    void calls_of_the_client_leave_nothing_behind(boolean hasGroups) throws Exception {
        try (Nodes nodes = new Nodes(directory, hasGroups);
                ClientCalls client = new ClientCalls(nodes)) {
            Map<String, Call> calls = client.all();
            calls.putAll(new AdminCalls(nodes).others());

            assertNothingGrows(calls);
        }
    }

    @Tag("faults")
    @ParameterizedTest(name = "with groups: {0}")
    @ValueSource(booleans = {false, true})
    void operations_on_the_cluster_leave_nothing_behind(boolean hasGroups) throws Exception {
        try (Nodes nodes = new Nodes(directory, hasGroups)) {
            assertNothingGrows(new AdminCalls(nodes).operations());
        }
    }

    /** {@code -Draft.rows=REGEX} selects calls, to find the one that leaks. */
    private void assertNothingGrows(Map<String, Call> calls) throws IOException {
        calls.keySet()
                .removeIf(Pattern.compile(System.getProperty("raft.rows", ""))
                        .asPredicate()
                        .negate());
        Map<String, String> neverSucceeded = new TreeMap<>();
        calls.keySet().forEach(name -> neverSucceeded.put(name, ""));

        LiveObjects growing = runRound(calls, neverSucceeded);
        for (int round = 1; round < MAX_ROUNDS && !growing.lines().isEmpty(); round++) {
            growing = runRound(calls, neverSucceeded).grownSince(growing, REPEATS - 1);
        }

        assertThat(neverSucceeded)
                .as("calls that have always failed, and so prove nothing")
                .isEmpty();
        assertThat(growing.lines())
                .withFailMessage(
                        "These counts have grown in every round. Fix the leak, or list its field with a bound:%n%s",
                        String.join("\n", growing.lines()))
                .isEmpty();
    }

    private LiveObjects runRound(Map<String, Call> calls, Map<String, String> neverSucceeded) throws IOException {
        calls.forEach((name, call) -> {
            for (int i = 0; i < REPEATS; i++) {
                // On a busy machine, an election or a lost lease may fail any single call.
                Throwable failure = catchThrowable(call::run);
                neverSucceeded.computeIfPresent(
                        name,
                        (same, earlier) -> failure == null ? null : failure + ", caused by " + failure.getCause());
            }
        });
        return LiveObjects.count(HeapDump.take(directory), BOUNDED.keySet());
    }
}
