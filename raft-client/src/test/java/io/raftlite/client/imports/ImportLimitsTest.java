package io.raftlite.client.imports;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.KeyImport;
import io.raftlite.client.RaftClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports into a store of 10,000 bytes, of which the key {@code a} takes 6,000. */
class ImportLimitsTest {
    private final FakeNode node = new FakeNode();
    private final RaftClient client = FakeNode.connect(node.url());
    private final List<String> notes = new ArrayList<>();
    private final KeyImport keys = client.importKeys().notingTo(notes::add);

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private void serve(String kind, boolean isFull) {
        serve("leader", kind, isFull, FakeNode.problem(404, "no-such-path", "not-applied", false));
    }

    private void serve(String role, String kind, boolean isFull, Response rights) {
        String status = """
            {"id":"A","name":"A","url":"%1$s","role":"%4$s","term":1,"leader":{"id":"A"},
             "memoryFull":%3$s,"storeBytes":6000,"storeLimitBytes":10000,
             "members":[{"id":"A","name":"A","url":"%1$s","kind":"%2$s","self":true,"leader":true}]}
            """.formatted(node.url(), kind, isFull, role);
        node.on("/api/v1/status", new Response(200, status))
                .on("/api/v1/rights", rights)
                .on("/api/v1/kv", new Response(200, "{\"items\":[" + line("a", 6_000) + "]}"));
    }

    private static String line(String letter, int footprint) {
        return "{\"key\":\"" + letter + "\",\"value\":\"" + "v".repeat(footprint - 169) + "\"}";
    }

    private static KeyImport.Result run(KeyImport keys, String file) throws IOException {
        return keys.from(new ByteArrayInputStream(file.getBytes(UTF_8)));
    }

    @Test
    void one_byte_too_many_is_refused_and_the_last_one_gets_a_warning() throws IOException {
        serve("voter", false);

        assertThatThrownBy(() -> run(keys, line("b", 4_001))).hasMessageContaining("do not fit");
        assertThatThrownBy(() -> run(keys.dryRun(), line("b", 9_000))).hasMessageContaining("do not fit");
        assertThat(run(keys.dryRun(), line("b", 4_000)).created()).isOne();
        assertThat(notes).last().asString().contains("may not fit");
    }

    @Test
    void a_key_with_a_value_needs_only_the_difference_and_only_if_it_is_overwritten() throws IOException {
        serve("voter", false);

        assertThat(run(keys.dryRun(), line("a", 20_000)).omissions()).hasSize(1);
        assertThat(run(keys.dryRun().overwriting(), line("a", 1_000) + line("b", 9_000))
                        .replaced())
                .isOne();
        assertThatThrownBy(() -> run(keys.overwriting(), line("a", 10_001))).hasMessageContaining("do not fit");
    }

    @Test
    void a_repeated_key_needs_its_memory_once() throws IOException {
        serve("voter", false);

        assertThat(run(keys.dryRun(), line("b", 2_000).repeat(9)).omissions()).isEmpty();
        assertThat(run(keys.dryRun().overwriting(), line("b", 2_000).repeat(9)).omissions())
                .isEmpty();
    }

    @Test
    void a_full_store_fails_the_dry_run() {
        serve("voter", true);

        assertThatThrownBy(() -> run(keys.dryRun(), line("b", 200))).hasMessageContaining("is full");
    }

    @Test
    void a_learner_sets_no_limit() throws IOException {
        serve("learner", true);

        assertThat(run(keys.dryRun(), line("b", 20_000)).created()).isOne();
    }

    @Test
    void a_follower_sets_a_limit_but_its_size_may_be_from_before_a_delete() throws IOException {
        serve("follower", "voter", true, new Response(200, "{\"read\":[\"b\"],\"write\":[\"b\"]}"));

        assertThat(run(keys.dryRun(), line("b", 8_000)).created()).isOne();
        assertThatThrownBy(() -> run(keys, line("b", 10_001))).hasMessageContaining("do not fit");
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 404})
    void a_proxy_need_not_pass_the_route_for_rights(int status) throws IOException {
        serve("leader", "voter", false, new Response(status, "<html>nginx</html>"));

        assertThat(run(keys.dryRun(), line("b", 200)).created()).isOne();
    }
}
