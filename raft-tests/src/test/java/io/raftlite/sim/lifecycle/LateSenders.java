package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.node.RaftNode;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.CatalogCommand;
import io.raftlite.sim.Lots;
import java.util.ArrayList;
import java.util.List;

/**
 * The senders of a {@link LifecycleRun} that misbehave. They send old commands of the catalog again, repeat changes of members that name
 * an old configuration, and take the steps of a repair out of order. The shipped nodes and clients seldom or never do so, and the guards
 * against it would else not be tested.
 */
final class LateSenders {
    /** A change of members that is meant for the configuration at an index. */
    private record Change(GroupHistory group, String cluster, long index, String body) {}

    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final Lots random;
    private final LifecycleClient client;
    private final List<Change> changes = new ArrayList<>();

    LateSenders(LifecycleRun run, Lots random) {
        this.run = run;
        this.checker = run.checker();
        this.random = random;
        this.client = new LifecycleClient(run, random);
    }

    /** Misbehaves now and then, until the faults end. */
    void start() {
        if (run.settings().hasLateSenders() && run.hasFaults()) {
            misbehave();
            run.eventQueue().in(random.between(0, 4 * SECOND), this::start);
        }
    }

    /** Sends one command or request, if this run has such senders. Does not block. */
    void misbehave() {
        if (!run.settings().hasLateSenders() || checker.root() == null) {
            return;
        }
        List<Runnable> steps = List.of(this::repeatCommand, this::repeatChange, this::takeCopy, this::readmit);
        run.eventQueue().in(0, random.oneOf(steps));
    }

    /** Begins the repair of a node with its second step, if this run has such senders. A random moment seldom comes before the bar. Blocks. */
    void skipBar(LifecycleHost victim) {
        for (GroupCopy copy : List.copyOf(victim.copies())) {
            if (run.settings().hasLateSenders() && copy.group.isRunTime && isVoter(copy)) {
                takeCopy("damaged", copy);
            }
        }
    }

    /** Records a change of members that names the index of its configuration. */
    void requested(String name, long index, String body) {
        run.operator().liveGroups().stream()
                .filter(group -> group != null && group.name.equals(name))
                .forEach(group -> changes.add(new Change(group, group.cluster, index, body)));
    }

    /**
     * A create or a move cannot name its target, so only the session of its sender keeps it from being applied again.
     *
     * <p>The command gets a new number, which no node gives to a retry. It stands for a request that arrives for the first time after
     * its sender has restarted, and has used another session. A link drops such a call with its channel, but a {@code POST} is applied.
     */
    private void repeatCommand() {
        OldCommandChecker old = checker.oldCommands();
        List<CatalogCommand> commands = old.commands().stream()
                .filter(command ->
                        !(command instanceof CatalogCommand.Create || command instanceof CatalogCommand.Move))
                .toList();
        GroupCopy catalog = run.host(random.oneOf(checker.nodes())).copy(Catalog.NAME);
        if (commands.isEmpty() || catalog == null || !catalog.runs() || !old.isOfCluster(catalog)) {
            return;
        }
        CatalogCommand any = random.oneOf(commands);
        CatalogCommand command = commands.stream()
                .filter(late -> freesFixedName(late) && random.happens(0.5))
                .findFirst()
                .orElse(any);
        RaftNode node = catalog.node;
        run.note(() -> catalog + " sends again: " + command);
        old.sentAgain(command);
        run.count(LifecycleSituation.OLD_COMMAND_SENT, true);
        catalog.host.jvm().enter(() -> {
            var _ = node.submit(old.encode(command));
        });
        if (freesFixedName(command)) {
            // The node soon corrects its registration, so a random create would seldom find the name free.
            NodeId other = run.operator().anyNodeBut(NodeId.of(((CatalogCommand.Register) command).node()));
            var _ = client.create(run.settings().fixedName(), List.of(other));
        }
    }

    /** Returns whether a command is a registration from before its node had the fixed group. */
    private boolean freesFixedName(CatalogCommand command) {
        String name = run.settings().fixedName();
        return command instanceof CatalogCommand.Register late
                && !run.settings().isEveryday()
                && !late.fixedGroups().contains(name)
                && run.checker().oldCommands().commands().stream()
                        .anyMatch(other -> other instanceof CatalogCommand.Register later
                                && later.node().equals(late.node())
                                && later.fixedGroups().contains(name));
    }

    private void repeatChange() {
        if (changes.isEmpty()) {
            return;
        }
        Change change = random.oneOf(changes);
        GroupHistory group = change.group;
        if (!isOfSameLog(change) || group.committedIndex <= change.index) {
            return;
        }
        boolean isDone = client.members(group, change.body);
        run.count(LifecycleSituation.OLD_CHANGE_SENT, true);
        checker.require(
                !isDone || !isOfSameLog(change), group, "a change of an old configuration takes effect", change.body);
    }

    private boolean isOfSameLog(Change change) {
        return isOrdinary(change.group) && change.group.cluster.equals(change.cluster);
    }

    /** A request names a group by its name, which may also be that of a second log, of a lost one, or of a later group. */
    private boolean isOrdinary(GroupHistory group) {
        return run.operator().liveGroups().contains(group)
                && !group.isDeleted
                && group.logs.size() == 1
                && checker.root().logs.size() == 1
                && !run.recovery().isRecovering();
    }

    /** Asks a voter to give up its copy, without the bar or the removal that must come first. */
    private void takeCopy() {
        List<GroupCopy> voters = run.hosts().stream()
                .flatMap(host -> host.copies().stream())
                .filter(this::isVoter)
                .toList();
        if (voters.isEmpty() || run.settings().isPlain()) {
            return;
        }
        takeCopy(random.oneOf(List.of("damaged", "leftovers")), random.oneOf(voters));
    }

    private void takeCopy(String route, GroupCopy copy) {
        boolean isTaken = client.giveUp(route, copy);
        run.count(LifecycleSituation.STEP_OUT_OF_ORDER, true);
        checker.require(!isTaken || !isVoter(copy), copy.group, "a voter gives up its copy on request", copy);
    }

    private boolean isVoter(GroupCopy copy) {
        return isOrdinary(copy.group)
                && copy.group.isOfFirstLog(copy)
                && !copy.host.isLost()
                && copy.group
                        .committed
                        .member(copy.id())
                        .filter(member ->
                                member.kind() == Member.Kind.VOTER && member.incarnation() == copy.incarnation)
                        .isPresent();
    }

    /** Readmits a member that is not barred, or that still has its damaged copy. */
    private void readmit() {
        GroupHistory group = random.oneOf(run.operator().liveGroups());
        if (!isOrdinary(group) || group.committed.members().isEmpty()) {
            return;
        }
        Member member = random.oneOf(group.committed.members());
        boolean isDone = client.members(
                group,
                "{\"change\":\"readmit\",\"id\":\"" + member.id() + "\",\"index\":" + group.committedIndex + "}");
        checker.require(
                !isDone || member.isBarred() || !isOrdinary(group),
                group,
                "a member is readmitted without a bar",
                member.id() + " in " + group);
    }
}
