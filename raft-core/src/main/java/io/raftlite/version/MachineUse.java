package io.raftlite.version;

import io.raftlite.EntryId;
import io.raftlite.RecoveredState;
import java.util.Optional;

/**
 * Keeps a member from applying its log on top of what another one has left in the object of a typed machine, as when a program gives the
 * same singleton to two members, or to a member and its restart. That member would have another state than the others. Thread-safe.
 *
 * <p>A later member may use the object if the program has reset it, or if a stored snapshot replaces its state.
 *
 * @hidden
 */
public final class MachineUse {
    private final String machine;
    private final StateDigest.Source state;

    // Guarded by this.
    private String member = "";
    private boolean isClaimed;
    private boolean wasUsed;
    private Optional<StateDigest> initial = Optional.empty();

    public MachineUse(Class<?> machine, StateDigest.Source state) {
        this.machine = machine.getName();
        this.state = state;
    }

    /** Throws {@link IllegalArgumentException} if a member runs with this machine. */
    public synchronized void requireFree() {
        if (isClaimed) {
            throw new IllegalArgumentException(
                    "this " + machine + " is already the state machine of the running member " + member
                            + ", so it would apply each command twice: give each member a new one");
        }
    }

    /** Throws {@link IllegalArgumentException} if the machine has the state that an earlier member has left. */
    public synchronized void requireNew() {
        if (wasUsed && !isReset()) {
            throw new IllegalArgumentException(
                    "this " + machine + " still has the state from an earlier start or check of a member,"
                            + " so it would apply the log on top of that: give each start a new one. The data is intact");
        }
    }

    /** Like {@link #requireNew}, unless the log has a snapshot that replaces the state. */
    public void requireFitFor(RecoveredState log) {
        if (log.base().index() == 0) {
            requireNew();
        }
    }

    /**
     * Gives the machine to a member that is starting, after the checks above.
     *
     * @param hasDatabase whether the state is on disk, where it records which entries it has applied
     */
    public synchronized void claim(String name, RecoveredState log, boolean hasDatabase) {
        requireFree();
        requireFitFor(log);
        if (!wasUsed && !hasDatabase) {
            initial = digest();
            wasUsed = true;
        }
        member = name;
        isClaimed = true;
    }

    /** Ends the claim, because the member has stopped, or has failed to start. */
    public synchronized void release() {
        isClaimed = false;
    }

    /** Takes the machine for a replay outside a member, so that no member takes it for a new one afterwards. Throws like {@link #claim}. */
    public synchronized void claimForReplay(RecoveredState log) {
        claim("", log, false);
        release();
    }

    private boolean isReset() {
        Optional<StateDigest> now = digest();
        if (initial.isEmpty() || now.isEmpty()) {
            return initial.isEmpty() && now.isEmpty();
        }
        return initial.get().matches(now.get());
    }

    /** Returns the digest of the state; empty if the machine has none yet, or cannot write it. That must not stop a start. */
    private Optional<StateDigest> digest() {
        try {
            return Optional.of(StateDigest.of(EntryId.ZERO, Schema.NONE, state));
        } catch (Throwable noState) {
            return Optional.empty();
        }
    }
}
