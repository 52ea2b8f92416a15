package io.raftlite.client;

import java.net.URI;

/** The fields of a {@link NodeStatus}. Programs cannot name them by position, so a release may add some. */
record ReportedStatus(
        URI url,
        String id,
        String name,
        boolean voter,
        boolean reachable,
        String problem,
        String role,
        long term,
        long commitIndex,
        long appliedIndex,
        String leaderId,
        String refusal,
        boolean diskFull,
        String underWay,
        String version,
        String problemCode,
        String health)
        implements NodeStatus {}
