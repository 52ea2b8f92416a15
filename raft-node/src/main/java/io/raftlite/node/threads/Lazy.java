package io.raftlite.node.threads;

import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A part of a node that is created by its first use. A process may have a thousand groups, and most use few parts. Thread-safe. */
public final class Lazy<T> implements Supplier<T> {
    private final Supplier<T> creator;
    private volatile @Nullable T created;

    /** @param creator is called once, unless it fails */
    public Lazy(Supplier<T> creator) {
        this.creator = creator;
    }

    @Override
    public T get() {
        T known = created;
        return known == null ? create() : known;
    }

    /** Returns the part, if it exists, without creating it. */
    public Optional<T> ifCreated() {
        return Optional.ofNullable(created);
    }

    private synchronized T create() {
        T known = created;
        if (known == null) {
            known = creator.get();
            created = known;
        }
        return known;
    }
}
