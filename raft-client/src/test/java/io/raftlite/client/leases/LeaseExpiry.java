package io.raftlite.client.leases;

/** Lets tests in other packages end the TTL of leases. */
public final class LeaseExpiry {
    private LeaseExpiry() {}

    public static void expireAll(LeaseRenewer renewer, LeaseOwner owner) {
        for (LeaseState lease : renewer.left(owner)) {
            lease.end();
            renewer.renewNow(lease);
        }
    }
}
