package io.raftlite.sim;

import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import io.raftlite.typed.TypedMachine;
import io.raftlite.version.Schema;
import java.util.List;

/** Compares what two releases of a state machine declare, before they run side by side. */
final class ReleaseChecks {
    private ReleaseChecks() {}

    static void requireCompatible(StateMachine earlier, StateMachine later) {
        earlier.declaredVersions().ifPresent(old -> requireVersions(old, VersionModel.knownTo(later)));
        int existing = VersionModel.knownTo(later).existing();
        SafetyChecker.require(
                existing == 1 || earlier.declaredVersions().isPresent(),
                () -> "existing data has version 1, because the earlier release declares none: the later one declares "
                        + existing);
        List<String> misreadings = schemaOf(later).misreadings(schemaOf(earlier));
        SafetyChecker.require(
                misreadings.isEmpty(),
                () -> "a release reads what the earlier one has written: " + String.join("; ", misreadings));
    }

    /** @throws IllegalArgumentException like the start of a member, if a record needs a version that is not declared */
    static Schema schemaOf(StateMachine machine) {
        return MachineInvariants.typed(machine).map(TypedMachine::schemaOf).orElse(Schema.NONE);
    }

    private static void requireVersions(Versions earlier, Versions later) {
        SafetyChecker.require(
                later.existing() == earlier.existing() && later.latest() >= earlier.latest(),
                "a release keeps the versions of the earlier one, which knows " + earlier.existing() + " to "
                        + earlier.latest() + ": it declares " + later.existing() + " to " + later.latest());
    }
}
