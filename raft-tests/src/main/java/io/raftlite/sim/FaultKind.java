package io.raftlite.sim;

import java.util.function.Consumer;

/** The kinds of faults that a {@link RunPlan} can have, each with its printed name and the method that injects it. */
enum FaultKind {
    CUT_ONE_WAY("cut one way", NetworkFaults::cutOneWay),
    PARTITION("partition", NetworkFaults::partition),
    BRIDGE("bridge", NetworkFaults::bridge),
    ISOLATE_LEADER("isolate the leader", NetworkFaults::isolateLeader),
    FLAP("flap", NetworkFaults::flap),
    DEGRADE_LINK("spoil a link", NetworkFaults::degradeLink),
    THROTTLE_LINK("narrow a link", NetworkFaults::throttleLink),
    RESET("reset a connection", NetworkFaults::reset),
    FALSE_RESET("report a false reset", NetworkFaults::falseReset),
    UNREACHABLE("report a port as unreachable", NetworkFaults::unreachable),
    CHANGE_CONDITIONS("change the weather", NetworkFaults::changeConditions),
    CRASH("crash", ProcessFaults::crash),
    CRASH_AT_FSYNC("crash at a flush", ProcessFaults::crashAtFsync),
    CRASH_AT_EVENT("crash at an event", ProcessFaults::crashAtEvent),
    CRASH_LEADER("crash the leader", ProcessFaults::crashLeader),
    CRASH_ALL("crash all", ProcessFaults::crashAll),
    PAUSE("pause", ProcessFaults::pause),
    SUSPEND("suspend", ProcessFaults::suspend),
    CLOCK("disturb a clock", ProcessFaults::disturbClock),
    CAMPAIGN("campaign", ProcessFaults::campaign),
    TRANSFER("transfer", ProcessFaults::transfer),
    PRIORITY("change a priority", ProcessFaults::changePriority),
    JUMP("jump to a higher index", ProcessFaults::jump),
    HOLD_DISK("hold a disk", DiskFaults::hold),
    SLOW_DISK("slow a disk", DiskFaults::slow),
    FAIL_FSYNC("fail a flush", DiskFaults::failFsync),
    FAIL_WRITE("fail a write", DiskFaults::failWrite),
    FILL_DISK("fill a disk", DiskFaults::fill),
    TAKE_SNAPSHOT("take a snapshot", DiskFaults::takeSnapshot),
    FAIL_SNAPSHOT("fail a snapshot", DiskFaults::failSnapshot),
    HOLD_SNAPSHOTS("hold snapshots", DiskFaults::holdSnapshots),
    CUT_PULLS("cut pulls", DiskFaults::cutPulls),
    ADD("add", fault -> new MembershipFaults(fault).add()),
    ADD_BROKEN_MACHINE("add a server that cannot apply the log", BrokenMachineFault::add),
    REMOVE("remove", fault -> new MembershipFaults(fault).remove()),
    REMOVE_LEADER("remove the leader", fault -> new MembershipFaults(fault).removeLeader()),
    PROMOTE("promote", fault -> new MembershipFaults(fault).promote()),
    DEMOTE("demote", fault -> new MembershipFaults(fault).demote()),
    REPLACE("replace", fault -> new MembershipFaults(fault).replace()),
    REMOVE_AND_ADD("remove and add again", fault -> new MembershipFaults(fault).removeAndAddAgain()),
    WIPE("wipe", fault -> new MembershipFaults(fault).wipe()),
    FLIP_BIT("flip a bit", fault -> new MembershipFaults(fault).flip()),
    MOVE("move", fault -> new MembershipFaults(fault).move()),
    RESTORE_IMAGE("restore an image", fault -> new MembershipFaults(fault).restoreImage());

    private final String description;

    /** Injects the fault. It is stateless, so the enum is immutable. */
    @SuppressWarnings("ImmutableEnumChecker")
    private final Consumer<FaultContext> action;

    FaultKind(String description, Consumer<FaultContext> action) {
        this.description = description;
        this.action = action;
    }

    void inject(FaultContext fault) {
        action.accept(fault);
    }

    @Override
    public String toString() {
        return description;
    }
}
