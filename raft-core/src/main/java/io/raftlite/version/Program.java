package io.raftlite.version;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The release of a program that starts a member.
 *
 * @param existing with {@code latest}, its declared versions; 0 if it declares none
 * @param acceptsChanges whether it starts although it reads the data otherwise than the last release
 * @param state empty for a machine on bytes, whose snapshot may change its format with any release
 * @hidden
 */
public record Program(Schema schema, int existing, int latest, boolean acceptsChanges, Optional<TypedProgram> state) {
    /** The system property with which an operator sets {@link #acceptsChanges}. */
    public static final String ACCEPT_PROPERTY = "raftlite.acceptChangedProgram";

    /** The end of each refusal. */
    public static final String OVERRIDE = "If the change is intended, start each member once with -D" + ACCEPT_PROPERTY
            + "=true, or with acceptChangedProgram(true)";

    /** Throws, saying what to do, if this release would misread the data. It changes nothing. */
    public void requireReads(ProgramStore store) throws IOException {
        Optional<String> objection = acceptsChanges ? Optional.empty() : objection(store);
        if (objection.isPresent()) {
            throw new IOException(
                    objection.get() + ". The data is intact, and the previous release still starts. " + OVERRIDE);
        }
    }

    private Optional<String> objection(ProgramStore store) throws IOException {
        ProgramRecord before = store.program().orElse(ProgramRecord.NONE);
        List<String> misreadings = schema.misreadings(before.schema());
        if (!misreadings.isEmpty()) {
            return Optional.of("this release of the program would misread the data: " + String.join("; ", misreadings)
                    + ". Keep the order and the types of components, and add new ones at the end");
        }
        if (existing > 0 && before.existing() > 0 && existing != before.existing()) {
            String unnamed = store.lastRun().filter(RunRecord::hasRisen).isEmpty()
                    ? "the group has version " + before.existing() + " and has never risen"
                    : "logs and backups from before the first rise have version " + before.existing();
            return Optional.of(unnamed + ", but this release of the program declares " + existing
                    + " as the version of existing data. Keep " + before.existing()
                    + " as the first number of its Versions");
        }
        return Optional.empty();
    }
}
