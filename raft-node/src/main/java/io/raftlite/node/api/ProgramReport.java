package io.raftlite.node.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the program {@code raft-node} knows for a bug report, and a node in it does not: the settings that were given,
 * and the latest lines of the log. Both belong to the process. Programs that embed a node have none.
 *
 * @param lastBackup returns when the last good backup was made, if the program makes any
 * @param failingBackup returns why the latest scheduled backup has failed, if it has
 */
public record ProgramReport(
        List<Given> settings,
        Supplier<Optional<Instant>> lastBackup,
        Supplier<Optional<String>> failingBackup,
        ProgramLog log) {
    private static volatile ProgramReport ofThisProcess = new ProgramReport(List.of(), ProgramLog.NONE);

    /**
     * A setting.
     *
     * @param origin where its value comes from: a flag, a variable, a line of a file, or the default
     */
    public record Given(String name, String value, String origin) {}

    /** The report of a program that makes no backups. */
    public ProgramReport(List<Given> settings, ProgramLog log) {
        this(settings, Optional::empty, Optional::empty, log);
    }

    public ProgramReport {
        settings = List.copyOf(settings);
    }

    public static ProgramReport ofThisProcess() {
        return ofThisProcess;
    }

    /** Makes this the report of the process. */
    public void publish() {
        ofThisProcess = this;
    }
}
