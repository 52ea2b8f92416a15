package io.raftlite;

import java.time.Duration;

/** The fields of a {@link RaftConfig}. Programs cannot name them by position, so a release may add some. */
record ServerConfig(
        NodeId self,
        String name,
        String cluster,
        long incarnation,
        long seed,
        Duration heartbeat,
        Duration electionTimeout,
        Duration diskStallTimeout,
        boolean leaseReads,
        int priority,
        long snapshotBytes,
        Duration requestTimeout,
        int maxOpenRequests,
        int maxCommandBytes,
        int maxAppendBytes,
        int maxInflightAppends,
        long maxInflightBytes,
        long maxPendingBytes,
        long logCacheBytes,
        boolean hidesCommands,
        boolean sleeps,
        boolean joined)
        implements RaftConfig {
    ServerConfig {
        if (self.isNone()) {
            throw new IllegalArgumentException("a server needs an id");
        }
        EntryId.requireInRange("incarnation", incarnation);
        requirePositive("heartbeat", heartbeat.toNanos());
        if (heartbeat.multipliedBy(2).compareTo(electionTimeout) > 0) {
            throw new IllegalArgumentException("heartbeat " + heartbeat.toMillis()
                    + "ms must be at most half of election timeout " + electionTimeout.toMillis() + "ms");
        }
        if (diskStallTimeout.compareTo(electionTimeout) < 0) {
            throw new IllegalArgumentException("disk stall timeout " + diskStallTimeout.toMillis()
                    + "ms must not be shorter than election timeout " + electionTimeout.toMillis() + "ms");
        }
        if (priority < 0 || priority > MAX_PRIORITY) {
            throw new IllegalArgumentException("priority " + priority + " is not in 0.." + MAX_PRIORITY);
        }
        requirePositive("snapshotBytes", snapshotBytes);
        requirePositive("requestTimeout", requestTimeout.toNanos());
        requirePositive("maxOpenRequests", maxOpenRequests);
        requirePositive("maxCommandBytes", maxCommandBytes);
        requirePositive("maxAppendBytes", maxAppendBytes);
        requirePositive("maxInflightAppends", maxInflightAppends);
        requirePositive("maxInflightBytes", maxInflightBytes);
        requirePositive("maxPendingBytes", maxPendingBytes);
        requirePositive("logCacheBytes", logCacheBytes);
    }

    private static void requirePositive(String what, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(what + " must be positive, not " + value);
        }
    }
}
