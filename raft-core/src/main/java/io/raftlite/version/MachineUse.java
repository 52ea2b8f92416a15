package io.raftlite.version;

import io.raftlite.EntryId;
import io.raftlite.RecoveredState;
import java.util.Optional;

/**
 * Keeps the object of a typed machine from applying a log twice, as when a program gives the same singleton to two members, or to a
 * member and its restart. That member would have another state than the others, and nothing else would notice. Thread-safe.
 *
 * <p>A later member may use the object if the program has reset it, if a snapshot replaces its state, or if the member has another log.
 */
public final class MachineUse {
    private final String machine;
    private final StateDigest.Source state;

    // Guarded by this.
    private String member = "";
    private boolean isClaimed;
    private Optional<StateDigest> initial = Optional.empty();

    /** The log whose entries have changed the state; 0 if it is not known. */
    private long changedByLog;

    private boolean isChanged;

    /** The log of the present member; 0 until it knows one. */
    private volatile long logId;

    /** Whether the present member has neither applied nor restored anything yet. */
    private volatile boolean isBeforeFirstChange;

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

    /**
     * Throws {@link IllegalArgumentException} if a member would apply this stored log on top of the state that an earlier member has left.
     * With an empty log, that is known only when the leader sends entries instead of a snapshot: see {@link #applying}.
     */
    public synchronized void requireFitFor(RecoveredState log) {
        if (isChanged && log.base().index() == 0 && log.lastIndex() > 0 && !isReset()) {
            throw usedBefore();
        }
    }

    /**
     * Gives the machine to a member that is starting, after both checks above.
     *
     * @param hasDatabase whether the state is on disk, where it records which entries it has applied
     */
    public synchronized void claim(String name, RecoveredState log, boolean hasDatabase) {
        requireFree();
        requireFitFor(log);
        if (!isChanged && !hasDatabase) {
            initial = digest();
        } else if (!isBeforeFirstChange) {
            changedByLog = logId;
        }
        member = name;
        isClaimed = true;
        logId = 0;
        isBeforeFirstChange = !hasDatabase;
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

    /** Notes the identity of the member's log. */
    public void follow(long id) {
        if (logId != id) {
            logId = id;
        }
    }

    /**
     * Call it before an entry changes the state.
     *
     * @throws IllegalArgumentException if the entry would be applied on top of what the same log has left; this halts the member
     */
    public void applying() {
        if (isBeforeFirstChange) {
            firstEntry();
        }
    }

    private synchronized void firstEntry() {
        // A member that catches up may apply an entry just before it reports the identity of its log.
        boolean mayBeSameLog = logId == 0 || logId == changedByLog;
        if (isChanged && mayBeSameLog && !isReset()) {
            throw usedBefore();
        }
        restoring();
    }

    /** Call it before a snapshot replaces the state. */
    public synchronized void restoring() {
        isChanged |= isBeforeFirstChange;
        isBeforeFirstChange = false;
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

    private IllegalArgumentException usedBefore() {
        return new IllegalArgumentException(
                "this " + machine + " still has the state from an earlier start or check of a member,"
                        + " so it would apply the log a second time: give each start a new one. The data is intact");
    }
}
