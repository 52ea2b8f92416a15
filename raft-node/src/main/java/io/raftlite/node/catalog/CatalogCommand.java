package io.raftlite.node.catalog;

import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A command of the {@link Catalog}. All are idempotent. They are stored in logs, so their names and components must not
 * change.
 */
public sealed interface CatalogCommand {
    /**
     * A node registers its name, the kinds of state machines that its program has, and the names of its fixed groups.
     *
     * @param kinds also has {@code fixed:NAME} for each fixed group, {@code zone:NAME}, and {@code role:standby} for
     *     {@link Standbys}, because release 1.2 refuses a record with another component. No kind has a colon
     */
    record Register(String node, String name, SortedSet<String> kinds) implements CatalogCommand {
        private static final String FIXED = "fixed:";
        private static final String ZONE = "zone:";
        private static final String STANDBY = "role:standby";

        /** Returns this record with the mark of a standby. */
        public Register asStandby() {
            return with(List.of(STANDBY));
        }

        boolean isStandby() {
            return kinds.contains(STANDBY);
        }

        /** Returns this record with a zone, unless that is empty. */
        public Register inZone(String zone) {
            return zone.isEmpty() ? this : with(List.of(ZONE + zone));
        }

        String zone() {
            return marks(ZONE).stream().findFirst().orElse("");
        }

        Register withFixed(Collection<String> groups) {
            return with(groups.stream().map(group -> FIXED + group).toList());
        }

        private Register with(List<String> marks) {
            SortedSet<String> all = new TreeSet<>(kinds);
            all.addAll(marks);
            return new Register(node, name, all);
        }

        boolean hasFixed(String group) {
            return kinds.contains(FIXED + group);
        }

        /** Returns the groups that the program of this node starts by itself. */
        public List<String> fixedGroups() {
            return marks(FIXED);
        }

        private List<String> marks(String prefix) {
            return kinds.stream()
                    .filter(kind -> kind.startsWith(prefix))
                    .map(kind -> kind.substring(prefix.length()))
                    .toList();
        }

        List<String> machineKinds() {
            return kinds.stream().filter(kind -> !kind.contains(":")).toList();
        }
    }

    /** A node has left the cluster, so nobody waits for it to delete its leftovers. */
    record Forget(String node) implements CatalogCommand {}

    record Create(GroupEntry group) implements CatalogCommand {}

    record Move(String group, String from, String to) implements CatalogCommand {}

    /** Deletes a group. It has the id too, so that a late duplicate does not delete a new group with that name. */
    record Delete(String group, String id) implements CatalogCommand {}

    /**
     * The leader of a group reports its members.
     *
     * @param readIndex the index at which the leader has read the catalog
     */
    record Report(GroupEntry group, long readIndex) implements CatalogCommand {}

    /** A node has found, in its data of a deleted group, a configuration with a smaller quorum than the catalog knew. */
    record Shrunk(Leftover leftover, int quorum) implements CatalogCommand {}

    /** A node has deleted its data of a group. */
    record Deleted(Leftover leftover) implements CatalogCommand {}
}
