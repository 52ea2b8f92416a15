package io.raftlite.node.engine;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlite.ConfigurationChange;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.RaftException.Rejected;
import io.raftlite.node.backup.NodeStateMachine;
import io.raftlite.node.calls.Call;
import io.raftlite.node.members.PeerVersions;
import io.raftlite.protocol.VersionInfo;
import io.raftlite.replica.Applied;
import io.raftlite.replica.VersionStatus;
import io.raftlite.version.VersionPoll;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Asks the other members of one group for their versions: before a rise, before a call goes to a leader that may not know it, and before
 * a member is added. Thread-safe; nothing blocks.
 */
final class VersionChecks implements VersionPoll {
    private final Engine engine;
    private final NodeStateMachine machine;
    private final PeerVersions peers;

    VersionChecks(Engine engine, NodeStateMachine machine, EngineHost host) {
        this.engine = engine;
        this.machine = machine;
        this.peers = host.peerVersions();
    }

    @Override
    public CompletableFuture<Map<NodeId, Known>> ask(List<Member> others) {
        Map<NodeId, Known> known = new ConcurrentSkipListMap<>();
        return CompletableFuture.allOf(others.stream()
                        .map(member -> askMember(member.id())
                                .thenAccept(response -> response.ifPresent(theirs -> known.put(
                                        member.id(), new Known((int) theirs.existing(), (int) theirs.latest())))))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> known);
    }

    /** An id that is an address says little to people. */
    @Override
    public String name(NodeId member) {
        return member.value().contains("://") ? engine.name(member) : member.value();
    }

    private CompletableFuture<Optional<VersionInfo>> askMember(NodeId member) {
        return engine.address(member)
                .map(address -> peers.ask(member, address.toString()))
                .orElseGet(() -> completedFuture(Optional.empty()));
    }

    /**
     * Forwards those calls that the leader knows, and refuses the others. An older leader cannot tell that a command is too new: it
     * would append it.
     *
     * @param send sends calls like {@link io.raftlite.node.calls.CallContext#send}
     */
    CompletableFuture<List<CompletableFuture<Applied>>> forward(
            NodeId leader,
            List<Call> calls,
            Function<List<Call>, CompletableFuture<List<CompletableFuture<Applied>>>> send) {
        Optional<VersionStatus> own = engine.versionStatus();
        int inForce = own.map(VersionStatus::inForce).orElse(1);
        boolean isBehind = own.isPresent() && inForce < own.get().declared().latest();
        int[] needed = new int[calls.size()];
        boolean mustAsk = false;
        for (int i = 0; i < needed.length; i++) {
            if (calls.get(i) instanceof Call.Raise raise) {
                needed[i] = raise.version();
            } else if (isBehind && calls.get(i) instanceof Call.Submit submit) {
                int version = neededBy(submit);
                needed[i] = version > inForce ? version : 0;
            }
            mustAsk |= needed[i] > 0;
        }
        if (!mustAsk) {
            return send.apply(calls);
        }
        long term = engine.status().term();
        return askMember(leader).thenCompose(response -> {
            // In a later term, the leader may have restarted with another release.
            if (response.isEmpty() || engine.status().term() != term) {
                return completedFuture(NodeCalls.all(calls, new RaftException.NotLeader(NodeId.NONE)));
            }
            VersionInfo theirs = response.get();
            List<Call> known = IntStream.range(0, needed.length)
                    .filter(i -> needed[i] <= theirs.latest())
                    .mapToObj(calls::get)
                    .toList();
            CompletableFuture<List<CompletableFuture<Applied>>> sent =
                    known.isEmpty() ? completedFuture(List.of()) : send.apply(known);
            return sent.thenApply(List::iterator)
                    .thenApply(results -> IntStream.of(needed)
                            .mapToObj(version ->
                                    version <= theirs.latest() ? results.next() : refusal(version, leader, theirs))
                            .toList());
        });
    }

    private int neededBy(Call.Submit submit) {
        try {
            return machine.versionNeededBy(submit.command().slice().asReadOnlyBuffer());
        } catch (Throwable unknownHere) {
            // The leader decides, because it may run a later release.
            return 0;
        }
    }

    private CompletableFuture<Applied> refusal(int version, NodeId leader, VersionInfo theirs) {
        return CompletableFuture.failedFuture(new Rejected(
                Rejected.Reason.CONFLICT,
                "the group cannot rise to version " + version + ": its leader " + name(leader) + " "
                        + theirs.describeLimit() + "; upgrade every member first; nothing was done"));
    }

    /**
     * Fails if a change adds a member that does not know the version to which the group has risen. A member may be added before it runs, so
     * one that does not respond passes. If it is too old, it halts before it gets a vote.
     */
    CompletableFuture<Void> requireKnownByAdded(ConfigurationChange change) {
        Optional<VersionStatus> risen = engine.versionStatus().filter(VersionStatus::hasRisen);
        List<CompletableFuture<Void>> checks = new ArrayList<>();
        for (ConfigurationChange.Step step : change.steps()) {
            if (risen.isPresent()
                    && step instanceof ConfigurationChange.Add add
                    && !engine.status().configuration().contains(add.id())) {
                checks.add(peers.ask(add.id(), add.address())
                        .thenAccept(response -> response.ifPresent(theirs -> PeerVersions.requireKnown(
                                risen.get().inForce(), add.id().value(), theirs))));
            }
        }
        return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new));
    }
}
