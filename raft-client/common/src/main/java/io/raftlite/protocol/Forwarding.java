package io.raftlite.protocol;

/**
 * How a client reaches a member through another node, which forwards the request. The member's {@code HOST:PORT} follows
 * the prefix of {@link ApiRoute#FORWARD}, and then the path at that member.
 */
public final class Forwarding {
    /** The request header that limits how often a request is forwarded again. */
    public static final String HOPS_HEADER = "Raft-Forward";

    /** The header that marks a response as the member's, so that a client can distinguish it from a refusal to forward. */
    public static final String FORWARDED_HEADER = "Raft-Forwarded";

    /** The header with which a node asks a client to renew its leases elsewhere. A proxy may send {@code Connection: close} with every response. */
    public static final String STOPPING_HEADER = "Raft-Stopping";

    /**
     * The header with which a recovered node names its disks as they were called before. A client whose endpoints were lost knows only those
     * names, and would take the survivors for another cluster.
     */
    public static final String RECOVERED_HEADER = "Raft-Recovered-From";

    /** Marks a client's probe of an address. That has no token, so a node that needs one names its disks in the refusal. */
    public static final String PROBE_HEADER = "Raft-Probe";

    private Forwarding() {}
}
