package io.raftlite.node.cli;

import io.raftlite.common.Platform;
import io.raftlite.common.ShellWord;
import io.raftlite.node.NodeException;
import io.raftlite.node.demo.ProgramCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import okhttp3.tls.HeldCertificate;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * {@code raft-node certs}: creates a certificate authority (CA) and certificates for a trial. Called again with the
 * same directory, it signs further certificates with the same CA.
 */
final class CertsCommand {
    private static final int FIRST_PORT = 5000;
    private static final String CA_NAME = "ca";
    private static final String ONLY_KNOWN_CLIENTS = " --tls-clients required";

    private final Path directory;
    private final HeldCertificate ca;

    private CertsCommand(Path directory, HeldCertificate ca) {
        this.directory = directory;
        this.ca = ca;
    }

    static CommandSpec spec() {
        CommandSpec spec = CommandSpecs.command(
                "certs --out certs A=localhost B=localhost C=localhost client",
                "Creates certificates for a trial of TLS: a CA, and files for each node and client.",
                "ID=HOST is a node and the host of its address; a name alone is a client.",
                "ID=HOST,OTHER also has another name of the node, such as that of a load balancer.",
                "NAME=*.DOMAIN is one certificate for all nodes directly below a domain, such as the pods of a StatefulSet.");
        spec.addOption(CommandSpecs.required(
                "--out", Path.class, "DIR", "the directory for the files; an existing CA is reused"));
        spec.addPositional(PositionalParamSpec.builder()
                .type(List.class)
                .auxiliaryTypes(String.class)
                .arity("1..*")
                .paramLabel("ID=HOST|NAME")
                .description("nodes and clients")
                .build());
        return spec;
    }

    static int run(CommandLine.ParseResult parsed, PrintWriter out) throws NodeException {
        Path directory = parsed.matchedOptionValue("--out", Path.of(""));
        Map<String, List<String>> hosts = hosts(parsed.matchedPositionalValue(0, List.<String>of()));
        boolean isCreated = !Files.exists(directory.resolve(CA_NAME + ".pem"));
        try {
            Files.createDirectories(directory);
            CertsCommand certificates = new CertsCommand(directory, ca(directory));
            for (Map.Entry<String, List<String>> owner : hosts.entrySet()) {
                certificates.sign(owner.getKey(), owner.getValue());
            }
        } catch (FileAlreadyExistsException taken) {
            throw new NodeException(taken.getFile() + " exists: delete it, or choose another --out", taken);
        } catch (GeneralSecurityException failure) {
            throw new NodeException("cannot sign with the CA in " + directory + ": " + failure.getMessage(), failure);
        } catch (IOException failure) {
            throw new NodeException("cannot write to " + directory + ": " + failure.getMessage(), failure);
        }
        boolean hasClient = hosts.containsValue(List.of());
        // Neither a client nor a wildcard is one node that a command could start.
        hosts.values().removeIf(own -> own.isEmpty() || own.get(0).startsWith("*"));
        List<String> commands = commands(directory, hosts, isCreated);
        commands.forEach(out::println);
        if (isCreated && !hasClient && commands.stream().anyMatch(command -> command.contains(ONLY_KNOWN_CLIENTS))) {
            out.println("# Clients need a certificate too: " + ProgramCommands.node() + " certs --out "
                    + ShellWord.of(directory) + " client");
        }
        return CommandLine.ExitCode.OK;
    }

    /** Returns the hosts of each name, that of its address first; a client has none. */
    private static Map<String, List<String>> hosts(List<String> words) {
        Map<String, List<String>> hosts = new LinkedHashMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            String name = equals < 0 ? word : word.substring(0, equals);
            List<String> own =
                    equals < 0 ? List.of() : List.of(word.substring(equals + 1).split(",", -1));
            if (!name.matches("[A-Za-z0-9._-]{1,64}") || name.equals(CA_NAME)) {
                throw new IllegalArgumentException(
                        "'" + name + "' cannot be the name of a node or client: use letters, digits,"
                                + " '.', '_' and '-', and not 'ca'");
            }
            if (!Platform.fileName(name).equals(name)) {
                throw new IllegalArgumentException("'" + name + "' cannot be the name of a file here: choose another");
            }
            if (!own.stream().allMatch(host -> host.matches("(\\*\\.)?[A-Za-z0-9.-]+|[0-9a-fA-F:]+"))) {
                throw new IllegalArgumentException(
                        "'" + word + "' has no host: write a node as ID=HOST, such as A=10.0.0.1");
            }
            if (hosts.put(name, own) != null) {
                throw new IllegalArgumentException("'" + name + "' is there twice");
            }
        }
        return hosts;
    }

    private static HeldCertificate ca(Path directory) throws IOException, GeneralSecurityException {
        Path certificate = directory.resolve(CA_NAME + ".pem");
        Path key = directory.resolve(CA_NAME + ".key");
        if (Files.exists(certificate) && Files.exists(key)) {
            try {
                return HeldCertificate.decode(Files.readString(certificate) + Files.readString(key));
            } catch (IllegalArgumentException foreign) {
                throw new IOException(key + " was not created by this command", foreign);
            }
        }
        HeldCertificate created = CertificateAuthority.create();
        write(directory, CA_NAME, created);
        return created;
    }

    private void sign(String name, List<String> hosts) throws IOException, GeneralSecurityException {
        List<String> names = hosts.stream()
                .flatMap(host -> host.equals("localhost") ? Stream.of(host, "127.0.0.1", "::1") : Stream.of(host))
                .distinct()
                .toList();
        write(directory, name, CertificateAuthority.issue(ca, name, names));
    }

    private static void write(Path directory, String name, HeldCertificate certificate) throws IOException {
        Path key = directory.resolve(name + ".key");
        if (key.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createFile(key, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } else {
            Files.createFile(key);
        }
        Files.writeString(key, certificate.privateKeyPkcs8Pem());
        Files.writeString(
                directory.resolve(name + ".pem"), certificate.certificatePem(), StandardOpenOption.CREATE_NEW);
    }

    /**
     * Returns the command that starts each node; nodes on one host get consecutive ports.
     *
     * @param isFirst whether these are the first nodes of their cluster
     */
    private static List<String> commands(Path directory, Map<String, List<String>> hostLists, boolean isFirst) {
        Map<String, String> hosts = new LinkedHashMap<>();
        hostLists.forEach((id, own) -> hosts.put(id, own.get(0)));
        Map<String, URI> addresses = new LinkedHashMap<>();
        hosts.forEach((id, host) -> {
            long before = addresses.keySet().stream()
                    .filter(other -> host.equals(hosts.get(other)))
                    .count();
            String name = host.contains(":") ? "[" + host + "]" : host;
            addresses.put(id, URI.create("https://" + name + ":" + (FIRST_PORT + before)));
        });
        List<String> commands = new ArrayList<>();
        addresses.forEach((id, address) -> {
            String peers = addresses.entrySet().stream()
                    .filter(other -> !other.getKey().equals(id))
                    .map(other -> other.getKey() + "=" + other.getValue())
                    .collect(Collectors.joining(","));
            boolean isLocal = Set.of("localhost", "127.0.0.1", "::1").containsAll(hosts.values());
            String others =
                    hostLists.getOrDefault(id, List.of()).stream().skip(1).collect(Collectors.joining(","));
            commands.add(ProgramCommands.node() + " --id " + ShellWord.of(id) + " --port " + address.getPort()
                    + (isLocal ? "" : " --advertise " + ShellWord.of(address))
                    + (isFirst ? "" : " --join https://RUNNING_NODE:5000")
                    + (isFirst && !peers.isEmpty() ? " --peers " + ShellWord.of(peers) : "")
                    + (others.isEmpty() ? "" : " --hosts " + ShellWord.of(others))
                    + " --tls-cert " + ShellWord.of(directory.resolve(id + ".pem"))
                    + " --tls-key " + ShellWord.of(directory.resolve(id + ".key"))
                    + " --tls-ca " + ShellWord.of(directory.resolve(CA_NAME + ".pem"))
                    + (isLocal ? "" : ONLY_KNOWN_CLIENTS + " --data ~/raft-data/" + id));
        });
        return commands;
    }
}
