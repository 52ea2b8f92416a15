package io.raftlite.callbacks;

import java.util.Set;

/** The callbacks without a row. {@code CatchClausesTest} still covers the code that calls them. */
final class Exemptions {
    static final Set<String> TYPES = Set.of(
            // The library implements these, and a program only calls them.
            "Inbox",
            "Listener",
            "DeferredCompletion",
            // They join the modules of the library, and the manual shows none of them.
            "Callee",
            "Content",
            "DatabaseStore",
            "HttpTransport",
            "LeaderCalls",
            "Leadership",
            "Links",
            "LogLimit",
            "Options",
            "Replacement",
            "Result",
            "Security",
            "SessionMemory",
            "Sink",
            "SnapshotSink",
            "SnapshotSource",
            "Target",
            "Threads",
            "Throttle",
            "WriteAheadLog",
            // These run on the caller's thread, which gets the exception.
            "Handler",
            "OfflineData",
            "Raft",
            "Server",
            // The rows of the driver cover the parts of a loop.
            "MemoryStorage",
            "Replica",
            "ReplicaLoop",
            "SnapshotFetcher",
            "Workers");

    static final Set<String> METHODS = Set.of(
            // The same calls as a row with another name.
            "Builder.inMemory",
            "Opener.open",
            "SnapshotOpener.open",
            "Task.run",
            "DurableStateMachine.query",
            "DurableStateMachine.restore",
            "TypedMachine.migrateTo",
            // For this library only.
            "RaftNode.await",
            // Only a damaged, wiped or outdated disk leads to these.
            "FileChecks.isUrgent",
            "FileChecks.lacksSpace",
            "FileChecks.suspectSnapshot",
            "MemberStorage.condemn",
            "MemberStorage.markWiped",
            "MemberStorage.storeBindingProof",
            "MemberStorage.storeKnownRecovery",
            "MemberStorage.storeOutdated",
            // Only a simulation has these.
            "Scheduler.beforeWait",
            "Scheduler.listenerFailed",
            // These decide only what is logged or reported.
            "StateMachine.describeForLog",
            "TypedMachine.restoreRebuildsState");

    private Exemptions() {}
}
