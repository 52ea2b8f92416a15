package io.raftlite.node.catalog;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.junit.Values;
import io.raftlite.node.catalog.GroupEntry.Membership;
import io.raftlite.node.catalog.LocalGroups.Local;
import java.util.List;
import java.util.Optional;

/** A copy of the group {@code orders}, as the node A or the catalog sees it. A test changes what matters to it. */
final class FakeCopy {
    static final String GROUP = "orders";
    static final long LOG_ID = 7;
    static final long COMMIT_INDEX = 20;
    static final String CATALOG_LOG = CatalogView.log("catalog", 0, 0);

    private Configuration members;
    private long configurationIndex;
    private String id = "id";
    private String cluster = "cluster";
    private long firstIndex = 1;
    private long lastIndex = COMMIT_INDEX + 1;
    private long logId = LOG_ID;
    private long listedIndex;
    private boolean isOutdated;
    private boolean isLeader;
    private boolean isRunning = true;
    private Optional<GroupEntry.Move> move = Optional.empty();

    private FakeCopy(Configuration members, long configurationIndex) {
        this.members = members;
        this.configurationIndex = configurationIndex;
    }

    /** Returns a follower with a configuration of {@link Fixtures#members}, at the index 10. */
    static FakeCopy copy(String members) {
        return new FakeCopy(Fixtures.members(members), 10);
    }

    /** Returns a group that has had no leader. */
    static FakeCopy unfounded(String members) {
        return new FakeCopy(Fixtures.members(members), -1);
    }

    FakeCopy at(long index) {
        configurationIndex = index;
        return this;
    }

    FakeCopy id(String other) {
        id = other;
        return this;
    }

    FakeCopy cluster(String other) {
        cluster = other;
        return this;
    }

    FakeCopy firstIndex(long index) {
        firstIndex = index;
        return this;
    }

    /** Gives the copy a listing file, with this index of the catalog. */
    FakeCopy listedAt(long index) {
        listedIndex = index;
        return this;
    }

    FakeCopy outdated() {
        isOutdated = true;
        return stopped();
    }

    FakeCopy empty() {
        lastIndex = 0;
        logId = 0;
        return this;
    }

    FakeCopy recovered() {
        members = new Configuration(members.members(), List.of(), members.recoveries() + 1);
        return cluster("recovered");
    }

    FakeCopy joint() {
        members = new Configuration(members.members(), List.of(NodeId.of("A")), members.recoveries());
        return this;
    }

    FakeCopy leading() {
        isLeader = true;
        return this;
    }

    FakeCopy stopped() {
        isRunning = false;
        return this;
    }

    FakeCopy moving(String from, String to) {
        move = Optional.of(new GroupEntry.Move(from, to));
        return this;
    }

    /** Returns the catalog's record of this copy. Its founders are A, B and C. */
    GroupEntry entry() {
        Membership founders = Membership.of(cluster, -1, Fixtures.members("ABC"));
        Membership listed = Membership.of(cluster, configurationIndex, members);
        return new GroupEntry(GROUP, id, "store", founders.addresses(), firstIndex, listed, move);
    }

    Local local() {
        return new Local(
                new GroupFile(id, "store", firstIndex),
                cluster,
                isRunning ? Optional.of(status()) : Optional.empty(),
                Optional.of(new ListingFile(id, cluster, CATALOG_LOG, listedIndex, isOutdated))
                        .filter(file -> listedIndex > 0 || isOutdated));
    }

    Status status() {
        return Values.of(
                Status.class,
                NodeId.of("A"),
                isLeader ? Status.RoleName.LEADER : Status.RoleName.FOLLOWER,
                1,
                NodeId.NONE,
                isLeader ? NodeId.of("A") : NodeId.NONE,
                COMMIT_INDEX,
                COMMIT_INDEX,
                lastIndex,
                lastIndex,
                members,
                Math.max(0, configurationIndex),
                EntryId.ZERO,
                firstIndex,
                NodeId.NONE,
                false,
                0,
                List.of(),
                false,
                logId);
    }
}
