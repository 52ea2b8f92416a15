package io.raftlite.client.cli;

import static io.raftlite.client.FakeNode.ledBy;
import static io.raftlite.client.FakeNode.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;

class EndpointOptionTest {
    private static String basic(String userAndPassword) {
        return "Basic " + Base64.getEncoder().encodeToString(userAndPassword.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void proxy_is_asked_under_its_path_and_it_alone_gets_the_password() {
        try (FakeNode proxy = new FakeNode();
                FakeNode leader = new FakeNode()) {
            proxy.on("/raft/submit", ledBy(leader))
                    .on("/raft/api/v1/cluster", new FakeNode.Response(200, "{}").ofDisks(FakeNode.DISK));
            leader.on("/submit", ok("OK", 7, 2));
            String address = proxy.url().toString().replace("://", "://ops:pw@") + "/raft";
            CliRunner cli = new CliRunner(proxy.url());

            assertThat(cli.run("-e", address, "set", "x", "1")).as(cli.err()).isZero();

            assertThat(proxy.received("/raft/submit")).hasSize(1);
            assertThat(proxy.authorizations()).containsOnly(basic("ops:pw"));
            assertThat(leader.authorizations()).isEmpty();
        }
    }

    @Test
    void password_is_in_no_message() {
        String dead = FakeNode.dead().toString().replace("://", "://ops:secret@");
        CliRunner cli = new CliRunner(FakeNode.dead());

        assertThat(cli.run("-e", dead, "--timeout", "200ms", "set", "x", "1")).isEqualTo(3);
        assertThat(cli.run("-e", dead, "status")).isEqualTo(3);
        assertThat(cli.run("-e", dead + "/?x", "status")).isEqualTo(2);

        assertThat(cli.out() + cli.err()).contains("connection refused").doesNotContain("secret");
    }

    @Test
    void address_of_a_new_member_has_neither_password_nor_path() {
        CliRunner cli = new CliRunner(FakeNode.dead());

        assertThat(cli.run("members", "add", "D", "--url", "http://ops:pw@h:1")).isEqualTo(2);
        assertThat(cli.run("members", "add", "http://h:1/raft")).isEqualTo(2);
        assertThat(cli.run("members", "move", "D", "http://h:1/raft")).isEqualTo(2);
        assertThat(cli.run("members", "replace", "C", "D", "http://h:1/raft", "--yes"))
                .isEqualTo(2);
    }

    @Test
    void a_member_address_that_leads_to_another_cluster_gets_no_command_but_a_warning() {
        try (FakeNode staging = new FakeNode();
                FakeNode production = new FakeNode()) {
            production.on("/api/v1/cluster", new FakeNode.Response(200, "{}").ofDisks("p1"));
            staging.on("/api/v1/cluster", new FakeNode.Response(200, "{}").ofDisks("s1"))
                    .on("/api/v1/forward/", FakeNode.problem(503, "not-forwarded", "not-applied", true))
                    .on("/submit", FakeNode.ledBy(production), FakeNode.ok("OK", 1, 1));
            CliRunner cli = new CliRunner(staging.url());

            assertThat(cli.run("--timeout", "1m", "SET x=1")).isZero();

            assertThat(cli.err()).containsOnlyOnce("warning: the member address " + production.url());
            assertThat(production.received("/submit")).isEmpty();
        }
    }
}
