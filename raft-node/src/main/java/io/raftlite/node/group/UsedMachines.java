package io.raftlite.node.group;

import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.TypedMachine;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;

/**
 * The machines on bytes that factories have returned for the start of a group. One that comes again would give a new group the data of
 * an earlier one. A typed machine knows its own use, and a database reads its state from the directory of its group. Thread-safe.
 */
public final class UsedMachines {
    private final List<WeakReference<StateMachine>> used = new ArrayList<>();

    /** Returns the machine; throws {@link IllegalArgumentException} if a group has started with it before. */
    public synchronized StateMachine claim(StateMachine machine) {
        if (machine instanceof TypedMachine || machine instanceof DurableStateMachine) {
            return machine;
        }
        used.removeIf(earlier -> earlier.refersTo(null));
        if (used.stream().anyMatch(earlier -> earlier.refersTo(machine))) {
            throw new IllegalArgumentException("this " + machine.getClass().getName()
                    + " has the state of an earlier start of a group: let the factory return a new one at each call");
        }
        used.add(new WeakReference<>(machine));
        return machine;
    }
}
