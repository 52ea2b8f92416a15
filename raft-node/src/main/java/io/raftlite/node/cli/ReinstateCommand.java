package io.raftlite.node.cli;

import io.raftlite.node.storage.DirectoryRecovery;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.OfflineData;
import io.raftlite.node.storage.OfflineGroups;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** {@code raft-node reinstate}: lets the members that a mistaken recovery has left behind serve again. */
final class ReinstateCommand {
    private ReinstateCommand() {}

    static CommandSpec spec() {
        CommandSpec spec = CommandSpecs.command(
                "reinstate --data data/B",
                "Lets the members that a mistaken recovery has left behind serve again.",
                "Stop the recovered nodes first, or two clusters take writes. What the recovered groups have taken is not carried over.",
                "Keep their directories, which may have the only current copies of other groups: see docs/reference/recovery.md.",
                "Run this on one stopped member, and start it. The other members of its groups follow.");
        spec.addOption(CommandSpecs.required("--data", Path.class, "DIR", "the data directory of a stopped node"));
        return spec;
    }

    static int run(CommandLine.ParseResult parsed, PrintWriter out) throws IOException {
        Path directory = parsed.matchedOptionValue("--data", Path.of(""));
        LogSetup.apply("error", "text");
        List<String> reinstated = new ArrayList<>();
        List<String> failed = List.of();
        OfflineGroups.Action reinstate = (name, data) -> {
            if (DirectoryRecovery.reinstate(data)) {
                reinstated.add(name);
            }
        };
        if (GroupsDirectory.isOfGroups(directory)) {
            try (OfflineGroups groups = OfflineGroups.open(directory)) {
                failed = groups.forEach(reinstate, (group, reason) -> out.println("skipped " + group + ": " + reason));
            }
        } else {
            try (OfflineData data = OfflineData.open(directory)) {
                reinstate.run(data.birth().self().value(), data);
            }
        }
        out.println(
                reinstated.isEmpty()
                        ? "Nothing was changed: no recovery keeps this data from serving."
                        : "Reinstated " + String.join(", ", reinstated)
                                + ". Start the node with its usual flags, and run raft-client doctor.");
        return failed.isEmpty() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }
}
