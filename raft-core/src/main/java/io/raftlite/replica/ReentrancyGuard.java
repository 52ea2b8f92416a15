package io.raftlite.replica;

/**
 * Allows only one call at a time into a replica, and refuses others before they corrupt its state.
 *
 * <p>Any thread may call, as long as each waits for the previous one. This is a plain field without a lock: it is
 * cheap, and detects a driver that breaks the rule soon, though not every time.
 */
final class ReentrancyGuard {
    private boolean isBusy;
    private boolean hasFailed;

    void run(Runnable call) {
        if (isBusy) {
            throw new IllegalStateException("a replica was called during another call: only one thread at a time may"
                    + " call it, and not from within a call; run other events on its loop");
        }
        isBusy = true;
        try {
            call.run();
        } catch (Throwable failure) {
            hasFailed = true;
            throw failure;
        } finally {
            isBusy = false;
        }
    }

    /** Returns whether a call has thrown. */
    boolean hasFailed() {
        return hasFailed;
    }

    /** Runs work with the guard released, because an executor may run it at once, and the work may call the replica. */
    void runOutside(Runnable work) {
        boolean wasBusy = isBusy;
        isBusy = false;
        try {
            work.run();
        } finally {
            isBusy = wasBusy;
        }
    }
}
