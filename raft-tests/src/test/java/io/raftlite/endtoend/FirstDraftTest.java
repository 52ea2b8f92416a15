package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.RaftException;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.TypedClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import io.raftlite.typed.TypedMachine;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A machine with a null in its results, and with a state that a snapshot would change. */
@Tag("long")
class FirstDraftTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    record Previous(String value) {}

    private static final class Draft extends TypedMachine<String, Previous, Map<String, Map<String, String>>> {
        private Map<String, Map<String, String>> state = new TreeMap<>();

        @Override
        protected Previous apply(String key) {
            return new Previous(
                    state.computeIfAbsent("secret", first -> new TreeMap<>()).put(key, "set"));
        }

        @Override
        protected Map<String, Map<String, String>> state() {
            return state;
        }

        @Override
        protected void restore(Map<String, Map<String, String>> restored) {
            state = restored;
        }
    }

    private final URI url = URI.create("http://localhost:" + FreePorts.next());
    private final Map<String, URI> members = Map.of("A", url, "B", URI.create("http://localhost:" + FreePorts.next()));
    private final Draft codecs = new Draft();
    private final RaftNode a = start("A");
    private final RaftNode b = start("B");
    private final RaftClient client = RaftClient.connect(List.of(url));

    FirstDraftTest() throws NodeException {
        a.ready().join();
    }

    private RaftNode start(String id) throws NodeException {
        return RaftNode.start(
                NodeConfig.builder("draft", id, members)
                        .inMemory()
                        .electionTimeout(Duration.ofSeconds(2))
                        .build(),
                new Draft());
    }

    @AfterEach
    void stop() {
        client.close();
        a.close();
        b.close();
    }

    @Test
    void a_null_in_a_result_fails_its_call_and_its_retry_but_no_other() {
        TypedClient<String, Previous> remote = client.typed(codecs.commands()::encode, codecs.results()::decode);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(remote.submit("lamp", "key"))
                    .failsWithin(WAIT)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOfSatisfying(
                            RaftClientException.class,
                            failure -> assertThat(failure.code()).isEqualTo("unreadable-result"));
        }
        assertThat(b.submit(codecs, "vase"))
                .failsWithin(WAIT)
                .withThrowableThat()
                .withCauseInstanceOf(RaftException.OutcomeUnknown.class);

        assertThat(remote.submit("vase")).succeedsWithin(WAIT).isEqualTo(new Previous("set"));
    }

    @Test
    void only_a_request_that_opts_in_gets_the_notes() throws IOException {
        assertThat(a.submit(codecs, "lamp")).failsWithin(WAIT);

        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(client.admin().examine().findings())
                        .filteredOn(finding -> !finding.isProblem())
                        .anyMatch(note -> note.what().contains("bring back the state: state[] would no longer sort")));
        assertThat(get("/api/v1/status?notes=true"))
                .contains("state-unfaithful")
                .doesNotContain("secret", "data-unchecked");
        assertThat(get("/api/v1/status") + get("/metrics")).doesNotContain("state-unfaithful", "data-unchecked");
    }

    private String get(String path) throws IOException {
        try (InputStream in = url.resolve(path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
