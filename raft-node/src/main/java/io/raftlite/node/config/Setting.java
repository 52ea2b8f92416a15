package io.raftlite.node.config;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The settings of a node: a flag, an environment variable, or a line in the configuration file. */
public enum Setting {
    ID(Topic.NODE, "id", "NAME", "", "the name of this node; required"),
    PORT(Topic.NODE, "port", "PORT", "5000", "the port to listen on"),
    PEERS(
            Topic.NODE,
            "peers",
            "URL,...",
            "",
            "the other nodes, comma-separated: http://HOST:PORT, or ID=http://HOST:PORT"),
    ADVERTISE(
            Topic.NODE,
            "advertise",
            "URL",
            "",
            "the address at which the others reach this node [http://localhost:PORT]"),
    BIND(
            Topic.NODE,
            "bind",
            "ADDRESS",
            "",
            "the interface to listen on [127.0.0.1 if every peer is on this machine, else 0.0.0.0]"),
    DATA(Topic.NODE, "data", "DIR", "", "the data directory [./data/ID, which a node beyond loopback does not create]"),
    IN_MEMORY(Topic.NODE, "in-memory", "", "false", "keep all data in memory: a node that stops loses it"),
    GROUPS(
            Topic.NODE,
            "groups",
            "",
            "false",
            "host any number of stores, which 'raft-client groups create' makes; the same at every node"),
    CLUSTER(Topic.NODE, "cluster", "NAME", "raft", "the name of the cluster; the same at every node"),
    BOOTSTRAP(
            Topic.FIRST_START,
            "bootstrap",
            "WHO",
            "",
            "which founding nodes must be up and empty to start a new cluster: majority or all [all beyond loopback]"),
    FIRST_INDEX(
            Topic.FIRST_START,
            "first-index",
            "N",
            "1",
            "the first index and term of a new cluster, so that its fencing tokens exceed older ones; the same at every"
                    + " founding node"),
    RESTORE(
            Topic.FIRST_START,
            "restore",
            "FILE",
            "",
            "a backup with which a new cluster starts; the same file at every founding node, and unused once it has data"),
    HEARTBEAT(Topic.REPLICATION, "heartbeat", "DURATION", "100ms", "how often a leader sends heartbeats"),
    ELECTION_TIMEOUT(
            Topic.REPLICATION,
            "election-timeout",
            "DURATION",
            "500ms",
            "the minimum time without a leader before an election"),
    JOIN(
            Topic.FIRST_START,
            "join",
            "URL",
            "",
            "to add this node to a running cluster: the address of any of its nodes; replaces --peers"),
    STANDBY(
            Topic.FIRST_START,
            "standby",
            "",
            "false",
            "with --join: keep a copy of all data, also of later groups, but never vote"),
    ZONE(
            Topic.REPLICATION,
            "zone",
            "NAME",
            "",
            "the rack or data center of this node, such as eu-1a; groups are spread over the zones"),
    SNAPSHOT_BYTES(
            Topic.REPLICATION, "snapshot-bytes", "SIZE", "64MB", "how much log is written between two snapshots"),
    SNAPSHOT_RATE(
            Topic.REPLICATION,
            "snapshot-rate",
            "SIZE",
            "64MB",
            "the limit per second for writing snapshots, and for sending them to other nodes"),
    LEASE_READS(
            Topic.REPLICATION,
            "lease-reads",
            "",
            "false",
            "support reads with consistency=lease; the same at every node"),
    PRIORITY(
            Topic.REPLICATION,
            "priority",
            "N",
            "100",
            "0 to 100: nodes with a lower one wait longer before an election; one with 0 leads only if it must"),
    WIRE(
            Topic.REPLICATION,
            "wire",
            "FORMAT",
            "stream",
            "how to send messages to the others: stream for binary frames, json for readable ones"),
    HOSTS(
            Topic.NETWORK,
            "hosts",
            "HOST,...",
            "",
            "further host names that clients use: raft.example.com, or *.example.com for all below"),
    DRAIN(
            Topic.NETWORK,
            "drain",
            "DURATION",
            "0s",
            "how long to serve after SIGTERM, until load balancers have noticed that /readyz fails"),
    TLS_CERT(
            Topic.SECURITY,
            "tls-cert",
            "FILE",
            "",
            "the certificate of this node, which encrypts everything: PEM, naming the host of its address"),
    TLS_KEY(Topic.SECURITY, "tls-key", "FILE", "", "the private key of that certificate"),
    TLS_CA(Topic.SECURITY, "tls-ca", "FILE", "", "the certificates of the CAs that sign for nodes and clients"),
    TLS_KEY_PASSWORD_FILE(
            Topic.SECURITY,
            "tls-key-password-file",
            "FILE",
            "",
            "a file with the password of the key, if it is encrypted"),
    TLS_CLIENTS(
            Topic.SECURITY,
            "tls-clients",
            "MODE",
            "optional",
            "whether clients need a certificate too: optional or required"),
    TLS_MEMBERS(
            Topic.SECURITY,
            "tls-members",
            "NAME,...",
            "",
            "names in the certificates of members, comma-separated, such as *.raft.example.com [any server's certificate]"),
    TLS_TRANSITION(
            Topic.SECURITY,
            "tls-transition",
            "",
            "false",
            "serve plain requests too, while a cluster changes to TLS or back"),
    TOKENS(
            Topic.SECURITY,
            "tokens",
            "FILE",
            "",
            "the file of the tokens that clients need; 'raft-node token' prints its lines"),
    INSECURE(
            Topic.SECURITY,
            "insecure",
            "",
            "false",
            "run beyond loopback without TLS, or without tokens or client certificates: anybody who reaches the port can then read and change everything"),
    BACKUPS(Topic.BACKUPS, "backups", "DIR", "", "a directory in which this node makes backups by itself"),
    BACKUP_EVERY(Topic.BACKUPS, "backup-every", "DURATION", "1d", "how often it makes a backup"),
    BACKUP_KEEP(Topic.BACKUPS, "backup-keep", "N", "7", "how many backups it keeps"),
    CHECK_DATA(
            Topic.BACKUPS,
            "check-data",
            "DURATION",
            "1d",
            "how often this node compares its data with the others', or 0s for never; it halts if its data differs"),
    LOG_LEVEL(Topic.LOG, "log-level", "LEVEL", "info", "error, warn, info, debug or trace"),
    LOG_FORMAT(Topic.LOG, "log-format", "FORMAT", "text", "text, or json for one object per line"),
    HIDE_COMMANDS(
            Topic.LOG,
            "hide-commands",
            "",
            "false",
            "log the size of commands, not their text [true beyond loopback, or with --tokens]"),
    LOG_WRITES(Topic.LOG, "log-writes", "", "false", "log which client changes which keys, without the values");

    /** The largest edit distance that counts as a typo. A new setting must differ more from all others. */
    static final int MAX_TYPO_DISTANCE = 2;

    /** The headings of the help. */
    public enum Topic {
        NODE("The node and its cluster"),
        FIRST_START("The first start"),
        REPLICATION("Elections and replication"),
        NETWORK("Behind a load balancer"),
        SECURITY("TLS and tokens"),
        BACKUPS("Backups and checks"),
        LOG("Logging");

        public final String heading;

        Topic(String heading) {
            this.heading = heading;
        }
    }

    private final Topic topic;
    private final String key;
    private final String label;
    private final String defaultValue;
    private final String description;

    /** @param label what the help calls the value; empty for a switch */
    Setting(Topic topic, String key, String label, String defaultValue, String description) {
        this.topic = topic;
        this.label = label;
        this.key = key;
        this.defaultValue = defaultValue;
        this.description = description;
    }

    /** Returns the name of this setting in a configuration file. */
    public String key() {
        return key;
    }

    public Topic topic() {
        return topic;
    }

    public String label() {
        return label;
    }

    public String flag() {
        return "--" + key;
    }

    public String variable() {
        return "RAFT_" + key.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    public String defaultValue() {
        return defaultValue;
    }

    public String description() {
        return description;
    }

    /** Returns whether the flag needs no value. */
    public boolean isSwitch() {
        return defaultValue.equals("false");
    }

    /** Returns the setting with this name in a file, in any letter case. */
    public static Optional<Setting> ofKey(String key) {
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
    public static String ignored(String what, String name, List<String> known) {
        String suggestion = suggestion(name, known);
        if (known.stream().anyMatch(candidate -> distance(name, candidate) <= MAX_TYPO_DISTANCE)) {
            throw new IllegalArgumentException(what + suggestion);
        }
        return what + " is ignored" + suggestion;
    }

    /** Returns a suggestion with the most similar known name, or with all names. */
    public static String suggestion(String name, List<String> known) {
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
