package io.raftlite.client.admin;

import io.raftlite.client.admin.BackupSet.Item;
import io.raftlite.protocol.BackupOrigin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/** A cluster as its manifests describe it. The newest one says which groups exist; the others add what their nodes knew. */
record SavedCluster(LogHistory<Manifest> manifests) {
    SortedMap<String, Manifest.Group> groups() {
        return manifests.newest().groups();
    }

    /** Returns whether these are the backups of a group that exists. */
    boolean has(LogHistory<Item> backups) {
        List<Manifest.Group> entries = entries(backups.newest().group());
        // Only its members know the log of a fixed group.
        boolean isUnidentified = !entries.isEmpty()
                && entries.stream().allMatch(entry -> entry.id().isEmpty() && entry.logId() == 0);
        return backups.all().stream()
                .anyMatch(item ->
                        entries.stream().anyMatch(entry -> entry.owns(item)) || (isUnidentified && hasMade(item)));
    }

    /** Returns whether these are the backups of a group that exists, or has existed before the newest manifest. */
    boolean knows(LogHistory<Item> backups) {
        return backups.all().stream()
                .anyMatch(item -> hasMade(item)
                        || manifests.all().stream()
                                .flatMap(manifest ->
                                        Optional.ofNullable(manifest.groups().get(item.group())).stream())
                                .anyMatch(entry -> entry.owns(item)));
    }

    private boolean hasMade(Item item) {
        long log = item.origin().catalogLogId();
        BackupOrigin newest = manifests.newest().origin();
        if (log == newest.logId()) {
            return log != 0 && item.origin().catalogIndex() <= newest.index().orElse(0L);
        }
        return manifests.all().stream().anyMatch(manifest -> manifest.origin().logId() == log);
    }

    /** Returns what each manifest says about the group that has a name now. */
    private List<Manifest.Group> entries(String name) {
        Manifest.Group current = groups().get(name);
        return manifests.all().stream()
                .flatMap(manifest -> Optional.ofNullable(manifest.groups().get(name)).stream())
                .filter(entry -> current != null && entry.id().equals(current.id()))
                .toList();
    }

    /**
     * Returns whether this cluster has nothing to restore, like one that was founded after a disaster. That is known only of
     * groups for which the directory of a member was given.
     */
    boolean isBlank(Map<String, List<LogHistory<Item>>> backups) {
        boolean hasData = backups.values().stream()
                .flatMap(List::stream)
                .anyMatch(history -> RestorePlanner.hasData(history) && knows(history));
        return !hasData
                && groups().keySet().stream()
                        .allMatch(name -> entries(name).stream().anyMatch(entry -> entry.logId() != 0)
                                || backups.getOrDefault(name, List.of()).stream()
                                        .anyMatch(this::has));
    }

    /** Returns those of these nodes whose directories were not given; none if {@code backup} has saved all groups. */
    Set<String> absent(List<String> nodes) {
        Set<String> absent = new TreeSet<>(manifests.newest().node().isEmpty() ? List.of() : nodes);
        manifests.all().forEach(manifest -> absent.remove(manifest.node()));
        return absent;
    }
}
