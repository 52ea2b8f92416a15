package io.raftlite.client.http;

import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClient;
import io.raftlite.protocol.Forwarding;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client is given one endpoint of staging. Where it runs, the address of a member may lead to production. */
class LearnedAddressesTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String CLUSTER = "/api/v1/cluster";
    private static final String WORK = "/api/v1/work";
    private static final String ORDERS = "/groups/orders";
    private static final String STAGING = "s1 s2 s3";
    private static final String PRODUCTION = "p1 p2 p3";
    private static final Response DONE = new Response(200, "{}");
    private static final Response WITHOUT_LOG = new Response(200, "{\"configurationIndex\":0}");
    private static final Response NOT_FORWARDED = problem(503, "not-forwarded", "not-applied", true);

    private final FakeNode endpoint = new FakeNode();
    private final FakeNode member = new FakeNode();
    private final String forward = MemberRoutes.forwardPrefix(member.url());
    private final Handles handles = new Handles(WAIT, endpoint.url());
    private final MemberRoutes routes = handles.group().caller().connections().routes();
    private final CompletableFuture<String> warning = routes.otherCluster().toCompletableFuture();

    @AfterEach
    void close() {
        handles.close();
        endpoint.close();
        member.close();
    }

    private static void runs(FakeNode node, String group, String disks) {
        node.on(group + CLUSTER, DONE.ofDisks(disks)).on(group + WORK, DONE.ofDisks(disks));
    }

    private void endpointReachesMemberWith(String disks) {
        endpoint.on(forward, DONE.ofDisks(disks).with(Forwarding.FORWARDED_HEADER, "true"));
    }

    private void memberLists(String group) {
        member.on(CLUSTER, problem(400, "group-required", "not-applied", false))
                .on("/groups", new Response(200, "{\"groups\":[{\"name\":\"" + group + "\"}]}"))
                .on(WORK, DONE);
    }

    private int ask(FakeNode node, String group) {
        return handles.group()
                .caller()
                .get(URI.create(node.url() + group), WORK, WAIT)
                .join()
                .status();
    }

    private void meetStaging() {
        runs(endpoint, "", STAGING);
        ask(endpoint, "");
    }

    /** On a busy machine, a request is forwarded while its probe still runs. No endpoint does that here, so it waits. */
    private void askMemberItself(String group) {
        endpoint.on(forward, NOT_FORWARDED);
        assertThat(ask(member, group)).isEqualTo(200);
    }

    private void assertRefused(String group, String reason) {
        assertThatThrownBy(() -> ask(member, group)).hasMessageContaining(reason);
        assertThat(member.received(group + WORK)).isEmpty();
    }

    @Test
    void a_member_with_a_known_disk_needs_one_probe_and_no_endpoint() {
        meetStaging();
        endpoint.close();
        runs(member, "", "s3 s4 s5");

        ask(member, "");
        ask(member, "");

        assertThat(member.received(CLUSTER)).hasSize(1);
        assertThat(member.received(WORK)).hasSize(2);
        assertThat(member.incarnations()).containsExactly(STAGING, "s3 s4 s5 s1 s2");
    }

    @Test
    void an_address_of_another_cluster_gets_no_request_and_is_reported() {
        meetStaging();
        runs(member, "", PRODUCTION);
        endpointReachesMemberWith(STAGING);

        ask(member, "");
        ask(member, "");

        assertThat(warning).succeedsWithin(WAIT).asString().contains(member.url() + " leads to another cluster");
        assertThat(member.received(WORK)).isEmpty();
        assertThat(endpoint.received(forward + WORK)).hasSize(2);
    }

    @Test
    void another_cluster_does_not_stand_in_for_a_member_that_is_down() {
        runs(endpoint, "", STAGING);
        endpoint.on(forward, NOT_FORWARDED);
        runs(member, "", PRODUCTION);

        assertRefused("", "leads to another cluster");
    }

    @Test
    void another_cluster_does_not_stand_in_for_one_that_is_down() {
        meetStaging();
        endpoint.close();
        runs(member, "", PRODUCTION);

        assertRefused("", "no endpoint confirms");
    }

    @Test
    void another_cluster_does_not_stand_in_for_one_whose_members_have_not_met() {
        runs(endpoint, "", "");
        endpoint.on(forward, NOT_FORWARDED);
        runs(member, "", PRODUCTION);

        assertRefused("", "no endpoint confirms");
    }

    @Test
    void an_empty_node_does_not_stand_in_for_a_member_with_data() {
        meetStaging();
        runs(member, "", "");
        endpointReachesMemberWith(STAGING);

        ask(member, "");

        assertThat(member.received(WORK)).isEmpty();
    }

    /** Such a node holds a command until it has a leader, and compares no disks before that. */
    @Test
    void a_node_without_a_log_gets_only_questions_about_itself() {
        meetStaging();
        endpoint.on(forward, NOT_FORWARDED);
        member.on(CLUSTER, WITHOUT_LOG)
                .on("/api/v1/status", DONE)
                .on("/api/v1/kv", DONE)
                .on("/submit", DONE);
        HttpCaller caller = handles.group().caller();

        assertThat(caller.get(member.url(), "/api/v1/status", WAIT)).succeedsWithin(WAIT);
        assertThatThrownBy(() -> caller.get(member.url(), "/api/v1/kv/x", WAIT).join())
                .hasMessageContaining("has no log yet");
        assertThatThrownBy(() -> caller.poll(member.url(), ClientRequest.register(), WAIT)
                        .join())
                .hasMessageContaining("has no log yet");
        assertThat(warning).isNotDone();
    }

    @Test
    void a_group_without_a_log_does_not_vouch_for_its_port() {
        runs(endpoint, ORDERS, STAGING);
        endpoint.on(forward, NOT_FORWARDED);
        memberLists("orders");
        runs(member, ORDERS, PRODUCTION);
        member.on("/groups/users" + CLUSTER, WITHOUT_LOG).on("/groups/users" + WORK, DONE);

        assertRefused("/groups/users", "leads to another cluster");
    }

    @Test
    void an_address_that_refuses_the_token_gets_no_request() {
        meetStaging();
        endpoint.on(forward, NOT_FORWARDED);
        member.on(CLUSTER, problem(401, "unauthorized", "not-applied", false)).on(WORK, DONE);

        assertRefused("", "no endpoint confirms");
    }

    @Test
    void an_address_that_passes_to_another_cluster_refuses_one_request() {
        meetStaging();
        runs(member, "", STAGING);
        askMemberItself("");
        runs(member, "", PRODUCTION);
        endpointReachesMemberWith(STAGING);

        assertThat(List.of(ask(member, ""), ask(member, ""))).containsOnly(200);

        assertThat(member.received(WORK)).hasSize(2);
        assertThat(endpoint.received(forward + WORK)).hasSize(2);
    }

    @Test
    void another_cluster_executes_nothing_although_the_probe_has_met_the_right_node() {
        meetStaging();
        endpoint.on(forward, NOT_FORWARDED);
        member.on(CLUSTER, DONE.ofDisks(STAGING)).on(WORK, DONE.ofDisks(PRODUCTION));

        assertThatThrownBy(() -> ask(member, "")).hasMessageContaining("no endpoint could forward");

        assertThat(member.incarnations()).containsExactly(STAGING, STAGING);
    }

    @Test
    void a_write_that_another_cluster_has_refused_counts_as_not_sent() {
        meetStaging();
        runs(member, "", STAGING);
        askMemberItself("");
        endpoint.close();
        runs(member, "", PRODUCTION);
        member.on("/api/v1/sessions", DONE.ofDisks(PRODUCTION));
        handles.group().caller().connections().dropIdleConnections(endpoint.url());

        assertThatThrownBy(() -> handles.group()
                        .caller()
                        .poll(member.url(), ClientRequest.register(), WAIT)
                        .join())
                .cause()
                .isInstanceOfSatisfying(
                        HttpFailure.class, failure -> assertThat(failure.sent()).isFalse());
        assertThat(member.received("/api/v1/sessions")).hasSize(1);
    }

    @Test
    void a_late_response_does_not_clear_an_address_of_another_cluster() {
        meetStaging();
        endpoint.on(forward, NOT_FORWARDED);
        runs(member, "", PRODUCTION);
        assertRefused("", "leads to another cluster");

        routes.health(member.url()).onResponse();

        assertThat(routes.isSilent(member.url())).isTrue();
        assertThat(routes.health(member.url()).works()).isFalse();
    }

    @Test
    void a_cluster_that_was_replaced_behind_its_endpoint_is_used_without_a_warning() {
        meetStaging();
        runs(member, "", STAGING);
        askMemberItself("");
        runs(endpoint, "", "n1 n2 n3");
        runs(member, "", "n1 n2 n3");

        askMemberItself("");

        assertThat(routes.disksFor(member.url())).isEqualTo("n1 n2 n3");
        assertThat(warning).isNotDone();
    }

    @Test
    void the_earlier_cluster_is_left_when_the_endpoint_leads_to_a_new_one() {
        meetStaging();
        runs(member, "", STAGING);
        askMemberItself("");
        runs(endpoint, "", "n1 n2 n3");

        ask(endpoint, "");

        assertThatThrownBy(() -> ask(member, "")).hasMessageContaining("leads to another cluster");
    }

    @Test
    void an_endpoint_that_was_removed_long_ago_does_not_disown_the_present_members() {
        meetStaging();
        for (String disks : List.of("s3 s4 s5", "s5 s6 s7")) {
            runs(member, "", disks);
            askMemberItself("");
        }

        ask(endpoint, "");

        askMemberItself("");
        assertThat(member.received(CLUSTER)).hasSize(1);
    }

    @Test
    void a_survivor_is_recognised_after_a_recovery_without_the_endpoint() {
        meetStaging();
        endpoint.close();
        member.on(CLUSTER, DONE.ofDisks("r2").with(Forwarding.RECOVERED_HEADER, "s2"))
                .on(WORK, DONE.ofDisks("r2"));

        assertThat(ask(member, "")).isEqualTo(200);
    }

    @Test
    void a_request_to_a_whole_port_is_judged_by_one_of_its_groups() {
        runs(endpoint, ORDERS, STAGING);
        endpoint.on(forward, NOT_FORWARDED);
        memberLists("orders");
        runs(member, ORDERS, PRODUCTION);

        assertRefused("", "leads to another cluster");
    }

    @Test
    void a_known_group_vouches_for_a_new_one_while_the_endpoint_is_down() {
        runs(endpoint, ORDERS, STAGING);
        ask(endpoint, ORDERS);
        endpoint.close();
        memberLists("orders");
        runs(member, ORDERS, STAGING);
        runs(member, "/groups/users", "u1");

        assertThat(ask(member, "/groups/users")).isEqualTo(200);
    }

    @Test
    void the_first_request_to_a_further_group_does_not_reach_a_cluster_that_has_taken_the_address() {
        runs(endpoint, ORDERS, STAGING);
        ask(endpoint, ORDERS);
        runs(member, ORDERS, STAGING);
        askMemberItself(ORDERS);

        memberLists("orders");
        runs(member, ORDERS, PRODUCTION);
        runs(member, "/groups/users", "p4");

        assertRefused("/groups/users", "leads to another cluster");
    }

    @Test
    void a_group_that_was_created_again_is_reached_while_the_endpoint_is_down() {
        for (String group : List.of(ORDERS, "/groups/users")) {
            runs(endpoint, group, group + "-disk");
            ask(endpoint, group);
            runs(member, group, group + "-disk");
            askMemberItself(group);
        }
        endpoint.close();
        member.on("/groups", problem(401, "unauthorized", "not-applied", false));
        runs(member, ORDERS, "n1");

        assertThat(ask(member, ORDERS)).isEqualTo(200);
        assertThat(routes.disksFor(URI.create(member.url() + ORDERS))).isEqualTo("n1");
    }

    @Test
    void a_request_for_a_group_without_disks_to_name_goes_through_an_endpoint() {
        runs(endpoint, ORDERS, STAGING);
        ask(endpoint, ORDERS);
        runs(member, ORDERS, STAGING);
        askMemberItself(ORDERS);
        memberLists("orders");
        member.on("/groups/users" + CLUSTER, problem(404, "no-such-group", "not-applied", false))
                .on("/groups/users" + WORK, DONE);
        endpointReachesMemberWith("u1");

        assertThat(ask(member, "/groups/users")).isEqualTo(200);

        assertThat(member.received("/groups/users" + WORK)).isEmpty();
        assertThat(endpoint.received(forward + "/groups/users" + WORK)).hasSize(1);
    }

    @Test
    void an_address_of_another_cluster_never_gets_the_token() {
        runs(endpoint, "", STAGING);
        endpoint.on(forward, NOT_FORWARDED);
        runs(member, "", PRODUCTION);

        try (RaftClient client =
                FakeNode.settings(endpoint.url()).token("raft_secret").build()) {
            assertThatThrownBy(() -> Handles.groupOf(client)
                            .caller()
                            .get(member.url(), WORK, WAIT)
                            .join())
                    .hasMessageContaining("leads to another cluster");
        }

        assertThat(member.received(CLUSTER)).isNotEmpty();
        assertThat(member.authorizations()).isEmpty();
        assertThat(endpoint.authorizations()).contains("Bearer raft_secret");
    }
}
