package io.raftlite.node.storage;

import io.raftlite.Configuration;
import io.raftlite.NodeId;

/**
 * The identity of a data directory, which never changes.
 *
 * @param clusterName the name of the cluster
 * @param cluster the cluster's id
 * @param self the id of the node
 * @param initial the first members of the cluster
 */
public record Birth(String clusterName, String cluster, NodeId self, Configuration initial) {}
