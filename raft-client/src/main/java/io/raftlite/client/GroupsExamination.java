package io.raftlite.client;

import io.raftlite.client.Examination.Finding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Examines each group of some nodes. A finding that several have, such as a dead node, is named once. */
final class GroupsExamination {
    private static final int NAMED_GROUPS = 5;

    private static final Finding NO_GROUP = new Finding(
            true,
            "the nodes are made for several groups, but have started none",
            "wait if their program has just begun; else let it call RaftGroups.group or RaftGroups.store");

    private GroupsExamination() {}

    /**
     * @param ofPorts the examination without a group, which the nodes have refused
     * @param clients creates the client of a group
     */
    static Examination of(Examination ofPorts, Collection<String> names, Function<String, RaftClient> clients) {
        Map<Finding, List<String>> groups = new LinkedHashMap<>();
        int asked = ofPorts.asked();
        for (String name : names) {
            try (RaftClient group = clients.apply(name)) {
                Examination examination = group.admin().examine();
                asked = Math.max(asked, examination.asked());
                for (Finding finding : examination.findings()) {
                    groups.computeIfAbsent(ofAnyGroup(finding, name), same -> new ArrayList<>())
                            .add(name);
                }
            }
        }
        List<Finding> findings = new ArrayList<>(names.isEmpty() ? List.of(NO_GROUP) : List.of());
        groups.forEach((finding, affected) -> findings.add(
                Finding.of(finding.isProblem(), "in " + listed(affected) + ": " + finding.what(), finding.both())));
        findings.sort(Comparator.comparing(finding -> !finding.isProblem()));
        return new Examination(ofPorts.status(), asked, findings);
    }

    /** Removes the name of a group from the names and addresses of its members. */
    private static Finding ofAnyGroup(Finding finding, String group) {
        String name = "(?<=\\S)(/groups)?/" + Pattern.quote(group) + "(?![\\w-])";
        return new Finding(
                finding.isProblem(),
                finding.what().replaceAll(name, ""),
                finding.advice().replaceAll(name, ""),
                finding.adviceForShell().replaceAll(name, "").replace("raft-client ", "raft-client --group GROUP "));
    }

    private static String listed(List<String> groups) {
        String first = String.join(", ", groups.subList(0, Math.min(groups.size(), NAMED_GROUPS)));
        return groups.size() > NAMED_GROUPS ? first + " and " + (groups.size() - NAMED_GROUPS) + " more" : first;
    }
}
