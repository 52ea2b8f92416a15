package io.raftlite.client.doctor;

import io.raftlite.client.Groups;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.StatusResponse;
import java.net.URI;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Builds the advice that changes members.
 *
 * @param group the group to which the commands apply; empty for a cluster without groups, and for all groups
 */
public record MemberAdvice(String group) {
    /** The placeholder for a zone that the operator chooses. */
    static final String ANY_ZONE = "ZONE";

    /** Replaces advice about the voters, which are about to change: {@code members add} returns before the new member votes. */
    static final Advice AWAIT_JOINING = Advice.of("wait until the joining members vote");

    /** Replaces the advice to prune. Only a leader with a quorum shows that other nodes have the data of a group. */
    static final Advice KEEP_COPY =
            Advice.of("keep its copy until the group serves again, because it may be the last one");

    private static final long DEFAULT_ELECTION_MILLIS = 500;

    /**
     * Returns the command that starts a new node. On another machine it must say how the others reach it. The files of TLS,
     * tokens and backups are placeholders, because a node does not report its paths.
     *
     * @param member the node to join
     * @param status that of this node, whose settings the new one needs too
     * @param zone that of the new node, or {@link #ANY_ZONE}; empty for none
     */
    static String join(URI member, StatusResponse status, boolean hasGroups, String zone) {
        boolean isHere = Machines.isLoopback(member);
        return "raft-node " + (hasGroups ? "--groups " : "")
                + (zone.isEmpty() ? "" : "--zone " + DisplayText.shellQuoted(zone) + " ")
                + "--id NEW-ID "
                + (isHere ? "--port PORT" : "--advertise " + member.getScheme() + "://HOST:PORT --port PORT")
                + " --join " + DisplayText.shellQuoted(member.toString())
                + sharedFlags(status)
                + (isHere ? "" : flagsBeyondLoopback(status.security()));
    }

    private static String flagsBeyondLoopback(StatusResponse.Security security) {
        boolean isSecured =
                security.tls() && (security.tokens() || security.tlsClients().equals("required"));
        return " --data DATA-DIR" + (isSecured ? "" : " --insecure");
    }

    private static String sharedFlags(StatusResponse status) {
        StatusResponse.Security security = status.security();
        long timeoutMillis = status.electionTimeoutMillis();
        return (security.tls() ? " --tls-cert CERT-FILE --tls-key KEY-FILE --tls-ca CA-FILE" : "")
                + (security.tlsClients().equals("required") ? " --tls-clients required" : "")
                + listFlag("--tls-members", security.tlsMembers())
                + (security.tokens() ? " --tokens TOKENS-FILE" : "")
                + listFlag("--hosts", security.hosts())
                + (timeoutMillis == 0 || timeoutMillis == DEFAULT_ELECTION_MILLIS
                        ? ""
                        : " --election-timeout " + timeoutMillis + "ms")
                + (status.leaseReads() ? " --lease-reads" : "")
                + (status.makesBackups() ? " --backups BACKUP-DIR" : "");
    }

    private static String listFlag(String flag, List<String> values) {
        return values.isEmpty() ? "" : " " + flag + " " + DisplayText.shellQuoted(String.join(",", values));
    }

    /** Returns how to continue without some nodes. It concerns all groups. */
    public static Advice recover(List<String> lost) {
        String quoted = lost.stream().map(id -> '"' + id + '"').collect(Collectors.joining(", "));
        return Advice.of(
                new Advice(
                        "ClusterAdmin.planRecovery(List.of(" + quoted + "))",
                        "raft-client recover"
                                + (lost.isEmpty() ? "" : " --lost " + DisplayText.shellQuoted(String.join(",", lost)))),
                ", which first shows what will be lost");
    }

    /** Returns how to bring back a member whose data is lost, old or damaged. It concerns all groups. */
    public static Advice repair(String id) {
        return new Advice(
                "ClusterAdmin.repair(\"" + id + "\", wait, steps)",
                "raft-client members repair " + DisplayText.shellQuoted(id));
    }

    /** Returns how to replace an old copy by hand. With its usual flags, a former only founder would bootstrap a second cluster. */
    static Advice replaceCopy(StatusReport copy, URI member) {
        String group = Endpoint.groupName(copy.ownUrl());
        String directory =
                group.isEmpty() ? "its data directory aside" : "groups/" + group + " out of its data directory";
        String flags = copy.response().foundsAlone()
                ? "--join "
                        + DisplayText.shellQuoted(Endpoint.withoutGroup(member).toString())
                : "its usual flags";
        return Advice.of("stop it, move " + directory + ", start it with " + flags + ", and run: ", repair(copy.id()));
    }

    /** Returns how to add a node to several groups. */
    static Advice addTo(List<String> groups, String id, String url) {
        if (groups.size() == 1) {
            return new MemberAdvice(groups.get(0)).add(id, url);
        }
        return new Advice(
                new MemberAdvice("NAME").add(id, url).forProgram() + " for each NAME of " + groups,
                new MemberAdvice("").add(id, url).forShell() + " --groups " + String.join(",", groups));
    }

    Advice list() {
        return advice("members()", "");
    }

    public Advice add(String id, String url) {
        return advice(
                "add(\"" + id + "\", URI.create(\"" + url + "\"))",
                " add " + DisplayText.shellQuoted(id) + " --url " + DisplayText.shellQuoted(url));
    }

    public Advice remove(String id) {
        return advice("remove(\"" + id + "\")", " remove " + DisplayText.shellQuoted(id));
    }

    /** Returns how to get rid of a removed member. Its node may still serve other groups, unless it has left the catalog. */
    Advice retire(String id, boolean isGroupServing) {
        if (group.isEmpty() || group.equals(Groups.CATALOG)) {
            return Advice.of("stop it");
        }
        return isGroupServing ? Advice.of("delete its copy: ", prune(id)) : KEEP_COPY;
    }

    public Advice prune(String node) {
        return new Advice(
                "ClusterAdmin.pruneGroup(\"" + group + "\", \"" + node + "\")",
                "raft-client groups prune " + group + " " + DisplayText.shellQuoted(node));
    }

    Advice replace(String id) {
        return advice(
                "replace(\"" + id + "\", newId, newUrl, wait)",
                " replace " + DisplayText.shellQuoted(id) + " NEW-ID NEW-URL");
    }

    Advice move(String id, URI url) {
        return advice(
                "move(\"" + id + "\", URI.create(\"" + url + "\"))",
                " move " + DisplayText.shellQuoted(id) + " " + DisplayText.shellQuoted(url.toString()));
    }

    Advice promote(String id) {
        return advice("promote(\"" + id + "\")", " promote " + DisplayText.shellQuoted(id));
    }

    Advice demote(String id) {
        return advice("demote(\"" + id + "\")", " demote " + DisplayText.shellQuoted(id));
    }

    private Advice advice(String call, String words) {
        return group.isEmpty()
                ? new Advice("ClusterAdmin." + call, "raft-client members" + words)
                : new Advice(
                        "RaftClient.group(\"" + group + "\").admin()." + call,
                        "raft-client --group " + group + " members" + words);
    }

    Advice upgrade() {
        return advice("raiseVersion()", " upgrade");
    }
}
