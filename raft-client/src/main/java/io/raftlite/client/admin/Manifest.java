package io.raftlite.client.admin;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.client.Groups;
import io.raftlite.client.text.Json;
import io.raftlite.common.AtomicFile;
import io.raftlite.common.Platform;
import io.raftlite.protocol.BackupOrigin;
import io.raftlite.tls.TextFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The list of a cluster's groups in a directory of backups. {@code backup} writes it as {@code groups.json}, beside a file
 * {@code NAME.raft} for each group. A node with scheduled backups writes {@code groups-NODE-LOG.json}.
 *
 * @param node the node that has written it; empty if {@code backup} has
 * @param origin the log of the catalog, and its index; unknown for release 1.2, and for nodes without a catalog
 */
record Manifest(Path file, String node, BackupOrigin origin, SortedMap<String, Group> groups) {
    static final String NAME = "groups.json";
    static final String EXTENSION = ".raft";

    /**
     * A group. What the writer did not know is empty, or 0.
     *
     * @param kind empty for a fixed group, like {@code id}
     * @param cluster its cluster id, which is {@code id} until a recovery
     * @param logId a node knows it only of its own groups
     * @param file its backup, if {@code backup} has written the manifest
     */
    record Group(String id, String cluster, long logId, String kind, List<String> nodes, Optional<Path> file) {
        /** Returns whether a backup is of this group, and not of another one with its name. */
        boolean owns(BackupSet.Item item) {
            BackupOrigin of = item.origin();
            return file.equals(Optional.of(item.file()))
                    || (logId != 0 && logId == of.logId())
                    || (!id.isEmpty()
                            && (id.equals(of.group()) || id.equals(of.cluster()) || cluster.equals(of.cluster())));
        }
    }

    static boolean isManifest(Path file) {
        return String.valueOf(file.getFileName()).matches("groups(-.+-\\d+)?\\.json");
    }

    /** @throws IOException if it cannot be read, or is damaged */
    static Manifest read(Path file) throws IOException {
        JsonObject json = Json.object(String.join("\n", TextFiles.lines(Files.readAllBytes(file))), Integer.MAX_VALUE)
                .filter(found -> found.has("groups"))
                .orElseThrow(() -> new IOException("it is damaged"));
        SortedMap<String, Group> groups = new TreeMap<>();
        for (JsonObject group : Json.objects(json, "groups")) {
            String name = Json.string(group, "name");
            groups.put(
                    name,
                    new Group(
                            Json.string(group, "id"),
                            Json.string(group, "cluster"),
                            Json.number(group, "logId"),
                            Json.string(group, "kind"),
                            Json.elements(group, "nodes")
                                    .filter(JsonElement::isJsonPrimitive)
                                    .map(JsonElement::getAsString)
                                    .toList(),
                            file.endsWith(NAME)
                                    ? Optional.of(backup(file.resolveSibling(""), name))
                                    : Optional.empty()));
        }
        return new Manifest(file, Json.string(json, "node"), BackupOrigin.parse(Json.string(json, "origin")), groups);
    }

    /** Returns the file to which {@code backup} saves a group. */
    static Path backup(Path directory, String group) {
        // A set that was made on Windows can be restored anywhere.
        Path escaped = directory.resolve(Platform.ESCAPE + group + EXTENSION);
        return Files.exists(escaped) || Files.exists(previous(escaped))
                ? escaped
                : directory.resolve(Platform.fileName(group + EXTENSION));
    }

    /** Returns where the earlier backup of a group is kept until the new one is complete. */
    static Path previous(Path file) {
        return file.resolveSibling(file.getFileName() + ".old");
    }

    /**
     * Creates the directory with its manifest, and renames earlier backups. Renaming comes first, so that a restore
     * cannot silently use the old file of a group whose backup fails.
     */
    static void begin(Path directory, List<Groups.Group> groups, boolean mayReplace) throws IOException {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new BadPathException(
                    directory + " is no directory, which a backup of all groups is",
                    "give a new directory, or --group");
        }
        if (!mayReplace && Files.exists(directory.resolve(NAME))) {
            throw new FileAlreadyExistsException(directory.resolve(NAME).toString());
        }
        for (Groups.Group group : groups) {
            Path file = backup(directory, group.name());
            if (Files.isRegularFile(file)) {
                if (!mayReplace) {
                    throw new FileAlreadyExistsException(file.toString());
                }
                Files.move(file, previous(file), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        write(directory, groups);
    }

    /** Writes the manifest. It takes the ids from the backups that the directory has by now. */
    static void write(Path directory, List<Groups.Group> groups) throws IOException {
        JsonArray all = new JsonArray();
        List<BackupOrigin> origins = new ArrayList<>();
        for (Groups.Group group : groups) {
            JsonArray nodes = new JsonArray();
            group.members().forEach(node -> nodes.add(node.name()));
            JsonObject one = Json.of("name", group.name());
            one.addProperty("kind", group.kind());
            one.add("nodes", nodes);
            Path file = backup(directory, group.name());
            Optional<BackupFile> saved = Files.isRegularFile(file) ? BackupFile.peek(file) : Optional.empty();
            saved.map(BackupFile::origin).ifPresent(origin -> {
                one.addProperty("logId", origin.logId());
                one.addProperty("id", origin.group());
                one.addProperty("cluster", origin.cluster());
                origins.add(origin);
            });
            all.add(one);
        }
        JsonObject list = new JsonObject();
        // The groups were listed before any of them was saved, so the lowest index is nearest to the list.
        origins.stream()
                .filter(origin -> origin.catalogLogId() != 0)
                .min(Comparator.comparingLong(BackupOrigin::catalogIndex))
                .ifPresent(first ->
                        list.addProperty("origin", "- log=" + first.catalogLogId() + " index=" + first.catalogIndex()));
        list.add("groups", all);
        Path part = Files.createTempFile(Files.createDirectories(directory), NAME + ".", ".part");
        AtomicFile.replace(directory.resolve(NAME), part, list + "\n");
    }
}
