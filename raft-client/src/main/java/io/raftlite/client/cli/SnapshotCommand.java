package io.raftlite.client.cli;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.Groups;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.text.ClientCodes;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code snapshot}: makes a node save a snapshot. */
@Command(
        name = "snapshot",
        description = "Makes a node save a snapshot and shorten its log: the named one, else the first that responds.",
        footer = "raft-client snapshot B")
final class SnapshotCommand extends Subcommand {

    @Parameters(paramLabel = "ID", arity = "0..1", description = "the id or the name of the node")
    private @Nullable String id;

    @Override
    public Integer call() throws IOException, InterruptedException {
        CommandContext context = context();
        if (id == null || !AllGroups.exist(context)) {
            return AllGroups.run(context, group -> true, AllGroups.CONCURRENCY, (group, one) -> take(one, id));
        }
        Map<String, String> members = new LinkedHashMap<>();
        for (Groups.Group group : AllGroups.list(context).all()) {
            group.nodes().stream()
                    .filter(node -> List.of(node.id(), node.name()).contains(id))
                    .forEach(node -> members.put(group.name(), node.id()));
        }
        if (members.isEmpty()) {
            throw new UsageException("no group has a node '" + id + "'", "see their nodes: raft-client groups");
        }
        return AllGroups.run(
                context,
                List.copyOf(members.keySet()),
                AllGroups.CONCURRENCY,
                (group, one) -> take(one, members.get(group)));
    }

    private static int take(CommandContext context, @Nullable String id) {
        ClusterAdmin.Snapshot snapshot = snapshot(context.admin(), id);
        context.print(
                snapshot,
                "snapshot of index " + snapshot.index() + ", term " + snapshot.term() + ", " + snapshot.bytes()
                        + " bytes");
        return ExitCode.DONE;
    }

    private static ClusterAdmin.Snapshot snapshot(ClusterAdmin admin, @Nullable String id) {
        try {
            return id == null ? admin.snapshot() : admin.snapshot(id);
        } catch (Refused refused) {
            if (refused.code().equals(ClientCodes.NO_SUCH_NODE)) {
                throw new UsageException(String.valueOf(refused.getMessage()), refused.hintForShell());
            }
            throw refused;
        }
    }
}
