package io.raftlite.node.cluster;

import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.group.RunningGroup;
import io.raftlite.protocol.StatusResponse.Condition;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** Compares the groups that a node runs with those that it should run. The methods block. */
public final class GroupReadiness {
    private final NodeConfig config;
    private final HostedGroups groups;
    private final Optional<ManagedGroups> managed;

    public GroupReadiness(NodeConfig config, HostedGroups groups, Optional<ManagedGroups> managed) {
        this.config = config;
        this.groups = groups;
        this.managed = managed;
    }

    /** Returns why some group cannot count on this node yet; empty if all can. Groups with data here count before they are opened. */
    String unready() {
        return unreadyAmong(name -> true);
    }

    /** Like {@link #unready()}, but for some of the groups. */
    String unreadyAmong(Predicate<String> counts) {
        Set<String> names = new TreeSet<>(groups.all().keySet());
        try {
            names.addAll(groups.onDisk());
        } catch (NodeException failure) {
            return failure.withFlags();
        }
        // The catalog's list is complete only once it has caught up, so that is checked first.
        if (managed.isPresent()
                && counts.test(Catalog.NAME)
                && !unready(Catalog.NAME).isEmpty()) {
            return unready(Catalog.NAME);
        }
        managed.ifPresent(own -> {
            Catalog.State state = own.catalog().state();
            String self = own.catalog().status().self().value();
            names.removeIf(own::isOutdated);
            state.groups().values().stream()
                    .filter(group -> group.members().has(self))
                    .map(GroupEntry::name)
                    .forEach(names::add);
        });
        names.removeIf(counts.negate());
        List<String> reasons = names.stream()
                .map(this::unready)
                .filter(reason -> !reason.isEmpty())
                .toList();
        if (reasons.isEmpty()) {
            return names.isEmpty() ? "this node has started no group" : "";
        }
        return (names.size() - reasons.size()) + " of " + names.size() + " groups are ready; " + reasons.get(0);
    }

    private String unready(String name) {
        String reason = groups.find(name)
                .map(group -> group.status().removed() && !name.equals(Catalog.NAME) ? "" : group.obstacle())
                .or(() -> managed.filter(own -> own.isOutdated(name)).map(own -> DamagedCopies.OUTDATED.detail()))
                .or(() -> groups.failure(name).map(Condition::detail))
                .orElse("the node has not opened it");
        return reason.isEmpty() ? "" : name + ": " + reason;
    }

    /** Returns whether a copy looks like a leftover that this node will not delete by itself. Does not block. */
    boolean isOrphan(String name) {
        return isLeftover(name, own -> own.catalog().state())
                && managed.filter(own -> !unready(Catalog.NAME).isEmpty() || isPending(own, name))
                        .isEmpty();
    }

    private static boolean isPending(ManagedGroups own, String name) {
        String self = own.catalog().status().self().value();
        return !own.isKept(own.catalog().state(), name)
                && own.catalog().state().leftovers().stream()
                        .anyMatch(leftover ->
                                leftover.group().equals(name) && leftover.node().equals(self));
    }

    /**
     * A copy may hold a vote and committed entries, so it takes evidence that this node is no member: for a group of the catalog, that
     * the catalog says so and no leader contacts the copy, or a recovery has left it out; for any other, that the copy knows of
     * its removal.
     */
    private boolean isLeftover(String name, Function<ManagedGroups, Catalog.State> state) {
        Optional<Status> copy = groups.find(name).map(RunningGroup::status);
        return managed.filter(own -> own.has(name))
                .map(own -> {
                    Catalog.State current = state.apply(own);
                    return own.isKept(current, name)
                            || (copy.filter(status -> !status.leader().isNone()).isEmpty()
                                    && !own.isListed(current, name)
                                    && !own.isUnreportedMember(current, name));
                })
                .orElseGet(() -> !name.equals(Catalog.NAME)
                        && copy.filter(Status::removed).isPresent());
    }

    /** Deletes a leftover at this node only, and returns whether there was a copy. */
    boolean deleteLeftover(String name) {
        Optional<ManagedGroups> catalog = managed.filter(own -> own.has(name));
        if (groups.find(name).isEmpty() && catalog.isEmpty()) {
            return false;
        }
        // An outdated copy has its proof, also while this node cannot read the catalog.
        if (catalog.filter(own -> own.isOutdated(name)).isEmpty()
                && !isLeftover(name, own -> own.catalog().read().join())) {
            throw new RaftException.Rejected(
                    RaftException.Rejected.Reason.INVALID_CHANGE,
                    config.name() + " is a member of the group " + name
                            + ", so its copy stays; move or delete the group," + " or remove this member first");
        }
        try {
            if (catalog.isPresent()) {
                catalog.get().delete(name);
            } else {
                groups.discard(name);
            }
            return true;
        } catch (IOException | NodeException failure) {
            throw new IllegalStateException("cannot delete the group " + name + ": " + failure.getMessage(), failure);
        }
    }
}
