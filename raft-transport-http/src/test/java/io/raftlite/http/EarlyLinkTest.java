package io.raftlite.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EarlyLinkTest {
    private static final Duration ELECTION = Duration.ofSeconds(1);

    private final FakeNetwork network = new FakeNetwork();
    private final TestLinks here = new TestLinks(new Links("here", ELECTION, Security.NONE, real -> network));
    private final TestLinks there = new TestLinks(new Links("there", ELECTION, Security.NONE, real -> network));

    @AfterEach
    void stop() {
        here.close();
        there.close();
    }

    @ParameterizedTest
    @CsvSource({"'', false, 2", "g, false, 1", "g, true, 2"})
    void a_plain_node_or_a_candidate_opens_the_link_for_appends_before_it_leads(
            String group, boolean isCandidate, int links) throws Exception {
        TestNode a = new TestNode("A", here, group);
        TestNode b = new TestNode("B", there, group);
        network.other = there.links;
        a.join(b);
        b.join(a);

        a.send(isCandidate ? Messages.voteRequest(a, b, 1) : Messages.preVoteRequest(a, b, 1));
        network.advance(Duration.ZERO);

        assertThat(network.pipes).hasSize(links);
    }
}
