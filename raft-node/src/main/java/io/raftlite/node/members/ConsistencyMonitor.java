package io.raftlite.node.members;

import io.raftlite.Member;
import io.raftlite.RaftException;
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
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the data of this member with that of the others: once it has caught up after a start, when it begins to lead, and
 * at intervals. If more than half of the members have the same data, and this one has other data, the node halts and never
 * starts with it again, so that it never leads with it.
 *
 * <p>Each member decides only about itself, so no message can halt another one. It counts only members that run the same program: another
 * one may write the same state in another form, or be the faulty one.
 */
public final class ConsistencyMonitor {
    private static final Logger logger = LoggerFactory.getLogger(ConsistencyMonitor.class);
    /** The retry interval while no other member can be compared, as after a power cut. */
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * A new leader, and a retry, wait this many times as long as the last comparison took, so they cause no constant hashing.
     */
    private static final long IDLE_FACTOR = 10;

    /** The timeout for another member's hash; hashing a large state is slow. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final Duration VERSION_TIMEOUT = Duration.ofSeconds(5);

    /** The data of this member. */
    public interface Data {
        /** Returns the hash of the state after an index; see {@code ServedNode.digest}. */
        CompletableFuture<Optional<String>> digest(long index, boolean isUnordered);
    }

    /** @param hashes those that members have reported, this member's first */
    private record Result(long index, List<String> hashes, int members) {
        boolean isUnanimous() {
            return hashes.stream().distinct().count() == 1;
        }

        boolean isConfirmed() {
            return isUnanimous()
                    || DigestComparison.majority(hashes, members)
                            .filter(hashes.get(0)::equals)
                            .isPresent();
        }

        boolean isOutvoted() {
            return DigestComparison.majority(hashes, members)
                    .filter(most -> !most.equals(hashes.get(0)))
                    .isPresent();
        }
    }

    private final LocalMember node;
    private final Supplier<String> version;
    private final Data data;
    private final Consumer<String> halt;
    private final String name;
    private final long intervalNanos;
    private long dueNanos = System.nanoTime();
    private long comparedNanos = dueNanos;
    private long tookNanos;
    private boolean led;
    private volatile Optional<String> difference = Optional.empty();
    private volatile boolean runsOtherProgram;

    /**
     * @param version returns what names this member's program in a {@link DigestResponse}
     * @param halt halts this member for good, with a reason
     */
    public ConsistencyMonitor(
            LocalMember node, Duration interval, Supplier<String> version, Data data, Consumer<String> halt) {
        this.node = node;
        this.name = node.name();
        this.intervalNanos = interval.toNanos();
        this.version = version;
        this.data = data;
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

    /** Returns how this member's data has differed at the last comparison, if no majority could say who is wrong. Thread-safe. */
    public Optional<String> difference() {
        return difference;
    }

    /** Returns whether all members that have responded to the last check run another program. Thread-safe. */
    public boolean runsOtherProgram() {
        return runsOtherProgram;
    }

    /** Compares the data; blocks. */
    public void check() {
        long now = System.nanoTime();
        boolean isCompared = false;
        try {
            isCompared = compare();
        } catch (Exception | OutOfMemoryError failure) {
            // A member that has stopped, or was removed, has nothing to compare.
            if (!(failure.getCause() instanceof RaftException.NodeStopped
                    || failure.getCause() instanceof RaftException.NotLeader)) {
                logger.warn("{} [MEMBER] could not compare its data with that of the others", name, failure);
            }
        }
        comparedNanos = System.nanoTime();
        tookNanos = comparedNanos - now;
        long retryNanos = Math.min(intervalNanos, Math.max(PAUSE_NANOS, IDLE_FACTOR * tookNanos));
        dueNanos = comparedNanos + (isCompared ? intervalNanos : retryNanos);
    }

    /** Returns whether this member's data was compared with that of another. */
    private boolean compare() {
        List<Member> peers = comparablePeers();
        Optional<Result> first = peers.isEmpty() ? Optional.empty() : collect(peers, /* isUnordered= */ false);
        if (first.isEmpty()) {
            return false;
        }
        Result found = first.get();
        if (found.isUnanimous()) {
            logger.info("{} [MEMBER] {} members have the same data index={}", name, found.hashes.size(), found.index);
        } else {
            logger.warn(
                    "{} [MEMBER] the members have different data index={}; compare them: raft-client check data",
                    name,
                    found.index);
        }
        if (found.isConfirmed()) {
            difference = Optional.empty();
            return true;
        }
        // A correct program may fill a list of its state from a hash map, whose order differs between members.
        Optional<Result> second = collect(peers, /* isUnordered= */ true);
        second.ifPresent(result -> difference = result.isConfirmed()
                ? Optional.empty()
                : Optional.of("no majority has its data at index " + result.index));
        if (second.filter(Result::isOutvoted).isPresent()) {
            halt.accept("its data differs from that of most members since index " + found.index
                    + " at the latest; save its directory, because the others may be the wrong ones; unless its group was created at run time, move its directory aside, and start it again; then run: "
                    + new MemberAdvice(node.status().self(), node.url()).repair());
        }
        return second.filter(result -> result.hashes.size() >= found.hashes.size())
                .isPresent();
    }

    /** Returns the other members that respond, and run the same program. Index 0 costs no hashing once a command was applied. */
    private List<Member> comparablePeers() {
        Status status = node.status();
        List<Member> comparable = new ArrayList<>();
        boolean hasResponse = false;
        for (Member member : status.configuration().members()) {
            Optional<DigestResponse> response =
                    member.id().equals(status.self()) ? Optional.empty() : fetch(member, "0", VERSION_TIMEOUT);
            hasResponse |= response.isPresent();
            response.filter(this::isOfSameProgram).ifPresent(any -> comparable.add(member));
        }
        runsOtherProgram = hasResponse && comparable.isEmpty();
        return comparable;
    }

    private boolean isOfSameProgram(DigestResponse response) {
        return response.version().equals(version.get());
    }

    /** Collects hashes by the rules of {@link DigestComparison}; empty without this member's and another one. */
    private Optional<Result> collect(List<Member> peers, boolean isUnordered) {
        long ahead = 0;
        for (int attempt = 1; attempt <= DigestComparison.ATTEMPTS; attempt++) {
            Status status = node.status();
            long index = status.commitIndex() + ahead;
            String query = index + (isUnordered ? "&unordered=true" : "");
            List<CompletableFuture<DigestResponse>> requests = new ArrayList<>();
            requests.add(data.digest(index, isUnordered)
                    .thenApply(
                            own -> new DigestResponse(index, own, node.status().appliedIndex(), "")));
            peers.stream()
                    .filter(member -> status.configuration().contains(member.id()))
                    .forEach(member -> requests.add(CompletableFuture.supplyAsync(
                            () -> fetch(member, query, TIMEOUT)
                                    .filter(this::isOfSameProgram)
                                    .orElse(DigestResponse.NONE),
                            node.background())));
            List<DigestResponse> responses =
                    requests.stream().map(CompletableFuture::join).toList();
            ahead = DigestComparison.nextAhead(ahead, index, responses);
            if (ahead == 0 && responses.get(0).isKnown()) {
                List<String> hashes = responses.stream()
                        .flatMap(response -> response.sha256().stream())
                        .toList();
                int members = status.configuration().members().size();
                return hashes.size() > 1 ? Optional.of(new Result(index, hashes, members)) : Optional.empty();
            }
        }
        logger.info("{} [MEMBER] could not compare its data, because there are too many commands", name);
        return Optional.empty();
    }

    /** Returns a member's response, if it has one. */
    private Optional<DigestResponse> fetch(Member member, String query, Duration timeout) {
        try {
            DigestResponse response = RecordJson.read(
                    DigestResponse.class, node.peers().get(member.address() + DigestComparison.PATH + query, timeout));
            return Optional.of(response);
        } catch (Exception failure) {
            logger.debug("{} [MEMBER] {} does not report its data", name, member.id(), failure);
            return Optional.empty();
        }
    }
}
