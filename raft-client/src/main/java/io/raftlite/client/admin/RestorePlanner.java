package io.raftlite.client.admin;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.raftlite.client.admin.BackupSet.Item;
import io.raftlite.client.admin.RestorePlan.Choice;
import io.raftlite.client.admin.RestorePlan.Problem;
import io.raftlite.client.admin.RestorePlan.Reason;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the backup of each group, for {@code restore} and {@code backup --verify}. It is pure: it asks no node and no clock.
 *
 * <ol>
 *   <li>The cluster: the only one with data among those that have a manifest. Its newest manifest says which groups exist.
 *   <li>The log of each group: the one that the manifest names. Without a manifest, the only one with data.
 *   <li>The file: the good one with the highest index in that log.
 * </ol>
 *
 * Dates never decide, because the later log may be the one that was founded after the disaster. Where two candidates remain,
 * the operator names a file.
 */
public final class RestorePlanner {
    private static final String NAME_ONE = "add one of these files to the command";
    private static final String NAME_IT = "to restore it all the same, add that file to the command";

    private final BackupSet set;
    private final Function<Path, Optional<String>> damage;
    private final SortedMap<String, List<LogHistory<Item>>> histories = new TreeMap<>();
    private final List<SavedCluster> clusters;

    private final SortedMap<String, Choice> choices = new TreeMap<>();
    private final List<Problem> problems = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<BackupSet.Unreadable> badFiles = new ArrayList<>();

    private RestorePlanner(BackupSet set, Function<Path, Optional<String>> damage) {
        this.set = set;
        this.damage = damage;
        set.items().stream()
                .collect(groupingBy(Item::group))
                .forEach((group, items) -> histories.put(group, LogHistory.of(logs(items), Item::origin)));
        Map<String, List<Manifest>> logs = set.manifests().stream()
                .collect(groupingBy(
                        manifest -> manifest.origin().logId() == 0
                                ? manifest.file().toString()
                                : "log " + manifest.origin().logId(),
                        TreeMap::new,
                        toList()));
        this.clusters = LogHistory.of(logs.values(), Manifest::origin).stream()
                .map(SavedCluster::new)
                .toList();
    }

    /** Plans a restore. {@code damage} says what is wrong with a file; it reads that, so it gets only those that would be chosen. */
    public static RestorePlan plan(BackupSet set, Function<Path, Optional<String>> damage) {
        return new RestorePlanner(set, damage).plan();
    }

    /**
     * Sorts the backups of one group by log. Those of release 1.1 name none. They count as one log if they have one cluster id,
     * and their indexes rise with their dates, which is unlikely if the cluster was founded again between two of them.
     */
    private static Collection<List<Item>> logs(List<Item> items) {
        Map<String, List<Item>> logs = items.stream()
                .sorted(Comparator.comparing(Item::time).reversed())
                .collect(groupingBy(
                        item -> item.origin().logId() == 0
                                ? item.origin().cluster() + " " + item.header().isEmpty()
                                : "log " + item.origin().logId(),
                        TreeMap::new,
                        toList()));
        return logs.values().stream()
                .flatMap(log -> log.get(0).origin().logId() != 0 || hasFallingIndexes(log)
                        ? Stream.of(log)
                        : log.stream().map(List::of))
                .toList();
    }

    private static boolean hasFallingIndexes(List<Item> items) {
        long[] indexes = items.stream()
                .mapToLong(item -> item.origin().index().orElse(-1L))
                .toArray();
        return IntStream.range(0, indexes.length)
                .allMatch(i -> indexes[i] >= 0 && (i == 0 || indexes[i - 1] >= indexes[i]));
    }

    static boolean hasData(LogHistory<Item> history) {
        return !history.newest().header().isEmpty();
    }

    private RestorePlan plan() {
        set.skipped().stream()
                .filter(file -> !set.named().contains(file))
                .forEach(file -> notes.add("left out because of its name: " + file));
        List<SavedCluster> candidates = candidateClusters();
        if (candidates.size() > 1) {
            String text = "these are the backups of " + candidates.size()
                    + " clusters, and dates do not say which one is right";
            List<Manifest> newest =
                    candidates.stream().map(one -> one.manifests().newest()).toList();
            problems.add(new Problem("", Reason.AMBIGUOUS, text, NAME_ONE, List.of(), newest));
            return new RestorePlan(choices, problems, notes, badFiles, true);
        }
        Optional<SavedCluster> cluster = candidates.stream().findAny();
        clusters.stream()
                .filter(other -> !candidates.contains(other) && !other.groups().isEmpty())
                .forEach(other -> notes.add(
                        "left out: another cluster" + (other.isBlank(histories) ? ", which has no data: " : ": ")
                                + other.manifests().newest().file()));
        Set<String> groups = new TreeSet<>(histories.keySet());
        cluster.ifPresent(known -> groups.addAll(known.groups().keySet()));
        for (BackupSet.Unreadable file : set.unreadable()) {
            if (Manifest.isManifest(file.file())) {
                problems.add(new Problem(
                        "",
                        Reason.DAMAGED,
                        file.file() + ": " + file.reason(),
                        "move that file away, or restore each group with --group"));
            } else {
                notes.add("left out: " + file.file() + ": " + file.reason());
                groups.add(file.group());
            }
        }
        if (set.hasGroups() && groups.remove(BackupSet.NO_GROUP)) {
            notes.add("left out: the backups that are not in the directory of a group; restore one with --group");
        }
        groups.forEach(group -> planGroup(group, cluster));
        checkWhole(cluster);
        set.unreadable().stream().filter(this::isNeeded).forEach(badFiles::add);
        return new RestorePlan(choices, problems, notes, badFiles, cluster.isPresent());
    }

    /** Returns whether the restore would have used a file. One without a header has no index, so the date in its name counts. */
    private boolean isNeeded(BackupSet.Unreadable file) {
        Choice choice = choices.get(file.group());
        if (choice == null) {
            return Manifest.isManifest(file.file())
                    || problems.stream().anyMatch(problem -> problem.group().equals(file.group()));
        }
        return !set.named().contains(choice.item().file())
                && BackupSet.timeInName(file.file())
                        .filter(choice.item().time()::isBefore)
                        .isPresent();
    }

    private List<SavedCluster> candidateClusters() {
        List<SavedCluster> named = clusters.stream()
                .filter(cluster -> cluster.manifests().all().stream()
                        .anyMatch(manifest -> set.named().contains(manifest.file())))
                .toList();
        List<SavedCluster> used =
                clusters.stream().filter(cluster -> !cluster.isBlank(histories)).toList();
        if (!named.isEmpty() || !used.isEmpty()) {
            return named.isEmpty() ? used : named;
        }
        // A lost cluster of release 1.2 has left data, but no manifest.
        boolean hasData = histories.values().stream().flatMap(List::stream).anyMatch(RestorePlanner::hasData);
        return hasData
                ? List.of()
                : clusters.stream()
                        .max(Comparator.comparingInt(cluster -> cluster.groups().size()))
                        .stream()
                        .toList();
    }

    private void planGroup(String group, Optional<SavedCluster> cluster) {
        Optional<Manifest.Group> entry = cluster.map(known -> known.groups().get(group));
        List<LogHistory<Item>> all = histories.getOrDefault(group, List.of());
        List<Item> named = all.stream()
                .flatMap(history -> history.all().stream())
                .filter(item -> set.named().contains(item.file()))
                .distinct()
                .toList();
        if (named.size() > 1) {
            problems.add(new Problem(
                    group, Reason.AMBIGUOUS, "several of its files are named", "name only one", named, List.of()));
        } else if (named.size() == 1) {
            take(group, named, entry);
        } else if (cluster.isEmpty()) {
            chooseLog(group, all, entry);
        } else {
            planInCluster(group, all, cluster.get());
        }
    }

    private void planInCluster(String group, List<LogHistory<Item>> all, SavedCluster cluster) {
        List<LogHistory<Item>> current = all.stream().filter(cluster::has).toList();
        List<LogHistory<Item>> others = all.stream()
                .filter(history -> hasData(history) && !cluster.has(history))
                .toList();
        List<LogHistory<Item>> deleted = others.stream().filter(cluster::knows).toList();
        List<LogHistory<Item>> unknown = others.stream()
                .filter(history -> clusters.stream().noneMatch(any -> any.knows(history)))
                .toList();
        Optional<Manifest.Group> entry = Optional.ofNullable(cluster.groups().get(group));
        if (entry.isEmpty() && !unknown.isEmpty()) {
            refuse(
                    group,
                    Reason.UNLISTED,
                    "no manifest lists it, so it is deleted, or of another cluster",
                    NAME_IT + "; else move its directory away",
                    unknown);
        } else if (entry.isPresent() && !unknown.isEmpty()) {
            refuse(
                    group,
                    Reason.AMBIGUOUS,
                    "a log that no manifest names has data",
                    NAME_ONE,
                    concat(current, unknown));
        } else if (entry.isPresent() && !deleted.isEmpty() && current.stream().noneMatch(RestorePlanner::hasData)) {
            String text = "it was deleted and created again, and only the deleted one has a backup with data here";
            refuse(
                    group,
                    Reason.RECREATED,
                    text,
                    NAME_ONE + addDirectory(", or ", cluster, entry.get()),
                    concat(current, deleted));
        } else if (entry.isPresent() && current.isEmpty() && !hasUnreadable(group)) {
            String text = "there is no backup of it; it was on "
                    + String.join(", ", entry.get().nodes());
            String hint = addDirectory("", cluster, entry.get());
            problems.add(new Problem(
                    group, Reason.MISSING, text, hint.isEmpty() ? "add a backup of it to the command" : hint));
        } else {
            String what = entry.isPresent() ? "an earlier group named " : "the deleted group ";
            deleted.forEach(history -> notes.add("left out: " + what + group + "; to bring it back, add "
                    + history.newest().file() + " to the command"));
            entry.ifPresent(listed -> {
                chooseLog(group, current, entry);
                checkNodes(group, cluster, listed);
            });
        }
    }

    private static String addDirectory(String before, SavedCluster cluster, Manifest.Group entry) {
        Set<String> absent = cluster.absent(entry.nodes());
        return absent.isEmpty() ? "" : before + "add the directory of the node " + String.join(" or ", absent);
    }

    private void chooseLog(String group, List<LogHistory<Item>> logs, Optional<Manifest.Group> entry) {
        List<LogHistory<Item>> withData =
                logs.stream().filter(RestorePlanner::hasData).toList();
        if (withData.size() > 1) {
            String text = "there are backups of " + withData.size() + " logs, and dates do not say which one is right";
            refuse(group, Reason.AMBIGUOUS, text, NAME_ONE, withData);
        } else if (withData.size() == 1) {
            logs.stream()
                    .filter(history -> !hasData(history))
                    .forEach(history -> notes.add(
                            "left out: " + history.newest().file() + ": it is the empty backup of another log"));
            // The empty backup from the start of a log is no substitute for a damaged one.
            take(
                    group,
                    withData.get(0).latest().stream()
                            .filter(item -> !item.header().isEmpty())
                            .toList(),
                    entry);
        } else if (hasUnreadable(group)) {
            refuse(
                    group,
                    Reason.DAMAGED,
                    "no readable backup of it has data",
                    "add another backup of it to the command",
                    logs);
        } else {
            take(
                    group,
                    logs.stream()
                            .flatMap(history -> history.latest().stream()
                                    .filter(item -> item.header().isEmpty()))
                            .toList(),
                    entry);
        }
    }

    private boolean hasUnreadable(String group) {
        return set.unreadable().stream().anyMatch(file -> file.group().equals(group));
    }

    /** Chooses the first good one of these files. */
    private void take(String group, List<Item> items, Optional<Manifest.Group> entry) {
        for (Item item : items) {
            Optional<String> damaged = damage.apply(item.file());
            if (damaged.isEmpty()) {
                choices.put(
                        group,
                        new Choice(
                                item,
                                entry.map(Manifest.Group::kind).orElse(""),
                                entry.map(Manifest.Group::nodes).orElse(List.of())));
                return;
            }
            notes.add("left out: " + item.file() + ": " + damaged.get());
            badFiles.add(new BackupSet.Unreadable(group, item.file(), damaged.get()));
        }
        problems.add(new Problem(
                group, Reason.DAMAGED, "its backups are damaged", "add another backup of it to the command"));
    }

    /** A node keeps its backups of a group that has moved away, and they grow ever older. */
    private void checkNodes(String group, SavedCluster cluster, Manifest.Group entry) {
        Choice choice = choices.get(group);
        if (choice == null || !choice.item().isScheduled() || entry.nodes().isEmpty()) {
            return;
        }
        // A node of release 1.2 writes no manifest, but its files have its name.
        String file = String.valueOf(choice.item().file().getFileName());
        if (cluster.absent(entry.nodes()).containsAll(entry.nodes())
                && entry.nodes().stream().noneMatch(node -> file.startsWith(node + "_" + group + "-"))) {
            String text = "it has moved to " + String.join(", ", entry.nodes()) + ", and this backup is from before";
            problems.add(new Problem(
                    group,
                    Reason.MOVED,
                    text,
                    addDirectory("", cluster, entry) + "; " + NAME_IT,
                    List.of(choice.item()),
                    List.of()));
        }
    }

    private void checkWhole(Optional<SavedCluster> cluster) {
        List<Item> chosen = choices.values().stream().map(Choice::item).toList();
        if (problems.isEmpty()
                && chosen.isEmpty()
                && cluster.filter(known -> known.manifests().newest().node().isEmpty())
                        .isEmpty()) {
            problems.add(new Problem("", Reason.MISSING, "there is no backup to restore", "give the path of a backup"));
        } else if (problems.isEmpty()
                && !chosen.isEmpty()
                && chosen.stream()
                        .allMatch(item -> item.isScheduled()
                                && item.header().isEmpty()
                                && !set.named().contains(item.file()))) {
            String text = "all of these backups are empty, like those of a cluster or a group that was just created";
            problems.add(new Problem(
                    "",
                    Reason.EMPTY,
                    text,
                    "on the first day, make one with raft-client backup; else add the directory of another node; "
                            + NAME_IT,
                    chosen.subList(0, 1),
                    List.of()));
        }
        cluster.map(known -> known.absent(choices.values().stream()
                        .flatMap(choice -> choice.nodes().stream())
                        .toList()))
                .filter(absent -> !absent.isEmpty())
                .ifPresent(absent ->
                        notes.add("note: the directories of these nodes are not given, and may have later backups: "
                                + String.join(", ", absent)));
    }

    private void refuse(String group, Reason reason, String text, String hint, List<LogHistory<Item>> logs) {
        problems.add(new Problem(
                group, reason, text, hint, logs.stream().map(LogHistory::newest).toList(), List.of()));
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
