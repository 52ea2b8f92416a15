package io.raftlite.sim.jvm;

import io.raftlite.NodeId;
import io.raftlite.sim.EngineSituation;
import io.raftlite.sim.SimNetwork;
import io.raftlite.sim.events.EventQueue;

/** The machines of a run and the network between them, as its sockets see them. */
public interface SimWorld {
    /**
     * How the connections of a run behave.
     *
     * @param socketBytes how many unread bytes fit into a connection
     * @param splits the probability that a write to a connection arrives in fragments
     * @param resets the probability that a connection ends within a write
     */
    record Connections(int socketBytes, double splits, double resets) {}

    EventQueue eventQueue();

    SimNetwork network();

    SimMachine host(NodeId id);

    /** Returns the machine to which the name of a node leads from another machine. */
    default NodeId resolve(SimMachine opener, NodeId name) {
        return name;
    }

    Connections connections();

    /** Returns whether faults may still happen. */
    boolean hasFaults();

    /** Counts a situation of the sockets; only the simulation of the engine must reach those. */
    default void count(EngineSituation situation, boolean isReached) {}
}
