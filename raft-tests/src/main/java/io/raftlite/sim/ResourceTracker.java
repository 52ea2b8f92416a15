package io.raftlite.sim;

import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.StateMachine;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the state machines, views, snapshots and directories of a test, and closes each exactly once, at the latest
 * when it is closed itself.
 */
final class ResourceTracker implements AutoCloseable {
    /** Closes one resource; idempotent. */
    interface Handle extends AutoCloseable {
        @Override
        void close();
    }

    private final DatabaseDirectories directories;
    private final List<Handle> open = new ArrayList<>();

    ResourceTracker(DatabaseDirectories directories) {
        this.directories = directories;
    }

    DatabaseDirectories directories() {
        return directories;
    }

    Handle add(AutoCloseable resource) {
        Handle handle = new Handle() {
            @Override
            public void close() {
                if (open.remove(this)) {
                    MachineCalls.run("close or release", resource::close);
                }
            }
        };
        open.add(handle);
        return handle;
    }

    /**
     * Tracks a machine if it is {@link AutoCloseable}. A {@link DurableStateMachine} is left out, because it is not
     * open yet.
     */
    Handle addMachine(StateMachine machine) {
        return machine instanceof AutoCloseable closeable && !(machine instanceof DurableStateMachine)
                ? add(closeable)
                : () -> {};
    }

    /** Prepares a new machine for commands without a replica; a durable one is opened in a new directory. */
    StateMachine standalone(StateMachine machine) {
        if (machine instanceof DurableStateMachine durable) {
            AutoCommitMachine opened = new AutoCommitMachine(durable, directories.create());
            add(opened);
            // Commit first, as a node does: open may leave the first rows in an open transaction.
            opened.commit(0);
            return opened;
        }
        addMachine(machine);
        return machine;
    }

    /** Closes the latest resource first, and all others also if one fails. New ones may be added afterwards. */
    @Override
    public void close() {
        List<RuntimeException> failures = new ArrayList<>();
        while (!open.isEmpty()) {
            try {
                open.get(open.size() - 1).close();
            } catch (Exception failure) {
                failures.add(
                        failure instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(failure));
            }
        }
        directories.deleteAll();
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }
}
