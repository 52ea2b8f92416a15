package io.raftlite.client.cli;

import io.raftlite.client.RaftClientException;
import io.raftlite.client.Recovery;
import io.raftlite.client.Recovery.Outcome;
import io.raftlite.client.text.DisplayText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code recover}: lets the survivors continue after a majority was lost. */
@Command(
        name = "recover",
        description =
                "Lets the survivors continue after a majority was lost for good. Without --yes, it only prints the plan."
                        + " Exit code 1 if a group does not continue.",
        footer = "raft-client recover --lost B,C")
final class RecoverCommand extends Subcommand {

    private static final int DEFAULT_NODES = 3;

    @Option(
            names = "--lost",
            split = ",",
            paramLabel = "ID",
            description = "the nodes that never return with their data; --lost none withdraws a stored plan")
    private List<String> lost = new ArrayList<>();

    @Override
    public Integer call() {
        CommandContext context = root().openWithoutGroup();
        Recovery plan = plan(context);
        if (root().skipsConfirmation()) {
            plan = context.admin().recover(plan);
        }
        context.print(plan, lines(plan));
        return plan.isComplete() ? ExitCode.DONE : ExitCode.NEGATIVE_RESULT;
    }

    private Recovery plan(CommandContext context) {
        try {
            return context.admin().planRecovery(lost.stream().map(String::strip).toList());
        } catch (RaftClientException.InvalidCommand noPlan) {
            if (lost.isEmpty()) {
                throw new UsageException(
                        "no node has stored a plan to withdraw", "name the lost nodes: raft-client recover --lost A,B");
            }
            throw noPlan;
        }
    }

    private List<String> lines(Recovery plan) {
        List<String> lines = new ArrayList<>();
        lines.add("lost: " + (plan.lost().isEmpty() ? "none" : list(plan.lost())) + "; survivors: "
                + list(plan.survivors()));
        if (plan.survivors().isEmpty()) {
            lines.add("The nodes that respond know no survivor. If one runs, repeat this with its address: -e URL");
        }
        plan.groups().forEach(group -> lines.add(line(group, plan.lost())));
        if (plan.groups().stream().anyMatch(group -> !group.members().isEmpty())) {
            lines.add("Afterwards the cluster tolerates "
                    + (plan.tolerates() == 0
                            ? "no further failure; raft-client doctor says how to add nodes."
                            : DisplayText.count(plan.tolerates(), "further failure") + "."));
        }
        if (plan.groups().stream().anyMatch(group -> group.outcome() == Outcome.RECOVERED)) {
            lines.add(
                    "This is no drill: lost nodes that still run stop serving once they reach a survivor. For a drill, see raft-node recover --drill.");
        }
        if (!root().skipsConfirmation()) {
            lines.add("Nothing was changed. If the lost nodes are lost for good, repeat this with --yes.");
        } else if (!plan.staged()) {
            lines.add("Nothing was changed: there is nothing to recover.");
        } else {
            lines.add("The survivors have stored the plan. "
                    + (plan.restart().isEmpty()
                            ? "None needs a restart."
                            : "Now restart " + list(plan.restart()) + " with the usual flags.")
                    + (plan.lost().isEmpty() ? "" : " Never start " + list(plan.lost()) + " again with the old data."));
        }
        plan.groups().stream()
                .filter(group -> group.outcome() == Outcome.LOST)
                .forEach(group -> lines.addAll(steps(group, plan)));
        return lines;
    }

    private static String line(Recovery.Group group, List<String> lost) {
        // A lost node that responds has no data.
        List<String> outdated =
                group.outdated().stream().filter(node -> !lost.contains(node)).toList();
        String members = "; members " + list(group.members()) + part("; removes ", group.removed())
                + part("; adds ", group.added());
        String outcome = switch (group.outcome()) {
            case KEPT -> "keeps its majority" + (group.note().isEmpty() ? ", and loses nothing" : "") + members;
            case RECOVERED ->
                "continues from the copy at " + group.source() + ", up to index " + group.lastIndex() + " of term "
                        + group.lastTerm() + ", and loses any later entry" + members;
            case LOST -> "is LOST: no surviving member has its data" + part("; its members were ", group.removed());
            case BLOCKED -> "is NOT recovered";
            case DELETED -> "was deleted";
        };
        return (group.group().isEmpty() ? "the cluster" : group.group()) + " " + outcome
                + part("; outdated copy at ", outdated) + (group.note().isEmpty() ? "" : ": " + group.note());
    }

    private static List<String> steps(Recovery.Group group, Recovery plan) {
        String name = group.group();
        if (name.isEmpty() || name.equals("_catalog")) {
            return List.of("Start a new cluster on new directories, and restore a backup into it.");
        }
        if (group.kind().isEmpty()) {
            return List.of(
                    "To bring " + name + " back, let your program start it on new directories, and then:",
                    "  raft-client --group " + name + " restore FILE");
        }
        int former = group.removed().isEmpty() ? DEFAULT_NODES : group.removed().size();
        // The lost nodes that need a restart are back on empty disks.
        List<String> nodes = Stream.concat(plan.survivors().stream(), plan.restart().stream())
                .distinct()
                .limit(former)
                .toList();
        List<String> steps = new ArrayList<>(List.of(
                "To bring " + name
                        + " back from a backup, after the restart (raft-client backup --verify DIR names the FILE):",
                "  raft-client groups delete " + name + " --yes",
                "  raft-client groups create " + name + " --kind " + group.kind() + " --on "
                        + DisplayText.shellQuoted(String.join(",", nodes)) + " --restore FILE"));
        if (nodes.size() < former) {
            steps.add("That gives it " + nodes.size() + " of " + former
                    + " members. If you can, start new nodes first, and add them to --on.");
        }
        return List.copyOf(steps);
    }

    private static String part(String label, List<String> nodes) {
        return nodes.isEmpty() ? "" : label + list(nodes);
    }

    private static String list(List<String> nodes) {
        return String.join(", ", nodes);
    }
}
