package io.raftlite.client.cli;

import io.raftlite.common.AtomicFile;
import io.raftlite.common.Platform;
import io.raftlite.tls.SettingsFile;
import io.raftlite.tls.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The saved connection settings of clusters, like the contexts of kubectl. Each is a file in the user's configuration
 * directory, with one environment variable per line.
 */
final class Contexts {
    static final String ENDPOINTS = "RAFT_ENDPOINTS";
    static final String ONLY_ENDPOINTS = "RAFT_ONLY_ENDPOINTS";
    static final String GROUP = "RAFT_GROUP";

    /** The environment variables that select the cluster, the group and the credentials. */
    static final List<String> VARIABLES = List.of(
            ENDPOINTS,
            ONLY_ENDPOINTS,
            GROUP,
            "RAFT_TLS_CA",
            "RAFT_TLS_CERT",
            "RAFT_TLS_KEY",
            "RAFT_TLS_KEY_PASSWORD_FILE",
            "RAFT_TOKEN_FILE");

    private static final String NAME = "[\\w-][\\w.-]{0,63}";
    private static final String LIST_HINT = "list them: raft-client context";

    private final Path directory;
    private final Path current;

    /** @param environment locates the configuration directory */
    Contexts(Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", environment.getOrDefault("USERPROFILE", ""));
        String folder = environment.getOrDefault("XDG_CONFIG_HOME", "");
        Path own = (folder.isEmpty() ? Path.of(home, ".config") : Path.of(folder)).resolve("raft-lite");
        this.directory = own.resolve("contexts");
        this.current = own.resolve("context");
    }

    /**
     * Returns the connection variables to use without {@code --endpoints}: those of the named context, else the
     * environment if it has addresses, else those of the current context. A context inherits no credentials from the
     * environment, because a token belongs to one cluster.
     */
    static Map<String, String> chosen(Map<String, String> environment, @Nullable String name) throws IOException {
        Contexts contexts = new Contexts(environment);
        if (name == null && (environment.containsKey(ENDPOINTS) || !Files.exists(contexts.current))) {
            return environment;
        }
        return contexts.read(name != null ? name : contexts.current().orElse(""));
    }

    /** Returns the name of the current context. */
    Optional<String> current() throws IOException {
        return Files.exists(current) ? TextFiles.firstLine(current) : Optional.empty();
    }

    List<String> names() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches(NAME))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the variables of a context. Unknown lines are refused, or a command could reach the wrong cluster. */
    Map<String, String> read(String name) throws IOException {
        Path file = existing(name);
        String hint = "correct the file, or write it anew: raft-client context save " + name + " -e URL,…";
        Map<String, String> variables = new TreeMap<>();
        try {
            for (SettingsFile.Line line : SettingsFile.PLAIN.read(file)) {
                String variable = line.key().toUpperCase(Locale.ROOT);
                if (!VARIABLES.contains(variable)) {
                    throw new UsageException(line.location() + " sets none of " + String.join(", ", VARIABLES), hint);
                }
                variables.put(variable, line.value());
            }
        } catch (IllegalArgumentException invalid) {
            throw new UsageException(String.valueOf(invalid.getMessage()), hint);
        }
        if (variables.getOrDefault(ENDPOINTS, "").isEmpty()) {
            throw new UsageException(file + " has no " + ENDPOINTS, hint);
        }
        return variables;
    }

    void save(String name, Map<String, String> variables) throws IOException {
        Files.createDirectories(directory);
        // Only its owner may read the new file, because an address may have the password of a proxy.
        Path file = file(name);
        String text = variables.entrySet().stream()
                .map(variable ->
                        SettingsFile.PLAIN.line(variable.getKey(), variable.getValue()) + System.lineSeparator())
                .collect(Collectors.joining());
        AtomicFile.replace(file, Files.createTempFile(directory, ".", ".part"), text);
    }

    void use(String name) throws IOException {
        read(name);
        Files.writeString(current, name + "\n");
    }

    void remove(String name) throws IOException {
        Files.delete(existing(name));
        if (current().filter(name::equals).isPresent()) {
            Files.delete(current);
        }
    }

    private Path file(String name) {
        if (!name.matches(NAME)) {
            throw new UsageException(
                    "'" + name + "' is not a name of 1 to 64 letters, digits, '.', '_' or '-'", "choose another name");
        }
        if (Platform.isDevice(name)) {
            throw new UsageException("'" + name + "' is the name of a device on Windows", "choose another name");
        }
        return directory.resolve(name);
    }

    private Path existing(String name) {
        Path file = file(name);
        if (!Files.exists(file)) {
            throw new UsageException("there is no context '" + name + "'", LIST_HINT);
        }
        return file;
    }
}
