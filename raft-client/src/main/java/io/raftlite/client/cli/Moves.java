package io.raftlite.client.cli;

import io.raftlite.client.MovePlan;
import io.raftlite.client.MovePlan.Move;
import io.raftlite.client.admin.GroupMover;
import io.raftlite.client.text.DisplayText;
import java.time.Duration;

/** Shows a plan of moves, and makes them with one line of progress for each. */
record Moves(CommandContext context, MovePlan plan) {
    /** The command {@code groups rebalance}. */
    int rebalance(boolean isConfirmed, int parallel, Duration wait) throws InterruptedException {
        print();
        plan.skipped().forEach(group -> context.note("skipped " + group.group() + ": " + group.reason()));
        if (plan.moves().isEmpty()) {
            context.note(
                    plan.skipped().isEmpty() ? "the groups are balanced; nothing to move" : "nothing can move now");
        } else if (isConfirmed) {
            context.note("made "
                    + DisplayText.count(
                            GroupMover.makeAll(context.admin().requests(), plan, parallel, wait, context::note)
                                    .size(),
                            "move"));
        } else {
            context.note("nothing was moved; to make "
                    + DisplayText.count(plan.moves().size(), "move") + ", repeat this command with --yes");
        }
        if (plan.skipped().isEmpty()) {
            return ExitCode.DONE;
        }
        context.note("hint: repeat it when raft-client doctor finds no problem");
        return ExitCode.UNAVAILABLE;
    }

    private void print() {
        if (context.isJson()) {
            context.printJson(plan);
        } else if (!plan.moves().isEmpty()) {
            Table table = new Table("GROUP", "FROM", "TO", "SIZE");
            for (Move move : plan.moves()) {
                table.row(
                        move.group(),
                        move.from().name(),
                        move.to().name() + (move.isInProgress() ? "(in progress)" : ""),
                        GroupsCommand.size(move.bytes() == 0 ? null : move.bytes()));
            }
            context.print(table);
        }
    }
}
