package io.raftlite.mutants;

import java.util.List;
import java.util.stream.Stream;

/** All deliberate faults. */
final class Mutants {
    private Mutants() {}

    static List<Mutant> all() {
        return Stream.of(
                        PromiseMutants.all(),
                        ElectionMutants.all(),
                        LogMutants.all(),
                        MembershipMutants.all(),
                        OldCopyMutants.all(),
                        ReadMutants.all(),
                        QuiescenceMutants.all(),
                        TimerMutants.all(),
                        VersionMutants.all(),
                        DatabaseMutants.all(),
                        StoreMutants.all(),
                        EngineMutants.all(),
                        LifecycleMutants.all(),
                        ClientMutants.all(),
                        BootstrapMutants.all())
                .flatMap(List::stream)
                .toList();
    }
}
