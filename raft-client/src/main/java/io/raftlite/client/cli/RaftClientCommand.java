package io.raftlite.client.cli;

import io.raftlite.cli.HelpPage;
import io.raftlite.client.RaftClient;
import io.raftlite.client.text.Endpoint;
import io.raftlite.common.Durations;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** {@code raft-client}: the options that all subcommands share, and the bare form {@code raft-client "SET x=100"}. */
@Command(
        name = "raft-client",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        customSynopsis = "raft-client [OPTIONS] COMMAND",
        description = {
            "Reads, writes and operates a Raft Lite cluster. Any endpoint will do: the client finds the leader.",
            "In place of a command, you can give a text to replicate, as one argument."
        },
        footer = {
            "raft-client \"SET x=100\"   # prints OK",
            "raft-client get x         # prints 100",
            "raft-client status",
            "Exit codes: 0 done, 1 negative result, 2 usage, 3 cluster unavailable, 4 outcome unknown, 5 refused,"
                    + " 6 invalid command, 70 a bug. NO_COLOR turns colours off."
        })
final class RaftClientCommand implements Callable<Integer> {
    private static final String TLS_CA = "RAFT_TLS_CA";

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private static final Map<String, Supplier<Object>> SUBCOMMANDS = new LinkedHashMap<>();

    static {
        SUBCOMMANDS.put("submit", SubmitCommand::new);
        SUBCOMMANDS.put("get", GetCommand::new);
        SUBCOMMANDS.put("set", SetCommand::new);
        SUBCOMMANDS.put("del", DelCommand::new);
        SUBCOMMANDS.put("scan", ScanCommand::new);
        SUBCOMMANDS.put("export", ExportCommand::new);
        SUBCOMMANDS.put("import", ImportCommand::new);
        SUBCOMMANDS.put("status", StatusCommand::new);
        SUBCOMMANDS.put("leader", LeaderCommand::new);
        SUBCOMMANDS.put("health", HealthCommand::new);
        SUBCOMMANDS.put("members", MembersCommand::new);
        SUBCOMMANDS.put("transfer", TransferCommand::new);
        SUBCOMMANDS.put("drain", DrainCommand::new);
        SUBCOMMANDS.put("recover", RecoverCommand::new);
        SUBCOMMANDS.put("snapshot", SnapshotCommand::new);
        SUBCOMMANDS.put("backup", BackupCommand::new);
        SUBCOMMANDS.put("restore", RestoreCommand::new);
        SUBCOMMANDS.put("doctor", DoctorCommand::new);
        SUBCOMMANDS.put("usage", UsageCommand::new);
        SUBCOMMANDS.put("logs", LogsCommand::new);
        SUBCOMMANDS.put("bench", BenchCommand::new);
        SUBCOMMANDS.put("check", CheckCommand::new);
        SUBCOMMANDS.put("groups", GroupsCommand::new);
        SUBCOMMANDS.put("context", ContextCommand::new);
        SUBCOMMANDS.put("lock", LockCommand::new);
        SUBCOMMANDS.put("elect", ElectCommand::new);
        SUBCOMMANDS.put("machine", MachineCommand::new);
        SUBCOMMANDS.put(CompletionCommand.NAME, CompletionCommand::new);
        SUBCOMMANDS.put("help", HelpCommand::new);
    }

    private final Terminal terminal;
    private final FastPath fastPath;
    private final Consumer<RaftClient.Builder> adjust;
    private @Nullable CommandContext opened;
    private boolean isSurvey;
    private @Nullable Map<String, String> variables;
    private boolean ignoresGroup;

    @Option(
            names = {"-e", "--endpoints"},
            paramLabel = "URL,...",
            scope = ScopeType.INHERIT,
            description =
                    "addresses of one or more nodes; else --context, RAFT_ENDPOINTS, the context in use, or ports 5000 to 5002 of localhost")
    private @Nullable String endpoints;

    @Option(
            names = "--only-endpoints",
            scope = ScopeType.INHERIT,
            description = "connect to no other addresses, as behind a load balancer; else RAFT_ONLY_ENDPOINTS=true")
    private boolean usesOnlyEndpoints;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description = "a cluster that you have saved; else the one in use: see raft-client help context")
    private @Nullable String context;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description = "one of several groups on these nodes; else RAFT_GROUP, else that of the context")
    private @Nullable String group;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            scope = ScopeType.INHERIT,
            description = "how long a request may take, with every retry [10s]")
    private @Nullable Duration timeout;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "CA certificates for the nodes, in PEM; else RAFT_TLS_CA, else those that Java trusts")
    private @Nullable String caFile;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "the client's own certificate; else RAFT_TLS_CERT")
    private @Nullable String certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "its private key; else RAFT_TLS_KEY")
    private @Nullable String key;

    @Option(
            names = "--tls-key-password-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "the password of the key; else RAFT_TLS_KEY_PASSWORD_FILE")
    private @Nullable String keyPassword;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "the token for nodes that require one; else RAFT_TOKEN_FILE")
    private @Nullable String tokenFile;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORM",
            scope = ScopeType.INHERIT,
            description = "the form of the output: text, table or json [text]")
    private CommandContext.Format format = CommandContext.Format.text;

    @Option(
            names = "--raw",
            scope = ScopeType.INHERIT,
            description = "do not escape control characters when printing to a terminal")
    private boolean raw;

    @Option(
            names = Strict.OPTION,
            scope = ScopeType.INHERIT,
            description = "also refuse a quoted text that is no command of the store; else RAFT_STRICT=true")
    private boolean strict;

    @Option(names = "--yes", scope = ScopeType.INHERIT, description = "answer yes to every question")
    private boolean yes;

    @Option(names = "--debug", scope = ScopeType.INHERIT, hidden = true)
    @SuppressWarnings("UnusedVariable") // Program reads the arguments.
    private boolean debug;

    @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "a command to replicate, such as \"SET x=100\"")
    private List<String> words = new ArrayList<>();

    RaftClientCommand(Terminal terminal, FastPath fastPath, Consumer<RaftClient.Builder> adjust) {
        this.terminal = terminal;
        this.fastPath = fastPath;
        this.adjust = adjust;
    }

    /**
     * Creates the command line with the subcommands that the arguments may name, or with all if they ask for help.
     * Picocli reads the annotations of each command by reflection, which takes longer than most commands themselves.
     */
    static CommandLine commandLine(Terminal terminal, FastPath fastPath, Consumer<RaftClient.Builder> adjust) {
        RaftClientCommand root = new RaftClientCommand(terminal, fastPath, adjust);
        CommandLine line = new CommandLine(root);
        List<String> arguments = terminal.arguments();
        boolean isHelp =
                arguments.stream().anyMatch(word -> HelpPage.isAskedFor(word) || word.equals(CompletionCommand.NAME));
        SUBCOMMANDS.forEach((name, subcommand) -> {
            if (isHelp || arguments.contains(name)) {
                line.addSubcommand(subcommand.get());
            }
        });
        if (isHelp) {
            HelpPage.install(line, RaftClientCommand::heading);
        }
        line.registerConverter(Duration.class, RaftClientCommand::duration);
        return line;
    }

    /** Returns where the help lists a command or an option. */
    private static String heading(String name) {
        return switch (name) {
            case "submit", "get", "set", "del", "scan", "export", "import", "lock", "elect" ->
                "Commands for keys and locks";
            case "status", "leader", "health", "doctor", "usage", "logs", "bench", "check" ->
                "Commands that examine the cluster";
            case "machine", "context", CompletionCommand.NAME, "help" -> "Other commands";
            case "--endpoints", "--only-endpoints", "--context", "--group", "--timeout" ->
                "Options that choose the cluster";
            case "--tls-ca", "--tls-cert", "--tls-key", "--tls-key-password-file", "--token-file" ->
                "Options for TLS and tokens";
            default -> name.startsWith("-") ? "Other options" : "Commands that operate the cluster";
        };
    }

    /** Returns the names of all subcommands, and of theirs, such as {@code members repair}. */
    static List<String> commandNames() {
        List<String> names = new ArrayList<>(SUBCOMMANDS.keySet());
        // Picocli would take much longer to read all options too.
        SUBCOMMANDS.forEach(
                (name, subcommand) -> Stream.of(subcommand.get().getClass().getDeclaredMethods())
                        .flatMap(method -> Stream.ofNullable(method.getAnnotation(Command.class)))
                        .map(nested -> name + " " + nested.name())
                        .sorted()
                        .forEach(names::add));
        return names;
    }

    static Duration duration(String text) {
        try {
            return Durations.parsePositive(text);
        } catch (IllegalArgumentException wrong) {
            throw new CommandLine.TypeConversionException(wrong.getMessage());
        }
    }

    @Override
    public Integer call() throws IOException {
        if (words.isEmpty()) {
            return submitInput();
        }
        String command = BareCommand.of(words);
        return new Submitter(this).submit(command, fastPath);
    }

    /** Submits standard input like {@code submit}, if there is any. */
    private int submitInput() throws IOException {
        if (!terminal.interactive()) {
            try (TextInput lines = TextInput.standard(terminal.in())) {
                int exitCode = new Submitter(this).submitLines(lines);
                if (lines.lines() > 0) {
                    return exitCode;
                }
            }
        }
        throw new UsageException("there is no command", "for example: raft-client \"SET x=100\"; see raft-client help");
    }

    /** Returns the client and the output, as the options configure them. The first call creates them. */
    CommandContext open() {
        return opened == null ? open(false) : opened;
    }

    /** Marks the command as one that asks every node. With {@code --timeout}, its clients wait that long for each. */
    RaftClientCommand asSurvey() {
        isSurvey = true;
        return this;
    }

    /** Creates a client that uses a session, for a long-running command that works on one cluster or group. */
    CommandContext openWithSessions() {
        return openSingle(/* sessions= */ true);
    }

    /** Creates a client for one lock. A session would count against a quota for an hour, so its few writes get idempotency keys. */
    CommandContext openForLock() {
        return openSingle(/* sessions= */ false);
    }

    private CommandContext openSingle(boolean sessions) {
        CommandContext context = open(sessions);
        AllGroups.requireSingleGroup(context);
        return context;
    }

    /** Closes the client, and creates a new one. */
    CommandContext reopen() {
        close();
        return open(false);
    }

    /** Refuses arguments that the JVM could not decode, because they would stand for other keys. */
    void requireReadableArguments() {
        if (terminal.arguments().stream().anyMatch(word -> word.indexOf('\uFFFD') >= 0)) {
            throw new UsageException(
                    "an argument has characters that this locale cannot read",
                    "set LC_ALL=C.UTF-8, or give the command on standard input");
        }
    }

    private CommandContext open(boolean sessions) {
        requireReadableArguments();
        RaftClient.Builder client = RaftClient.builder()
                .endpoints(endpoints())
                .onlyEndpoints(usesOnlyEndpoints())
                .timeout(fastPath.remaining(timeout == null ? DEFAULT_TIMEOUT : timeout))
                .sessions(sessions);
        if (isSurvey && timeout != null) {
            client.attemptTimeout(timeout);
        }
        adjust.accept(client);
        opened = new CommandContext(
                secure(client), terminal.out(), terminal.err(), format, terminal.coloured(), isRaw());
        // The command line has no logger.
        CommandContext context = opened;
        context.admin().requests().onOtherCluster(warning -> context.note("warning: " + warning));
        return context;
    }

    private boolean usesOnlyEndpoints() {
        String value = variables().getOrDefault(Contexts.ONLY_ENDPOINTS, "");
        if (!usesOnlyEndpoints && !value.matches("(?i)true|false|")) {
            throw new UsageException(Contexts.ONLY_ENDPOINTS + " is '" + value + "'", "set it to true or false");
        }
        return usesOnlyEndpoints || value.equalsIgnoreCase("true");
    }

    private RaftClient secure(RaftClient.Builder client) {
        Map<String, Path> files = files();
        Optional.ofNullable(files.get("RAFT_TOKEN_FILE")).ifPresent(client::tokenFile);
        Optional.ofNullable(files.get(TLS_CA)).ifPresent(client::authorities);
        Optional.ofNullable(files.get("RAFT_TLS_KEY_PASSWORD_FILE")).ifPresent(client::keyPassword);
        Path own = files.get("RAFT_TLS_CERT");
        Path ownKey = files.get("RAFT_TLS_KEY");
        if (own != null && ownKey != null) {
            client.certificate(own, ownKey);
        } else if (own != null || ownKey != null) {
            throw new UsageException("a certificate and its key go together", "give --tls-cert and --tls-key");
        }
        return UsageException.checked(client::build, "see raft-client help");
    }

    /** Returns the variables with which another command would find the same cluster and group. */
    Map<String, String> connectionVariables() {
        Map<String, String> connectionVariables = new TreeMap<>(Map.of(
                Contexts.ENDPOINTS,
                joined(nodes().stream().map(Endpoint::withoutGroup).toList())));
        if (!group().isEmpty()) {
            connectionVariables.put(Contexts.GROUP, group());
        }
        if (usesOnlyEndpoints()) {
            connectionVariables.put(Contexts.ONLY_ENDPOINTS, "true");
        }
        files().forEach((variable, file) ->
                connectionVariables.put(variable, file.toAbsolutePath().toString()));
        return connectionVariables;
    }

    /**
     * Returns the variables for a child process. The group is part of the addresses, because {@code RAFT_GROUP} would also apply
     * to other nodes that the child names. So it is set only if the user has set it.
     */
    Map<String, String> childVariables() {
        Map<String, String> child = connectionVariables();
        if (terminal.environment().getOrDefault(Contexts.GROUP, "").isEmpty()) {
            child.remove(Contexts.GROUP);
            child.put(Contexts.ENDPOINTS, addresses());
        }
        return child;
    }

    /** Returns the files for TLS and tokens, by the names of their environment variables. */
    private Map<String, Path> files() {
        Map<String, Path> files = new TreeMap<>();
        add(files, tokenFile, "--token-file");
        add(files, caFile, "--tls-ca");
        add(files, certificate, "--tls-cert");
        add(files, key, "--tls-key");
        add(files, keyPassword, "--tls-key-password-file");
        return files;
    }

    /** Adds the file of an option, or else of its environment variable. */
    private void add(Map<String, Path> files, @Nullable String option, String flag) {
        String variable = "RAFT_" + flag.substring(2).toUpperCase(Locale.ROOT).replace('-', '_');
        String text = option != null ? option : variables().getOrDefault(variable, "");
        if (text.isEmpty()) {
            return;
        }
        Path file = Path.of(text);
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            String fault = !Files.exists(file)
                    ? "there is no file " + file
                    : file + (Files.isDirectory(file) ? " is a directory" : " cannot be read by this user");
            throw new UsageException(
                    (option == null ? variable : flag) + ": " + fault, "give the path of the file, or leave it out");
        }
        files.put(variable, file);
    }

    /** Returns the addresses that the next request goes to, for a confirmation prompt. */
    String addresses() {
        return joined(endpoints());
    }

    private static String joined(List<URI> addresses) {
        return addresses.stream().map(URI::toString).collect(Collectors.joining(","));
    }

    /** Returns the variables for the options that are not given: those of a context, or the environment. */
    private Map<String, String> variables() {
        if (variables == null) {
            try {
                variables =
                        endpoints != null ? terminal.environment() : Contexts.chosen(terminal.environment(), context);
            } catch (IOException unreadable) {
                throw new UsageException("the context cannot be read: " + unreadable, "list them: raft-client context");
            }
        }
        return variables;
    }

    private List<URI> endpoints() {
        String name = group();
        return nodes().stream()
                .map(node -> name.isEmpty() ? Endpoint.withoutGroup(node) : Endpoint.group(node, name))
                .toList();
    }

    /** Returns the addresses as the user has written them, which may end with a group. */
    private List<URI> nodes() {
        String scheme = files().containsKey(TLS_CA) ? "https://" : "http://";
        String text = endpoints != null
                ? endpoints
                : variables().getOrDefault(Contexts.ENDPOINTS, Endpoint.DEFAULTS.replace("http://", scheme));
        List<URI> uris = UsageException.checked(
                () -> Endpoint.list(text, scheme),
                "write it like http://localhost:5000; percent-encode special characters in a password");
        if (uris.isEmpty()) {
            throw new UsageException("there is no endpoint", "give at least one: -e http://localhost:5000");
        }
        return uris;
    }

    /** Creates a client for the nodes themselves, also if a group is chosen. */
    CommandContext openWithoutGroup() {
        ignoresGroup = true;
        return open();
    }

    /**
     * Returns the name of the chosen group; empty if there is none. {@code --group} comes first, then the variable, then
     * the context or the addresses. The variable may be left from other work, so it does not overrule an option.
     */
    String group() {
        if (ignoresGroup) {
            return "";
        }
        String variable = terminal.environment().getOrDefault(Contexts.GROUP, "");
        String chosen = group != null ? group : variable;
        Set<String> names = new TreeSet<>(Set.of(chosen));
        if (endpoints != null) {
            nodes().forEach(node -> names.add(Endpoint.groupName(node)));
        } else if (group == null && (context != null || variable.isEmpty())) {
            String saved = variables().getOrDefault(Contexts.GROUP, "");
            nodes().forEach(node -> names.add(saved.isEmpty() ? Endpoint.groupName(node) : saved));
        }
        names.remove("");
        if (names.size() > 1) {
            throw new UsageException(
                    "it is not clear which group is meant: " + String.join(" or ", names) + "; nothing was done",
                    "name one with --group, and none in the addresses"
                            + (variable.isEmpty() ? "" : "; or unset " + Contexts.GROUP));
        }
        String name = String.join("", names);
        return name.isEmpty()
                ? name
                : UsageException.checked(() -> Endpoint.requireGroup(name), "write it like --group orders");
    }

    /** Returns whether control characters are printed unescaped. */
    boolean isRaw() {
        return raw || !terminal.isOutputTerminal();
    }

    /** Returns whether to refuse text that is no command of the store. */
    boolean isStrict() {
        return Strict.isSetIn(terminal.environment()) || strict;
    }

    boolean isJson() {
        return format == CommandContext.Format.json;
    }

    /** Closes the client, if there is one. */
    void close() {
        if (opened != null) {
            opened.close();
        }
    }

    Terminal terminal() {
        return terminal;
    }

    FastPath fastPath() {
        return fastPath;
    }

    /** Returns whether to skip confirmation prompts, because {@code --yes} was given. */
    boolean skipsConfirmation() {
        return yes;
    }
}
