package io.raftlite.node.metrics;

/**
 * All metrics of a node: their names, labels and help texts. The metrics of the node itself also have the labels {@code
 * cluster} and {@code node}.
 */
enum Metric {
    VERSION("raft_version", "Always 1; the label is the release of the node.", "version"),
    GROUP_VERSION(
            "raft_group_version",
            "Version of the group that is in force at this member. Only if the program declares versions."),
    KNOWN_VERSION(
            "raft_known_version",
            "Highest version that the program of this member knows. Only if it declares versions."),
    TERM("raft_term", "Current term."),
    ROLE("raft_role", "1 for the current role of the node, 0 for the others.", "role"),
    HAS_LEADER("raft_has_leader", "Whether the node knows a leader: 1 or 0."),
    CONDITION("raft_condition", "Always 1, for each condition that the node has now, such as apply-stalled.", "code"),
    LEADER_CHANGES("raft_leader_changes_total", "How often the node followed another leader, or led."),
    ELECTIONS(
            "raft_elections_total",
            "Elections that the node started, because the leader was silent (timeout), its connection was closed"
                    + " (disconnected), or it handed over (transfer).",
            "reason"),
    MEMBERS("raft_members", "Members of the cluster: voters and learners.", "kind"),
    RECOVERIES("raft_recoveries", "How often the cluster was recovered from a lost majority."),
    GROUP_LISTED(
            "raft_group_listed",
            "Always 1, for each group that the catalog knows. Only the leader of the catalog has it, at /metrics.",
            "group"),
    LAST_INDEX("raft_last_index", "Index of the last entry in the log."),
    COMMIT_INDEX("raft_commit_index", "Index of the last entry that the node knows to be committed."),
    APPLIED_INDEX("raft_applied_index", "Index of the last entry that the state machine has applied."),
    SNAPSHOT_INDEX("raft_snapshot_index", "Index of the last entry in the latest snapshot."),

    COMMIT_DURATION(
            Kind.HISTOGRAM,
            "raft_commit_duration_seconds",
            "Time from the leader's append of an entry to its commit. Only leaders measure it."),
    APPLY_DURATION(
            Kind.HISTOGRAM,
            "raft_apply_duration_seconds",
            "Time from the commit of an entry until the state machine has applied it."),
    FSYNC_DURATION(Kind.HISTOGRAM, "raft_fsync_duration_seconds", "Time of an fsync of the log."),
    FSYNC_PENDING(
            "raft_fsync_pending_seconds",
            "How long the current fsync of the log has taken so far; 0 if there is none."),
    LOOP_DELAY(
            Kind.HISTOGRAM,
            "raft_loop_delay_seconds",
            "How late the protocol's timer ran. Garbage collection and a busy or paused machine delay it."),
    ROUND_TRIP(
            Kind.HISTOGRAM,
            "raft_append_round_trip_seconds",
            "Time until a peer has responded to an append, including its fsync. Only leaders measure it.",
            "peer"),

    PEER_REACHABLE("raft_peer_reachable", "Whether the node reaches a peer: 1 or 0.", "peer"),
    PEER_LAG(
            "raft_peer_lag_entries",
            "Entries of the leader's log that a peer does not have yet. Only leaders know it, once the peer has responded.",
            "peer"),
    LEARNER_LAG(
            "raft_learner_lag_entries",
            "Entries of the leader's log that a learner, such as a standby, has not confirmed to it. Only leaders know it.",
            "peer"),
    PEER_CONTACT(
            "raft_peer_last_contact_seconds", "Time since the last message of a peer. Only leaders know it.", "peer"),
    LEADER_CONTACT(
            "raft_leader_last_contact_seconds",
            "Time since the last message of the leader; at the leader, since a majority responded."),

    COMMANDS(
            "raft_commands_total",
            "Commands that the node was asked to append to the log, by outcome; replayed means a retry.",
            "outcome"),
    TASK_FAILURES(
            "raft_leader_task_failures_total",
            "Failed runs of the tasks that the application has given to the leader."),
    PROBLEMS(
            "raft_http_problems_total",
            "Requests and commands of clients that got an error response, by its code.",
            "code"),
    OPEN_REQUESTS("raft_http_open_requests", "Requests of clients that are in flight."),
    CONNECTIONS("raft_http_connections", "Open connections of clients, of all nodes and groups in the process."),
    CONNECTIONS_LIMIT("raft_http_connections_limit", "Connections of clients beyond which the node refuses more."),
    WAIT_BUDGET(
            "raft_wait_budget_used_ratio",
            "Used part of the budget for watches, waiters and batch streams of the process."),
    WAITERS_REFUSED(
            "raft_waiters_refused_total",
            "Watches and waiters that did not fit into that budget, or into the share of their token."),
    OVERLOAD_REFUSALS(
            "raft_overload_refusals_total",
            "Requests and connections that the node has refused, by the limit. All its groups report the same.",
            "limit"),
    QUEUE_LENGTH("raft_queue_length", "Messages of peers and requests that wait for the protocol's thread.", "queue"),
    QUEUE_LIMIT("raft_queue_limit", "Length at which a queue drops messages or refuses requests.", "queue"),
    SESSIONS("raft_sessions", "Sessions of clients that are remembered."),

    LOG_BYTES("raft_log_bytes", "Size of the log's files, with those that are kept to be reused."),
    SNAPSHOT_BYTES("raft_snapshot_bytes", "Size of all snapshots on the disk."),
    TRASH_BYTES("raft_trash_bytes", "Size of the deleted groups that the node still keeps."),
    DISK_FREE("raft_disk_free_bytes", "Free space on the disk with the data directory."),
    DISK_FULL("raft_disk_full", "Whether the disk has no space for the log or for a snapshot: 1 or 0."),
    STORE_KEYS("raft_store_keys", "Keys in the key-value store."),
    STORE_BYTES("raft_store_bytes", "Memory that the key-value store takes, approximately."),
    STORE_LIMIT("raft_store_limit_bytes", "Memory that the key-value store may take on this node."),
    STORE_LEASES("raft_store_leases", "Leases, including keys with a time to live."),
    STORE_WATCHERS("raft_store_watchers", "Clients that watch keys at this node."),
    BACKUP(
            "raft_backup_timestamp_seconds",
            "When the node made its last good backup, in seconds since 1970. Only with scheduled backups."),
    TIME("raft_time_seconds", "The clock of the node, in seconds since 1970."),
    CERTIFICATE_EXPIRY(
            "raft_certificate_expiry_timestamp_seconds",
            "When the certificate of the node expires, in seconds since 1970. Only with TLS."),
    CERTIFICATE_DUE(
            "raft_certificate_due_timestamp_seconds",
            "From when its renewal is overdue, in seconds since 1970. Only with TLS."),

    CPU("process_cpu_seconds_total", "CPU time that the process has used."),
    START_TIME("process_start_time_seconds", "When the process was started, in seconds since 1970."),
    OPEN_FILES("process_open_fds", "Open file descriptors."),
    MAX_FILES("process_max_fds", "File descriptors that the process may open."),
    MEMORY_USED("jvm_memory_used_bytes", "Memory in use: heap and nonheap.", "area"),
    MEMORY_MAX("jvm_memory_max_bytes", "Memory that may be used, if there is a limit.", "area"),
    COLLECTIONS(Kind.SUMMARY, "jvm_gc_collection_seconds", "Number and duration of garbage collections.", "gc"),
    THREADS("jvm_threads_current", "Threads of the process.");

    enum Kind {
        GAUGE,
        /** A metric whose name ends with {@code _total}. */
        COUNTER,
        HISTOGRAM,
        /** Only a sum and a count. */
        SUMMARY
    }

    private final Kind kind;
    private final String fullName;
    private final String help;
    private final String label;

    Metric(String fullName, String help, String... label) {
        this(fullName.endsWith("_total") ? Kind.COUNTER : Kind.GAUGE, fullName, help, label);
    }

    Metric(Kind kind, String fullName, String help, String... label) {
        this.kind = kind;
        this.fullName = fullName;
        this.help = help;
        this.label = String.join("", label);
    }

    Kind kind() {
        return kind;
    }

    /** Returns the name that Prometheus shows. */
    String fullName() {
        return fullName;
    }

    String help() {
        return help;
    }

    /** Returns the name of the metric's own label, beside those of the node; empty if it has none. */
    String label() {
        return label;
    }
}
