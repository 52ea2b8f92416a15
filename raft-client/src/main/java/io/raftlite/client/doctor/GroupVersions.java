package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.text.Advice;
import io.raftlite.protocol.VersionInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replicated version of a group, and what its members know.
 *
 * @param reports those of the members that have responded, one for each
 * @param isComplete whether all members have responded
 */
public record GroupVersions(List<StatusReport> reports, boolean isComplete) {
    private static final String STORE_LIMITS =
            "; until it rises, a restore of keys with a TTL needs every member, and some compare-and-sets fail";

    static GroupVersions of(GroupNodes nodes, List<StatusReport> all) {
        List<NodeState> members =
                nodes.unremoved().stream().filter(node -> !node.isForeign()).toList();
        List<StatusReport> reports = members.stream()
                .filter(NodeState::reachable)
                .flatMap(node -> all.stream()
                        .filter(report -> report.isReachable()
                                && !report.isOutdated()
                                && report.url().equals(node.url()))
                        .limit(1))
                .toList();
        return new GroupVersions(reports, reports.size() == members.size());
    }

    private Stream<VersionInfo> declared() {
        return reports.stream().flatMap(report -> report.response().versions().stream());
    }

    /** Returns the highest version that a member has applied; 0 if none declares versions. */
    public long inForce() {
        return declared()
                .filter(member -> member.risen() || !hasRisen())
                .mapToLong(VersionInfo::inForce)
                .max()
                .orElse(0);
    }

    /** Returns the highest version that any member knows; 0 if none declares versions. */
    public long latest() {
        return declared().mapToLong(VersionInfo::latest).max().orElse(0);
    }

    private boolean hasRisen() {
        return declared().anyMatch(VersionInfo::risen);
    }

    /** Returns whether the program has more than one version, so that people need to see them. Those of a store matter only while members differ. */
    public boolean areSeveral() {
        return (hasRisen() || latest() > inForce()) && (!isStore() || doMembersDiffer());
    }

    private boolean isStore() {
        return reports.stream().anyMatch(report -> report.response().store().isPresent());
    }

    private boolean doMembersDiffer() {
        return reports.stream().anyMatch(report -> versions(report).latest() < latest());
    }

    /** Returns the highest version that a member knows: 0 if it declares none, and empty if it has not responded. */
    public Optional<Long> knownBy(String id) {
        return reports.stream()
                .filter(report -> report.id().equals(id))
                .findFirst()
                .map(report -> versions(report).latest());
    }

    private static VersionInfo versions(StatusReport report) {
        return report.response().versions().orElse(VersionInfo.NONE);
    }

    /** Returns the advice for a member that does not know the version in force, and so halts; empty for any other. */
    Optional<String> adviceIfTooOld(String id) {
        return knownBy(id)
                .filter(known -> hasRisen() && known < inForce())
                .map(known -> "start it with a release that knows version " + inForce()
                        + ", which is in force; its data is intact, and needs no repair");
    }

    /** @param upgrade how to raise the version */
    List<Finding> findings(Advice upgrade) {
        if (!hasRisen() && latest() <= inForce()) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        String inForce = "version " + inForce() + " is in force";
        Advice raise = Advice.of("raise it, which ends the way back to releases that do not know it: ", upgrade);
        long ofTimer = declared().mapToLong(VersionInfo::neededByTimer).max().orElse(0);
        if (ofTimer > inForce()) {
            findings.add(Findings.of(
                    true,
                    "a timer waits for version " + ofTimer + ", and later timers wait behind it: " + inForce,
                    Advice.of("once every member knows that version, ", raise)));
        }
        if (doMembersDiffer()) {
            String known = reports.stream()
                    .map(report -> report.name() + " "
                            + (versions(report).latest() == 0
                                    ? "none"
                                    : versions(report).latest()))
                    .collect(Collectors.joining(", "));
            findings.add(new Finding(
                    false,
                    inForce + ", and the members know different ones: " + known,
                    latest() > inForce()
                            ? "finish the upgrade, or go back, one node at a time"
                            : "finish the upgrade"));
        } else if (isComplete
                && latest() > inForce()
                && findings.isEmpty()
                && declared().noneMatch(VersionInfo::beginning)) {
            findings.add(Findings.of(
                    false,
                    inForce + ", while every member knows version " + latest() + (isStore() ? STORE_LIMITS : ""),
                    Advice.of("once you trust this release, ", raise)));
        }
        return List.copyOf(findings);
    }
}
