package io.raftlite.sim.explore;

import static io.raftlite.sim.explore.ActionKind.CHANGE;
import static io.raftlite.sim.explore.ActionKind.CRASH;
import static io.raftlite.sim.explore.ActionKind.HEARTBEAT;
import static io.raftlite.sim.explore.ActionKind.TIMEOUT;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.sim.explore.OldDisk.Change;
import io.raftlite.sim.explore.OldDisk.Down;
import io.raftlite.sim.explore.OldDisk.Event;
import io.raftlite.sim.explore.OldDisk.Repair;
import io.raftlite.sim.explore.OldDisk.Transfer;
import java.util.List;

/** The scopes with an old disk, or with the steps of a repair. */
public final class OldDiskScopes {
    private static final NodeId A = NodeId.of("A");
    private static final NodeId B = NodeId.of("B");
    private static final NodeId C = NodeId.of("C");
    private static final NodeId D = NodeId.of("D");

    /** A report, and the number of actions that have reached the limit of a rollback. */
    public record Result(Exploration.Report report, long excused) {}

    private OldDiskScopes() {}

    public static Result explore(Scope scope) {
        Exploration exploration = new Exploration(scope);
        return new Result(exploration.run(), exploration.excused());
    }

    /** D has replaced B, which was down and is back. C is rolled back. */
    public static Scope replaced() {
        return Scope.of("an old disk and a removed member", 3)
                .withOutsider()
                .with(rollback(C, new Down(B), new Change(new ConfigurationChange.Remove(B)), add(D)))
                .upTo(2, TIMEOUT)
                .upTo(1, CRASH);
    }

    /** B was removed while it was down. It may learn that before, while or after it is added again. */
    public static Scope addedAgain() {
        List<Event> past = List.of(new Down(B), new Change(new ConfigurationChange.Remove(B)));
        return Scope.of("a removed member is added again", 3)
                .with(new OldDisk(B, past, /* rollsBack= */ false))
                .change(ConfigurationChange.of(new ConfigurationChange.Add(B, "B", /* voter= */ true)))
                .upTo(1, CHANGE)
                .upTo(1, TIMEOUT)
                .upTo(1, CRASH);
    }

    /** The leader may lose the bar of C in a crash, while B has it. */
    public static Scope lostBar() {
        return Scope.of("a bar that is lost", 3)
                .with(new OldDisk(C, List.of(), /* rollsBack= */ false))
                .upTo(1, CHANGE)
                .upTo(1, CRASH)
                .upTo(1, TIMEOUT);
    }

    /** C is rolled back at any step of its repair. */
    public static Scope repair() {
        return Scope.of("an old disk and its repair", 3)
                .with(rollback(C))
                .upTo(2, CHANGE)
                .upTo(1, TIMEOUT);
    }

    /** The only founder has grown to three, and is barred. Once it is admitted again, it catches up through its time as the only voter. */
    public static Scope founder() {
        return Scope.of("an old founder catches up", 1)
                .withOutsider()
                .withOutsider()
                .with(rollback(A, add(B), add(C), new Transfer(B), new Repair()))
                .upTo(1, CHANGE)
                .upTo(1, TIMEOUT);
    }

    /** C is barred, and may learn that from a heartbeat, before or after its rollback. */
    public static Scope barred() {
        return Scope.of("an old disk learns of its bar", 3)
                .with(rollback(C, new Repair()))
                .upTo(1, HEARTBEAT)
                .upTo(1, CHANGE)
                .upTo(1, TIMEOUT)
                .upTo(1, CRASH);
    }

    private static OldDisk rollback(NodeId server, Event... past) {
        return new OldDisk(server, List.of(past), /* rollsBack= */ true);
    }

    private static Event add(NodeId id) {
        return new Change(new ConfigurationChange.Add(id, id.value(), /* voter= */ true));
    }
}
