package io.raftlite.node.config;

import io.raftlite.common.ShellWord;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.storage.DamagedDataException;
import io.raftlite.protocol.GroupPath;
import java.io.IOException;

/** Makes the exception with which a start fails. */
public final class StartFailures {
    private StartFailures() {}

    /** Wraps a failure to open the data of a member. If that is damaged, the message says how this member is repaired. */
    public static NodeException of(NodeConfig config, IOException cause) {
        return DamagedDataException.in(cause)
                .map(damage -> new NodeException(damage.with(remedy(config)), cause))
                .orElseGet(() -> of(cause));
    }

    /** Wraps a failure to open what all groups of a node share. None of them is complete without that. */
    public static NodeException ofSharedData(NodeConfig config, IOException cause) {
        return DamagedDataException.in(cause)
                .map(damage -> new NodeException(
                        damage.with(restart(config, "move the whole directory of --data aside, ")), cause))
                .orElseGet(() -> of(cause));
    }

    private static String repair(NodeConfig config) {
        return "raft-client members repair " + ShellWord.of(GroupPath.nodeOf(config.name()));
    }

    private static String remedy(NodeConfig config) {
        if (config.group().isRunTime()) {
            return "run: " + repair(config);
        }
        // Beside the other groups, the directory would be taken for one.
        return restart(
                config, config.group().isPlain() ? "move the directory aside, " : "move the directory out of --data, ");
    }

    private static String restart(NodeConfig config, String aside) {
        String repair = repair(config);
        // With its usual flags, such a node would bootstrap a second cluster.
        boolean foundsAlone = config.join().isEmpty() && config.members().size() == 1;
        return foundsAlone
                ? aside
                        + "and restore a backup; if its cluster has other members, instead start the node with --join and the address of one, and run: "
                        + repair
                : aside + "start the node with its usual flags, and run: " + repair;
    }

    /** Wraps a failure whose message says what to do already. */
    public static NodeException of(Exception cause) {
        return new NodeException(String.valueOf(cause.getMessage()), cause);
    }
}
