package io.raftlite.node.cli;

import io.raftlite.cli.HelpPage;
import io.raftlite.common.Passwords;
import io.raftlite.node.NodeException;
import io.raftlite.node.config.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The program {@code raft-node}: runs one node or a demo cluster of three, and has tools for data directories. */
public final class NodeProgram {
    private static final int EXIT_BUG = 70;
    private static final String DNS_CACHE_TTL = "networkaddress.cache.ttl";

    private static final Map<String, Supplier<CommandSpec>> SUBCOMMANDS = new LinkedHashMap<>();

    static {
        SUBCOMMANDS.put("demo", DemoCommand::spec);
        SUBCOMMANDS.put("data", DataCommand::spec);
        SUBCOMMANDS.put("recover", RecoverCommand::spec);
        SUBCOMMANDS.put("reinstate", ReinstateCommand::spec);
        SUBCOMMANDS.put("bench-disk", BenchDiskCommand::spec);
        SUBCOMMANDS.put("token", TokenCommand::spec);
        SUBCOMMANDS.put("certs", CertsCommand::spec);
        SUBCOMMANDS.put("help", HelpCommand::spec);
    }

    private NodeProgram() {}

    /** Runs the program; ends the process with 0, 1 (could not start, or halted), 2 (usage) or 70 (a bug). */
    public static void main(String[] arguments) {
        shortenDnsCacheTtl();
        // For selectors before Java 11, XNIO would stop an I/O thread while it registers each accepted socket.
        System.getProperties().putIfAbsent("xnio.nio.thread-safe-selection-keys", "true");
        PrintWriter out = new PrintWriter(System.out, true, charset());
        PrintWriter err = new PrintWriter(System.err, true, charset());
        System.exit(run(out, err, arguments));
    }

    /**
     * Shortens the JVM's DNS cache from its default of 30 seconds, so that peers with a new IP address are found soon,
     * even by unqualified names. An explicit setting is kept. Only this program changes it, because it affects the
     * whole process.
     */
    private static void shortenDnsCacheTtl() {
        if (Security.getProperty(DNS_CACHE_TTL) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(DNS_CACHE_TTL, "1");
            Security.setProperty("networkaddress.cache.negative.ttl", "1");
        }
    }

    /**
     * Returns the encoding of the terminal or file. In the locale C, Java would write ? for each character beyond
     * ASCII.
     */
    public static Charset charset() {
        Charset charset = Charset.defaultCharset();
        return charset.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : charset;
    }

    static int run(PrintWriter out, PrintWriter err, String... arguments) {
        CommandLine command = commandLine(List.of(arguments)).setOut(out).setErr(err);
        try {
            CommandLine.ParseResult parsed = command.parseArgs(arguments);
            Integer help = CommandLine.executeHelpRequest(parsed);
            if (help != null) {
                return help;
            }
            return parsed.hasSubcommand() ? run(parsed.subcommand(), out, err) : NodeCommand.run(parsed, out, err);
        } catch (CommandLine.ParameterException | IllegalArgumentException usage) {
            err.println("raft-node: " + Passwords.hide(message(usage)));
            err.println("See raft-node --help.");
            return CommandLine.ExitCode.USAGE;
        } catch (NodeException message) {
            err.println("raft-node: " + message.withFlags());
            return CommandLine.ExitCode.SOFTWARE;
        } catch (IOException refused) {
            err.println("raft-node: " + refused.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        } catch (Exception bug) {
            err.println("raft-node: this is a bug, please report it with the lines below");
            bug.printStackTrace(err);
            return EXIT_BUG;
        } finally {
            out.flush();
            err.flush();
        }
    }

    /**
     * Returns the command line with the subcommands that the arguments may name. Building all of them would delay the
     * start of a node by half a second on a small machine.
     */
    static CommandLine commandLine(List<String> arguments) {
        CommandLine command = new CommandLine(NodeCommand.spec());
        boolean isForAll = arguments.stream().anyMatch(word -> HelpPage.isAskedFor(word) || word.startsWith("@"));
        SUBCOMMANDS.forEach((name, spec) -> {
            if (isForAll || arguments.contains(name)) {
                command.addSubcommand(name, spec.get());
            }
        });
        if (isForAll) {
            HelpPage.install(command, NodeCommand::heading);
        }
        // The value of an option may equal a subcommand, as in --data data.
        return command.setAllowSubcommandsAsOptionParameters(true);
    }

    private static int run(CommandLine.ParseResult command, PrintWriter out, PrintWriter err)
            throws NodeException, IOException {
        return switch (command.commandSpec().name()) {
            case "help" -> HelpCommand.run(command, out);
            case "data" -> DataCommand.run(command, out);
            case "recover" -> RecoverCommand.run(command, out);
            case "reinstate" -> ReinstateCommand.run(command, out);
            case "bench-disk" -> BenchDiskCommand.run(command, out);
            case "certs" -> CertsCommand.run(command, out);
            case "token" -> TokenCommand.run(command, out, err);
            default -> DemoCommand.run(command, out);
        };
    }

    private static String message(RuntimeException usage) {
        if (!(usage instanceof CommandLine.UnmatchedArgumentException unmatched)) {
            return String.valueOf(usage.getMessage());
        }
        String first = unmatched.getUnmatched().get(0);
        CommandSpec spec = unmatched.getCommandLine().getCommandSpec();
        if (first.startsWith("-")) {
            List<String> flags = spec.optionsMap().keySet().stream()
                    .filter(flag -> flag.startsWith("--"))
                    .toList();
            String name = first.substring(0, first.contains("=") ? first.indexOf('=') : first.length());
            return "unknown flag " + name + Setting.suggestion(name, flags);
        }
        List<String> commands = List.copyOf((spec.parent() == null ? SUBCOMMANDS : spec.subcommands()).keySet());
        return "unexpected word '" + first + "'" + (commands.isEmpty() ? "" : Setting.suggestion(first, commands));
    }
}
