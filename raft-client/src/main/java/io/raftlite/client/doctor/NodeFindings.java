package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.MemberInfo;
import io.raftlite.protocol.StatusResponse;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the problems of whole nodes, of their machines and of their settings, in clusters with and without groups. */
final class NodeFindings {
    /** A write to a disk that works takes a few milliseconds, or 100 if the machine is busy. */
    private static final long SLOW_FSYNC_MILLIS = 1_000;
    /** The clock skew that is reported; larger than the delay of a slow response. */
    private static final long WRONG_CLOCK_SECONDS = 60;

    private record Clock(String node, long aheadMillis) {}

    private final List<Finding> findings = new ArrayList<>();

    private NodeFindings() {}

    /** Returns the proxies that slow down the connections of a node. */
    static List<Finding> ofProxies(StatusReport report) {
        List<Finding> findings = new ArrayList<>();
        String name = report.name();
        StatusResponse status = report.response();
        for (MemberInfo member : status.members()) {
            if (member.upgradeRefused()) {
                findings.add(new Finding(
                        false,
                        "a proxy at " + member.url() + " refuses to upgrade the connections of " + name
                                + ", so each message is a request of its own, which is slow",
                        "let it pass the headers Connection and Upgrade over HTTP/1.1, or let it forward TCP"));
            }
        }
        return findings;
    }

    /**
     * Returns a remark for each node that has fellow members, but would found a cluster alone on an empty disk, and one remark
     * for all other founders that would do so as a majority.
     *
     * @param reports those of one cluster, or of all groups
     */
    static List<Finding> ofFounders(List<StatusReport> reports) {
        Map<URI, Finding> found = new TreeMap<>();
        Map<URI, String> withMajority = new TreeMap<>();
        for (StatusReport report : reports) {
            StatusReport node = report.ofNode();
            if (report.response().foundsAlone()) {
                contact(report).ifPresent(contact -> found.putIfAbsent(node.url(), foundsAlone(node, contact)));
            } else if (report.response().bootstrap().equals("majority") && Machines.areSeveral(report.members())) {
                withMajority.putIfAbsent(node.url(), node.name());
            }
        }
        // A node that follows the advice to join bootstraps none of its groups.
        withMajority.keySet().removeAll(found.keySet());
        List<Finding> remarks = new ArrayList<>(found.values());
        if (!withMajority.isEmpty()) {
            remarks.add(bootstrapsWithMajority(List.copyOf(withMajority.values())));
        }
        return remarks;
    }

    /** Returns the port of another member, of a voter if there is one. */
    private static Optional<URI> contact(StatusReport report) {
        return report.members().stream()
                .filter(member -> !member.id().equals(report.id()))
                .min(Comparator.comparing(member -> !member.isVoter()))
                .map(member -> Endpoint.withoutGroup(member.url()));
    }

    private static Finding foundsAlone(StatusReport node, URI contact) {
        String join = "NodeConfig.joining(\"" + node.id() + "\", address, URI.create(\"" + contact + "\"))";
        return new Finding(
                false,
                node.name()
                        + " would bootstrap a second cluster if it lost its data, because its settings name no other member",
                "restart it with its data, and with " + join + ", or raft-node with --join "
                        + DisplayText.shellQuoted(contact.toString()),
                "restart it with its data, and add --join " + DisplayText.shellQuoted(contact.toString())
                        + " to its flags; your own program uses NodeConfig.joining");
    }

    private static Finding bootstrapsWithMajority(List<String> nodes) {
        String when = "; it takes effect at the next start";
        return new Finding(
                false,
                "bootstrap is majority at " + String.join(" and ", nodes)
                        + ": founders that lose their data and cannot reach the others may start a second cluster",
                "give each NodeConfig.Builder.bootstrap(Bootstrap.ALL), or raft-node RAFT_BOOTSTRAP=all" + when,
                "give each RAFT_BOOTSTRAP=all, or bootstrap=all in its file, or Bootstrap.ALL in your own program"
                        + when);
    }

    /** @param detail continues the sentence, as {@code moreAdvice} continues the advice */
    static Finding silent(NodeState node, String detail, Advice moreAdvice) {
        return Findings.of(
                true,
                node.label() + " does not respond" + detail,
                Advice.of(node.reason().advice(), moreAdvice));
    }

    /** @param detail continues the sentence */
    static Finding needsRepair(NodeState node, String detail, Advice advice) {
        return Findings.of(true, node.label() + " needs a repair" + detail, advice);
    }

    static Finding fullDisk(NodeState node, Optional<StatusReport> report) {
        String directory = report.map(StatusReport::directory).orElse("");
        return new Finding(
                true,
                "the disk of " + node.name() + " is full" + (directory.isEmpty() ? "" : ": " + directory),
                "free space on the disk of " + node.name());
    }

    /** Returns what is the same for all groups of a node, and what should be the same at all nodes and is not. */
    static List<Finding> ofMachines(List<StatusReport> reports) {
        NodeFindings found = new NodeFindings();
        reports.forEach(found::examineMachine);
        found.compare(
                reports,
                "versions",
                node -> node.status().version(),
                "finish the upgrade, or go back, one node at a time");
        found.compare(
                reports, "election timeouts", NodeFindings::timeout, "restart them with the same --election-timeout");
        String weakest = "the weakest node decides who gets in: restart the nodes, one at a time, with the same ";
        found.compare(reports, "protection", NodeFindings::protection, weakest + "flags for TLS and --tokens");
        found.compare(
                reports,
                "rules for certificates",
                NodeFindings::certificateRules,
                weakest + "--tls-clients and --tls-members");
        found.compareClocks(reports);
        return found.findings;
    }

    private void examineMachine(StatusReport report) {
        report.response().disk().ifPresent(disk -> examineDisk(report, disk));
        report.response()
                .slow()
                .ifPresent(why -> findings.add(new Finding(
                        false,
                        "commands were slow at " + report.name() + " within the last minute: " + why,
                        "fix this cause; the metrics of the nodes show more")));
        if (report.response().drained()) {
            Advice undo = new Advice(
                    "ClusterAdmin.undrain(\"" + report.id() + "\")",
                    "raft-client drain --undo " + DisplayText.shellQuoted(report.id()));
            findings.add(Findings.of(
                    false,
                    report.name() + " is drained: it leads only if no other member can",
                    Advice.of("to end that: ", undo)));
        }
    }

    private void examineDisk(StatusReport report, StatusResponse.Disk disk) {
        long fsyncMillis = disk.fastestFlushMillis();
        if (fsyncMillis >= SLOW_FSYNC_MILLIS) {
            problem(
                    "the disk of " + report.name() + " is slow: a write takes at least " + fsyncMillis + " ms",
                    "look at what else uses it, and measure it: raft-node bench-disk " + report.directory());
        }
        disk.budget().ifPresent(budget -> budget.shortages().forEach(shortage -> examineShortage(report, shortage)));
    }

    private void examineShortage(StatusReport report, StatusResponse.Shortage shortage) {
        String work = shortage.work();
        String missing = ((shortage.missingBytes() + (1 << 20) - 1) >> 20) + " MiB";
        String what = switch (work) {
            case "copy" -> "a copy of its database, which another member needs to catch up";
            case "download" -> "the snapshot that it needs to catch up";
            case "snapshot" -> "a snapshot, without which its log keeps growing";
            default -> "a " + work;
        };
        boolean isRepeated = List.of("copy", "download", "snapshot").contains(work);
        problem(
                "the disk of " + report.name() + " lacks " + missing + " for " + what,
                "free " + missing + " on the disk of " + report.directory() + " at " + report.name()
                        + ", or enlarge it; "
                        + (isRepeated ? "the node then continues by itself" : "then repeat the " + work));
    }

    private static String timeout(StatusReport node) {
        long millis = node.response().electionTimeoutMillis();
        return millis == 0 ? "" : millis + " ms";
    }

    private static String protection(StatusReport node) {
        StatusResponse.Security security = node.response().security();
        return node.isReachable()
                ? "(" + (security.tls() ? "TLS" : "no TLS") + (security.tokens() ? ", tokens)" : ", no tokens)")
                : "";
    }

    /** Returns nothing for a node that does not report them. */
    private static String certificateRules(StatusReport node) {
        StatusResponse.Security security = node.response().security();
        String members = String.join(",", new TreeSet<>(security.tlsMembers()));
        return security.tlsClients().isEmpty()
                ? ""
                : "(clients " + security.tlsClients() + (members.isEmpty() ? "" : ", members " + members) + ")";
    }

    /** @param value is empty if a node does not say it */
    private void compare(List<StatusReport> reports, String what, Function<StatusReport, String> value, String advice) {
        List<StatusReport> known =
                reports.stream().filter(node -> !value.apply(node).isEmpty()).toList();
        if (known.stream().map(value).distinct().count() > 1) {
            String all = known.stream()
                    .map(node -> node.name() + " " + value.apply(node))
                    .collect(Collectors.joining(", "));
            problem("the nodes have different " + what + ": " + all, advice);
        }
    }

    /** Compares with the median clock, because that of this machine may be wrong, too. */
    private void compareClocks(List<StatusReport> reports) {
        List<Clock> clocks = reports.stream()
                .flatMap(NodeFindings::clock)
                .sorted(Comparator.comparingLong(Clock::aheadMillis))
                .toList();
        for (Clock clock : clocks) {
            Clock middle = clocks.get(clocks.size() / 2);
            long seconds = (clock.aheadMillis - middle.aheadMillis) / 1_000;
            if (Math.abs(seconds) >= WRONG_CLOCK_SECONDS) {
                problem(
                        "the clock of " + clock.node + " is " + Math.abs(seconds) + " s "
                                + (seconds < 0 ? "behind" : "ahead of") + " that of " + middle.node,
                        "set the clocks of the machines, and keep them right: certificates and tokens depend on them, and"
                                + " so does any comparison of logs");
            }
        }
    }

    private static Stream<Clock> clock(StatusReport report) {
        return report.response().time().stream()
                .map(time -> new Clock(
                        report.name(),
                        Duration.between(report.receivedAt(), time).toMillis()));
    }

    private void problem(String what, String advice) {
        findings.add(new Finding(true, what, advice));
    }
}
