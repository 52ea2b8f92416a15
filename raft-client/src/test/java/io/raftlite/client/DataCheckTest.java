package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.DataCheck.Digest;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.protocol.ApiRoute;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three members that return digests of their data. */
class DataCheckTest {
    private static final String PATH = "/api/v1/digest";

    private final List<FakeNode> nodes = List.of(new FakeNode(), new FakeNode(), new FakeNode());
    private final RaftClient client = FakeNode.connect(nodes.get(0).url());

    @BeforeEach
    void responseStatus() {
        List<URI> members = nodes.stream().map(FakeNode::url).toList();
        nodes.get(0).status("A", "leader", 3, 900, members);
        nodes.get(1).status("B", "follower", 3, 900, members);
        nodes.get(2).status("C", "follower", 3, 900, members);
    }

    @AfterEach
    void close() {
        client.close();
        nodes.forEach(FakeNode::close);
    }

    private static Response digest(String sha256, String version) {
        return new Response(
                200,
                "{\"index\":900,\"sha256\":\"" + sha256 + "\",\"appliedIndex\":900,\"version\":\"" + version + "\"}");
    }

    private void response(Response a, Response b, Response c) {
        nodes.get(0).on(PATH, a);
        nodes.get(1).on(PATH, b);
        nodes.get(2).on(PATH, c);
    }

    @Test
    void member_that_differs_is_named() {
        response(digest("11", "1.1"), digest("22", "1.1"), digest("11", "1.1"));

        DataCheck check = client.admin().checkData();

        assertThat(check.index()).isEqualTo(900);
        assertThat(check.differing()).extracting(Digest::name).containsExactly("B");
    }

    @Test
    void digest_that_takes_longer_than_an_attempt_is_awaited_and_not_begun_again() {
        response(digest("11", "1.1"), digest("11", "1.1"), digest("11", "1.1"));
        nodes.forEach(node -> node.after(Duration.ofMillis(100)).timed(ApiRoute.DIGEST.path()));

        try (RaftClient hasty = FakeNode.settings(nodes.get(0).url())
                .attemptTimeout(Duration.ofMillis(20))
                .build()) {
            assertThat(hasty.admin().checkData().compared()).isEqualTo(3);
        }
    }

    @Test
    void member_that_is_down_is_named_as_not_compared() {
        response(digest("11", "1.1"), digest("11", "1.1"), digest("11", "1.1"));
        nodes.get(2).close();

        DataCheck check = client.admin().checkData();

        assertThat(check.compared()).isEqualTo(2);
        assertThat(check.members())
                .hasSize(3)
                .anySatisfy(member -> assertThat(member.problem()).contains("refused"));
    }

    @Test
    void nobody_is_blamed_alone_without_a_majority() {
        response(digest("11", "1.1"), digest("22", "1.1"), new Response(404, """
            {"code":"no-such-path","detail":"there is no such path","outcome":"not-applied"}"""));

        DataCheck check = client.admin().checkData();

        assertThat(check.differing()).extracting(Digest::name).containsExactly("A", "B");
        assertThat(check.members())
                .anyMatch(
                        member -> member.name().equals("C") && member.problem().contains("no such path"))
                .hasSize(3);
    }

    /** Another release may serialize the same state differently. */
    @Test
    void member_of_another_release_is_not_compared() {
        response(digest("11", "1.1"), digest("22", "1.2"), digest("11", "1.1"));

        DataCheck check = client.admin().checkData();

        assertThat(check.differing()).isEmpty();
        assertThat(check.compared()).isEqualTo(2);
    }

    @Test
    void members_are_asked_again_if_only_one_has_reached_the_later_index_in_time() {
        Response passed = new Response(200, "{\"index\":900,\"sha256\":null,\"appliedIndex\":950,\"version\":\"1.1\"}");
        Response late = new Response(200, "{\"index\":900,\"sha256\":null,\"appliedIndex\":1099,\"version\":\"1.1\"}");
        nodes.get(0).on(PATH, passed, digest("22", "1.1"), digest("33", "1.1"));
        nodes.get(1).on(PATH, passed, late, digest("33", "1.1"));
        nodes.get(2).on(PATH, passed, late, digest("33", "1.1"));

        assertThat(client.admin().checkData().members()).hasSize(3).allMatch(Digest::isKnown);
    }

    @Test
    void members_that_advanced_meanwhile_are_asked_for_a_later_index() {
        Response passed = new Response(200, "{\"index\":900,\"sha256\":null,\"appliedIndex\":950,\"version\":\"1.1\"}");
        response(digest("11", "1.1"), digest("11", "1.1"), digest("33", "1.1"));
        nodes.get(1).on(PATH, passed, digest("33", "1.1"));
        nodes.get(0).on(PATH, digest("11", "1.1"), digest("33", "1.1"));

        DataCheck check = client.admin().checkData();

        assertThat(check.index()).isGreaterThan(950);
        assertThat(check.compared()).isEqualTo(3);
        assertThat(check.differing()).isEmpty();
    }

    @Test
    void member_that_knows_another_version_counts_if_it_has_the_same_data() {
        response(digest("11", "1.6"), digest("11", "1.6, program version 2"), digest("11", "1.6"));

        assertThat(client.admin().checkData().compared()).isEqualTo(3);
    }
}
