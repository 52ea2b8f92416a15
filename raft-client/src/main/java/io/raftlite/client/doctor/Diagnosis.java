package io.raftlite.client.doctor;

import io.raftlite.client.ClusterStatus.Health;
import io.raftlite.client.Examination.Finding;
import io.raftlite.client.Members.Member;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.Endpoint;
import io.raftlite.health.GroupHealth;
import io.raftlite.protocol.ConditionCode;
import io.raftlite.protocol.GroupPath;
import io.raftlite.protocol.StatusResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns the {@link GroupState} of a cluster into problems and advice, worst first. Every display of cluster health uses it. */
final class Diagnosis {
    private final GroupState state;
    private final GroupNodes nodes;
    private final List<StatusReport> reports;
    private final List<Member> members;
    private final Optional<GroupContext> groupContext;
    private final MemberAdvice change;
    private final List<Finding> findings = new ArrayList<>();

    /**
     * @param awaitingRestart the status responses of the nodes that have yet to apply the plan of a recovery
     * @param groupContext empty unless all groups are examined
     */
    Diagnosis(GroupState state, List<StatusReport> awaitingRestart, Optional<GroupContext> groupContext) {
        this.state = state;
        this.nodes = state.nodes();
        this.reports = state.reports();
        this.members = state.members();
        this.groupContext = groupContext;
        this.change = new MemberAdvice(groupContext
                .map(GroupContext::group)
                .or(() -> nodes.all().stream()
                        .findFirst()
                        .map(node -> Endpoint.groupPath(node.url()).replace(GroupPath.PREFIX, "")))
                .orElse(""));
        if (!awaitingRestart.isEmpty()) {
            // These nodes look lost or foreign until then, and the advice for that would give up their data.
            findings.add(RecoveryFindings.of(awaitingRestart, reports));
            return;
        }
        Optional<Split> split = Split.find(reports);
        if (split.isPresent()) {
            // Each side takes the other for removed or lost, and the advice for that could give up the good one.
            findings.add(split.get().finding());
            return;
        }
        findings.addAll(QuorumFindings.of(state, groupContext, change));
        if (state.quorum() != QuorumState.NO_RESPONSE) {
            findings.addAll(MemberFindings.ofStates(state, groupContext, change));
        }
        examineReports();
    }

    /** Returns the findings of one group. They name nodes instead of members, so that equal ones of several groups can be merged. */
    static List<Finding> of(Survey survey, GroupContext groupContext) {
        StatusAggregator aggregator = survey.aggregator();
        Optional<Finding> choice = aggregator.twoSides();
        if (choice.isPresent()) {
            return List.of(choice.get());
        }
        List<StatusReport> reports =
                aggregator.reports().stream().map(StatusReport::ofNode).toList();
        GroupState state = new GroupState(survey.nodes().map(NodeState::ofNode), reports, aggregator.members());
        return new Diagnosis(state, aggregator.awaitingRestart(), Optional.of(groupContext)).findings();
    }

    List<Finding> findings() {
        return List.copyOf(findings);
    }

    Health health() {
        return !state.isServing()
                ? Health.UNAVAILABLE
                : findings.stream().anyMatch(Finding::isProblem) ? Health.DEGRADED : Health.HEALTHY;
    }

    private void problem(String what, Object... advice) {
        findings.add(Findings.of(true, what, Advice.of(advice)));
    }

    private void remark(String what, Object... advice) {
        findings.add(Findings.of(false, what, Advice.of(advice)));
    }

    private void examineReports() {
        for (StatusReport report : reports) {
            boolean isListed = nodes.all().stream().anyMatch(node -> node.url().equals(report.url()));
            if (!report.isReachable()
                    && !isListed
                    && groupContext.isEmpty()
                    && report.status().reason() != UnreachableReason.NOT_OPENED) {
                remark(
                        report.name() + " does not respond, and is not the address of a member",
                        "leave it out of ",
                        Advice.ENDPOINTS);
            }
            findings.addAll(ConditionFindings.ofFailures(report));
            findings.addAll(NodeFindings.ofProxies(report));
        }
        if (state.quorum() != QuorumState.ELECTING) {
            findings.addAll(BootstrapFindings.of(reports, /* isProblem= */ false));
        }
        if (state.isServing()) {
            findings.addAll(MemberFindings.ofConfigured(state, groupContext, change));
        }
        if (groupContext.isEmpty()) {
            findings.addAll(NodeFindings.ofMachines(reports));
        }
        findings.addAll(ConditionFindings.ofNotes(reports));
        examineConfiguration();
        // The same advice lets the findings of many groups be merged.
        findings.addAll(GroupVersions.of(nodes, reports)
                .findings((groupContext.isPresent() ? new MemberAdvice("") : change).upgrade()));
        if (groupContext.isEmpty()) {
            findings.addAll(NodeFindings.ofFounders(reports));
            SecurityFindings.findings(reports, Instant.now()).stream()
                    .filter(Finding::isProblem)
                    .forEach(findings::add);
        }
    }

    private String join(Member contact) {
        StatusResponse status = reports.stream()
                .filter(report -> report.id().equals(contact.id()))
                .map(StatusReport::response)
                .findFirst()
                .orElse(StatusResponse.NONE);
        String zone = status.zone().isEmpty() ? "" : MemberAdvice.ANY_ZONE;
        return MemberAdvice.join(contact.url(), status, /* hasGroups= */ false, zone);
    }

    private static String failures(long evenVoters) {
        long tolerated = GroupHealth.toleranceOf(evenVoters);
        return tolerated == 0 ? "no failure" : tolerated == 1 ? "one failure" : tolerated + " failures";
    }

    private void examineConfiguration() {
        boolean isJoint = reports.stream()
                .filter(report -> nodes.leader().isEmpty() || report.isLeader())
                .anyMatch(report -> report.response().joint());
        if (isJoint) {
            problem(
                    "a change of members is not complete: the configuration is still joint",
                    "start the members that do not respond: the change needs a majority of the old and of the new"
                            + " members");
        }
        // A repair takes a vote, and gives it back.
        if (!state.isServing()
                || members.stream().anyMatch(member -> !member.isVoter() && state.needsRepair(member.id()))) {
            return;
        }
        long voters = members.stream().filter(Member::isVoter).count();
        if (voters == 1
                && reports.stream().anyMatch(report -> report.recoveries() > 0)
                && RecoveryFindings.with(ConditionCode.DRILL, reports).isEmpty()) {
            problem(
                    "one member is left since the recovery: if its disk fails, everything is lost",
                    growth(Advice.of("add two new ones: " + join(members.get(0)))));
        }
        if (voters > 0 && voters % 2 == 0 && !isJoint) {
            // Only two voters are a problem: four tolerate as many failures as three.
            findings.add(Findings.of(
                    voters == 2,
                    voters + " voters tolerate " + failures(voters) + "; " + (voters + 1) + " tolerate "
                            + (voters == 2 ? "one" : GroupHealth.toleranceOf(voters + 1)),
                    growth(Advice.of("add one: ", change.add("ID", "URL"), ", or remove one: ", change.remove("ID")))));
        }
    }

    /** Returns how the group gets more voters. */
    private Advice growth(Advice withoutGroups) {
        return state.hasJoiningMember()
                ? MemberAdvice.AWAIT_JOINING
                : groupContext.map(GroupContext::growth).orElse(withoutGroups);
    }
}
