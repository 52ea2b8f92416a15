package io.raftlite.node.catalog;

import io.raftlite.Configuration;
import io.raftlite.Status;
import io.raftlite.node.catalog.LocalGroups.Local;
import io.raftlite.protocol.CatalogResponse;
import io.raftlite.protocol.GroupNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What a committed state of the catalog says about the copies at one node. It decides which of them are outdated, as after a rollback
 * of the disk. The state is the node's own, or that of another node if the own copy of the catalog gets no entries.
 *
 * <p>A node creates a copy only while the catalog lists it as a member. When that ends, the catalog has a {@link Leftover} until the
 * node has given the copy up, or has left the cluster:
 *
 * <pre>
 *   listed ──► leftover ──► neither
 *     ▲ image                  ▲ the image returns
 * </pre>
 *
 * A catalog that lags, or was recovered from an old copy, has neither too. The copy's {@link ListingFile} rules those out.
 *
 * @param log names the catalog's log, because indexes are compared only within one
 * @param isComplete whether the state has seen the creation of every copy at the node, also of those without a listing file
 * @param groups finds a group by its name
 * @param leftovers the names of the groups of which the node has a leftover
 */
public record CatalogView(
        String log, long index, boolean isComplete, Function<String, Optional<Group>> groups, Set<String> leftovers) {

    /** What the catalog lists of a group; its {@code configurationIndex} is -1 if it is unknown. */
    public record Group(String id, boolean hasNode, Set<String> voters, long configurationIndex) {}

    /** Returns the name of a log. Nobody founds a recovered cluster again, and its members may derive different log ids. */
    public static String log(String cluster, long recoveries, long logId) {
        return recoveries > 0 ? cluster : cluster + "/" + logId;
    }

    /** Returns the view of a state that was read linearizably, from the catalog with this cluster id and configuration. */
    static CatalogView of(Catalog.State state, String cluster, Configuration nodes, String node) {
        return new CatalogView(
                log(cluster, nodes.recoveries(), nodes.logId()),
                state.index(),
                nodes.recoveries() == 0,
                name -> state.group(name)
                        .map(group -> new Group(
                                group.id(),
                                group.members().has(node),
                                group.members().voters(),
                                group.members().index())),
                state.leftovers().stream()
                        .filter(leftover -> leftover.node().equals(node))
                        .map(Leftover::group)
                        .collect(Collectors.toSet()));
    }

    /** Returns the view of another node's state. */
    public static CatalogView of(CatalogResponse state, String log, boolean isComplete, String node) {
        Map<String, Group> groups = new HashMap<>();
        for (CatalogResponse.Group group : state.groups()) {
            Set<String> voters = group.members().stream()
                    .filter(member -> member.voter().orElse(false))
                    .map(GroupNode::id)
                    .collect(Collectors.toSet());
            groups.put(
                    group.name(),
                    new Group(
                            group.id(),
                            group.has(node),
                            voters,
                            group.configurationIndex().orElse(-1)));
        }
        return new CatalogView(
                log,
                state.index(),
                isComplete,
                name -> Optional.ofNullable(groups.get(name)),
                state.leftovers().stream()
                        .filter(leftover -> leftover.node().id().equals(node))
                        .map(CatalogResponse.Leftover::group)
                        .collect(Collectors.toSet()));
    }

    /** Returns whether this state proves that a copy is outdated. The copy's status must have been read after the state. */
    public boolean excludes(String name, Local copy) {
        if (!hasSeen(copy)) {
            return false;
        }
        // A leftover is the planner's task, unless it serves by itself meanwhile.
        boolean isLeftover = leftovers.contains(name);
        Optional<Status> alone = copy.status().filter(CatalogView::leadsAlone);
        Group group = groups.apply(name).orElse(null);
        if (group == null) {
            return copy.listing().isPresent() && (!isLeftover || alone.isPresent());
        }
        if (!group.id.equals(copy.file().id())) {
            return true;
        }
        // No later configuration is committed without an only voter, so that voter has forgotten it.
        if (alone.filter(own -> own.configurationIndex() < group.configurationIndex)
                .isPresent()) {
            return true;
        }
        return !group.hasNode
                && !isLeftover
                && copy.status().filter(own -> mayBeMember(own, group)).isEmpty();
    }

    /** The cluster id of a copy is the id of its group, unless the copy was recovered or its file {@code group} is damaged. */
    private boolean hasSeen(Local copy) {
        return copy.listing()
                .map(listed -> listed.catalog().equals(log) && listed.index() <= index)
                .orElseGet(() -> isComplete && copy.cluster().equals(copy.file().id()));
    }

    private static boolean leadsAlone(Status own) {
        Configuration members = own.configuration();
        return own.isLeader() && !members.isJoint() && members.voters().size() == 1 && members.isVoter(own.self());
    }

    /** The group's leader reports a change later. A higher index alone does not show one: an old copy may have continued by itself. */
    private static boolean mayBeMember(Status own, Group group) {
        return own.configurationIndex() >= group.configurationIndex
                && own.configuration().contains(own.self())
                && own.configuration().voters().stream().anyMatch(voter -> group.voters.contains(voter.value()));
    }

    /** Returns the file for a copy that this state lists. */
    ListingFile listed(String groupId, String cluster) {
        return new ListingFile(groupId, cluster, log, index, false);
    }

    /** Returns the file for a copy that this state excludes. */
    public ListingFile outdated(Local copy) {
        return new ListingFile(
                copy.file().id(),
                copy.cluster(),
                log,
                copy.listing().map(ListingFile::index).orElse(0L),
                true);
    }
}
