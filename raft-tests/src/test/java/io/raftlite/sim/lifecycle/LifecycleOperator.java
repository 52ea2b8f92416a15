package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.Bootstrap;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.sim.Lots;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The operators of a {@link LifecycleRun}. Their operations overlap. They choose by the latest committed state, and change it only
 * by requests to the nodes, and by starting, stopping and wiping machines.
 */
final class LifecycleOperator {
    enum Operation {
        CREATE,
        MOVE,
        /** Moves a group to a node that has had it before. */
        MOVE_BACK,
        CANCEL,
        DELETE,
        CREATE_AGAIN,
        CHANGE_GROUP,
        CHANGE_CLUSTER,
        ADD_NODE,
        /** Removes a node, which keeps its disk and its service. */
        REMOVE_NODE,
        REPLACE_NODE,
        /** Wipes a disk, and starts the node with its usual flags. */
        WIPE,
        /** Cuts, empties or deletes a file of a stopped node, and wipes its disk if it then refuses its data. */
        DAMAGE_FILE,
        /** Removes one or two nodes, wipes them, and adds them again. */
        REINSTALL_NODE;

        boolean needsCatalog() {
            return compareTo(CHANGE_GROUP) <= 0;
        }

        boolean destroysData() {
            return this == WIPE || this == DAMAGE_FILE || this == REINSTALL_NODE;
        }
    }

    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final LifecycleClient client;
    private final Lots random;
    private final Map<NodeId, Long> wipedNanos = new HashMap<>();

    LifecycleOperator(LifecycleRun run, Lots random) {
        this.run = run;
        this.checker = run.checker();
        this.random = random;
        this.client = new LifecycleClient(run, random);
    }

    LifecycleClient client() {
        return client;
    }

    /** Starts one operator, who works until the faults end. */
    void start() {
        LifecycleSettings settings = run.settings();
        run.eventQueue().in(random.between(0, settings.operationPauseNanos() * settings.operators()), () -> {
            if (run.hasFaults()
                    && checker.root() != null
                    && !run.recovery().isRecovering()
                    && !run.founders().isRestoring()) {
                String name = random.oneOf(settings.names());
                Operation operation = random.oneOf(settings.operations());
                boolean lacksGroup =
                        operation.needsCatalog() && catalog().group(name).isEmpty();
                execute(lacksGroup ? Operation.CREATE : operation, name);
            }
            if (run.hasFaults()) {
                start();
            }
        });
    }

    private Catalog.State catalog() {
        return checker.catalogs().latest();
    }

    private void execute(Operation operation, String name) {
        Optional<GroupEntry> group = catalog().group(name);
        boolean isDone = switch (operation) {
            case CREATE -> (group.isEmpty() || random.happens(0.2)) && create(name);
            case MOVE -> move(group.orElseThrow(), checker.nodes());
            case MOVE_BACK -> move(group.orElseThrow(), formerMembers(group.orElseThrow()));
            case CANCEL -> cancel(group.orElseThrow());
            case DELETE -> client.delete(name);
            case CREATE_AGAIN -> client.delete(name) && create(name);
            case CHANGE_GROUP -> changeMembers(history(group.orElseThrow()), checker.nodes());
            case CHANGE_CLUSTER -> changeMembers(checker.root(), installed());
            case ADD_NODE -> addNode().isPresent();
            case REMOVE_NODE -> checker.nodes().size() > 2 && remove(victim());
            case REPLACE_NODE -> replace(victim());
            case WIPE -> wipeAny();
            case DAMAGE_FILE -> damage(run.host(random.oneOf(installed())));
            case REINSTALL_NODE -> reinstall();
        };
        if (isDone) {
            run.count("operation " + operation);
        }
    }

    GroupHistory history(GroupEntry group) {
        return checker.runTimeGroup(group.name(), group.id());
    }

    private List<NodeId> installed() {
        return run.hosts().stream()
                .filter(LifecycleHost::isInstalled)
                .map(LifecycleHost::id)
                .toList();
    }

    /** Returns a node to ask: mostly a member, but an operator's list of addresses may be out of date. */
    NodeId anyNodeBut(NodeId excluded) {
        List<NodeId> nodes = new ArrayList<>(run.hasFaults() && random.happens(0.1) ? installed() : checker.nodes());
        nodes.remove(excluded);
        return nodes.isEmpty() ? NodeId.of(excluded.value().equals("A") ? "B" : "A") : preferRunning(nodes);
    }

    NodeId preferRunning(List<NodeId> nodes) {
        return prefer(nodes, node -> run.host(node).isListening(), 0.8);
    }

    private NodeId prefer(List<NodeId> nodes, Predicate<NodeId> isPreferred, double probability) {
        List<NodeId> preferred = nodes.stream().filter(isPreferred).toList();
        return random.oneOf(!preferred.isEmpty() && random.happens(probability) ? preferred : nodes);
    }

    /** Returns a member to get rid of, often one that is down or has lost its data. */
    NodeId victim() {
        GroupHistory root = checker.root();
        return prefer(
                checker.nodes(), node -> !run.host(node).isAwake() || root.hasLostDisk(node, root.committed), 0.6);
    }

    boolean create(String name) {
        List<NodeId> on = new ArrayList<>(checker.nodes());
        int size = random.oneOf(List.of(1, 2, 3, 3, 3, 3, 5));
        while (on.size() > size) {
            on.remove(random.oneOf(on));
        }
        return client.create(name, on);
    }

    private List<NodeId> formerMembers(GroupEntry group) {
        List<NodeId> former = history(group).copies.stream()
                .map(GroupCopy::id)
                .filter(node -> !group.members().has(node.value()))
                .toList();
        return former.isEmpty() ? checker.nodes() : former;
    }

    private boolean move(GroupEntry group, List<NodeId> targets) {
        if (group.move().isPresent() && random.happens(0.8)) {
            // Another move would be refused.
            return random.happens(0.1) && cancel(group);
        }
        NodeId to = prefer(targets, node -> !group.members().has(node.value()), 0.9);
        List<NodeId> members =
                group.members().addresses().keySet().stream().map(NodeId::of).toList();
        NodeId from = prefer(members, node -> history(group).copyAt(node).isPresent(), 0.7);
        return client.move(group.name(), from.value(), to.value());
    }

    /** Moves a group away from a node, or deletes it. */
    void takeGroupFrom(NodeId node) {
        List<GroupEntry> groups = catalog().groups().values().stream()
                .filter(group -> group.members().has(node.value()))
                .toList();
        if (groups.isEmpty()) {
            return;
        }
        GroupEntry group = random.oneOf(groups);
        NodeId to = prefer(checker.nodes(), other -> !group.members().has(other.value()), 1);
        var _ = random.happens(0.75)
                ? client.move(group.name(), node.value(), to.value())
                : client.delete(group.name());
    }

    /** Cancels the open move, or one that it begins itself. */
    private boolean cancel(GroupEntry group) {
        if (group.move().isEmpty()) {
            run.eventQueue().in(0, () -> move(group, checker.nodes()));
            run.threads()
                    .await(
                            () -> catalog()
                                    .group(group.name())
                                    .flatMap(GroupEntry::move)
                                    .isPresent(),
                            2 * SECOND);
        }
        return catalog()
                .group(group.name())
                .flatMap(GroupEntry::move)
                .filter(open -> client.move(group.name(), open.to(), open.from()))
                .isPresent();
    }

    private boolean changeMembers(GroupHistory group, List<NodeId> candidates) {
        NodeId node = random.oneOf(candidates);
        Optional<Member> member = group.committed.member(node);
        if (member.isEmpty()) {
            return client.members(group, "add", node, random.happens(0.8) ? "" : ",\"voter\":false");
        }
        if (random.happens(0.3)) {
            return client.members(group, member.get().kind() == Member.Kind.VOTER ? "demote" : "promote", node, "");
        }
        return client.members(group, "remove", node, "")
                && (random.happens(0.5) || client.members(group, "add", node, ""));
    }

    /** Adds a node on a machine that is not in use. */
    Optional<NodeId> addNode() {
        return run.hosts().stream()
                .filter(host -> !host.isInstalled() && !checker.nodes().contains(host.id()))
                .filter(host ->
                        !run.recovery().isRecovering() && !run.founders().isRestoring())
                .findFirst()
                .filter(this::addNode)
                .map(LifecycleHost::id);
    }

    /** Starts a node with {@code --join}, and waits until it is a member. */
    boolean addNode(LifecycleHost host) {
        host.install(anyNodeBut(host.id()), 0);
        run.threads().await(() -> checker.root().committed.contains(host.id()), 10 * SECOND);
        return checker.nodes().contains(host.id());
    }

    /** Returns the groups that still exist, the catalog last. */
    List<GroupHistory> liveGroups() {
        List<GroupHistory> live = new ArrayList<>();
        catalog().groups().values().forEach(group -> live.add(history(group)));
        checker.groups().stream()
                .filter(group -> !group.isRunTime && group != checker.root())
                .forEach(live::add);
        live.add(checker.root());
        return live;
    }

    /** Removes a node from each group, and then from the catalog; sometimes also if a group has kept it. */
    private boolean remove(NodeId node) {
        boolean insists = random.happens(0.3);
        for (GroupHistory group : liveGroups()) {
            if (group.committed.contains(node) && !client.members(group, "remove", node, "") && !insists) {
                return false;
            }
        }
        return !checker.nodes().contains(node);
    }

    /** Replaces a node by a new one in all groups, as {@code members replace} does, and retires its machine. */
    boolean replace(NodeId old) {
        Optional<NodeId> successor = addNode();
        if (successor.isEmpty()) {
            return false;
        }
        for (GroupEntry group : catalog().groups().values()) {
            if (group.members().has(old.value())
                    && !client.move(group.name(), old.value(), successor.get().value())) {
                return false;
            }
        }
        boolean isReplaced = client.members(checker.root(), "replace", old, ",\"by\":\"" + successor.get() + "\"");
        if (isReplaced && remove(old)) {
            retire(old);
        }
        return isReplaced;
    }

    /** Takes the machine of a removed node out of service, unless a group still needs its disk. */
    void retire(NodeId node) {
        if (mayWipe(run.host(node))) {
            run.host(node).retire();
        }
    }

    private boolean reinstall() {
        List<NodeId> removed = new ArrayList<>();
        for (int left = random.oneOf(List.of(1, 2, 2));
                left > 0 && checker.nodes().size() > 1;
                left--) {
            NodeId node = victim();
            if (remove(node) && wipe(run.host(node))) {
                removed.add(node);
            }
        }
        // A node with --join adds itself.
        return !removed.isEmpty()
                && removed.stream()
                        .allMatch(node ->
                                run.host(node).contact() != null || client.members(checker.root(), "add", node, ""));
    }

    /** Prefers the first founder, and mostly leaves a new disk the time to show what it does. */
    private boolean wipeAny() {
        NodeId node = random.happens(0.3) ? NodeId.of("A") : random.oneOf(installed());
        boolean isNew = wipedNanos.containsKey(node) && run.eventQueue().now() - wipedNanos.get(node) < 30 * SECOND;
        return (!isNew || random.happens(0.03)) && wipe(run.host(node));
    }

    /** Wipes enough founders for a second log. The other nodes have time to call them, and are then out of reach. Blocks. */
    void wipeFounders() {
        List<NodeId> founders = new ArrayList<>(installed());
        founders.removeIf(node -> run.host(node).contact() != null);
        int quorum = run.settings().founders() / 2 + 1;
        if (checker.root() == null || founders.size() < quorum) {
            return;
        }
        if (checker.nodes().size() <= quorum && addNode().isPresent()) {
            run.threads().sleep(random.between(0, 5 * SECOND));
        }
        while (founders.size() > quorum) {
            founders.remove(random.oneOf(founders));
        }
        run.count(LifecycleSituation.FOUNDERS_WIPED, true);
        run.count(
                LifecycleSituation.FOUNDERS_WIPED_AFTER_A_RECOVERY,
                run.recovery().hasEnded());
        run.count(
                LifecycleSituation.FOUNDERS_WIPED_WITH_BOOTSTRAP_ALL,
                quorum > 1 && run.settings().bootstrap() == Bootstrap.ALL);
        founders.forEach(node -> wipeNow(run.host(node)));
        run.threads().sleep(random.between(0, 40 * SECOND));
        long nanos = random.between(5 * SECOND, 25 * SECOND);
        for (NodeId node : installed()) {
            if (!founders.contains(node)) {
                run.nemesis().detach(run.host(node), nanos);
            }
        }
        run.threads().sleep(nanos);
    }

    private boolean damage(LifecycleHost host) {
        if (run.hosts().stream().anyMatch(LifecycleHost::refusesDamage) || !mayWipe(host) || !host.damage()) {
            return false;
        }
        run.threads().sleep(random.between(2 * SECOND, 8 * SECOND));
        run.count(LifecycleSituation.DAMAGE_TOLERATED, host.isDamaged() && !host.refusesDamage());
        run.count(LifecycleSituation.DAMAGE_REFUSED, host.refusesDamage() && wipe(host));
        return true;
    }

    private boolean wipe(LifecycleHost host) {
        if (!run.hasFaults() || !host.isInstalled() || !mayWipe(host)) {
            return false;
        }
        wipeNow(host);
        return true;
    }

    private void wipeNow(LifecycleHost host) {
        wipedNanos.put(host.id(), run.eventQueue().now());
        run.count(LifecycleSituation.DISK_WIPED, true);
        host.wipe(random.between(0, random.happens(0.5) ? SECOND : 10 * SECOND));
    }

    /** Mostly keeps a majority of each group, because only a recovery could follow. */
    private boolean mayWipe(LifecycleHost host) {
        if (run.needsAllDisks()) {
            return false;
        }
        if (run.settings().isEveryday()
                && liveGroups().stream().anyMatch(group -> group.committed.contains(host.id()))) {
            return false;
        }
        return (run.hasFaults() && run.settings().isReckless())
                || liveGroups().stream()
                        .filter(group ->
                                group == checker.root() || run.settings().isEveryday() || random.happens(0.7))
                        .noneMatch(group -> group.lacksMajority(node ->
                                !node.equals(host.id()) && !run.host(node).refusesDamage()));
    }
}
