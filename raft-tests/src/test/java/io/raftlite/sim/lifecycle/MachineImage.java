package io.raftlite.sim.lifecycle;

import io.raftlite.NodeId;
import io.raftlite.node.storage.MemoryVolume;

/**
 * The disk and the flags of a {@link LifecycleHost} at one moment.
 *
 * @param contact the node in its {@code --join}; null for a founder
 */
record MachineImage(LifecycleHost host, long nanos, MemoryVolume volume, NodeId contact) {}
