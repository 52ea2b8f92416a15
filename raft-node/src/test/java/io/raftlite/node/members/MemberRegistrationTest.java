package io.raftlite.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.Status.RoleName;
import io.raftlite.http.Security;
import io.raftlite.junit.Values;
import io.raftlite.node.calls.FakeCallContext;
import io.raftlite.node.port.HttpServer;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberRegistrationTest {
    private static final NodeId D = NodeId.of("D");

    /** As after a restart while it receives its first snapshot: to add it again would be refused. */
    @Test
    void a_node_that_a_leader_contacts_does_not_ask_to_be_added_again() {
        assertThat(MemberRegistration.isUnknown(status(NodeId.NONE))).isTrue();
        assertThat(MemberRegistration.isUnknown(status(NodeId.of("A")))).isFalse();
    }

    @Test
    void a_member_that_moved_and_reaches_no_peer_asks_for_their_addresses() {
        assertThat(MemberRegistration.warning("move", "", "http://b:1 cannot be reached: refused"))
                .isEqualTo("is not recorded with its new address yet: http://b:1 cannot be reached: refused;"
                        + " if the others have moved too, give their new addresses in --peers");
        assertThat(MemberRegistration.warning("move", "there is no leader", "")).endsWith("yet: there is no leader");
    }

    /** As after a recovery without it. The recovered cluster would list a member that can never catch up. */
    @ParameterizedTest
    @CsvSource({"own, 1", "recovered, 0"})
    void a_node_asks_only_its_own_cluster_to_add_it(String cluster, int requests) throws IOException {
        URI contact = URI.create("http://localhost:" + FreePorts.next());
        List<String> paths = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.start(
                new HttpServer.Settings("localhost", contact.getPort(), Optional.empty(), true, Duration.ofSeconds(5)),
                exchange -> {
                    paths.add(exchange.getRequestPath());
                    exchange.getResponseSender().send("{\"clusterId\":\"" + cluster + "\"}");
                });
        try (server;
                PeerApiClient peers = new PeerApiClient(Security.NONE, Optional.empty())) {
            // The first request of a process is slow, and must not use up the timeout of the registration.
            peers.status(contact.toString(), Duration.ofMinutes(1));
            paths.clear();
            LocalMember node = new LocalMember(
                    "D",
                    URI.create("http://d"),
                    "own",
                    () -> status(NodeId.NONE),
                    id -> Optional.empty(),
                    peers,
                    Runnable::run);

            new MemberRegistration(node, Optional.of(contact), List.of(), false).register();
        }

        assertThat(paths)
                .contains("/api/v1/status")
                .filteredOn("/api/v1/members"::equals)
                .hasSize(requests);
    }

    /** The contact has the log 11 on the disk 1. In another namespace, the address of its member leads to another cluster. */
    @ParameterizedTest
    @CsvSource({"11, 1, 1", "13, 2, 0", "0, 0, 1"})
    void a_node_does_not_join_a_cluster_whose_addresses_lead_to_another_one(long logId, long disk, int requests)
            throws IOException {
        try (FakeNode atAddress = new FakeNode(logId, disk, "http://a");
                FakeNode contact = new FakeNode(11, 1, atAddress.url.toString())) {
            register(status(NodeId.NONE), contact);

            assertThat(contact.changes).hasValue(requests);
        }
    }

    /** This node has the log 11, with the disk 1. After a recovery, the members may derive different log ids. */
    @ParameterizedTest
    @CsvSource({"11, 2, 1", "12, 1, 1", "13, 2, 0", "0, 0, 0"})
    void a_node_that_moved_asks_only_nodes_with_its_log(long logId, long disk, int requests) throws IOException {
        Configuration members =
                new Configuration(List.of(new Member(D, "http://before", Member.Kind.VOTER, 1)), List.of(), 0, 11);
        Status moved = Values.of(
                Status.class,
                D,
                RoleName.FOLLOWER,
                1,
                NodeId.NONE,
                NodeId.NONE,
                1,
                1,
                1,
                1,
                members,
                1,
                EntryId.ZERO,
                1,
                NodeId.NONE,
                false,
                0,
                List.of());

        try (FakeNode contact = new FakeNode(logId, disk, "http://a")) {
            register(moved, contact);

            assertThat(contact.changes).hasValue(requests);
        }
    }

    private static void register(Status status, FakeNode contact) {
        try (PeerApiClient peers = new PeerApiClient(Security.NONE, Optional.empty(), Duration.ofMinutes(1))) {
            LocalMember node = new LocalMember(
                    "D", URI.create("http://d"), "own", () -> status, id -> Optional.empty(), peers, Runnable::run);
            new MemberRegistration(node, Optional.of(contact.url), List.of(), false).register();
        }
    }

    /** Reports a log with one member, and counts the changes of members that it is asked for. */
    private static final class FakeNode implements AutoCloseable {
        private final URI url = URI.create("http://localhost:" + FreePorts.next());
        private final AtomicInteger changes = new AtomicInteger();
        private final HttpServer server;

        FakeNode(long logId, long disk, String memberUrl) throws IOException {
            String status = "{'clusterId':'own','logId':%s,'members':[{'id':'A','url':'%s','incarnation':%s}]}"
                    .formatted(logId, memberUrl, disk)
                    .replace('\'', '"');
            server = HttpServer.start(
                    new HttpServer.Settings("localhost", url.getPort(), Optional.empty(), true, Duration.ofSeconds(5)),
                    exchange -> {
                        if (exchange.getRequestPath().equals("/api/v1/members")) {
                            changes.incrementAndGet();
                        }
                        exchange.getResponseSender().send(status);
                    });
        }

        @Override
        public void close() {
            server.close();
        }
    }

    private static Status status(NodeId leader) {
        return FakeCallContext.status(D, RoleName.LEARNER, leader);
    }
}
