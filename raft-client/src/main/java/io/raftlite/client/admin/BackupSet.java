package io.raftlite.client.admin;

import io.raftlite.client.text.DisplayText;
import io.raftlite.common.Platform;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.protocol.BackupOrigin;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The headers of all backups and manifests in some directories. {@link RestorePlanner} chooses among them.
 *
 * <pre>
 *   raft-client backup DIR       groups.json              NAME.raft
 *   scheduled, with groups       groups-NODE-LOG.json     NAME/NODE_NAME-CLUSTER-TIME.raft
 *   scheduled, a plain node                               NODE-CLUSTER-TIME.raft
 * </pre>
 *
 * @param named the backups and manifests that the operator has named, and so chosen
 * @param skipped the backups whose names say that they are incomplete, replaced or put aside
 */
public record BackupSet(
        List<Manifest> manifests, List<Item> items, List<Unreadable> unreadable, Set<Path> named, Set<Path> skipped) {
    /** The group of a file that is neither in the directory of a group nor in a manifest. */
    public static final String NO_GROUP = "";

    /** How far the clock of a node may be ahead of the one that checks its backups. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    /** The names of files that are being written or copied, were replaced, or were renamed like {@code A.raft.damaged}. */
    private static final Pattern ASIDE = Pattern.compile("(?!.*\\.raft$)(\\..*|.*\\.raft\\W.*|.*\\.(part|old))");

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z.raft'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /**
     * A backup.
     *
     * @param isScheduled whether a node has made it by itself
     */
    public record Item(String group, Path file, BackupFile header, Instant time, boolean isScheduled) {
        BackupOrigin origin() {
            return header.origin();
        }

        /** Returns why the backup is not known to be younger than {@code maxAge}. A date in the future would hide any age. */
        public Optional<String> ageProblem(Duration maxAge, Instant now) {
            if (!isScheduled && origin().time().isEmpty()) {
                // The time of the file may be that of a copy.
                return Optional.of("it has no date, so its age is unknown; make a new backup");
            }
            if (time.isAfter(now.plus(MAX_CLOCK_SKEW))) {
                return Optional.of(
                        "it is dated " + time + ", so its age is unknown; correct the clocks, and move this file away");
            }
            return time.isBefore(now.minus(maxAge))
                    ? Optional.of("it is " + age(time, now) + ", which is more than --max-age")
                    : Optional.empty();
        }

        /** Returns the file, with its index, its age and its size. */
        public String describe(Instant now) {
            String size = header.keys()
                    .map(count -> ", " + DisplayText.count(count, "key"))
                    .orElse(header.isEmpty() ? ", empty" : "");
            return file + " ("
                    + origin().index().map(last -> "index " + last + ", ").orElse("") + age(time, now) + size + ")";
        }
    }

    /** A backup or a manifest that is missing or damaged. A set knows only of damage at the start of a file. */
    public record Unreadable(String group, Path file, String reason) {
        /** Returns whether it is a backup that can be opened, so that only its content is wrong. */
        public boolean isDamagedBackup() {
            return !Manifest.isManifest(file) && Files.isReadable(file);
        }
    }

    /** Reads directories, and files that the operator has chosen in them or elsewhere. */
    public static BackupSet read(List<Path> paths) throws IOException {
        BackupSet set = new BackupSet(
                new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new HashSet<>(), new TreeSet<>());
        Set<Path> seen = new HashSet<>();
        for (Path path : paths) {
            if (path.toString().isBlank() || !(Files.isDirectory(path) || Files.isRegularFile(path))) {
                throw new BadPathException("there is no file " + path, "give the path of a backup");
            }
            if (Files.isDirectory(path)) {
                set.addDirectory(path, seen);
            }
        }
        for (Path path : paths) {
            if (!Files.isDirectory(path)) {
                set.addNamed(path);
            }
        }
        if (set.manifests.isEmpty() && set.items.isEmpty() && set.unreadable.isEmpty()) {
            throw new BadPathException(paths.get(0) + " is a directory without backups", "give the path of a backup");
        }
        return set;
    }

    private void addDirectory(Path directory, Set<Path> seen) throws IOException {
        if (!seen.add(directory.toRealPath())) {
            return;
        }
        List<Path> files = files(directory);
        boolean hasOwnList = Files.exists(directory.resolve(Manifest.NAME));
        for (Path file : files) {
            if (Files.exists(file.resolve(Manifest.NAME))) {
                // A backup by hand of all groups, beside the scheduled ones.
                addDirectory(file, seen);
            } else if (Files.isDirectory(file)) {
                String group = String.valueOf(file.getFileName()).replace(Platform.ESCAPE, "");
                files(file).stream()
                        .filter(backup -> isBackup(backup)
                                && (!hasOwnList || timeInName(backup).isPresent()))
                        .forEach(backup -> addUnlessAside(group, backup));
            } else if (Manifest.isManifest(file)) {
                addManifest(file);
            } else if (isBackup(file) && !hasOwnList) {
                addUnlessAside(NO_GROUP, file);
            }
        }
    }

    private void addManifest(Path file) {
        try {
            Manifest manifest = Manifest.read(file);
            manifests.add(manifest);
            manifest.groups().forEach((name, group) -> group.file().ifPresent(backup -> add(name, backup)));
        } catch (IOException damaged) {
            unreadable.add(new Unreadable(NO_GROUP, file, reason(damaged)));
        }
    }

    private void addUnlessAside(String group, Path file) {
        if (ASIDE.matcher(String.valueOf(file.getFileName())).matches()) {
            skipped.add(file);
        } else {
            add(group, file);
        }
    }

    private void add(String group, Path file) {
        try {
            items.add(item(group, file));
        } catch (IOException damaged) {
            Path previous = Manifest.previous(file);
            String failed = "it is missing, because its backup has failed"
                    + (Files.exists(previous) ? "; to use the earlier one, add " + previous + " to the command" : "");
            unreadable.add(new Unreadable(group, file, Files.exists(file) ? reason(damaged) : failed));
        }
    }

    /** Reads the header of one backup. */
    public static Item item(String group, Path file) throws IOException {
        BackupFile header = BackupFile.read(file);
        // A node that writes the log time also writes the date. So this file is from "data backup", whatever its name.
        boolean isReplayed =
                header.origin().logTimeMillis() != 0 && header.origin().time().isEmpty();
        Optional<Instant> scheduled = isReplayed ? Optional.empty() : timeInName(file);
        Instant time = header.origin()
                .time()
                .or(() -> scheduled)
                .orElse(Files.getLastModifiedTime(file).toInstant());
        return new Item(group, file, header, time, scheduled.isPresent());
    }

    static Optional<Instant> timeInName(Path file) {
        try {
            return Optional.of(TIME.parse(String.valueOf(file.getFileName()).replaceFirst(".*-", ""), Instant::from));
        } catch (DateTimeException otherName) {
            return Optional.empty();
        }
    }

    private void addNamed(Path file) throws IOException {
        for (Path known : Stream.concat(
                        manifests.stream().map(Manifest::file), items.stream().map(Item::file))
                .toList()) {
            if (Files.isSameFile(known, file)) {
                named.add(known);
                return;
            }
        }
        try {
            items.add(item(groupInName(BackupFile.read(file)), file));
            named.add(file);
        } catch (IOException damaged) {
            throw new BadPathException(
                    file + ": " + reason(damaged), "name a backup, or a manifest in one of the directories");
        }
    }

    private static String groupInName(BackupFile backup) {
        int slash = backup.cluster().lastIndexOf('/');
        return slash < 0 ? NO_GROUP : backup.cluster().substring(slash + 1);
    }

    /** A backup by hand may have any name. */
    private static boolean isBackup(Path file) {
        String name = file.toString();
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try {
            return name.endsWith(Manifest.EXTENSION) || BackupFile.peek(file).isPresent();
        } catch (FileSystemException unreadable) {
            return false;
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        // A volume has a directory lost+found, which only root can read.
        try (Stream<Path> files = directory.endsWith("lost+found") ? Stream.empty() : Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    /** Reads a whole backup, and returns what is wrong with it. */
    public static Optional<String> damage(Path file) {
        try {
            BackupFile.verify(file);
            return Optional.empty();
        } catch (IOException damaged) {
            return Optional.of(reason(damaged));
        }
    }

    private static String reason(IOException failure) {
        return failure instanceof AccessDeniedException ? "access is denied" : String.valueOf(failure.getMessage());
    }

    /** Returns whether these are the backups of nodes with groups. */
    public boolean hasGroups() {
        return !manifests.isEmpty()
                || items.stream().anyMatch(item -> !item.group.equals(NO_GROUP))
                || unreadable.stream().anyMatch(file -> !file.group.equals(NO_GROUP) || Manifest.isManifest(file.file));
    }

    /**
     * Returns the candidates for one group, or for a plain node. The manifests do not count then: the operator who names a group
     * may have deleted it, and created it again, to restore it.
     */
    public BackupSet only(String group) {
        // The directory of the group itself may be given, or that of a plain node whose data moves into a group.
        Predicate<Item> isLoose = item -> item.group.equals(NO_GROUP)
                && (group.equals(NO_GROUP) || List.of(group, NO_GROUP).contains(groupInName(item.header)));
        return new BackupSet(
                List.of(),
                items.stream()
                        .filter(item -> item.group.equals(group) || isLoose.test(item))
                        .map(item -> new Item(group, item.file, item.header, item.time, item.isScheduled))
                        .toList(),
                unreadable.stream()
                        .filter(file ->
                                List.of(group, NO_GROUP).contains(file.group) && !Manifest.isManifest(file.file))
                        .map(file -> new Unreadable(group, file.file, file.reason))
                        .toList(),
                named,
                skipped);
    }

    /**
     * Returns the files of the logs that a restore has replaced: a later log of their group has received a backup, and continues
     * above them. The manifests of their cluster count too. That shows what runs now, but not that the right backup was restored.
     * So only {@code --verify} relies on it.
     */
    public Set<Path> replacedFiles() {
        Set<Path> replaced = new TreeSet<>();
        Set<Long> catalogs = new HashSet<>();
        Map<List<Object>, List<Item>> logs = items.stream()
                .filter(item -> !item.header.isEmpty())
                .collect(Collectors.groupingBy(
                        item -> List.of(item.group, item.origin().logId())));
        for (List<Item> log : logs.values()) {
            if (items.stream().anyMatch(later -> log.stream().allMatch(item -> replaces(later, item)))) {
                log.forEach(item -> replaced.add(item.file));
                log.forEach(item -> catalogs.add(item.origin().catalogLogId()));
            }
        }
        // A group may have been restored within its cluster.
        items.stream()
                .filter(item ->
                        BackupHeader.isAfterRestore(item.origin().index().orElse(0L)) && !replaced.contains(item.file))
                .forEach(item -> catalogs.remove(item.origin().catalogLogId()));
        manifests.stream()
                .filter(manifest -> catalogs.contains(manifest.origin().logId()))
                .forEach(manifest -> replaced.add(manifest.file()));
        return named.isEmpty() ? replaced : Set.of();
    }

    private static boolean replaces(Item later, Item item) {
        long index = later.origin().index().orElse(0L);
        return later.group.equals(item.group)
                && later.origin().logId() != item.origin().logId()
                && BackupHeader.isAfterRestore(index)
                && index > item.origin().index().orElse(0L)
                && !later.time.isBefore(item.time);
    }

    /** Returns this set without some backups and manifests. */
    public BackupSet without(Set<Path> files) {
        return new BackupSet(
                manifests.stream()
                        .filter(manifest -> !files.contains(manifest.file()))
                        .toList(),
                items.stream().filter(item -> !files.contains(item.file)).toList(),
                unreadable,
                named,
                skipped);
    }

    /** Returns a text like "3 h old". */
    static String age(Instant time, Instant now) {
        Duration age = Duration.between(time, now);
        if (age.toMinutes() < 0) {
            return "dated " + time;
        }
        if (age.toHours() >= 48) {
            return age.toDays() + " days old";
        }
        if (age.toMinutes() >= 120) {
            return age.toHours() + " h old";
        }
        return age.toSeconds() >= 120 ? age.toMinutes() + " min old" : Math.max(0, age.toSeconds()) + " s old";
    }
}
