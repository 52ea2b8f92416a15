package io.raftlite.node.cluster;

import io.raftlite.RaftException.Rejected;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.host.NodeHost;
import io.raftlite.node.http.Addresses;
import io.raftlite.node.members.PeerReport;
import io.raftlite.protocol.GroupsResponse.Fault;
import io.raftlite.protocol.MemberInfo;
import io.raftlite.protocol.StatusResponse;
import io.raftlite.protocol.StatusResponse.Condition;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Says which copies of groups at this node need a repair or have failed to open, and moves a damaged one aside. Thread-safe. */
public final class DamagedCopies {

    private final NodeHost host;
    private final HostedGroups groups;
    private final Optional<ManagedGroups> managed;

    public DamagedCopies(NodeHost host, HostedGroups groups, Optional<ManagedGroups> managed) {
        this.host = host;
        this.groups = groups;
        this.managed = managed;
    }

    /** Returns what keeps a copy from serving until somebody acts. Does not block. */
    Optional<Condition> fault(String group) {
        return managed.flatMap(own -> own.damageOfGroupFile(group))
                .or(() -> groups.find(group).flatMap(copy -> copy.conditions().needsRepair()))
                .or(() -> groups.failure(group));
    }

    List<Fault> faults() {
        Set<String> names = new TreeSet<>(groups.all().keySet());
        names.addAll(groups.failed());
        managed.ifPresent(own -> names.addAll(own.catalog().copies()));
        List<Fault> faults = new ArrayList<>();
        for (String name : names) {
            fault(name).ifPresent(fault -> faults.add(new Fault(name, fault.code(), fault.detail())));
        }
        return faults;
    }

    /**
     * Moves the damaged copy of a run-time group to the trash, and returns whether there was one. The node then starts the group empty.
     * It asks the leader first: until the others have barred this member, its copy may be the last one with an entry. Blocks.
     */
    boolean moveAside(String name) {
        if (fault(name).filter(Condition::isDamage).isEmpty()) {
            return false;
        }
        ManagedGroups own = managed.orElseThrow(() -> notRunTime(name));
        GroupEntry group = own.catalog().state().group(name).orElseThrow(() -> notRunTime(name));
        String self = own.catalog().status().self().value();
        try {
            // The checks run while nothing else opens or deletes the group, so a late request cannot hit its next copy.
            return own.moveAside(name, () -> {
                if (fault(name).filter(Condition::isDamage).isEmpty()) {
                    return false;
                }
                requireBarred(group, self);
                return true;
            });
        } catch (IOException failure) {
            throw new Rejected(Rejected.Reason.CONFLICT, "cannot move " + name + " aside: " + failure.getMessage());
        }
    }

    private Rejected notRunTime(String name) {
        return new Rejected(
                Rejected.Reason.INVALID_CHANGE,
                host.config().name() + " opens the group " + name
                        + " only when it starts, so it cannot replace its copy while it runs");
    }

    private void requireBarred(GroupEntry group, String self) {
        boolean isBarred = group.members().addresses().entrySet().stream()
                .filter(node -> !node.getKey().equals(self))
                .map(node -> Addresses.inGroup(URI.create(node.getValue()), group.name()))
                .flatMap(member -> host.security().peers().tryStatus(member.toString()).stream())
                .map(PeerReport::status)
                .anyMatch(status -> status.clusterId().equals(group.members().cluster()) && hasBarred(status, self));
        if (!isBarred) {
            throw new Rejected(
                    Rejected.Reason.CONFLICT,
                    "no leader of " + group.name() + " shows that it has barred " + self + ", so the copy stays");
        }
    }

    private static boolean hasBarred(StatusResponse status, String self) {
        return status.role().equals("leader")
                && status.hasSettledMembers()
                && status.members().stream()
                        .filter(member -> member.id().equals(self))
                        .anyMatch(MemberInfo::isBarred);
    }
}
