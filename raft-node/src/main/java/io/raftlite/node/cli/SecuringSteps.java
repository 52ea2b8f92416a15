package io.raftlite.node.cli;

import io.raftlite.common.ShellWord;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.TlsConfig;
import io.raftlite.node.demo.ProgramCommands;
import io.raftlite.node.host.Exposure;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/** What {@code raft-node} prints instead of starting open beyond loopback: both ways on, as commands with the user's own arguments. */
final class SecuringSteps {
    private static final String INSECURE = "RAFT_INSECURE=true ";
    private static final String TRANSITION = " --tls-transition";

    private final NodeConfig config;
    private final boolean hasCertificate;
    private final String start;
    private final List<String> lines = new ArrayList<>();

    private SecuringSteps(NodeConfig config, List<String> arguments) {
        this.config = config;
        this.hasCertificate = config.settings().tls().isPresent();
        this.start = ProgramCommands.node()
                + withoutReplacedFlags(arguments).stream()
                        .map(word -> " " + ShellWord.of(word))
                        .collect(Collectors.joining())
                + (Exposure.lacksDirectory(config)
                        ? " --data " + ShellWord.of(config.data().toAbsolutePath())
                        : "");
    }

    private static List<String> withoutReplacedFlags(List<String> arguments) {
        List<String> kept = new ArrayList<>(arguments);
        int noTokens = Collections.indexOfSubList(kept, List.of("--tokens", ""));
        if (noTokens >= 0) {
            kept.subList(noTokens, noTokens + 2).clear();
        }
        kept.removeIf(word -> word.matches("--insecure(=.*)?|--tokens="));
        return kept;
    }

    static List<String> of(NodeConfig config, List<String> arguments) {
        SecuringSteps steps = new SecuringSteps(config, arguments);
        steps.lines.add("raft-node: " + Exposure.danger(config));
        if (Exposure.hasData(config)
                || config.settings().tls().filter(TlsConfig::isTransition).isPresent()) {
            steps.addTransition();
        } else {
            steps.addFirstStart();
        }
        return steps.lines;
    }

    private void addFirstStart() {
        addFiles();
        add("Then start this node, and the others likewise:", start + tlsFlags() + tokenFlag());
        addClient("Clients then connect like this:");
        add("Or, if only trusted programs reach this network, leave the cluster open:", start + " --insecure");
    }

    private void addTransition() {
        add(
                "Securing one node at once would cut it off from the others. So start it as before, with this variable:",
                INSECURE + start);
        addFiles();
        String each = "Restart the nodes one by one, each when /readyz?all of the last one has returned 200, ";
        String encrypted = start.replaceAll(TRANSITION + "(=true)?", "") + tlsFlags();
        if (!hasCertificate) {
            add(each + "so that they also accept TLS:", INSECURE + encrypted + TRANSITION);
        }
        addClient("Let all clients connect like this:");
        if (!config.settings().isEncrypted()) {
            add(
                    each + "so that they accept only TLS:",
                    INSECURE + encrypted + (hasCertificate ? TRANSITION + "=false" : ""));
        }
        add(
                each + "so that clients need a token:",
                encrypted
                        + (hasCertificate && !config.settings().isEncrypted() ? TRANSITION + "=false" : "")
                        + tokenFlag());
    }

    private void addFiles() {
        boolean isOfRunningCluster = config.join().isPresent() && !Exposure.hasData(config);
        List<String> commands = new ArrayList<>(List.of("umask 077"));
        List<String> files = new ArrayList<>();
        if (!hasCertificate) {
            String nodes = config.members().entrySet().stream()
                    .map(member -> ShellWord.of(certificateName(member.getKey().value(), member.getValue()) + "="
                            + host(member.getValue())))
                    .distinct()
                    .collect(Collectors.joining(" "));
            commands.add(ProgramCommands.node() + " certs --out certs " + nodes + " > /dev/null");
            files.add("certs/ca.pem, and the node's own .pem and .key in certs");
        }
        if (!config.hasTokens() && !isOfRunningCluster) {
            commands.add(ProgramCommands.node() + " token --name ops --role admin > ops.token");
            commands.add("sed -n 2p ops.token > tokens.txt");
        }
        if (!config.hasTokens()) {
            files.add(0, "tokens.txt");
        }
        add(
                isOfRunningCluster
                        ? "To join a secured cluster, run this where its certs and tokens.txt are:"
                        : "To secure the cluster, run this once, on one machine:",
                commands.toArray(String[]::new));
        add("Copy to each node: " + String.join(", ", files) + ".");
    }

    private void addClient(String sentence) {
        String ca = config.settings()
                .tls()
                .map(tls -> ShellWord.of(tls.authorities()))
                .orElse("certs/ca.pem");
        add(
                sentence,
                ProgramCommands.client() + " status --endpoints "
                        + ShellWord.of("https://" + config.advertise().getRawAuthority()) + " --tls-ca " + ca
                        + " --token-file ops.token");
    }

    private String tlsFlags() {
        String own = "certs/" + certificateName(config.self().value(), config.advertise());
        return hasCertificate ? "" : " --tls-cert " + own + ".pem --tls-key " + own + ".key --tls-ca certs/ca.pem";
    }

    private String tokenFlag() {
        return config.hasTokens() ? "" : " --tokens tokens.txt";
    }

    /** If the ids are addresses, a node does not know the names of the others, so their hosts name the files. */
    private static String certificateName(String id, URI address) {
        return id.contains("://") ? host(address).replace(':', '-') : id;
    }

    private static String host(URI address) {
        return address.getHost().replaceAll("[\\[\\]]", "");
    }

    private void add(String sentence, String... commands) {
        lines.add("");
        lines.add(sentence);
        for (String command : commands) {
            lines.add("    " + command);
        }
    }
}
