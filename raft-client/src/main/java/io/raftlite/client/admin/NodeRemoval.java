package io.raftlite.client.admin;

import io.raftlite.client.Groups;
import io.raftlite.client.Groups.Group;
import io.raftlite.client.Members;
import io.raftlite.client.MovePlan;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.doctor.MemberLists;
import io.raftlite.client.doctor.ZoneFindings;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Endpoint;
import io.raftlite.health.GroupHealth;
import io.raftlite.health.MemberHealth;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.OverviewResponse;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes or replaces a node in all groups. A repetition skips the groups that are done.
 *
 * <p>Groups are created, moved and deleted meanwhile, so the work is done in rounds, each with a new list. A round moves created
 * groups to other nodes. Only if none can move, it changes the members of the groups that remain. The catalog comes last, because
 * groups can arrive at the node until it has left the catalog.
 */
public final class NodeRemoval {
    /** An undisturbed removal takes three rounds. */
    private static final int MAX_ROUNDS = 20;

    private static final Advice SEE_MEMBERS =
            Advice.of("see the members: ", new Advice("ClusterAdmin.listGroups()", "raft-client groups"));

    /** The change to make in each group of the old node; {@code oldId} is the node's id in that group. */
    private interface Step {
        void execute(Group group, MemberChanges members, String oldId) throws InterruptedException;
    }

    /** Moves those of some groups away from the old node that can be moved, and returns whether there were any. */
    private interface Evacuation {
        boolean execute(List<Group> groups) throws InterruptedException;
    }

    private final AdminRequests cluster;
    private final MemberChanges changes;
    private final Consumer<String> notes;
    private final String old;

    /** The old node's display name, by which a move names it. */
    private String name;

    /** The groups that the old node has left. */
    private final SortedSet<String> left = new TreeSet<>();

    /** The groups whose members were changed directly, or needed no change. */
    private final Set<String> seen = new HashSet<>();

    /** The groups that have lost a voter, by what they still tolerate. */
    private final Map<String, List<String>> shrunk = new TreeMap<>();

    /** @param notes gets a sentence for each step */
    public NodeRemoval(MemberChanges changes, String old, Consumer<String> notes) {
        if (changes.index().isPresent()) {
            throw new IllegalStateException("onlyAt() does not work for all groups, each of which has its own index");
        }
        this.cluster = changes.cluster();
        this.changes = changes;
        this.notes = notes;
        this.old = MemberChanges.requireId(old);
        this.name = old;
    }

    public SortedSet<String> remove(Duration wait) throws InterruptedException {
        OverviewResponse before = new GroupRequests(cluster).overview();
        inEachGroup(groups -> moveAway(groups, wait), (group, members, oldId) -> {
            boolean wasVoter = members.members()
                    .find(oldId)
                    .filter(Members.Member::isVoter)
                    .isPresent();
            Members rest = members.make("remove", oldId);
            if (wasVoter) {
                shrunk.computeIfAbsent(tolerance(rest, group.name(), before), same -> new ArrayList<>())
                        .add(group.name());
            }
        });
        // Fail if no group had the node: after a typo, a script must not stop a node that is still a member.
        if (left.isEmpty()) {
            throw new Refused(
                    old + " is no member of any group; nothing was done", ClientCodes.NO_SUCH_NODE, SEE_MEMBERS);
        }
        warnOfZones();
        return left;
    }

    private void warnOfZones() {
        try {
            ZoneFindings.risks(new GroupRequests(cluster).overview())
                    .forEach(risk -> notes.accept("warning: " + risk + "; see raft-client doctor"));
        } catch (RaftClientException failure) {
            // The node is removed, so the command must not fail.
            notes.accept("the zones were not checked: " + failure.getMessage() + "; see raft-client doctor");
        }
    }

    /** Moves the old node's votes to other nodes. A group loses a voter only if no node can take it, or by force. */
    private boolean moveAway(List<Group> groups, Duration wait) throws InterruptedException {
        if (groups.stream().noneMatch(group -> find(group, old).isPresent())) {
            groups.forEach(group -> requireNoMove(group, ""));
            return false;
        }
        MovePlan plan = PlacementRequests.of(cluster).remove(old);
        for (Group group : groups) {
            Optional<String> target = plan.moves().stream()
                    .filter(move -> move.group().equals(group.name()))
                    .map(move -> move.to().name())
                    .findFirst();
            requireNoMove(group, target.orElse(""));
            if (target.isEmpty()
                    && group.members().size() == 1
                    && find(group, old).filter(group.members()::contains).isPresent()) {
                throw new Refused(
                        old + " is the only member of the group " + group.name()
                                + (left.isEmpty() ? "; nothing was done" : ""),
                        ErrorCodes.INVALID_CHANGE,
                        Advice.of(
                                "move or delete that group first, or replace the node: ",
                                new Advice(
                                        "ClusterAdmin.replaceNode()",
                                        "raft-client members replace " + DisplayText.shellQuoted(old)
                                                + " NEW-ID NEW-URL")));
            }
        }
        // A group that cannot move must not keep the others without a spare voter, so they move first.
        if (plan.moves().isEmpty() && !changes.isForced() && !plan.skipped().isEmpty()) {
            throw cannotMove(plan.skipped().get(0));
        }
        return move(plan, wait);
    }

    private RaftClientException cannotMove(MovePlan.Skipped group) {
        String what = "the group " + group.group() + " cannot move away from " + old + ": " + group.reason();
        return group.code().equals(ClientCodes.NO_QUORUM)
                ? new RaftClientException.Unavailable(
                        what, ErrorCodes.NO_LEADER, Advice.of("see what to do: ", Advice.EXAMINE))
                : new Refused(
                        what,
                        ErrorCodes.UNSAFE,
                        Advice.of(
                                (group.code().equals("target-full")
                                        ? "free some space or add a node"
                                        : "start the nodes that are down"),
                                ", and repeat this command; with ",
                                new Advice("ClusterAdmin.forced()", "--force"),
                                ", such groups lose a voter instead"));
    }

    /** Returns what a group tolerates with these members. The overview knows the faults that their leader does not see. */
    public static String tolerance(Members members, String group, OverviewResponse overview) {
        Map<String, MemberHealth> states = new HashMap<>();
        overview.groups().stream()
                .filter(listed -> listed.name().equals(group))
                .flatMap(listed -> listed.replicas().stream())
                .forEach(replica -> MemberHealth.ofCode(replica.health())
                        .filter(MemberLists::outlastsChange)
                        .ifPresent(state -> states.put(replica.node(), state)));
        GroupHealth health = MemberLists.health(members, states);
        return DisplayText.count(health.voters(), "voter") + ", and tolerating "
                + DisplayText.count(Math.max(0, health.tolerates()), "failure");
    }

    private boolean move(MovePlan plan, Duration wait) throws InterruptedException {
        for (MovePlan.Move move : GroupMover.makeAll(cluster, plan, GroupMover.PARALLEL, wait, notes)) {
            if (Stream.of(
                            move.from().id(),
                            move.from().name(),
                            move.from().url().toString())
                    .anyMatch(old::equals)) {
                left.add(move.group());
            }
        }
        return !plan.moves().isEmpty();
    }

    public SortedSet<String> replace(String id, URI address, Duration wait) throws InterruptedException {
        List<Group> groups = groups();
        requireOneNode(groups);
        if (groups.stream()
                .anyMatch(group ->
                        find(group, old).isPresent() && find(group, old).equals(find(group, id)))) {
            throw MemberChanges.replacedByItself(old);
        }
        if (groups.stream()
                        .noneMatch(group -> find(group, old).isPresent()
                                || at(group, address).isPresent())
                && groups.stream().noneMatch(group -> hasMember(group, old) || hasMember(group, id))) {
            throw new Refused(
                    old + " is no member of any group; nothing was done", ErrorCodes.INVALID_CHANGE, SEE_MEMBERS);
        }
        if (groups.stream()
                .filter(Group::isCatalog)
                .anyMatch(catalog -> Stream.of(find(catalog, old), at(catalog, address))
                        .flatMap(Optional::stream)
                        .anyMatch(catalog.standbys()::contains))) {
            throw new Refused(
                    "a standby neither replaces a node, nor is replaced; nothing was done",
                    ErrorCodes.INVALID_CHANGE,
                    "for a new standby, remove the old one, and start a node with --join and --standby");
        }
        Optional<Groups.Node> replacement = groups.stream()
                .filter(group -> group.isCatalog() && find(group, old).isPresent())
                .findAny()
                .map(catalog -> join(catalog, id, address));
        groups.forEach(
                group -> requireNoMove(group, replacement.map(Groups.Node::name).orElse(id)));
        Groups.Node target = replacement.orElse(new Groups.Node(id, id, address));
        String newId = target.id();
        inEachGroup(
                remaining -> move(movesTo(target, remaining), wait),
                (group, members, oldId) -> members.replace(oldId, newId, address, wait, step -> {}));
        if (left.isEmpty()) {
            notes.accept(old + " is no member of any group; nothing was done");
        }
        return left;
    }

    /** Adds the new node to the catalog, unless it is a member already: only members start run-time groups. */
    private Groups.Node join(Group catalog, String id, URI address) {
        Optional<Groups.Node> known = at(catalog, address);
        if (known.equals(find(catalog, old))) {
            throw MemberChanges.replacedByItself(old);
        }
        return known.orElseGet(() -> {
            try (AdminRequests one = cluster.group(catalog.name())) {
                changes.in(one).add(id, address, false);
            } catch (Refused refusal) {
                return joined(address).orElseThrow(() -> refusal);
            }
            return joined(address).orElse(new Groups.Node(id, id, address));
        });
    }

    private Optional<Groups.Node> joined(URI address) {
        return groups().stream().filter(Group::isCatalog).findAny().flatMap(catalog -> at(catalog, address));
    }

    /** Returns a move for each run-time group in which the old node is a member, and the new one has no vote yet. */
    private MovePlan movesTo(Groups.Node target, List<Group> groups) {
        List<MovePlan.Move> moves = groups.stream()
                .filter(group -> isCreated(group) && find(group, old).isPresent() && !isVoter(group, target.id()))
                .map(group -> new MovePlan.Move(
                        group.name(), "", find(group, old).orElseThrow(), target, 0, false, List.of()))
                .toList();
        return new MovePlan(moves, List.of());
    }

    private boolean isVoter(Group group, String id) {
        if (find(group, id).isEmpty()) {
            return false;
        }
        try (AdminRequests one = cluster.group(group.name())) {
            return changes.in(one)
                    .members()
                    .find(id)
                    .filter(Members.Member::isVoter)
                    .isPresent();
        }
    }

    /** Refuses a group with another move in progress, which would add the old node again or lose its target. */
    private void requireNoMove(Group group, String replacement) {
        group.move()
                .filter(move -> move.to().equals(name)
                        || (move.from().equals(name) && !move.to().equals(replacement)))
                .ifPresent(move -> {
                    throw new Refused(
                            "the group " + group.name() + " is moving from " + move.from() + " to " + move.to(),
                            ErrorCodes.CONFLICT,
                            Advice.of(
                                    "wait for that, or cancel it: ",
                                    new Advice(
                                            "ClusterAdmin.moveGroup()",
                                            "raft-client groups move " + group.name() + " "
                                                    + DisplayText.shellQuoted(move.to()) + " "
                                                    + DisplayText.shellQuoted(move.from()))));
                });
    }

    /** Finds the old node's name, and refuses if it is ambiguous: the plan would empty one node, and the other lose its votes. */
    private void requireOneNode(List<Group> groups) {
        findOne(groups, old).ifPresent(node -> name = node.name());
    }

    /** Returns the node with this id, name or address, as the catalog knows it if it does; refuses a name of several nodes. */
    static Optional<Groups.Node> findOne(List<Group> groups, String old) {
        Map<String, Groups.Node> nodes = new TreeMap<>();
        for (Group group : groups) {
            // In a fixed group, a node may have another id.
            if (!group.kind().isEmpty()) {
                findAll(group, old).forEach(node -> nodes.put(node.id(), node));
            }
        }
        if (nodes.size() > 1) {
            throw new Refused(
                    old + " names several nodes; nothing was done",
                    ErrorCodes.INVALID_CHANGE,
                    "give the id or the address of one: "
                            + nodes.values().stream()
                                    .map(node -> node.id() + " at " + node.url())
                                    .collect(Collectors.joining(", ")));
        }
        return nodes.values().stream()
                .findFirst()
                .or(() -> groups.stream()
                        .flatMap(group -> find(group, old).stream())
                        .findFirst());
    }

    private void inEachGroup(Evacuation evacuation, Step step) throws InterruptedException {
        try {
            List<Group> remaining = groups();
            requireOneNode(remaining);
            for (int round = 1; !remaining.isEmpty(); round++) {
                if (round > MAX_ROUNDS) {
                    throw new Refused(
                            "groups keep arriving at " + old,
                            ErrorCodes.CONFLICT,
                            Advice.of(
                                    "keep new groups away from it, and repeat this command: ",
                                    new Advice(
                                            "ClusterAdmin.drain()",
                                            "raft-client drain " + DisplayText.shellQuoted(old))));
                }
                if (!evacuation.execute(remaining)) {
                    executeInAll(step, remaining);
                }
                remaining = groups().stream().filter(this::remains).toList();
            }
        } finally {
            // Also after a failure, because a repetition knows nothing of these groups.
            shrunk.forEach(
                    (tolerance, groups) -> notes.accept("left with " + tolerance + ": " + String.join(", ", groups)));
        }
        if (!left.isEmpty()) {
            notes.accept(old + " has left " + DisplayText.count(left.size(), "group") + "; you can stop it");
        }
    }

    /** Returns whether a group needs another round. The old node may return to a run-time group, or to its name. */
    private boolean remains(Group group) {
        if (!isCreated(group)) {
            return !seen.contains(group.name());
        }
        if (group.move().filter(move -> move.to().equals(name)).isPresent()) {
            return true;
        }
        // The catalog learns of a direct change a little later.
        return find(group, old).isPresent() && (!seen.contains(group.name()) || isStillMember(group));
    }

    private boolean isStillMember(Group group) {
        try (AdminRequests one = cluster.group(group.name())) {
            return member(group, changes.in(one)).isPresent();
        }
    }

    private void executeInAll(Step step, List<Group> groups) throws InterruptedException {
        for (Group group : groups) {
            if (group.isCatalog() && groups.size() > 1) {
                continue;
            }
            seen.add(group.name());
            try {
                execute(step, group);
            } catch (RaftClientException failure) {
                notes.accept("stopped in the group " + group.name() + "; to continue, run the same command again");
                throw failure;
            }
        }
    }

    private void execute(Step step, Group group) throws InterruptedException {
        if (find(group, old).isEmpty() && !group.kind().isEmpty()) {
            return;
        }
        try (AdminRequests one = cluster.group(group.name())) {
            Optional<Members.Member> member = member(group, changes.in(one));
            if (member.isPresent()) {
                step.execute(group, changes.in(one), member.get().id());
                left.add(group.name());
                notes.accept("group " + group.name() + ": " + old + " has left");
            }
        }
    }

    /** Asks a group for the old node, because the list of groups may be stale. */
    private Optional<Members.Member> member(Group group, MemberChanges members) {
        try {
            Members list = members.members();
            return find(group, old).map(Groups.Node::id).flatMap(list::find).or(() -> list.find(old));
        } catch (Refused refusal) {
            if (isCreated(group) && refusal.code().equals(ClientCodes.UNKNOWN_GROUP)) {
                return Optional.empty();
            }
            throw refusal;
        }
    }

    private List<Group> groups() {
        return new GroupRequests(cluster).list().all();
    }

    static boolean isCreated(Group group) {
        return !group.kind().isEmpty() && !group.isCatalog();
    }

    private boolean hasMember(Group group, String id) {
        try (AdminRequests one = cluster.group(group.name())) {
            return group.kind().isEmpty() && changes.in(one).members().find(id).isPresent();
        }
    }

    private static Optional<Groups.Node> find(Group group, String node) {
        return findAll(group, node).stream().findFirst();
    }

    /** Returns the member with this id, or else those with this name or address. */
    private static List<Groups.Node> findAll(Group group, String node) {
        boolean isId = group.nodes().stream().anyMatch(member -> member.id().equals(node));
        return group.nodes().stream()
                .filter(member -> isId
                        ? member.id().equals(node)
                        : member.name().equals(node) || member.url().toString().equals(node))
                .toList();
    }

    static Optional<Groups.Node> at(Group group, URI address) {
        return group.nodes().stream()
                .filter(member -> member.url().equals(Endpoint.withoutGroup(address)))
                .findAny();
    }
}
