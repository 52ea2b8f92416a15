package io.raftlite.client.cli;

import io.raftlite.client.ClusterAdmin;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code transfer}: transfers leadership. */
@Command(
        name = "transfer",
        description = "Transfers leadership to a member, or to the best suited one.",
        footer = "raft-client transfer B")
final class TransferCommand extends Subcommand {

    @Parameters(paramLabel = "ID", arity = "0..1", description = "the new leader; else the best suited member")
    private @Nullable String id;

    @Override
    public Integer call() {
        if (id != null) {
            MembersCommand.requireId(id);
        }
        CommandContext context = context();
        ClusterAdmin admin = context.admin();
        ClusterAdmin.Leader leader = id == null ? admin.transfer() : admin.transfer(id);
        record Who(String id, String name, URI url) {}
        record Transferred(Who leader, long term) {}
        context.print(
                new Transferred(new Who(leader.id(), leader.name(), leader.url()), leader.term()),
                leader.name() + " " + leader.url() + " leads in term " + leader.term());
        return ExitCode.DONE;
    }
}
