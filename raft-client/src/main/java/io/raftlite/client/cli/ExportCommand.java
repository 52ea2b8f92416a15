package io.raftlite.client.cli;

import io.raftlite.client.KeyExport;
import io.raftlite.client.text.DisplayText;
import io.raftlite.common.Invisible;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code export}: writes the keys with a prefix as JSON Lines. */
@Command(
        name = "export",
        description = {
            "Writes the keys with a prefix as JSON Lines, all from one moment.",
            "Without --prefix, it writes all keys."
        },
        footer = "raft-client export --prefix config/ -f config.jsonl")
final class ExportCommand extends Subcommand {
    @Option(names = "--prefix", paramLabel = "PREFIX", description = "only the keys that begin with it")
    private String prefix = "";

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "a new file, which appears only when it is complete; else standard output")
    private String file = "-";

    @Option(names = "--force", description = "replace the file if it exists")
    private boolean force;

    @Option(names = "--backup", paramLabel = "FILE", description = "read the keys of this backup; this asks no node")
    private @Nullable Path backup;

    @Override
    public Integer call() throws IOException {
        if (file.isBlank()) {
            throw new UsageException("the name of the file is empty", "raft-client export --prefix PREFIX --file FILE");
        }
        KeyExport export;
        if (backup == null) {
            AllGroups.requireSingleGroup(context());
            export = context().client().exportKeys(prefix);
        } else {
            root().requireReadableArguments();
            export = KeyExport.ofBackup(backup, prefix);
        }
        if (BackupCommand.STANDARD_OUTPUTS.contains(file)) {
            return toStandardOutput(export);
        }
        KeyExport.Result result;
        try (ProgressLine line = ProgressLine.of(root().terminal())) {
            result = toFile(export.reportingTo(line));
        }
        record Exported(String file, long keys, long index) {}
        String report = root().isJson()
                ? CommandContext.JSON.toJson(new Exported(file, result.keys(), result.index()))
                : file + ": " + DisplayText.count(result.keys(), "key") + " at index " + result.index();
        root().terminal().out().print(report + "\n");
        return ExitCode.DONE;
    }

    private KeyExport.Result toFile(KeyExport export) throws IOException {
        Path path = Path.of(file);
        if (Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path)) {
            try (OutputStream device = Files.newOutputStream(path, StandardOpenOption.WRITE)) {
                return export.to(device);
            }
        }
        if (backup != null && Files.exists(path) && Files.exists(backup) && Files.isSameFile(path, backup)) {
            throw new UsageException("the export would replace its backup; nothing was done", "give another file");
        }
        return TargetFile.write(Files.exists(path) ? path.toRealPath() : path.toAbsolutePath(), force, export::to);
    }

    private int toStandardOutput(KeyExport export) throws IOException {
        Terminal terminal = root().terminal();
        if (!root().isRaw()) {
            var _ = export.to(escaping(terminal.out()));
            return ExitCode.DONE;
        }
        StandardOutput out = new StandardOutput(terminal.bytes(), Path.of("/dev/stdout"));
        // In a pipe, the next program may draw its own progress on the same terminal.
        try (ProgressLine line = ProgressLine.of(terminal)) {
            var _ = (out.isPipe() ? export : export.reportingTo(line)).to(out);
        } catch (IOException failure) {
            if (!out.isClosedByReader()) {
                throw failure;
            }
        }
        return ExitCode.DONE;
    }

    /** Returns a stream to a terminal. JSON leaves some characters as they are that a terminal would interpret. */
    private static OutputStream escaping(PrintWriter terminal) {
        return new OutputStream() {
            private final ByteArrayOutputStream line = new ByteArrayOutputStream();

            @Override
            public void write(int single) {
                if (single == '\n') {
                    terminal.print(Invisible.inJson(line.toString(StandardCharsets.UTF_8)) + "\n");
                    line.reset();
                } else {
                    line.write(single);
                }
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                for (int i = offset; i < offset + length; i++) {
                    write(bytes[i]);
                }
            }
        };
    }
}
