package io.raftlite.node;

import io.raftlite.Status;
import io.raftlite.bootstrap.Reason;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.cluster.HostedGroups;
import io.raftlite.node.cluster.ManagedGroups;
import io.raftlite.node.group.RunningGroup;
import io.raftlite.node.storage.DataDirectory;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.Optional;

/** Lets the checker of a simulation read what a node keeps to itself. It changes nothing. */
public final class NodeInternals {
    private final RaftGroups node;
    private final Field managed = field("managed");
    private final Map<String, RunningGroup> groups;

    /** @param node may still be starting */
    public NodeInternals(RaftGroups node) {
        this.node = node;
        this.groups = ((HostedGroups) read(field("groups"))).all();
    }

    private static Field field(String name) {
        try {
            Field field = RaftGroups.class.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException renamed) {
            throw new IllegalStateException(renamed);
        }
    }

    private Object read(Field field) {
        try {
            return field.get(node);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Returns a view of all groups, with the catalog. */
    public Map<String, RunningGroup> groups() {
        return groups;
    }

    public static RunningGroup group(RaftNode node) {
        return node.group();
    }

    /** Returns the catalog as far as the node has applied it; null if it has none. */
    public Catalog.State catalog() {
        return read(managed) instanceof Optional<?> found && found.orElse(null) instanceof ManagedGroups own
                ? own.catalog().state()
                : null;
    }

    /** Returns the latest status, without reading a clock. */
    public static Status status(RaftNode group) {
        return group.group().engine().monitor().published();
    }

    /** Returns whether a member reports the condition {@code recovered-elsewhere}, without reading its disk. */
    public static boolean isRecoveredElsewhere(RaftNode group) {
        return group.group().engine().bootstrap().decision().reason() == Reason.RECOVERED_CLUSTER;
    }

    public static Optional<Throwable> haltCause(RaftNode group) {
        return group.group().parts().lifecycle().cause();
    }

    public static DataDirectory data(RaftNode group) {
        return group.group().parts().directory().orElseThrow();
    }
}
