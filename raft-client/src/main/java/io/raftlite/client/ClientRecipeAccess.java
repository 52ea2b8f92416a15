package io.raftlite.client;

import io.raftlite.client.callbacks.ProgramFuture;
import io.raftlite.client.calls.RecipeAccess;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.leases.LeaseShutdown;
import io.raftlite.protocol.QueueQuery;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Gives the recipes access to the package-private methods that they need. */
final class ClientRecipeAccess extends RecipeAccess {
    @Override
    public Place takePlace(RaftClient client, String queue, String text, Lease lease, Duration atMost) {
        return client.coordination().places().begin(queue, text, lease, atMost, Place.Use.RECIPE);
    }

    @Override
    public Place joinReaders(RaftClient client, String name, String text, Lease lease, Duration atMost) {
        return client.coordination()
                .places()
                .begin(StoreRequests.requireKey(name) + QueueQuery.HELD_BY, text, lease, atMost, Place.Use.READER);
    }

    @Override
    public boolean hold(Place place) {
        return place.hold();
    }

    @Override
    public void leave(Lease lease) {
        LeaseShutdown.briefly(ProgramFuture.internal(lease.closeAsync())).join();
    }

    @Override
    public LongSupplier loseLeasesEarly(RaftClient client, Duration notice) {
        return client.coordination().leases().loseEarly(notice);
    }

    @Override
    public void reportFailure(RaftClient client, long begunNanos, RaftClientException failure) {
        client.cluster.calls().measureAcquisition(begunNanos, failure);
    }
}
