package io.raftlite.sim;

import io.raftlite.NodeId;
import io.raftlite.sim.events.EventQueue;
import java.util.function.Supplier;

/** Gives the simulators in the packages below what the published kit keeps to itself, so that none of it becomes a promise to programs. */
public final class KitInternals {
    private KitInternals() {}

    public static SimulationException violation(String guarantee) {
        return new SimulationException(guarantee);
    }

    public static SimulationException violation(String guarantee, Throwable cause) {
        return new SimulationException(guarantee, cause);
    }

    public static void require(boolean holds, String guarantee) {
        SafetyChecker.require(holds, guarantee);
    }

    public static void require(boolean holds, Supplier<String> guarantee) {
        SafetyChecker.require(holds, guarantee);
    }

    public static long hash(long hash, long value) {
        return Lots.with(hash, value);
    }

    public static SimClock clock(EventQueue events) {
        return new SimClock(events::now);
    }

    public static void setBack(SimClock clock, long nanos) {
        clock.setBack(nanos);
    }

    public static long simulatedTimeOf(SimClock clock, long nanos) {
        return clock.simulatedTimeOf(nanos);
    }

    public static SimNetwork network(long seed, EventQueue events) {
        return new SimNetwork(seed, events, new Observers());
    }

    public static void setFaults(SimNetwork network, Faults ofAllLinks) {
        network.faults(ofAllLinks);
    }

    public static long streamDelay(SimNetwork network, NodeId from, NodeId to, int bytes, long retransmissionNanos) {
        return network.streamDelay(from, to, bytes, retransmissionNanos);
    }

    public static boolean isNarrow(SimNetwork network, NodeId from, NodeId to) {
        return network.link(from, to).isNarrow();
    }

    public static long backlogNanos(SimNetwork network, NodeId from, NodeId to, long nowNanos) {
        return network.link(from, to).backlogNanos(nowNanos);
    }
}
