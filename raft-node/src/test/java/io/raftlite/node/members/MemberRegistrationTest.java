package io.raftlite.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.Status.RoleName;
import io.raftlite.http.Security;
import io.raftlite.node.calls.FakeCallContext;
import io.raftlite.node.http.HttpServer;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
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
                    "1.3",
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

    private static Status status(NodeId leader) {
        return FakeCallContext.status(D, RoleName.LEARNER, leader);
    }
}
