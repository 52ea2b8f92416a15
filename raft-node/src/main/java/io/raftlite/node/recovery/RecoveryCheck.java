package io.raftlite.node.recovery;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.bootstrap.BootstrapRule;
import io.raftlite.bootstrap.Decision;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.bootstrap.LocalState;
import io.raftlite.bootstrap.Reason;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.threads.Lazy;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the nodes that a recovery leaves out, before a copy that has had no leader since starts. The groups of a node share it. Thread-safe;
 * the checks block.
 *
 * <pre>
 *   the nodes left out have       a stored plan             a recovered directory
 *   a leader, or a quorum         is held until recover     is held until recover
 *   fewer copies                  is held until a restart   binds
 *   nothing, or are silent        binds                     binds
 * </pre>
 *
 * A plan can still be replaced by one that keeps those few copies. A recovered directory has given them up already.
 *
 * <p>A node asks before it listens, so two that start together miss each other. Therefore it {@linkplain #askAgain asks again} once it listens.
 */
final class RecoveryCheck {
    private static final Logger logger = LoggerFactory.getLogger(PlanApplier.class);

    /** How long the start of a group waits for a lost node to open its copy. */
    private static final Duration MAX_START = Duration.ofMinutes(1);

    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final String ANOTHER_RECOVERY = "the cluster is split: another recovery was found running at ";

    /**
     * Why a copy serves nothing.
     *
     * @param reason a clause that can follow "because"
     * @param isStored whether a restart does not lift it
     */
    record Hold(Reason code, String reason, boolean isStored) {
        static Hold stored(String reason) {
            return new Hold(Reason.LOST_NODE_HAS_LOG, reason, true);
        }

        String describe() {
            return reason + (isStored ? "; no restart lifts this hold, only a repeated recover" : "");
        }
    }

    private final LostNodeProbe probe;

    /** It has only responses from after this node began to listen. */
    private final LostNodeProbe secondProbe;

    private final PeerApiClient peers;

    /** Until when lost nodes may be starting. The groups share that time. */
    private final Supplier<Long> startingUntilNanos = new Lazy<>(() -> System.nanoTime() + MAX_START.toNanos());

    RecoveryCheck(PeerApiClient peers, Executor background) {
        this.peers = peers;
        this.probe = new LostNodeProbe(asked -> Survey.ask(asked, Survey.TIMEOUT, peers, background));
        this.secondProbe = new LostNodeProbe(asked -> Survey.ask(asked, Survey.TIMEOUT, peers, background));
    }

    /** Looks for a lost node that was recovered too. Each of the two listens before it asks, so one at least finds the other. */
    Optional<Hold> askAgain(LostNodeProbe.Target target, Configuration former, List<SurvivorReport.Node> others) {
        var _ = secondProbe.gather(target, others);
        List<String> rivals = secondProbe.recoveredWithout(target, former.recoveries());
        return rivals.isEmpty() || secondProbe.hasHadLeader(target)
                ? Optional.empty()
                : Optional.of(Hold.stored(ANOTHER_RECOVERY + String.join(" and ", rivals)));
    }

    /**
     * Asks, and again while nodes are starting: nodes that restart together open their groups in any order.
     *
     * @param former the last configuration that has had a leader
     */
    Optional<Hold> ask(String name, LostNodeProbe.Target target, Configuration former, List<SurvivorReport.Node> others)
            throws InterruptedIOException {
        boolean isApplied = target.copy().cluster().equals(target.order().cluster());
        for (boolean isFirst = true; ; isFirst = false) {
            SortedMap<NodeId, Evidence> evidence = probe.gather(target, others);
            Decision decision = BootstrapRule.decide(LocalState.planned(List.copyOf(evidence.keySet())), evidence);
            if (decision.action() != Reason.Action.WAIT || (isApplied && probe.hasHadLeader(target))) {
                return Optional.empty();
            }
            List<Copy> rivals = probe.rivals(target, former.recoveries());
            if (hasQuorum(rivals) || rivals.stream().anyMatch(rival -> hasLeader(rival, target.copy()))) {
                String nodes = rivals.stream().map(Copy::node).collect(Collectors.joining(" and "));
                boolean isRecovered =
                        !probe.recoveredWithout(target, former.recoveries()).isEmpty();
                return Optional.of(Hold.stored(
                        (isRecovered ? ANOTHER_RECOVERY : "the old cluster was found running at ") + nodes));
            }
            if (isApplied) {
                decision = new Decision(Reason.LOST_NODE_STARTING, startingQuorum(former, evidence));
            }
            if (decision.nodes().isEmpty()) {
                return Optional.empty();
            }
            if (decision.reason() != Reason.LOST_NODE_STARTING || System.nanoTime() - startingUntilNanos.get() >= 0) {
                return Optional.of(new Hold(decision.reason(), decision.describe(), false));
            }
            if (isFirst) {
                logger.info("{} [MEMBER] waits with the recovery, because {}", name, decision.describe());
            }
            pause();
            probe.forget(decision.nodes());
        }
    }

    /** The survivor's configuration may be old, so each copy is counted under its own. */
    private static boolean hasQuorum(List<Copy> copies) {
        return copies.stream()
                .anyMatch(copy -> isMajority(
                        copy.configuration(),
                        node -> copies.stream()
                                .anyMatch(other -> other.node().equals(node)
                                        && other.cluster().equals(copy.cluster()))));
    }

    private boolean hasLeader(Copy rival, Copy own) {
        // A quiescent follower may not have noticed that its leader was this survivor.
        return peers.tryStatus(rival.address()).stream()
                .flatMap(report -> report.status().leader().stream())
                .anyMatch(leader -> !leader.id().equals(own.birth().self().value()));
    }

    /** Returns the nodes that have not opened their copies, if a quorum may have entries once they have. */
    private static List<NodeId> startingQuorum(Configuration former, SortedMap<NodeId, Evidence> evidence) {
        List<NodeId> starting = evidence.keySet().stream()
                .filter(node -> Evidence.STARTING.equals(evidence.get(node)))
                .toList();
        Predicate<String> mayHaveEntries = node -> starting.contains(NodeId.of(node))
                || evidence.getOrDefault(NodeId.of(node), Evidence.UNREACHABLE).hasLog();
        return isMajority(former, mayHaveEntries) ? starting : List.of();
    }

    private static boolean isMajority(Configuration members, Predicate<String> hasNode) {
        return members.voters().stream().map(Copy::nodeOf).filter(hasNode).count()
                > members.voters().size() / 2;
    }

    private static void pause() throws InterruptedIOException {
        try {
            Thread.sleep(PAUSE.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the start was interrupted while it waited for the lost nodes");
        }
    }
}
