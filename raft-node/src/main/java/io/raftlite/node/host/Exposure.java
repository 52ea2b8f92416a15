package io.raftlite.node.host;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.StorageException;
import java.nio.file.Files;

/** Refuses the starts that are harmless only on loopback, before anything is written. */
public final class Exposure {
    private Exposure() {}

    /** Throws if the node would be open to anybody without having been told to, or would create its data where it happens to run. */
    public static void requireSafe(NodeConfig config) throws NodeException {
        if (config.settings().isOpenByMistake()) {
            throw new NodeException(danger(config)
                    + (hasData(config)
                            ? " It has data, and securing one node at once would cut it off from the others. So start it with RAFT_INSECURE=true"
                                    + " or NodeConfig.Builder.insecure(). Then restart the nodes one by one, three times: with tls(…) in transition,"
                                    + " with tls(…) alone, and with tokens(…) instead of insecure()"
                            : " Give NodeConfig.Builder tls(…) and tokens(…), or set RAFT_TLS_CERT, RAFT_TLS_KEY, RAFT_TLS_CA and RAFT_TOKENS;"
                                    + " 'raft-node certs' and 'raft-node token' create the files. On a network that only trusted programs"
                                    + " reach, call insecure() or set RAFT_INSECURE=true instead"));
        }
        if (lacksDirectory(config)) {
            throw new NodeException("there is no directory " + config.data().toAbsolutePath()
                    + ", and beyond loopback a node creates none by default: after a start from another directory, it would be empty."
                    + " Set --data to the directory of its data, or to a new one for its first start");
        }
    }

    /** Returns the sentence that says why an open node does not start. */
    public static String danger(NodeConfig config) {
        return "node " + config.name()
                + " is not confined to loopback, and anybody who reaches it could read and change everything.";
    }

    /** Returns whether the node has no directory by default, and may not create one. */
    public static boolean lacksDirectory(NodeConfig config) {
        return !config.inMemory() && !config.settings().createsData() && !Files.isDirectory(config.data());
    }

    /** Returns whether the node has run before, so that its cluster may be running. */
    public static boolean hasData(NodeConfig config) {
        try {
            return !config.inMemory()
                    && (GroupsDirectory.isOfGroups(config.data())
                            || DataDirectory.birth(config.data()).isPresent());
        } catch (StorageException damaged) {
            return true;
        }
    }
}
