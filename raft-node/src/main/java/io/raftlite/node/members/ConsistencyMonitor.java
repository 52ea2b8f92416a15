package io.raftlite.node.members;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.Member;
import io.raftlite.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the data of this member with that of the others: once it has caught up after a start, when it begins to lead, and
 * at intervals. If more than half of the members have the same data, and this one has other data, the node halts and never
 * starts with it again, so that it never leads with it.
 *
 * <p>Each member decides only about itself, so no message can halt another one.
 */
public final class ConsistencyMonitor {
    private static final Logger logger = LoggerFactory.getLogger(ConsistencyMonitor.class);
    private static final int ATTEMPTS = 10;
    private static final int MARGIN = 100;

    /** The retry interval while no other member can be compared, as after a power cut. */
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * A new leader waits this many times as long as the last comparison took, so frequent elections do not cause constant
     * hashing.
     */
    private static final long IDLE_FACTOR = 10;

    /** The timeout for another member's hash; hashing a large state is slow. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /**
     * The hash of a member's state at an index.
     *
     * @param sha256 empty if the member had applied a later command already, or does not reach the index
     */
    private record Digest(String sha256, long appliedIndex) {
        private static final Digest NOTHING = new Digest("", 0);
    }

    private final LocalMember node;
    private final LongFunction<CompletableFuture<Optional<String>>> digests;
    private final Consumer<String> halt;
    private final String name;
    private final long intervalNanos;
    private long dueNanos = System.nanoTime();
    private long comparedNanos = dueNanos;
    private long tookNanos;
    private boolean led;

    /**
     * @param digests returns the hash of this member's state after an index
     * @param halt halts this member for good, with a reason
     */
    public ConsistencyMonitor(
            LocalMember node,
            Duration interval,
            LongFunction<CompletableFuture<Optional<String>>> digests,
            Consumer<String> halt) {
        this.node = node;
        this.name = node.name();
        this.intervalNanos = interval.toNanos();
        this.digests = digests;
        this.halt = halt;
    }

    /** Returns whether it is time for a comparison. Does not block, and is not called during {@link #check}. */
    public boolean isDue() {
        boolean leads = node.status().isLeader();
        if (leads && !led) {
            // Wrong data does most harm at the leader.
            long soonNanos = comparedNanos + IDLE_FACTOR * tookNanos;
            dueNanos = soonNanos - dueNanos < 0 ? soonNanos : dueNanos;
        }
        led = leads;
        return System.nanoTime() - dueNanos >= 0;
    }

    /** Compares the data; blocks. */
    public void check() {
        long now = System.nanoTime();
        long pauseNanos = PAUSE_NANOS;
        try {
            if (compare()) {
                pauseNanos = intervalNanos;
            }
        } catch (RuntimeException | OutOfMemoryError failure) {
            logger.warn("{} [MEMBER] could not compare its data with that of the others", name, failure);
        }
        comparedNanos = System.nanoTime();
        tookNanos = comparedNanos - now;
        dueNanos = comparedNanos + Math.min(intervalNanos, pauseNanos);
    }

    /**
     * Returns whether this member's data was compared with that of another. If a member has already applied later commands
     * when it is asked, the next attempt uses a future index.
     */
    private boolean compare() {
        long ahead = 0;
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            Status status = node.status();
            long index = status.commitIndex() + ahead;
            List<CompletableFuture<Digest>> requests = new ArrayList<>();
            requests.add(digests.apply(index)
                    .thenApply(own -> new Digest(own.orElse(""), node.status().appliedIndex())));
            status.configuration().members().stream()
                    .filter(member -> !member.id().equals(status.self()))
                    .forEach(member -> requests.add(
                            CompletableFuture.supplyAsync(() -> fetchDigest(member, index), node.background())));
            List<Digest> results =
                    requests.stream().map(CompletableFuture::join).toList();
            long passed = results.stream()
                    .filter(one -> one.sha256.isEmpty())
                    .mapToLong(one -> one.appliedIndex - index)
                    .max()
                    .orElse(0);
            if (passed <= 0 && !results.get(0).sha256.isEmpty()) {
                judge(index, results.stream().map(Digest::sha256).toList());
                return results.stream().skip(1).anyMatch(one -> !one.sha256.isEmpty());
            }
            ahead = passed > 0 ? ahead + 2 * passed + MARGIN : 0;
        }
        logger.info("{} [MEMBER] could not compare its data, because there are too many commands", name);
        return false;
    }

    /** Fetches a member's hash. That of another release is ignored, because it may serialize the same state differently. */
    private Digest fetchDigest(Member member, long index) {
        try {
            JsonObject response = node.peers().get(member.address() + "/api/v1/digest?index=" + index, TIMEOUT);
            JsonElement sha256 = response.get("sha256");
            if (sha256 == null || !response.get("version").getAsString().equals(node.release())) {
                return Digest.NOTHING;
            }
            return new Digest(
                    sha256.isJsonNull() ? "" : sha256.getAsString(),
                    response.get("appliedIndex").getAsLong());
        } catch (IOException | RuntimeException failure) {
            logger.debug("{} [MEMBER] {} does not report its data", name, member.id(), failure);
            return Digest.NOTHING;
        }
    }

    /** @param digests those of all members, this one first; empty if unknown */
    private void judge(long index, List<String> digests) {
        String own = digests.get(0);
        List<String> known = digests.stream().filter(one -> !one.isEmpty()).toList();
        Optional<String> majority = known.stream()
                .filter(one -> Collections.frequency(known, one) * 2 > digests.size())
                .findFirst();
        if (known.size() < 2) {
            logger.debug("{} [MEMBER] no other member reports its data index={}", name, index);
        } else if (known.stream().allMatch(own::equals)) {
            logger.info("{} [MEMBER] {} members have the same data index={}", name, known.size(), index);
        } else if (majority.isEmpty() || majority.get().equals(own)) {
            logger.warn(
                    "{} [MEMBER] the members have different data index={}; compare them: raft-client check data",
                    name,
                    index);
        } else {
            halt.accept("its data differs from that of most members since index " + index
                    + " at the latest; keep the directory, and replace this member: "
                    + new MemberAdvice(node.status().self(), node.url()).replace());
        }
    }
}
