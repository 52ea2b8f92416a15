package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.text.Advice;
import io.raftlite.protocol.OverviewResponse;
import java.util.List;
import java.util.Set;

/** Gives a simulation the advice of {@code doctor} that follows from an overview alone, as it is printed. */
public final class DoctorInternals {
    private DoctorInternals() {}

    /** Returns how the other nodes take over from a lost one; empty if that needs a new node. */
    public static String removal(OverviewResponse cluster, List<String> lost, String node) {
        return new PlacementAdvice(cluster, lost)
                .removal(node)
                .map(Advice::forShell)
                .orElse("");
    }

    /** Returns the advice for each problem with zones. */
    public static List<String> zones(OverviewResponse cluster) {
        return ZoneFindings.of(cluster, Set.of(), "start a new node").stream()
                .filter(Finding::isProblem)
                .map(Finding::adviceForShell)
                .toList();
    }
}
