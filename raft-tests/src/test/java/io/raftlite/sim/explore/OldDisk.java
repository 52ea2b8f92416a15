package io.raftlite.sim.explore;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import java.util.List;

/**
 * The part of a {@link Scope} that concerns one server with an old disk. Unless the scope has a change of its own, each {@link
 * ActionKind#CHANGE} is the next step of that server's repair.
 *
 * @param past what happens after A's election, before the first state
 * @param rollsBack whether the server may restart once on an image of its disk, from any moment of that past
 */
record OldDisk(NodeId server, List<Event> past, boolean rollsBack) {

    /** Something that has run to its end before the first state. */
    sealed interface Event {}

    /** The leader changes the members. */
    record Change(ConfigurationChange.Step step) implements Event {}

    /** The leader takes the next step of the repair. */
    record Repair() implements Event {}

    record Transfer(NodeId target) implements Event {}

    /** A server gets no more messages until the first state. */
    record Down(NodeId server) implements Event {}

    OldDisk {
        past = List.copyOf(past);
    }
}
