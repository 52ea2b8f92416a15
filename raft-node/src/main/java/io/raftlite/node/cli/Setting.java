package io.raftlite.node.cli;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The settings of a node: a flag, an environment variable, or a line in the configuration file. */
public enum Setting {
    ID("id", "", "the name of this node; required"),
    PORT("port", "5000", "the port to listen on"),
    PEERS("peers", "", "the other nodes, comma-separated: http://HOST:PORT, or ID=http://HOST:PORT"),
    ADVERTISE("advertise", "", "the address at which the others reach this node [http://localhost:PORT]"),
    BIND("bind", "", "the interface to listen on [127.0.0.1 if every peer is on this machine, else 0.0.0.0]"),
    DATA("data", "", "the data directory [./data/ID]"),
    IN_MEMORY("in-memory", "false", "keep all data in memory: a node that stops loses it"),
    GROUPS(
            "groups",
            "false",
            "host any number of stores, which 'raft-client groups create' makes; the same at every node"),
    CLUSTER("cluster", "raft", "the name of the cluster; the same at every node"),
    BOOTSTRAP(
            "bootstrap",
            "majority",
            "which founding nodes must be up and empty to start a new cluster: a majority, or all, which is safer"),
    FIRST_INDEX(
            "first-index",
            "1",
            "the first index and term of a new cluster, so that its fencing tokens exceed older ones; the same at every"
                    + " founding node"),
    RESTORE(
            "restore",
            "",
            "a backup with which a new cluster starts; the same file at every founding node, and unused once it has data"),
    HEARTBEAT("heartbeat", "100ms", "how often a leader sends heartbeats"),
    ELECTION_TIMEOUT("election-timeout", "500ms", "the minimum time without a leader before an election"),
    JOIN("join", "", "to add this node to a running cluster: the address of any of its nodes; replaces --peers"),
    STANDBY("standby", "false", "with --join: keep a copy of all data, also of later groups, but never vote"),
    ZONE("zone", "", "the rack or data center of this node, such as eu-1a; groups are spread over the zones"),
    SNAPSHOT_BYTES("snapshot-bytes", "64MB", "how much log is written between two snapshots"),
    SNAPSHOT_RATE(
            "snapshot-rate", "64MB", "the limit per second for writing snapshots, and for sending them to other nodes"),
    LEASE_READS("lease-reads", "false", "support reads with consistency=lease; the same at every node"),
    PRIORITY(
            "priority",
            "100",
            "0 to 100: nodes with a lower one wait longer before an election; one with 0 leads only if it must"),
    WIRE("wire", "stream", "how to send messages to the others: stream for binary frames, json for readable ones"),
    HOSTS("hosts", "", "further host names that clients use: raft.example.com, or *.example.com for all below"),
    DRAIN("drain", "0s", "how long to serve after SIGTERM, until load balancers have noticed that /readyz says no"),
    TLS_CERT(
            "tls-cert",
            "",
            "the certificate of this node, which encrypts everything: PEM, naming the host of its address"),
    TLS_KEY("tls-key", "", "the private key of that certificate"),
    TLS_CA("tls-ca", "", "the certificates of those who sign for nodes and clients"),
    TLS_KEY_PASSWORD_FILE("tls-key-password-file", "", "a file with the password of the key, if it is encrypted"),
    TLS_CLIENTS("tls-clients", "optional", "whether clients need a certificate too: optional or required"),
    TLS_MEMBERS(
            "tls-members",
            "",
            "names in the certificates of members, comma-separated, such as *.raft.example.com [any server's]"),
    TLS_TRANSITION("tls-transition", "false", "serve plain requests too, while a cluster changes to TLS or back"),
    TOKENS("tokens", "", "the file of the tokens that clients need; 'raft-node token' prints its lines"),
    BACKUPS("backups", "", "a directory in which this node makes backups by itself"),
    BACKUP_EVERY("backup-every", "1d", "how often it makes one"),
    BACKUP_KEEP("backup-keep", "7", "how many of them it keeps"),
    CHECK_DATA(
            "check-data",
            "0s",
            "how often this node compares its data with the others', such as 1d; it halts if it differs"),
    LOG_LEVEL("log-level", "info", "error, warn, info, debug or trace"),
    LOG_FORMAT("log-format", "text", "text, or json for one object per line"),
    HIDE_COMMANDS("hide-commands", "false", "log the size of commands, not their text [true with --tokens]"),
    LOG_WRITES("log-writes", "false", "log which client changes which keys, without the values");

    /** The largest edit distance that counts as a typo. A new setting must differ more from all others. */
    static final int MAX_TYPO_DISTANCE = 2;

    private final String key;
    private final String defaultValue;
    private final String description;

    Setting(String key, String defaultValue, String description) {
        this.key = key;
        this.defaultValue = defaultValue;
        this.description = description;
    }

    /** Returns the name of this setting in a configuration file. */
    String key() {
        return key;
    }

    String flag() {
        return "--" + key;
    }

    String variable() {
        return "RAFT_" + key.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    String defaultValue() {
        return defaultValue;
    }

    String description() {
        return description;
    }

    /** Returns whether the flag needs no value. */
    boolean isSwitch() {
        return defaultValue.equals("false");
    }

    /** Returns the setting with this name in a file, in any letter case. */
    static Optional<Setting> ofKey(String key) {
        return Arrays.stream(values())
                .filter(setting ->
                        setting.key.equalsIgnoreCase(key) || setting.variable().equalsIgnoreCase(key))
                .findFirst();
    }

    /**
     * Returns a warning about a name that this release does not know. A newer release may know it, and a node must
     * start after a downgrade.
     *
     * @param what the name, and where it is
     * @throws IllegalArgumentException if it is at most two edits from a known name, and so a typo
     */
    static String ignored(String what, String name, List<String> known) {
        String suggestion = suggestion(name, known);
        if (known.stream().anyMatch(candidate -> distance(name, candidate) <= MAX_TYPO_DISTANCE)) {
            throw new IllegalArgumentException(what + suggestion);
        }
        return what + " is ignored" + suggestion;
    }

    /** Returns a suggestion with the most similar known name, or with all names. */
    static String suggestion(String name, List<String> known) {
        return known.stream()
                .min(Comparator.comparingInt(candidate -> distance(name, candidate)))
                .filter(candidate -> distance(name, candidate) <= Math.max(MAX_TYPO_DISTANCE, candidate.length() / 3))
                .map(candidate -> "; did you mean " + candidate + "?")
                .orElse("; known are " + String.join(", ", known));
    }

    /**
     * Returns the number of letters to insert, delete or change to get from one to the other. V. I. Levenshtein, 1966.
     */
    static int distance(String from, String to) {
        int[] row = new int[to.length() + 1];
        Arrays.setAll(row, i -> i);
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int change = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(change, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[to.length()];
    }
}
