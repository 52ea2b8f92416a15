package io.raftlite.client.cli;

import com.google.gson.JsonObject;
import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.text.Shown;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup}: saves the data of the cluster to a file, which appears only when it is complete. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        description = "Saves the data of the cluster to a file.")
final class BackupCommand implements Callable<Integer> {
    /** Names of standard output. Opening one of them again would overwrite what was already printed. */
    private static final Set<String> STANDARD_OUTPUTS = Set.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");

    /** Writes a backup to its target. */
    private interface Writing {
        ClusterAdmin.Backup write() throws IOException;
    }

    private final RaftClientCommand root;

    @Parameters(paramLabel = "FILE", description = "a new file, a pipe or a device; - for standard output")
    private Path file = Path.of("");

    @Option(names = "--force", description = "replace the file if it exists")
    private boolean force;

    @Option(names = "--verify", description = "instead, check an existing file; this asks no node")
    private boolean verify;

    BackupCommand(RaftClientCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() throws IOException {
        if (file.toString().isBlank()) {
            throw new UsageException("the name of the file is empty", "raft-client backup FILE");
        }
        if (verify) {
            return check();
        }
        if (STANDARD_OUTPUTS.contains(file.toString())) {
            return toStandardOutput();
        }
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        if (Files.exists(target) && !Files.isRegularFile(target) && !Files.isDirectory(target)) {
            return toDevice(target);
        }
        return toFile(target);
    }

    private int check() throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new UsageException("there is no file " + file, "raft-client backup --verify FILE");
        }
        Optional<BackupFile> backup = Optional.empty();
        String problem = "";
        try {
            backup = Optional.of(BackupFile.verify(file));
        } catch (FileSystemException unreadable) {
            throw unreadable;
        } catch (IOException bad) {
            problem = String.valueOf(bad.getMessage());
        }
        PrintWriter out = root.terminal().out();
        if (root.isJson()) {
            JsonObject json = new JsonObject();
            json.addProperty("file", file.toString());
            json.addProperty("good", problem.isEmpty());
            json.addProperty("cluster", backup.map(BackupFile::cluster).orElse(""));
            backup.flatMap(BackupFile::index).ifPresent(index -> json.addProperty("index", index));
            backup.flatMap(BackupFile::time).ifPresent(time -> json.addProperty("time", time));
            backup.flatMap(BackupFile::keys).ifPresent(keys -> json.addProperty("keys", keys));
            json.addProperty("problem", problem);
            out.print(json + "\n");
        } else {
            String verdict = backup.map(good -> "a good backup of the cluster " + good.cluster() + good.details())
                    .orElse(problem);
            out.print(file + ": " + Shown.line(verdict) + "\n");
        }
        return problem.isEmpty() ? ExitCode.DONE : ExitCode.ANSWERED_NO;
    }

    private int toStandardOutput() throws IOException {
        if (root.terminal().interactive()) {
            throw new UsageException("a backup is binary, and not for a terminal", "raft-client backup - | gzip >FILE");
        }
        try (CommandContext context = root.open()) {
            send(context, root.terminal().bytes(), context.err());
            return ExitCode.DONE;
        }
    }

    /**
     * Opens the device before a node is asked, because opening a pipe may wait for its reader, and a node would not.
     */
    private int toDevice(Path target) throws IOException {
        try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.WRITE);
                CommandContext context = root.open()) {
            send(context, out, context.out());
            return ExitCode.DONE;
        }
    }

    private void send(CommandContext context, OutputStream out, PrintWriter report) throws IOException {
        report.print(report(context, write(() -> context.admin().backup(out))) + "\n");
    }

    /**
     * Adds to a failure to write that the backup is incomplete; the system's message says only that the disk is full or
     * the like.
     */
    private ClusterAdmin.Backup write(Writing writing) throws IOException {
        try {
            return writing.write();
        } catch (FileSystemException named) {
            throw named;
        } catch (IOException unwritten) {
            throw new UsageException(
                    file + " cannot be written: " + unwritten.getMessage() + "; the backup is incomplete",
                    "check the free space, or the reader of the pipe");
        }
    }

    private int toFile(Path target) throws IOException {
        try (CommandContext context = root.open()) {
            ClusterAdmin admin = context.admin();
            context.print(report(
                    context,
                    new TargetFile(target)
                            .write(file -> write(() -> force
                                    ? admin.backup(file, StandardCopyOption.REPLACE_EXISTING)
                                    : admin.backup(file)))));
            return ExitCode.DONE;
        }
    }

    private String report(CommandContext context, ClusterAdmin.Backup backup) {
        if (!context.isJson()) {
            return file + ": " + backup.bytes() + " bytes, sha-256 " + backup.sha256();
        }
        JsonObject json = new JsonObject();
        json.addProperty("file", file.toString());
        json.addProperty("bytes", backup.bytes());
        json.addProperty("sha256", backup.sha256());
        return json.toString();
    }
}
