package io.raftlite.client.cli;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.Members;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Endpoint;
import java.net.URI;
import java.time.Duration;
import java.util.function.Consumer;

/** Replaces a member, prints each step, and how to continue after a failure. */
final class MemberReplacement implements Consumer<Members> {
    private final CommandContext context;
    private final String group;
    private final String old;
    private final URI address;
    private String id;
    private int steps;

    /** @param group the group whose member is replaced; empty if the nodes have no groups */
    MemberReplacement(CommandContext context, String group, String old, String id, URI address) {
        this.context = context;
        this.group = group;
        this.old = old;
        this.id = id;
        this.address = address;
    }

    /**
     * Replaces the member, and returns the exit code.
     *
     * @param wait how long the new member may take to catch up
     * @throws RaftClientException if there are several groups, and the client names none
     */
    int execute(ClusterAdmin admin, Duration wait, Terminal terminal) throws InterruptedException {
        try {
            Members changed;
            try (ProgressLine line = ProgressLine.of(terminal)) {
                changed = admin.reportingTo(line).replace(old, id, address, wait, this);
            }
            context.note("step 2 of 2: " + id + " votes now." + (group.isEmpty() ? " You can stop " + old + "." : ""));
            MembersView.print(context, changed);
            return ExitCode.DONE;
        } catch (RaftClientException error) {
            if (AllGroups.isGroupRequired(error)) {
                throw error;
            }
            context.printError(error);
            printResumeHint(error);
            return ExitCode.of(error);
        }
    }

    /** Receives the members when the new one is added, and again when it votes. */
    @Override
    public void accept(Members members) {
        steps++;
        if (steps == 1) {
            // In a cluster whose ids are addresses, the new member gets its address as id, whatever the user typed.
            id = members.all().stream()
                    .filter(member -> Endpoint.withoutGroup(member.url()).equals(Endpoint.withoutGroup(address))
                            && members.find(id).isEmpty())
                    .map(Members.Member::id)
                    .findAny()
                    .orElse(id);
            context.note("step 1 of 2: " + id + (votes(members, id) ? " has caught up" : " is added and is catching up")
                    + (votes(members, old) ? "; " + old + " still votes" : ""));
        }
    }

    /** A node that has joined by itself may have taken the vote of a member that is down. */
    private static boolean votes(Members members, String member) {
        return members.find(member).filter(Members.Member::isVoter).isPresent();
    }

    /** Prints how to continue, or to undo the first step; nothing if no step was done. */
    private void printResumeHint(RaftClientException failure) {
        if (steps == 0 && !(failure instanceof OutcomeUnknown)) {
            return;
        }
        String remove = "raft-client " + (group.isEmpty() ? "" : "--group " + group + " ") + "members remove ";
        context.note("hint: to continue: "
                + (steps < 2
                        ? "run the same command again, or undo it: " + remove + DisplayText.shellQuoted(id)
                        : remove + DisplayText.shellQuoted(old)));
    }
}
