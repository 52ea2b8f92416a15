package io.raftlite.client;

import io.raftlite.client.batch.NodeQueues;
import io.raftlite.client.calls.ClientContext;
import io.raftlite.client.calls.ClientSettings;
import io.raftlite.client.calls.GroupCalls;
import io.raftlite.client.calls.LeaderCaller;
import io.raftlite.client.http.Connections;
import io.raftlite.client.http.Endpoints;
import io.raftlite.client.leases.LeaseExpiry;
import io.raftlite.client.leases.LeaseOwner;
import io.raftlite.client.leases.LeaseRenewer;
import io.raftlite.client.leases.LeaseUser;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The connections of a client and its one group, for tests of the classes below {@link RaftClient}. */
public final class Handles implements AutoCloseable {
    private final Connections connections;
    private final NodeQueues queues;
    private final GroupCalls group;

    public Handles(Duration timeout, URI... given) {
        Endpoints endpoints = new Endpoints(List.of(given));
        connections = new Connections(
                timeout, Optional.of(timeout), endpoints, FakeNode.noSecurity(), false, FakeNode.PATIENT);
        queues = new NodeQueues(connections);
        connections.setListener(queues);
        ClientSettings settings = new ClientSettings(
                List.of(given),
                timeout,
                Optional.empty(),
                timeout,
                false,
                session -> {},
                Runnable::run,
                (took, outcome) -> {});
        group = new GroupCalls(connections, queues, endpoints, settings);
    }

    public static ClientContext contextOf(RaftClient client) {
        return client.cluster;
    }

    public static GroupCalls groupOf(RaftClient client) {
        return client.group.calls();
    }

    /** Ends the TTL of all leases of a client now, as a long pause would. The client notices that at its next check. */
    public static void expireLeases(RaftClient client) {
        LeaseExpiry.expireAll(renewerOf(client), leasesOf(client));
    }

    /** Does what the exit of the JVM does after {@link RaftClient#closeAtExit}. */
    public static void exit(RaftClient client, Duration grace) {
        client.end(grace);
    }

    public static LeaseRenewer renewerOf(RaftClient client) {
        return client.group.renewer();
    }

    public static LeaseOwner leasesOf(RaftClient client) {
        return client.coordination().leases();
    }

    public static LeaseUser userOf(Lease lease) {
        return lease.user();
    }

    public GroupCalls group() {
        return group;
    }

    public NodeQueues queues() {
        return queues;
    }

    public LeaderCaller open() {
        return new LeaderCaller(group);
    }

    @Override
    public void close() {
        connections.close();
    }
}
