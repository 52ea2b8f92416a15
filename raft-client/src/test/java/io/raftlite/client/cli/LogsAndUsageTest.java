package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogsAndUsageTest {
    private final FakeNode first = new FakeNode();
    private final FakeNode second = new FakeNode();
    private final CliRunner cli = new CliRunner(first.url());

    @BeforeEach
    void stubMembers() {
        stubMembers("leader");
    }

    private void stubMembers(String roleOfB) {
        String members =
                "[{\"id\":\"A\",\"url\":\"%s\",\"kind\":\"voter\"},{\"id\":\"B\",\"url\":\"%s\",\"kind\":\"voter\"}]"
                        .formatted(first.url(), second.url());
        for (String id : new String[] {"A", "B"}) {
            (id.equals("A") ? first : second).on("/api/v1/status", new FakeNode.Response(200, """
                        {"id":"%1$s","name":"%1$s","role":"%2$s","leader":{"id":"B"},"members":%3$s}""".formatted(
                            id, id.equals("A") ? "follower" : roleOfB, members)));
        }
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    @Test
    void the_logs_of_all_nodes_are_one_in_the_order_of_time() {
        first.on(
                "/api/v1/log",
                new FakeNode.Response(200, "{\"last\":2,\"lines\":[\"10:01Z INFO one\",\"10:03Z INFO three\"]}"));
        second.on("/api/v1/log", new FakeNode.Response(200, "{\"last\":1,\"lines\":[\"10:02Z INFO two\"]}"));

        assertThat(cli.run("logs")).isZero();

        assertThat(cli.out()).isEqualTo("A 10:01Z INFO one\nB 10:02Z INFO two\nA 10:03Z INFO three\n");
    }

    @Test
    void logs_of_unreachable_nodes_are_not_empty_but_unknown() {
        first.close();
        second.close();

        assertThat(cli.run("logs")).isEqualTo(ExitCode.UNAVAILABLE);

        assertThat(cli.err()).contains("no node responds");
    }

    @Test
    void the_level_of_the_log_is_set_at_every_node() {
        first.on("/api/v1/log", new FakeNode.Response(200, "{\"level\":\"debug\"}"));
        second.on("/api/v1/log", FakeNode.problem(400, "malformed", "not-applied", false));

        assertThat(cli.run("logs", "--level", "debug")).isEqualTo(ExitCode.REFUSED);

        assertThat(first.received("/api/v1/log"))
                .singleElement()
                .satisfies(asked -> assertThat(asked.body()).isEqualTo("{\"level\":\"debug\"}"));
        assertThat(cli.out()).startsWith("A logs debug until it stops\nB: ");
    }

    @Test
    void usage_shows_who_is_connected_and_who_holds_or_awaits_a_lock() {
        String clients =
                "{\"connections\":3,\"requests\":1,\"addresses\":[{\"address\":\"10.0.0.7\",\"connections\":3}]}";
        first.on("/api/v1/clients", new FakeNode.Response(200, clients));
        second.on("/api/v1/clients", new FakeNode.Response(200, clients));
        FakeNode.Response keys = new FakeNode.Response(200, """
                {"items":[{"key":"jobs/night/00000000000000000041","value":"ann"},{"key":"jobs/night/00000000000000000057",
                "value":"bob"},{"key":"session","value":"x"}],"next":null}""");
        first.on("/api/v1/kv", keys);
        second.on("/api/v1/kv", keys);

        assertThat(cli.run("usage", "--for", "1ms")).isZero();

        assertThat(cli.out())
                .containsPattern("A +3 +1 +0 +0 +10\\.0\\.0\\.7 \\(3\\)\n")
                .containsPattern("jobs/night +41 +ann +bob\n")
                .doesNotContain("session");
    }

    @Test
    void usage_counts_the_reads_of_all_nodes_in_the_meantime() {
        first.on(
                "/api/v1/clients",
                new FakeNode.Response(200, "{\"connections\":3,\"reads\":{\"a/\":5,\"b/\":7}}"),
                new FakeNode.Response(200, "{\"connections\":3,\"reads\":{\"a/\":8,\"b/\":7}}"));
        second.on(
                "/api/v1/clients",
                new FakeNode.Response(200, "{\"connections\":3,\"reads\":{}}"),
                new FakeNode.Response(200, "{\"connections\":3,\"reads\":{\"a/\":1}}"));
        first.on("/api/v1/kv", new FakeNode.Response(200, "{\"items\":[],\"next\":null}"));

        assertThat(cli.run("usage", "--for", "1s")).isZero();

        assertThat(cli.out()).containsPattern("a/… +0.0 +4.0\n").doesNotContain("b/");
    }

    @Test
    void usage_by_token_says_why_it_lists_nothing() {
        FakeNode.Response clients = new FakeNode.Response(200, "{\"connections\":3}");
        first.on("/api/v1/clients", clients);
        second.on("/api/v1/clients", clients);

        assertThat(cli.run("usage", "--by-token", "--for", "1ms")).isZero();

        assertThat(cli.err()).contains("no node reports a token");
    }

    @Test
    void usage_without_a_leader_has_the_locks_that_a_member_knows() {
        stubMembers("candidate");
        FakeNode.Response clients = new FakeNode.Response(200, "{\"connections\":3}");
        first.on("/api/v1/clients", clients);
        second.on("/api/v1/clients", clients);
        FakeNode.Response keys = new FakeNode.Response(
                200, "{\"items\":[{\"key\":\"night/00000000000000000041\",\"value\":\"ann\"}],\"next\":null}");
        first.on("/api/v1/kv", keys);
        second.on("/api/v1/kv", keys);

        assertThat(cli.run("usage", "--for", "1ms")).isZero();

        assertThat(cli.out())
                .contains("there is no leader: the locks are those that A knows")
                .containsPattern("night +41 +ann +-\n");
        assertThat(first.received("/api/v1/kv"))
                .anySatisfy(asked -> assertThat(asked.pathAndQuery()).contains("consistency=stale"));
    }
}
