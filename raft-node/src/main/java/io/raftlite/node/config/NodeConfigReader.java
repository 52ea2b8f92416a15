package io.raftlite.node.config;

import io.raftlite.Bootstrap;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.common.Durations;
import io.raftlite.http.Wire;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.TlsConfig;
import io.raftlite.node.route.Addresses;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Creates a node's configuration from its settings; each error names the flag to fix. */
public final class NodeConfigReader {
    /** A path that begins with {@code ~}, or has a name like {@code $HOME}, <code>${HOME}</code> or {@code %APPDATA%}. */
    private static final Pattern UNEXPANDED = Pattern.compile("^~|(^|[/\\\\])(\\$\\{?[A-Za-z_]|%\\w+%)");

    private static final Pattern URL = Pattern.compile("(?i)https?://.*");
    private static final Pattern WORD = Pattern.compile("[^, \t\r\n]+");
    private static final int MAX_PORT = 65_535;
    private static final Pattern HOST = Pattern.compile("(\\*\\.)?[\\w-]+(\\.[\\w-]+)*");
    private static final List<String> UNITS = List.of("B", "KB", "MB", "GB");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,6})(B|KB|MB|GB)", Pattern.CASE_INSENSITIVE);

    private final Settings settings;
    private final List<String> warnings;

    private NodeConfigReader(Settings settings, List<String> warnings) {
        this.settings = settings;
        this.warnings = warnings;
    }

    /** Adds its warnings to the list; throws {@link IllegalArgumentException} if a setting is missing or invalid. */
    public static NodeConfig read(Settings settings, List<String> warnings) {
        NodeConfig.Builder node = builder(settings, warnings);
        try {
            return node.build();
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(withFlags(String.valueOf(wrong.getMessage())), wrong);
        }
    }

    /** Like {@link #read}, but leaves the checks of the whole configuration to the builder, which a program may still change. */
    static NodeConfig.Builder builder(Settings settings, List<String> warnings) {
        return new NodeConfigReader(settings, warnings).builder();
    }

    private NodeConfig.Builder builder() {
        String name = name();
        int port = port(settings.get(Setting.PORT), 1);
        List<String> peers = words(settings.get(Setting.PEERS));
        if (peers.stream().anyMatch(peer -> peer.lastIndexOf('@') > peer.lastIndexOf("=http"))) {
            // A separator in a password would leave a part of it in the error about a single address.
            throw new IllegalArgumentException("--peers: an address must have only host and port, and no password");
        }
        Optional<URI> join = join(peers);
        boolean simple = peers.stream().allMatch(peer -> URL.matcher(peer).matches());
        SortedMap<NodeId, URI> others = others(peers, simple);
        URI advertise = advertise(port, join.isPresent() ? List.of(join.get()) : others.values());
        NodeId self = NodeId.of(simple ? Addresses.id(advertise) : name);
        others.forEach((id, peer) -> requireOwnId(simple || id.equals(self), id, peer, advertise));
        boolean namesItself = others.values().removeIf(peer -> isSameNode(peer, advertise));
        // With ids, one list for all nodes is no mistake, and a StatefulSet has no other choice.
        if (namesItself && simple) {
            warnings.add("--peers names this node itself (" + advertise + "); only the others are needed");
        }
        SortedMap<NodeId, URI> members = new TreeMap<>(others);
        if (members.put(self, advertise) != null) {
            throw new IllegalArgumentException("--peers: two members have the id " + self + "; give each its own --id");
        }
        if (members.size() % 2 == 0 && join.isEmpty()) {
            int count = members.size();
            warnings.add(count + " members tolerate " + failures(count) + "; " + (count + 1) + " tolerate "
                    + failures(count + 1));
        }
        boolean inMemory = settings.isOn(Setting.IN_MEMORY);
        if (inMemory && settings.isSet(Setting.DATA)) {
            warnings.add("--in-memory does not use --data; omit one of them");
        }
        if (settings.get(Setting.CLUSTER).isBlank()) {
            warnings.add("--cluster is empty; the name must be the same at every node");
        }
        Map<String, URI> addresses = new TreeMap<>();
        members.forEach((id, address) -> addresses.put(id.value(), address));
        NodeConfig.Builder node = join.isPresent()
                ? NodeConfig.joining(self.value(), advertise, join.get())
                : NodeConfig.builder(settings.get(Setting.CLUSTER), self.value(), addresses);
        if (inMemory) {
            node.inMemory();
        }
        if (settings.isOn(Setting.LEASE_READS)) {
            node.leaseReads();
        }
        if (settings.isOn(Setting.STANDBY)) {
            if (join.isEmpty()) {
                throw new IllegalArgumentException("--standby needs --join, with the address of a node of the cluster");
            }
            node.standby();
        }
        tls().ifPresent(node::tls);
        if (settings.isSet(Setting.TOKENS)) {
            node.tokens(path(Setting.TOKENS));
        }
        if (!settings.isDefault(Setting.HIDE_COMMANDS)) {
            node.hideCommands(settings.isOn(Setting.HIDE_COMMANDS));
        }
        if (!settings.isDefault(Setting.SNAPSHOT_BYTES)) {
            node.snapshotBytes(bytes(Setting.SNAPSHOT_BYTES));
        }
        node.name(name)
                .zone(settings.get(Setting.ZONE))
                .listen(settings.get(Setting.BIND), port)
                .heartbeat(Durations.parse("--heartbeat", settings.get(Setting.HEARTBEAT)))
                .electionTimeout(Durations.parse("--election-timeout", settings.get(Setting.ELECTION_TIMEOUT)))
                .snapshotRate(bytes(Setting.SNAPSHOT_RATE))
                .priority(priority())
                .wire(wire())
                .hosts(hosts())
                .drain(Durations.parse("--drain", settings.get(Setting.DRAIN)))
                .firstIndex(firstIndex());
        if (settings.isSet(Setting.DATA)) {
            node.data(path(Setting.DATA));
        }
        if (settings.isSet(Setting.BOOTSTRAP)) {
            node.bootstrap(bootstrap());
        }
        if (settings.isOn(Setting.INSECURE)) {
            node.insecure();
        }
        if (!settings.isDefault(Setting.CHECK_DATA)) {
            node.checkData(Durations.parse("--check-data", settings.get(Setting.CHECK_DATA)));
        }
        if (settings.isSet(Setting.RESTORE)) {
            node.restore(path(Setting.RESTORE));
        }
        backups(node);
        return node;
    }

    private void backups(NodeConfig.Builder node) {
        Duration every = Durations.parse(Setting.BACKUP_EVERY.flag(), settings.get(Setting.BACKUP_EVERY));
        String keep = settings.get(Setting.BACKUP_KEEP);
        if (every.toMinutes() < 1) {
            throw new IllegalArgumentException("--backup-every must be 1m or more");
        }
        if (!keep.matches("[1-9]\\d{0,4}")) {
            throw new IllegalArgumentException("--backup-keep: '" + keep + "' is not a number from 1 to 99999");
        }
        if (settings.isSet(Setting.BACKUPS)) {
            node.backups(path(Setting.BACKUPS), every, Integer.parseInt(keep));
        }
    }

    /** Returns how many of {@code members} may fail while a majority is left. */
    private static String failures(int members) {
        int count = (members - 1) / 2;
        return count == 0 ? "no failure" : count == 1 ? "1 failure" : count + " failures";
    }

    /** A configuration's errors name settings as the Java API does; returns the text with flags instead. */
    private static String withFlags(String message) {
        return message.replace("heartbeat", Setting.HEARTBEAT.flag())
                .replace("electionTimeout", Setting.ELECTION_TIMEOUT.flag())
                .replace("drain", Setting.DRAIN.flag())
                .replace("firstIndex", Setting.FIRST_INDEX.flag())
                .replace("restore needs", Setting.RESTORE.flag() + " needs")
                .replace("directory with data", "directory with " + Setting.DATA.flag())
                .replace("tokens need", Setting.TOKENS.flag() + " needs");
    }

    private String name() {
        String name = settings.get(Setting.ID);
        if (name.isBlank()) {
            throw new IllegalArgumentException("--id is missing: give this node a name, as in --id A");
        }
        if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
            throw new IllegalArgumentException(
                    "--id: '" + name + "' is not a name of 1 to 64 letters, digits, '.', '_' or '-'");
        }
        return name;
    }

    /** Parses the first of {@code count} consecutive ports. */
    public static int port(String text, int count) {
        int last = MAX_PORT + 1 - count;
        int port = text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
        if (port < 1 || port > last) {
            throw new IllegalArgumentException("--port: '" + text + "' is not a port in 1.." + last);
        }
        return port;
    }

    private static List<String> words(String text) {
        return WORD.matcher(text).results().map(MatchResult::group).toList();
    }

    /** @param simple whether no peer has an explicit id, so that addresses serve as ids */
    private SortedMap<NodeId, URI> others(List<String> peers, boolean simple) {
        SortedMap<NodeId, URI> others = new TreeMap<>();
        for (String peer : peers) {
            int equals = simple ? -1 : endOfId(peer);
            URI url = address(Setting.PEERS, peer.substring(equals + 1));
            if (others.containsValue(url)) {
                throw new IllegalArgumentException("--peers names " + url + " twice");
            }
            String id = simple ? url.toString() : peer.substring(0, equals);
            if (others.put(NodeId.of(id), url) != null) {
                throw new IllegalArgumentException("--peers: two members have the id " + id);
            }
        }
        return others;
    }

    private int endOfId(String peer) {
        int equals = peer.indexOf('=');
        if (equals < 0 && peer.contains(":") && !URL.matcher(peer).matches()) {
            address(Setting.PEERS, peer);
        }
        if (equals < 1) {
            throw new IllegalArgumentException("--peers: '" + peer
                    + "' has no id: write every peer as ID=http://HOST:PORT, or every one as http://HOST:PORT");
        }
        return equals;
    }

    /** Parses an address and normalizes its scheme for comparisons; the real scheme follows from the TLS settings. */
    private URI address(Setting setting, String text) {
        URI url = Addresses.parse(setting.flag(), text);
        if (Addresses.isEncrypted(url) && tls().isEmpty()) {
            throw new IllegalArgumentException(setting.flag() + ": " + url
                    + " is an address for TLS, which needs --tls-cert, --tls-key and --tls-ca at every node");
        }
        return Addresses.withScheme(url, false);
    }

    private Optional<TlsConfig> tls() {
        List<Setting> files = List.of(Setting.TLS_CERT, Setting.TLS_KEY, Setting.TLS_CA);
        List<Setting> missing =
                files.stream().filter(file -> !settings.isSet(file)).toList();
        boolean isWanted = missing.size() < files.size()
                || settings.isSet(Setting.TLS_KEY_PASSWORD_FILE)
                || settings.isSet(Setting.TLS_MEMBERS)
                || settings.isOn(Setting.TLS_TRANSITION)
                || !settings.get(Setting.TLS_CLIENTS).equalsIgnoreCase("optional");
        if (!isWanted) {
            return Optional.empty();
        }
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException(
                    missing.stream().map(Setting::flag).collect(Collectors.joining(" and "))
                            + (missing.size() > 1 ? " are" : " is")
                            + " missing: TLS needs --tls-cert, --tls-key and --tls-ca; 'raft-node certs' creates the files");
        }
        String clients = settings.get(Setting.TLS_CLIENTS).toLowerCase(Locale.ROOT);
        if (!clients.equals("optional") && !clients.equals("required")) {
            throw new IllegalArgumentException("--tls-clients: '" + clients + "' is neither optional nor required");
        }
        return Optional.of(new TlsConfig(
                path(Setting.TLS_CERT),
                path(Setting.TLS_KEY),
                path(Setting.TLS_CA),
                settings.isSet(Setting.TLS_KEY_PASSWORD_FILE)
                        ? Optional.of(path(Setting.TLS_KEY_PASSWORD_FILE))
                        : Optional.empty(),
                settings.isOn(Setting.TLS_TRANSITION),
                clients.equals("required"),
                words(settings.get(Setting.TLS_MEMBERS))));
    }

    private Optional<URI> join(List<String> peers) {
        if (!settings.isSet(Setting.JOIN)) {
            return Optional.empty();
        }
        if (!peers.isEmpty()) {
            throw new IllegalArgumentException("--join and --peers exclude each other: use --peers to create a cluster,"
                    + " and --join to add a node to a running one");
        }
        String contact = settings.get(Setting.JOIN);
        address(Setting.JOIN, contact);
        // The scheme stays: a node with --tls-transition can call both kinds of addresses.
        return Optional.of(Addresses.parse(Setting.JOIN.flag(), contact));
    }

    private URI advertise(int port, Collection<URI> others) {
        if (settings.isSet(Setting.ADVERTISE)) {
            return address(Setting.ADVERTISE, settings.get(Setting.ADVERTISE));
        }
        if (!others.stream().allMatch(Addresses::isLoopback)) {
            throw new IllegalArgumentException(
                    "--advertise is missing: there are peers on other machines, so give the address at which they"
                            + " reach this node, as in --advertise http://10.0.0.1:" + port);
        }
        return URI.create("http://localhost:" + port);
    }

    private static void requireOwnId(boolean isOwn, NodeId id, URI peer, URI advertise) {
        if (!isOwn && isSameNode(peer, advertise)) {
            throw new IllegalArgumentException("--peers: " + id + " has the address of this node, " + advertise
                    + "; correct --peers, --id or --port");
        }
    }

    /** Returns whether two addresses are the same node: all names of this machine are equal if the ports are. */
    private static boolean isSameNode(URI one, URI other) {
        return one.equals(other)
                || (one.getPort() == other.getPort() && Addresses.isLoopback(one) && Addresses.isLoopback(other));
    }

    private Path path(Setting setting) {
        String text = settings.get(setting);
        try {
            Path path = Path.of(text);
            // Earlier releases have created such directories, and may have data there.
            if (UNEXPANDED.matcher(text).find() && !Files.exists(path)) {
                throw new IllegalArgumentException(setting.flag() + ": '" + text
                        + "' has a ~ or a variable, which only a shell expands; write the whole path");
            }
            if ((text.startsWith("\"") || text.startsWith("'")) && !Files.exists(path)) {
                throw new IllegalArgumentException(setting.flag() + ": " + text
                        + " has quotes, which only a shell removes; write the path without them");
            }
            return path;
        } catch (InvalidPathException wrong) {
            String locale = text.chars().allMatch(letter -> letter < 128)
                    ? ""
                    : "; for letters beyond ASCII, Java needs a UTF-8 locale, such as LC_ALL=C.UTF-8";
            throw new IllegalArgumentException(setting.flag() + ": '" + text + "' is not a path" + locale, wrong);
        }
    }

    /** Parses a size as people type it: {@code 20KB}, {@code 64MB}, {@code 1GB}; a kilobyte has 1,024 bytes. */
    private long bytes(Setting setting) {
        String text = settings.get(setting);
        Matcher form = SIZE.matcher(text.strip());
        if (!form.matches() || Long.parseLong(form.group(1)) == 0) {
            throw new IllegalArgumentException(setting.flag() + ": '" + text + "' is not a size like 20KB or 64MB");
        }
        return Long.parseLong(form.group(1))
                << (10 * UNITS.indexOf(form.group(2).toUpperCase(Locale.ROOT)));
    }

    private Bootstrap bootstrap() {
        String text = settings.get(Setting.BOOTSTRAP);
        return switch (text) {
            case "majority" -> Bootstrap.MAJORITY;
            case "all" -> Bootstrap.ALL;
            default -> throw new IllegalArgumentException("--bootstrap: '" + text + "' is neither majority nor all");
        };
    }

    private long firstIndex() {
        String text = settings.get(Setting.FIRST_INDEX);
        if (!text.matches("\\d{1,18}")) {
            throw new IllegalArgumentException("--first-index: '" + text + "' is not a number from 1 on");
        }
        return Long.parseLong(text);
    }

    private int priority() {
        String text = settings.get(Setting.PRIORITY);
        int priority = text.matches("\\d{1,3}") ? Integer.parseInt(text) : -1;
        if (priority < 0 || priority > RaftConfig.MAX_PRIORITY) {
            throw new IllegalArgumentException("--priority: '" + text + "' is not in 0.." + RaftConfig.MAX_PRIORITY);
        }
        return priority;
    }

    private Wire wire() {
        String text = settings.get(Setting.WIRE);
        return switch (text) {
            case "stream" -> Wire.STREAM;
            case "json" -> Wire.JSON;
            default -> throw new IllegalArgumentException("--wire: '" + text + "' is neither stream nor json");
        };
    }

    private List<String> hosts() {
        List<String> hosts = words(settings.get(Setting.HOSTS));
        for (String host : hosts) {
            if (!HOST.matcher(host).matches()) {
                throw new IllegalArgumentException(
                        "--hosts: '" + host + "' is not a host name like raft.example.com or *.example.com");
            }
        }
        return hosts;
    }
}
