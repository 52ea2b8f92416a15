package io.raftlite.driver;

import io.raftlite.Clock;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a proof that a replica is outdated in its storage. The proof changes rarely, so the loop may wait for the disk. */
final class OutdatedMark<T> {
    /** Stores or deletes a proof durably. */
    interface Store<T> {
        void storeOutdated(T proof) throws IOException;
    }

    private static final Logger logger = LoggerFactory.getLogger(MemberAssembly.class);

    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    private final String name;
    private final Store<T> storage;
    private final Clock clock;

    private volatile T current;
    private boolean isStored = true;
    private long retryNanos;

    OutdatedMark(String name, T stored, Store<T> storage, Clock clock) {
        this.name = name;
        this.storage = storage;
        this.clock = clock;
        this.current = stored;
    }

    /** Returns the proof after the last step. Thread-safe. */
    T current() {
        return current;
    }

    /** Takes the replica's proof after a step. A full disk must not halt the member, so a failed write is repeated. */
    void follow(T proof) {
        if (proof.equals(current) && (isStored || clock.nanoTime() < retryNanos)) {
            return;
        }
        try {
            storage.storeOutdated(proof);
            isStored = true;
        } catch (IOException failure) {
            if (isStored) {
                logger.warn("{} [DISK] cannot store whether its data is outdated: {}", name, failure.toString());
            }
            isStored = false;
            retryNanos = clock.nanoTime() + RETRY_NANOS;
        }
        current = proof;
    }
}
