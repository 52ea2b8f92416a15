package io.raftlite.node.catalog;

import java.nio.ByteBuffer;

/** A catalog outside of any node, which shows what a command would do to a state. */
public final class SimulatedCatalog {
    private final Catalog catalog = new Catalog(() -> {});

    /** Returns the state after a command. Its indexes mean nothing. */
    public Catalog.State after(Catalog.State state, CatalogCommand command) {
        catalog.restore(state);
        var _ = catalog.apply(command);
        return catalog.state();
    }

    public ByteBuffer encode(CatalogCommand command) {
        return catalog.commands().encode(command);
    }
}
