package io.raftlite.node.route;

/** The context of responses in tests without a node. */
public final class FixedContext implements ResponseContext {
    private final AccessDeniedLog refusals = new AccessDeniedLog("A");
    private final OverloadMonitor overload = new OverloadMonitor("A");
    private volatile boolean isRemoved;

    public void remove() {
        isRemoved = true;
    }

    @Override
    public boolean isRemoved() {
        return isRemoved;
    }

    @Override
    public String name() {
        return "A";
    }

    @Override
    public OverloadMonitor overload() {
        return overload;
    }

    @Override
    public AccessDeniedLog refusals() {
        return refusals;
    }
}
