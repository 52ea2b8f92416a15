package io.raftlite.client;

import io.raftlite.client.calls.ClientContext;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** The leases, locks, watches and waits of one client. The client of a group may live for one call, so it creates them on demand. */
record Coordination(
        LeaseRenewer leases,
        LockQueues places,
        WatchRegistry watches,
        BlockingQueries waits,
        WatchStreams.ByGroup streams) {

    /** @param parent that of the client from which a group's client came; its leases end with those */
    static Coordination of(ClientContext cluster, Runnable findGroup, Optional<Coordination> parent) {
        LeaseRenewer leases = new LeaseRenewer(cluster);
        parent.ifPresent(known -> known.leases.addGroup(leases));
        Semaphore waitSlots =
                parent.map(known -> known.waits.slots()).orElseGet(() -> new Semaphore(BlockingQueries.MAX_WAITING));
        WatchStreams.ByGroup streams = parent.map(Coordination::streams).orElseGet(WatchStreams.ByGroup::new);
        // After a gap, a watch compares two sets of keys. A lower limit would end watches that have room for both.
        WatchRegistry watches = new WatchRegistry(
                cluster, streams.of(cluster), findGroup, Runtime.getRuntime().maxMemory() / 2);
        return new Coordination(
                leases, new LockQueues(cluster), watches, new BlockingQueries(cluster, waitSlots), streams);
    }
}
