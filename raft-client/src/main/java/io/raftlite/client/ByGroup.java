package io.raftlite.client;

import io.raftlite.client.calls.ClientContext;
import io.raftlite.client.http.Endpoints;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Function;

/** One object for each group of a client, which all handles of the group share for as long as anything uses it. Thread-safe. */
final class ByGroup<T> {
    private final Map<Endpoints, WeakReference<T>> all = new WeakHashMap<>();
    private final Function<ClientContext, T> factory;

    ByGroup(Function<ClientContext, T> factory) {
        this.factory = factory;
    }

    synchronized T of(ClientContext handle) {
        T shared = Optional.ofNullable(all.get(handle.endpoints()))
                .map(WeakReference::get)
                .orElseGet(() -> factory.apply(handle));
        all.put(handle.endpoints(), new WeakReference<>(shared));
        return shared;
    }
}
