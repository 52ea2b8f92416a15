package io.raftlite.client.calls;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

/** What a client passes on to the clients of its groups. It is a copy, because a builder may be changed and used again. */
public record ClientSettings(
        List<URI> endpoints,
        Duration timeout,
        Optional<Duration> attemptTimeout,
        Duration maxBlock,
        boolean sessions,
        LongConsumer listener,
        Executor executor,
        BiConsumer<Duration, String> meter) {}
