package io.raftlite.client.cli;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.NodeStatus;
import java.net.URI;
import java.util.Optional;
import picocli.CommandLine.Command;

/** {@code leader}: prints the leader. */
@Command(name = "leader", description = "Prints the name and the address of the leader.", footer = "raft-client leader")
final class LeaderCommand extends Subcommand {

    @Override
    public Integer call() {
        CommandContext context = context();
        ClusterStatus status = context.admin().status();
        Optional<NodeStatus> leader = status.leader();
        if (leader.isEmpty()) {
            AllGroups.requireSingleGroup(context);
            ClientProgram.printError(context.err(), status.verdictForShell(), "raft-client status");
            return ExitCode.UNAVAILABLE;
        }
        NodeStatus node = leader.get();
        record Leader(String name, URI url, long term) {}
        context.print(new Leader(node.name(), node.url(), node.term()), node.name() + " " + node.url());
        return ExitCode.DONE;
    }
}
