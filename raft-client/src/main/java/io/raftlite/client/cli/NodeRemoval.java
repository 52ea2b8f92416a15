package io.raftlite.client.cli;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.Groups;
import io.raftlite.client.Groups.Group;
import io.raftlite.client.Members;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Endpoint;
import io.raftlite.common.Durations;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Removes or replaces a node in all groups. The catalog comes last, because a node that has left it takes no
 * part in moves. A repetition skips the groups that are done.
 */
final class NodeRemoval {
    /** The change to make in each group of the old node; {@code oldId} is the node's id in that group. */
    private interface Step {
        void execute(Group group, ClusterAdmin admin, String oldId) throws InterruptedException;
    }

    private final CommandContext context;
    private final String old;
    private int changed;

    NodeRemoval(CommandContext context, String old) {
        this.context = context;
        this.old = old;
    }

    int remove(boolean isForced) throws InterruptedException {
        for (Group group : context.admin().listGroups().all()) {
            requireNoMove(group, "");
            if (group.members().size() == 1
                    && find(group, old).filter(group.members()::contains).isPresent()) {
                throw new Refused(
                        old + " is the only member of the group " + group.name() + "; nothing was done",
                        "invalid-change",
                        "move or delete that group first, or replace the node: raft-client members replace "
                                + DisplayText.shellQuoted(old) + " NEW-ID NEW-URL");
            }
        }
        inEachGroup((group, admin, oldId) -> (isForced ? admin.forced() : admin).remove(oldId));
        // Fail if no group had the node: after a typo, a script must not stop a node that is still a member.
        return changed == 0 ? ExitCode.REFUSED : ExitCode.DONE;
    }

    int replace(String id, URI address, Duration wait, Terminal terminal) throws InterruptedException {
        List<Group> groups = context.admin().listGroups().all();
        if (groups.stream()
                        .noneMatch(group -> find(group, old).isPresent()
                                || at(group, address).isPresent())
                && groups.stream().noneMatch(group -> hasMember(group, old) || hasMember(group, id))) {
            throw new Refused(
                    old + " is no member of any group; nothing was done",
                    "invalid-change",
                    "see the members: raft-client groups");
        }
        if (groups.stream().filter(Group::isCatalog).anyMatch(catalog -> Stream.of(
                        find(catalog, old), at(catalog, address))
                .flatMap(Optional::stream)
                .anyMatch(catalog.standbys()::contains))) {
            throw new Refused(
                    "a standby neither replaces a node, nor is replaced; nothing was done",
                    "invalid-change",
                    "for a new standby, remove the old one, and start a node with --join and --standby");
        }
        Optional<Groups.Node> replacement = groups.stream()
                .filter(group -> group.isCatalog() && find(group, old).isPresent())
                .findAny()
                .map(catalog -> join(catalog, id, address));
        groups.forEach(
                group -> requireNoMove(group, replacement.map(Groups.Node::name).orElse(id)));
        String newId = replacement.map(Groups.Node::id).orElse(id);
        // A move mostly waits for the nodes, so several run at a time.
        List<Group> movable = groups.stream()
                .filter(group -> isCreated(group)
                        && find(group, old).isPresent()
                        && find(group, newId).isEmpty())
                .toList();
        changed += GroupsCommand.forEach(movable, group -> {
                    move(group, find(group, old).orElseThrow().id(), newId, wait);
                    noteLeft(group);
                    return group;
                })
                .size();
        inEachGroup((group, admin, oldId) -> {
            if (isCreated(group)
                    && admin.members()
                            .find(newId)
                            .filter(Members.Member::isVoter)
                            .isEmpty()) {
                move(group, oldId, newId, wait);
                return;
            }
            try (ProgressLine line = ProgressLine.of(terminal)) {
                admin.reportingTo(line).replace(oldId, newId, address, wait);
            }
        });
        return ExitCode.DONE;
    }

    /** Adds the new node to the catalog, unless it is a member already: only members start created groups. */
    private Groups.Node join(Group catalog, String id, URI address) {
        Optional<Groups.Node> known = at(catalog, address);
        if (known.equals(find(catalog, old))) {
            throw new Refused(
                    old + " has the address " + address + "; nothing was done",
                    "invalid-change",
                    "give the new node another port, or first remove the old one: raft-client members remove "
                            + DisplayText.shellQuoted(old));
        }
        return known.orElseGet(() -> {
            try (RaftClient client = context.client().group(catalog.name())) {
                client.admin().addLearner(id, address);
            } catch (Refused refusal) {
                return joined(address).orElseThrow(() -> refusal);
            }
            return joined(address).orElse(new Groups.Node(id, id, address));
        });
    }

    private Optional<Groups.Node> joined(URI address) {
        return context.admin().listGroups().all().stream()
                .filter(Group::isCatalog)
                .findAny()
                .flatMap(catalog -> at(catalog, address));
    }

    private void move(Group group, String oldId, String newId, Duration wait) {
        if (!context.admin().moveGroup(group.name(), oldId, newId, wait)) {
            throw new Refused(
                    newId + " has not caught up in the group " + group.name() + " within " + Durations.format(wait)
                            + "; the move continues",
                    "not-caught-up",
                    "check whether it runs: raft-client doctor");
        }
    }

    /** Refuses a group with another move in progress, which would add the old node again or lose its target. */
    private void requireNoMove(Group group, String replacement) {
        String name = find(group, old).map(Groups.Node::name).orElse(old);
        group.move()
                .filter(move -> move.to().equals(name)
                        || (move.from().equals(name) && !move.to().equals(replacement)))
                .ifPresent(move -> {
                    throw new Refused(
                            "the group " + group.name() + " is moving from " + move.from() + " to " + move.to(),
                            "conflict",
                            "wait for that, or cancel it: raft-client groups move " + group.name() + " "
                                    + DisplayText.shellQuoted(move.to()) + " " + DisplayText.shellQuoted(move.from()));
                });
    }

    private void inEachGroup(Step step) throws InterruptedException {
        Set<String> seen = new HashSet<>();
        List<Group> remaining = context.admin().listGroups().all();
        while (!remaining.isEmpty()) {
            // New groups can be created on the old node until it leaves the catalog, so the catalog comes last.
            for (Group group : remaining.size() == 1
                    ? remaining
                    : remaining.stream().filter(one -> !one.isCatalog()).toList()) {
                seen.add(group.name());
                try {
                    execute(step, group);
                } catch (RaftClientException failure) {
                    context.note("stopped in the group " + group.name() + "; to continue, run the same command again");
                    throw failure;
                }
            }
            remaining = context.admin().listGroups().all().stream()
                    .filter(group -> !seen.contains(group.name()))
                    .filter(group -> group.kind().isEmpty()
                            || group.isCatalog()
                            || find(group, old).isPresent())
                    .toList();
        }
        context.note(
                changed == 0
                        ? old + " is no member of any group; nothing was done"
                        : old + " has left " + DisplayText.count(changed, "group") + "; you can stop it");
    }

    private void execute(Step step, Group group) throws InterruptedException {
        Optional<String> listed = find(group, old).map(Groups.Node::id);
        if (listed.isEmpty() && !group.kind().isEmpty()) {
            return;
        }
        try (RaftClient client = context.client().group(group.name())) {
            // The list of groups may be stale, and has no ids from nodes of release 1.1.
            Members members = client.admin().members();
            Optional<Members.Member> member = listed.flatMap(members::find).or(() -> members.find(old));
            if (member.isPresent()) {
                step.execute(group, client.admin(), member.get().id());
                changed++;
                noteLeft(group);
            }
        }
    }

    private void noteLeft(Group group) {
        context.note("group " + group.name() + ": " + old + " has left");
    }

    private static boolean isCreated(Group group) {
        return !group.kind().isEmpty() && !group.isCatalog();
    }

    private boolean hasMember(Group group, String id) {
        try (RaftClient client = context.client().group(group.name())) {
            return group.kind().isEmpty() && client.admin().members().find(id).isPresent();
        }
    }

    private static Optional<Groups.Node> find(Group group, String node) {
        return group.nodes().stream()
                .filter(member -> member.id().equals(node))
                .findFirst()
                .or(() -> group.nodes().stream()
                        .filter(member -> member.name().equals(node)
                                || member.url().toString().equals(node))
                        .findFirst());
    }

    private static Optional<Groups.Node> at(Group group, URI address) {
        return group.nodes().stream()
                .filter(member -> member.url().equals(Endpoint.withoutGroup(address)))
                .findAny();
    }
}
