package io.raftlite.node.catalog;

import io.raftlite.node.catalog.CatalogCommand.Create;
import io.raftlite.node.catalog.CatalogCommand.Delete;
import io.raftlite.node.catalog.CatalogCommand.Deleted;
import io.raftlite.node.catalog.CatalogCommand.Forget;
import io.raftlite.node.catalog.CatalogCommand.Move;
import io.raftlite.node.catalog.CatalogCommand.Register;
import io.raftlite.node.catalog.CatalogCommand.Report;
import io.raftlite.node.catalog.CatalogCommand.Shrunk;
import io.raftlite.node.catalog.GroupEntry.Membership;
import io.raftlite.placement.Planner;
import io.raftlite.replica.Versions;
import io.raftlite.typed.TypedMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The replicated list of a cluster's nodes and Raft groups; the state machine of the group {@link #NAME}. The result of
 * a command is empty, or says why it was refused.
 */
public final class Catalog extends TypedMachine<CatalogCommand, String, Catalog.State> {
    /** The name of the catalog's own group, whose members are the nodes of the cluster. */
    public static final String NAME = "_catalog";

    /** The maximum number of groups in a cluster, and on one node, where data that awaits deletion counts too. */
    public static final int MAX_GROUPS = 10_000;

    public static final int MAX_GROUPS_PER_NODE = Planner.MAX_GROUPS_PER_NODE;

    /**
     * The commands are the same in both versions. A node of release 2.0 begins new stores with version 4 until the catalog has risen. The
     * existing version must never change: a catalog that has not risen names none in its data.
     */
    private static final Versions VERSIONS = new Versions(4, 5);

    /**
     * The whole catalog. It never changes, so any thread may read it.
     *
     * @param index the index of the last command
     * @param deleteIndex the index of the last command that deleted a group
     */
    public record State(
            SortedMap<String, Register> nodes,
            SortedMap<String, GroupEntry> groups,
            List<Leftover> leftovers,
            long index,
            long deleteIndex) {
        public Optional<GroupEntry> group(String name) {
            return Optional.ofNullable(groups.get(name));
        }

        /** Returns a group only if it has this id: a name comes back after a delete. */
        public Optional<GroupEntry> group(String name, String id) {
            return group(name).filter(group -> group.id().equals(id));
        }

        /** Returns the name of a node, or its id if it has not registered. */
        public String name(String node) {
            Register known = nodes.get(node);
            return known == null ? node : known.name();
        }

        /** Returns the zone of a node; empty if it has none, or has not registered. */
        public String zone(String node) {
            Register known = nodes.get(node);
            return known == null ? "" : known.zone();
        }

        /** Returns the names of the nodes whose programs start a group with this name by themselves. */
        public List<String> nodesWithFixed(String group) {
            return nodes.values().stream()
                    .filter(node -> node.hasFixed(group))
                    .map(Register::name)
                    .toList();
        }

        /** Returns whether all these nodes have registered a fixed group. */
        public boolean isFixedAt(String group, List<String> ids) {
            return ids.stream()
                    .allMatch(id -> nodes.containsKey(id) && nodes.get(id).hasFixed(group));
        }

        /** Returns whether a group of the catalog has this name, or a deleted one that may still serve. */
        boolean isTaken(String group) {
            return groups.containsKey(group) || mayServeDeleted(group);
        }

        public Stream<Leftover> leftoversOf(String group) {
            return leftovers.stream().filter(leftover -> leftover.group().equals(group));
        }

        /** Returns whether enough members of a deleted group still have their data to elect a leader. */
        boolean mayServeDeleted(String group) {
            List<Leftover> left =
                    leftoversOf(group).filter(Leftover::isOfDeletedGroup).toList();
            return left.stream()
                    .anyMatch(one -> left.stream().filter(one::isSibling).count() >= one.quorum());
        }

        /**
         * Returns whether a node may be added to a group. It may not while it may still have old data of that group:
         * the leader would bind the member to that disk's incarnation, and refuse it for good once the node has deleted
         * the data.
         */
        public boolean mayAdd(String group, String node) {
            return !hasLeftover(group, node)
                    && group(group).filter(known -> known.members().has(node)).isEmpty();
        }

        private boolean hasLeftover(String group, String node) {
            return leftoversOf(group).anyMatch(leftover -> leftover.node().equals(node));
        }
    }

    private final Runnable onChange;
    private volatile State state = new State(new TreeMap<>(), new TreeMap<>(), List.of(), 0, 0);

    /** The next state, during a command. Commands are rare, so a copy is cheaper than a lock for every reader. */
    private State next = state;

    /** Creates an empty catalog, which calls {@code onChange} after each command; that must not block. */
    public Catalog(Runnable onChange) {
        this.onChange = onChange;
    }

    /** Returns the state as far as this node has applied it. Thread-safe. */
    @Override
    public State state() {
        return state;
    }

    @Override
    protected void restore(State restored) {
        state = restored;
        onChange.run();
    }

    @Override
    protected String apply(CatalogCommand command) {
        next = new State(
                new TreeMap<>(state.nodes),
                new TreeMap<>(state.groups),
                new ArrayList<>(state.leftovers),
                index(),
                command instanceof Delete ? index() : state.deleteIndex);
        String refusal = "";
        if (command instanceof Register node) {
            next.nodes.put(node.node(), node);
        } else if (command instanceof Forget node) {
            next.nodes.remove(node.node());
            next.leftovers.removeIf(leftover -> leftover.node().equals(node.node()));
        } else if (command instanceof Create create) {
            refusal = create(create.group());
        } else if (command instanceof Move move) {
            refusal = move(move);
        } else if (command instanceof Delete delete) {
            delete(delete);
        } else if (command instanceof Report report) {
            report(report.group(), report.readIndex());
        } else if (command instanceof Deleted deleted) {
            Leftover gone = deleted.leftover();
            next.leftovers.removeIf(left -> left.isSibling(gone) && left.node().equals(gone.node()));
        } else if (command instanceof Shrunk shrunk) {
            next.leftovers.replaceAll(left -> left.isSibling(shrunk.leftover()) && shrunk.quorum() < left.quorum()
                    ? new Leftover(left.group(), left.node(), left.index(), left.configurationIndex(), shrunk.quorum())
                    : left);
        }
        state = next;
        onChange.run();
        return refusal;
    }

    private String create(GroupEntry group) {
        GroupEntry known = next.groups.get(group.name());
        if (known != null) {
            Set<String> nodes = known.members().addresses().keySet();
            boolean isSame = known.kind().equals(group.kind())
                    && (nodes.equals(group.founders().keySet())
                            || known.founders().keySet().equals(group.founders().keySet()));
            return isSame
                    ? ""
                    : "the group " + group.name() + " exists, of the kind " + known.kind() + " on " + names(nodes)
                            + "; move it, delete it, or choose another name";
        }
        if (next.mayServeDeleted(group.name())) {
            Set<String> nodes = new TreeSet<>();
            next.leftoversOf(group.name()).forEach(leftover -> nodes.add(leftover.node()));
            return "the deleted group " + group.name() + " may still run on " + names(nodes)
                    + "; repeat its delete until that is done, and start those nodes if they are down";
        }
        if (next.groups.size() >= MAX_GROUPS) {
            return "the cluster has " + MAX_GROUPS + " groups, which is the limit; delete one first";
        }
        for (String node : group.founders().keySet()) {
            String refusal = refusal(node, group.kind());
            if (!refusal.isEmpty()) {
                return refusal;
            }
        }
        next.groups.put(group.name(), group);
        return "";
    }

    /**
     * Returns why a node cannot host one more group, or the empty string. A node that has not registered may have any
     * kind.
     */
    private String refusal(String node, String kind) {
        Register known = next.nodes.get(node);
        if (known != null && !known.kinds().contains(kind)) {
            return "the node " + next.name(node) + " has no state machine of the kind " + kind + ", only "
                    + known.machineKinds() + "; name one of these, or register the kind in its program";
        }
        long count = next.groups.values().stream()
                        .filter(group -> group.members().has(node)
                                || group.move()
                                        .filter(move -> move.to().equals(node))
                                        .isPresent())
                        .count()
                + next.leftovers.stream()
                        .filter(leftover -> leftover.node().equals(node))
                        .count();
        return count < MAX_GROUPS_PER_NODE
                ? ""
                : "the node " + next.name(node) + " has " + MAX_GROUPS_PER_NODE
                        + " groups, which is the limit; choose another node";
    }

    private List<String> names(Set<String> nodes) {
        return nodes.stream().map(next::name).toList();
    }

    private String move(Move move) {
        GroupEntry group = next.groups.get(move.group());
        if (group == null) {
            return "there is no group " + move.group() + " that was created at run time";
        }
        GroupEntry.Move wanted = new GroupEntry.Move(move.from(), move.to());
        Membership members = group.members();
        String refusal;
        if (group.move().isPresent()) {
            GroupEntry.Move open = group.move().get();
            boolean mayReplace = open.equals(wanted) || open.equals(new GroupEntry.Move(move.to(), move.from()));
            refusal = mayReplace
                    ? ""
                    : "the group " + group.name() + " is moving from " + next.name(open.from()) + " to "
                            + next.name(open.to()) + "; wait for that, or cancel it with the opposite move";
        } else if (members.has(move.from()) == members.voters().contains(move.to())) {
            refusal = "the group " + group.name() + " is on "
                    + names(members.addresses().keySet()) + "; move it from one of these nodes to another node";
        } else if (!members.has(move.from())) {
            return "";
        } else {
            refusal = refusal(move.to(), group.kind());
        }
        if (refusal.isEmpty()) {
            next.groups.put(group.name(), group.with(members, Optional.of(wanted)));
        }
        return refusal;
    }

    private void delete(Delete delete) {
        String name = delete.group();
        GroupEntry group = next.groups.get(name);
        if (group != null && group.id().equals(delete.id())) {
            next.groups.remove(name);
            int quorum = group.members().voters().size() / 2 + 1;
            for (String node : group.members().addresses().keySet()) {
                leave(new Leftover(name, node, index(), Long.MAX_VALUE, quorum));
            }
        }
    }

    private void leave(Leftover leftover) {
        next.leftovers.removeIf(
                other -> other.group().equals(leftover.group()) && other.node().equals(leftover.node()));
        next.leftovers.add(leftover);
    }

    private void report(GroupEntry reported, long readIndex) {
        GroupEntry group = next.groups.get(reported.name());
        Membership members = reported.members();
        if (group == null) {
            // The catalog was recovered from an old copy. A group that was deleted must not come back this way.
            if (readIndex >= next.deleteIndex
                    && next.leftoversOf(reported.name()).findAny().isEmpty()) {
                next.groups.put(reported.name(), reported);
            }
            return;
        }
        if (!group.id().equals(reported.id()) || group.members().isAfter(members)) {
            return;
        }
        for (String node : group.members().addresses().keySet()) {
            if (!members.has(node)) {
                leave(new Leftover(group.name(), node, index(), members.index(), Integer.MAX_VALUE));
            }
        }
        // A leader that has not seen the move yet may still be executing the opposite one.
        boolean hasMoved = group.move().equals(reported.move()) && ReconcilePlanner.isDone(group.move(), members);
        next.groups.put(
                group.name(), group.with(members.after(group.members()), hasMoved ? Optional.empty() : group.move()));
    }

    @Override
    public Optional<Versions> declaredVersions() {
        return Optional.of(VERSIONS);
    }
}
