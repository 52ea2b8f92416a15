package io.raftlite.node.engine;

import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.driver.Founders;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.http.Addresses;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.replica.Replica;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a founder may found a log. Its empty directory does not prove that there is none: the disk may have been wiped, or
 * the others may have begun without it. So it founds nothing once a member has called it wiped, nor without the catalog's permit.
 * That member may have another cluster id than the flags of this node give, because a recovery and a restore change it.
 *
 * <p>The only founder of a cluster needs no vote, so it may have begun before the first call of a member. It halts then. A majority
 * that was founded again keeps running, and refuses the old members. Thread-safe.
 */
public final class FoundingGuard {
    /** The cause with which a node halts that has founded a second log, or has begun one from a backup. */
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

    private static final Logger logger = LoggerFactory.getLogger(FoundingGuard.class);

    private final EngineSettings config;
    private final Birth birth;
    private final long incarnation;
    private final Optional<DataDirectory> directory;
    private final EventLoop loop;
    private volatile boolean isPermitted;

    /** Written by the loop, once that runs. */
    private volatile boolean isWiped;

    FoundingGuard(
            EngineSettings config,
            Birth birth,
            long incarnation,
            Optional<DataDirectory> directory,
            EventLoop loop,
            boolean isPermitted) {
        this.config = config;
        this.birth = birth;
        this.incarnation = incarnation;
        this.directory = directory;
        this.loop = loop;
        this.isPermitted = isPermitted;
        this.isWiped = directory.filter(DataDirectory::isWiped).isPresent();
    }

    /** Tells a new replica what it may do, before its loop starts. */
    void start(Replica replica) {
        update(replica);
        if (isWiped && Founders.isUnfounded(replica.status())) {
            warn("a member");
        }
    }

    private void update(Replica replica) {
        replica.allowFounding(isPermitted);
        if (isWiped) {
            replica.markWiped();
        }
    }

    /** Returns whether the others know this member with another disk, and have not added it again. */
    boolean isRefused(Status status) {
        return isWiped && Founders.isUnfounded(status);
    }

    public boolean isPermitted() {
        return isPermitted;
    }

    /** Gives or takes the catalog's permit. */
    public void permit(boolean permitted) {
        isPermitted = permitted;
        loop.call(this::update);
    }

    /** Handles the news that a member knows this node with another disk. It happens once, so the loop may wait for the disk. */
    void calledWiped(NodeId member, URI address) {
        loop.call(replica -> {
            Status status = replica.status();
            if (Founders.hasFoundedAlone(status, birth.initial(), incarnation)) {
                halt(member, address);
            } else if (Founders.isUnfounded(status)) {
                requireNoBackup(member, address);
                stopFounding(replica, "member " + member);
            }
        });
    }

    /** Halts a wiped member that has started from a backup again, because its stale reads would show that old state. */
    private void requireNoBackup(NodeId member, URI address) {
        if (config.restoredCluster().isEmpty()) {
            return;
        }
        String port = Addresses.port(address.toString());
        String reason =
                "member " + member + " knows this node with another disk, so the backup in --restore is outdated."
                        + " To make it a member again: raft-client -e " + port + " members remove " + birth.self()
                        + "; then start it with --join " + port + " and an empty --data."
                        + " If the cluster has lost its majority, use raft-client recover instead";
        directory.ifPresent(data -> data.condemn(reason));
        throw new SecondLogException(reason);
    }

    private void stopFounding(Replica replica, String caller) {
        if (isWiped) {
            return;
        }
        isWiped = true;
        update(replica);
        warn(caller);
        try {
            if (directory.isPresent()) {
                directory.get().markWiped(caller + " knows this node with another disk, so it founds no cluster");
            }
        } catch (IOException failure) {
            logger.warn("{} [DISK] may found a cluster again after a restart", config.name(), failure);
        }
    }

    private void warn(String caller) {
        logger.warn(
                "{} [MEMBER] founds no cluster, because {} knows this node with another disk; remove it, and start it with --join"
                        + " and an empty --data, or recover the cluster with the members that have the data; to give that data up, stop all"
                        + " nodes, and start them on empty directories",
                config.name(),
                caller);
    }

    private void halt(NodeId member, URI address) {
        String reason = secondLogReason(
                member, Addresses.port(address.toString()), config.group().name());
        directory.ifPresent(data -> data.condemn(reason));
        throw new SecondLogException(reason);
    }

    private String secondLogReason(NodeId member, String port, String group) {
        boolean isWholeNode = group.isEmpty() || group.equals(Catalog.NAME);
        String kept = directory.isEmpty() ? "" : ", and keeps what it has taken in " + config.data();
        String emptyData =
                directory.isEmpty() ? "" : isWholeNode ? " and an empty --data" : " and without that directory";
        String remove =
                "raft-client -e " + port + (isWholeNode ? "" : " --group " + group) + " members remove " + birth.self();
        return "member " + member + " knows this node with another disk, so this node has founded a second "
                + (isWholeNode ? "cluster" : "group " + group) + " beside the real one. It serves nothing more" + kept
                + ". To make it a member again: " + remove + "; then start it with --join " + port + emptyData
                + (group.equals(Catalog.NAME) ? "; then add it to its groups, as 'raft-client doctor' says" : "");
    }
}
