package io.raftlite.client;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The groups of a cluster, and where they are. Reach one with {@link RaftClient#group}.
 *
 * @param all in the order of their names, but with the catalog last; empty if the nodes have one cluster instead
 * @param leftovers the data that nodes have yet to delete, according to the catalog
 * @param orphans the copies that run at a node that is no member of their group, and stay until {@link ClusterAdmin#pruneGroup}
 * @param unreachable the nodes that have not responded. A group is missing if the catalog lacks it and only these nodes have it
 */
public record Groups(List<Group> all, List<Leftover> leftovers, List<Leftover> orphans, List<URI> unreachable) {
    /** The name of the group that lists the run-time groups. Its members are the nodes of the cluster. */
    public static final String CATALOG = "_catalog";

    /**
     * A node.
     *
     * @param id its id as a member
     * @param name its display name
     * @param url the address of its port, without the path of a group
     */
    public record Node(String id, String name, URI url) {}

    /**
     * A group.
     *
     * @param kind that of its state machine if it is a run-time group; {@code _catalog} for the catalog; else empty
     * @param members its voters and learners, without its standbys
     * @param move the move that is in progress
     * @param standbys the nodes that keep a copy of it, and are not meant to vote
     */
    @HasDerivedGetters
    public record Group(String name, String kind, List<Node> members, Optional<Move> move, List<Node> standbys) {
        public Group {
            members = List.copyOf(members);
            standbys = List.copyOf(standbys);
        }

        /** Creates a group without standbys. */
        public Group(String name, String kind, List<Node> members, Optional<Move> move) {
            this(name, kind, members, move, List.of());
        }

        /** Returns its members, and then its standbys. */
        public List<Node> nodes() {
            return Stream.concat(members.stream(), standbys.stream()).toList();
        }

        /** Returns whether this is the catalog, which takes no commands and no restore. */
        public boolean isCatalog() {
            return kind.equals(CATALOG);
        }
    }

    /** A move of a group, with the names of the nodes. */
    public record Move(String from, String to) {}

    /** The data of a group that was deleted or has moved away, with the name of the node that still has it. */
    public record Leftover(String group, String node) {}

    public Groups {
        all = List.copyOf(all);
        leftovers = List.copyOf(leftovers);
        orphans = List.copyOf(orphans);
        unreachable = List.copyOf(unreachable);
    }
}
