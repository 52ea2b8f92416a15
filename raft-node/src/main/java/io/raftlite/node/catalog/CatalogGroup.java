package io.raftlite.node.catalog;

import io.raftlite.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The group of the {@link Catalog} at this node. Thread-safe. */
public interface CatalogGroup {
    Status status();

    /** Returns the time for deadlines; a simulation has its own. */
    default long nanoTime() {
        return System.nanoTime();
    }

    /** Returns the catalog as far as this node has applied it, which may be stale. */
    Catalog.State state();

    /** Returns the names of the run-time groups of which this node has data, whatever the catalog says. */
    Set<String> copies();

    /** Reads the catalog linearizably. */
    CompletableFuture<Catalog.State> read();

    /** Submits a command, and returns its result. */
    CompletableFuture<String> submit(CatalogCommand command);

    /** Completes when the state meets a condition, or else after the timeout. */
    CompletableFuture<Catalog.State> await(Predicate<Catalog.State> condition, Duration timeout);
}
