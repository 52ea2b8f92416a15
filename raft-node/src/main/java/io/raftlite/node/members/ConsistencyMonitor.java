package io.raftlite.node.members;

import io.raftlite.Member;
import io.raftlite.Status;
import io.raftlite.protocol.DigestComparison;
import io.raftlite.protocol.DigestResponse;
import io.raftlite.protocol.RecordJson;
import java.time.Duration;
import java.util.ArrayList;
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
    /** The retry interval while no other member can be compared, as after a power cut. */
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * A new leader waits this many times as long as the last comparison took, so frequent elections do not cause constant
     * hashing.
     */
    private static final long IDLE_FACTOR = 10;

    /** The timeout for another member's hash; hashing a large state is slow. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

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
        } catch (Exception | OutOfMemoryError failure) {
            logger.warn("{} [MEMBER] could not compare its data with that of the others", name, failure);
        }
        comparedNanos = System.nanoTime();
        tookNanos = comparedNanos - now;
        dueNanos = comparedNanos + Math.min(intervalNanos, pauseNanos);
    }

    /** Returns whether this member's data was compared with that of another, by the rules of {@link DigestComparison}. */
    private boolean compare() {
        long ahead = 0;
        for (int attempt = 1; attempt <= DigestComparison.ATTEMPTS; attempt++) {
            Status status = node.status();
            long index = status.commitIndex() + ahead;
            List<CompletableFuture<DigestResponse>> requests = new ArrayList<>();
            requests.add(digests.apply(index)
                    .thenApply(
                            own -> new DigestResponse(index, own, node.status().appliedIndex(), node.release())));
            status.configuration().members().stream()
                    .filter(member -> !member.id().equals(status.self()))
                    .forEach(member -> requests.add(
                            CompletableFuture.supplyAsync(() -> fetchDigest(member, index), node.background())));
            List<DigestResponse> results =
                    requests.stream().map(CompletableFuture::join).toList();
            ahead = DigestComparison.nextAhead(ahead, index, results);
            if (ahead == 0 && results.get(0).isKnown()) {
                List<String> known = results.stream()
                        .flatMap(result -> result.sha256().stream())
                        .toList();
                judge(index, known, results.size());
                return known.size() > 1;
            }
        }
        logger.info("{} [MEMBER] could not compare its data, because there are too many commands", name);
        return false;
    }

    /** Fetches a member's hash. That of another release or program version is ignored: it may serialize differently, or be the faulty one. */
    private DigestResponse fetchDigest(Member member, long index) {
        try {
            DigestResponse response = RecordJson.read(
                    DigestResponse.class, node.peers().get(member.address() + DigestComparison.PATH + index, TIMEOUT));
            return response.version().equals(node.release()) ? response : DigestResponse.NONE;
        } catch (Exception failure) {
            logger.debug("{} [MEMBER] {} does not report its data", name, member.id(), failure);
            return DigestResponse.NONE;
        }
    }

    /** @param known the hashes that members have reported, this member's first */
    private void judge(long index, List<String> known, int members) {
        String own = known.get(0);
        Optional<String> majority = DigestComparison.majority(known, members);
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
                    + " at the latest; save its directory, because the others may be the wrong ones; unless its group was created at run time, move its directory aside, and start it again; then run: "
                    + new MemberAdvice(node.status().self(), node.url()).repair());
        }
    }
}
