package io.raftlite.node.engine;

import io.raftlite.Bootstrap;
import io.raftlite.Clock;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.Status;
import io.raftlite.bootstrap.Decision;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.bootstrap.EvidenceListener;
import io.raftlite.bootstrap.LocalState.Origin;
import io.raftlite.bootstrap.MemberBootstrap;
import io.raftlite.bootstrap.Reason;
import io.raftlite.http.HttpTransport;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.http.Addresses;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.replica.LogLimit;
import io.raftlite.replica.Replica;
import java.io.IOException;
import java.util.Optional;

/**
 * Connects the bootstrap rule with one group of a node: its settings, its directory, its transport and the catalog's permit. It also
 * words the advice. Thread-safe, except for the methods that the loop calls.
 */
public final class EngineBootstrap implements MemberBootstrap.Host, EvidenceListener {

    /** The cause with which a node halts that has bootstrapped a second log, or has begun one from a backup. */
    public static final class SecondLogException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        private SecondLogException(String message) {
            super(message);
        }

        @Override
        @SuppressWarnings("OverrideThrowableToString") // Operators read this, and the name of the class says nothing.
        public String toString() {
            return String.valueOf(getMessage());
        }
    }

    /** The parts of the engine that the decisions concern. */
    record Parts(
            RaftConfig core, Replica replica, EventLoop loop, HttpTransport transport, Clock clock, LogLimit lines) {}

    private final EngineHost host;
    private final EngineSettings config;
    private final Birth birth;
    private final Optional<DataDirectory> directory;
    private final EventLoop loop;
    private final HttpTransport transport;
    private final MemberBootstrap member;

    private boolean hasLog;
    private volatile boolean isPermitted;
    private volatile Decision decision;

    EngineBootstrap(
            EngineHost host, EngineSettings config, Birth birth, Optional<DataDirectory> directory, Parts parts) {
        this.host = host;
        this.config = config;
        this.birth = birth;
        this.directory = directory;
        this.loop = parts.loop;
        this.transport = parts.transport;
        this.isPermitted = !host.hasCatalog();
        MemberBootstrap.Settings settings = new MemberBootstrap.Settings(
                parts.core,
                birth.initial(),
                transport.evidenceTimeouts(),
                directory.filter(DataDirectory::isWiped).isPresent(),
                isPermitted,
                parts.lines);
        this.member = new MemberBootstrap(settings, this, parts.replica, parts.clock);
        this.decision = member.decision();
        transport.reportTo(this);
        config.restoredCluster().ifPresent(transport::startedFromBackup);
        // The name of a run-time group comes back after a delete, so only its id counts.
        if (!config.group().isRunTime()) {
            transport.clusterName(birth.clusterName());
        }
    }

    /** Takes the status after a step, on the loop. */
    @SuppressWarnings("ReferenceEquality") // This runs in each step, and a member keeps its decision.
    void follow(Status status) {
        member.follow(status);
        if (decision != member.decision()) {
            decision = member.decision();
        }
        if (!hasLog && status.logId() != 0) {
            hasLog = true;
            host.hasLog(config);
        }
    }

    /** Returns whether a message may reach the replica; called on the loop. */
    boolean passes(Message message) {
        return member.passes(message);
    }

    /** Returns the decision after the last step. */
    public Decision decision() {
        return decision;
    }

    public boolean isPermitted() {
        return isPermitted;
    }

    /** Gives or takes the catalog's permit. */
    public void permit(boolean permitted) {
        isPermitted = permitted;
        loop.execute(() -> member.permit(isPermitted));
    }

    @Override
    public void onResponse(NodeId founder, Evidence evidence) {
        loop.execute(() -> member.onResponse(founder, evidence));
    }

    @Override
    public void onCall(NodeId caller, Evidence evidence) {
        loop.execute(() -> member.onCall(caller, evidence));
    }

    @Override
    public Bootstrap policy() {
        return host.bootstrap(config);
    }

    @Override
    public Origin origin(Status status) {
        if (config.restoredCluster().isPresent()) {
            return Origin.BACKUP;
        }
        if (config.firstIndex() > 1 || (status.configurationIndex() == 0 && status.firstIndex() > 1)) {
            return Origin.FIRST_INDEX;
        }
        return BackupHeader.isAfterRestore(status.lastIndex()) ? Origin.RESTORE : Origin.NOTHING;
    }

    @Override
    public void ask() {
        transport.askForEvidence();
    }

    @Override
    public void release(Message message) {
        loop.receive(message);
    }

    @Override
    public void markWiped(String reason) throws IOException {
        if (directory.isPresent()) {
            directory.get().markWiped(reason);
        }
    }

    @Override
    public String advice(Reason reason) {
        String giveUp = "to give that data up, stop all nodes, and start them on empty directories";
        return switch (reason) {
            case FOUNDER_MISSING -> "start every founder, on an empty directory if its disk is lost";
            case RECOVERED_CLUSTER ->
                "restart this node" + (config.restoredCluster().isPresent() ? " on an empty directory" : "")
                        + " while that one runs, and it joins";
            case WIPED ->
                "remove it, and start it with --join and an empty --data, or recover the cluster with the members that"
                        + " have the data; " + giveUp;
            case BACKUP_ELSEWHERE -> "start every founder with the same --restore and an empty --data";
            default ->
                "a founder that has only started late catches up by itself; if a majority has lost its data, recover"
                        + " the cluster with the members that have it; for a new cluster, stop the old nodes, or give it"
                        + " another --cluster name";
        };
    }

    @Override
    public RuntimeException condemn(Decision halt, Evidence witness) {
        String port = Addresses.port(witness.address());
        String cause = "member " + halt.nodes().get(0) + " knows this node with another disk, so "
                + (halt.reason() == Reason.SECOND_LOG ? afterSecondLog(port) : afterOutdatedBackup(port));
        directory.ifPresent(data -> data.condemn(cause));
        return new SecondLogException(cause);
    }

    private String afterOutdatedBackup(String port) {
        return "the backup in --restore is outdated. To make it a member again: raft-client -e " + port
                + " members remove " + birth.self() + "; then start it with --join " + port + " and an empty --data."
                + " If the cluster has lost its majority, use raft-client recover instead";
    }

    private String afterSecondLog(String port) {
        String group = config.group().name();
        boolean isWholeNode = group.isEmpty() || group.equals(Catalog.NAME);
        String kept = directory.isEmpty() ? "" : ", and keeps what it has taken in " + config.data();
        String emptyData =
                directory.isEmpty() ? "" : isWholeNode ? " and an empty --data" : " and without that directory";
        String remove =
                "raft-client -e " + port + (isWholeNode ? "" : " --group " + group) + " members remove " + birth.self();
        return "this node has founded a second " + (isWholeNode ? "cluster" : "group " + group)
                + " beside the real one. It serves nothing more" + kept
                + ". To make it a member again: " + remove + "; then start it with --join " + port + emptyData
                + (group.equals(Catalog.NAME) ? "; then add it to its groups, as 'raft-client doctor' says" : "");
    }
}
