package io.raftlite.client.admin;

import io.raftlite.client.Groups;
import io.raftlite.client.http.ProgressListener;
import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.SortedMap;

/** Saves all groups to a directory, each at its own moment. Several groups may be saved at a time. */
public final class GroupsBackup {
    private final AdminRequests cluster;
    private final Path directory;
    private final List<Groups.Group> groups;
    private final CopyOption[] options;

    private GroupsBackup(AdminRequests cluster, Path directory, List<Groups.Group> groups, CopyOption[] options) {
        this.cluster = cluster;
        this.directory = directory;
        this.groups = groups;
        this.options = options.clone();
    }

    /**
     * Creates the directory with its manifest.
     *
     * @throws FileAlreadyExistsException if it has a backup, and the options do not say to replace it
     */
    public static GroupsBackup begin(AdminRequests cluster, Groups all, Path directory, CopyOption... options)
            throws IOException {
        List<Groups.Group> groups =
                all.all().stream().filter(group -> !group.isCatalog()).toList();
        Manifest.begin(directory, groups, List.of(options).contains(StandardCopyOption.REPLACE_EXISTING));
        return new GroupsBackup(cluster, directory, groups, options);
    }

    public List<String> groups() {
        return groups.stream().map(Groups.Group::name).toList();
    }

    public Path file(String group) {
        return Manifest.backup(directory, group);
    }

    public BackupClient.Backup save(String group) throws IOException {
        Path file = file(group);
        try (AdminRequests members = cluster.group(group)) {
            BackupClient.Backup backup =
                    new BackupClient(members, ProgressListener.NONE).toFile(file.toAbsolutePath(), options);
            Files.deleteIfExists(Manifest.previous(file));
            return backup;
        }
    }

    /** Completes the manifest with what the backups say about their groups. */
    public void end() throws IOException {
        Manifest.write(directory, groups);
    }

    /** Saves all groups in turn, and ends. */
    public SortedMap<String, BackupClient.Backup> saveAll() throws IOException {
        try {
            return EachGroup.run(groups(), this::save);
        } finally {
            end();
        }
    }
}
