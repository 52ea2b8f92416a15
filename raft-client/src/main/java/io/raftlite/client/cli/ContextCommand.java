package io.raftlite.client.cli;

import io.raftlite.common.Passwords;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code context}: saves the addresses and credentials of clusters under names, and selects the current one. */
@Command(
        name = "context",
        description = "Lists the clusters that you have saved, and marks the one in use.",
        footer = {"raft-client context", "raft-client context save local -e http://localhost:5000"})
final class ContextCommand extends Subcommand {

    @Override
    public Integer call() throws IOException {
        Contexts contexts = contexts();
        String current = contexts.current().orElse("");
        List<String> names = contexts.names();
        for (String name : names) {
            print((name.equals(current) ? "* " : "  ") + name + "  " + describe(name));
        }
        warnIfOverridden();
        if (names.isEmpty()) {
            print("there is none; save one: raft-client context save NAME -e URL,…");
        }
        return ExitCode.DONE;
    }

    @Command(
            name = "save",
            mixinStandardHelpOptions = true,
            description = "Saves --endpoints, --group, and the files for TLS and tokens under a name, and uses it.",
            footer = "raft-client context save local -e http://localhost:5000")
    int save(@Parameters(paramLabel = "NAME", description = "your name for the cluster") String name)
            throws IOException {
        contexts().save(name, root().connectionVariables());
        return use(name);
    }

    @Command(
            name = "use",
            mixinStandardHelpOptions = true,
            description = "Uses a context wherever neither --endpoints nor RAFT_ENDPOINTS says otherwise.",
            footer = "raft-client context use local")
    int use(@Parameters(paramLabel = "NAME", description = "your name for the cluster") String name)
            throws IOException {
        contexts().use(name);
        print("using " + name + ": " + describe(name));
        warnIfOverridden();
        return ExitCode.DONE;
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = "Forgets a context.",
            footer = "raft-client context remove local")
    int remove(@Parameters(paramLabel = "NAME", description = "your name for the cluster") String name)
            throws IOException {
        contexts().remove(name);
        return ExitCode.DONE;
    }

    private Contexts contexts() {
        return new Contexts(root().terminal().environment());
    }

    private String describe(String name) throws IOException {
        try {
            Map<String, String> variables = contexts().read(name);
            String group = variables.getOrDefault(Contexts.GROUP, "");
            return Passwords.hideInAddresses(variables.getOrDefault(Contexts.ENDPOINTS, ""))
                    + (group.isEmpty() ? "" : " --group " + group);
        } catch (UsageException invalid) {
            return "cannot be used: " + invalid.getMessage();
        }
    }

    private void warnIfOverridden() {
        for (String variable : List.of(Contexts.ENDPOINTS, Contexts.GROUP)) {
            String wins = root().terminal().environment().getOrDefault(variable, "");
            if (!wins.isEmpty()) {
                print("but " + variable + " is set, and wins: " + Passwords.hideInAddresses(wins)
                        + "; to use a context: unset " + variable);
            }
        }
    }

    private void print(String line) {
        root().terminal().out().println(line);
        root().terminal().out().flush();
    }
}
