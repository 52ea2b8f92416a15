package io.raftlite.explore.bootstrap;

import io.raftlite.NodeId;
import io.raftlite.bootstrap.BootstrapRule;
import io.raftlite.bootstrap.Decision;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.bootstrap.LocalState;
import io.raftlite.bootstrap.LocalState.Origin;
import io.raftlite.bootstrap.LocalState.Stage;
import io.raftlite.bootstrap.Reason;
import io.raftlite.explore.bootstrap.Step.Kind;
import io.raftlite.explore.bootstrap.World.Call;
import io.raftlite.explore.bootstrap.World.LateResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * How a running node gets evidence, and what it does with it. Responses follow {@code LocalHandshake} and {@code Refusal}, their storage
 * follows {@code BootstrapGuard}, and the execution of a decision {@code MemberBootstrap}. No request has to be repeated, so evidence
 * may be of any age.
 */
final class Gathering {

    private Gathering() {}

    static List<Step> steps(BootstrapScope scope) {
        List<Step> steps = new ArrayList<>();
        for (int from = 0; from < scope.nodes(); from++) {
            for (int to = 0; to < scope.nodes(); to++) {
                if (from != to) {
                    steps.addAll(requests(from, to));
                    steps.addAll(calls(from, to));
                }
            }
        }
        steps.add(new Step(
                Kind.DELIVER,
                "the late message arrives",
                world -> world.late != null && world.nodes[world.late.to()].isServing(),
                Gathering::deliver));
        return steps;
    }

    private static List<Step> requests(int from, int to) {
        String asks = Node.IDS.get(from) + " asks " + Node.IDS.get(to);
        Consumer<World> delay = world -> world.late = new LateResponse(to, from, response(world, from, to));
        return List.of(
                new Step(
                        Kind.ASK,
                        asks,
                        world -> asks(world, from, to),
                        world -> onResponse(world, world.nodes[from], world.nodes[to], response(world, from, to))),
                new Step(
                        Kind.DELAY,
                        asks + ", whose response is late",
                        world -> world.late == null && asks(world, from, to),
                        delay));
    }

    private static List<Step> calls(int from, int to) {
        String call = "call of " + Node.IDS.get(from) + " to " + Node.IDS.get(to);
        return List.of(
                new Step(Kind.CALL, "a " + call + " arrives", world -> isCalling(world, from, to), world -> {
                    onCall(world, call(world, from, to));
                    Replication.append(world, world.nodes[from], world.nodes[to]);
                }),
                new Step(
                        Kind.DELAY,
                        "a " + call + " is late",
                        world -> world.late == null && isCalling(world, from, to),
                        world -> world.late = call(world, from, to)),
                new Step(
                        Kind.EXPIRE,
                        "the last " + call + " expires",
                        world -> world.nodes[to].callOf(world.nodes[from]) != null && !isCalling(world, from, to),
                        world -> {
                            world.nodes[to].setCall(world.nodes[from], null);
                            decide(world, world.nodes[to]);
                        }));
    }

    private static boolean asks(World world, int from, int to) {
        return world.nodes[from].isEmptyFounder() && world.nodes[to].isIn(world.founders());
    }

    private static Evidence response(World world, int from, int to) {
        Node asker = world.nodes[from];
        Node asked = world.nodes[to];
        if (asked.process == Node.State.DOWN || !world.isConnected(asker, asked)) {
            return Evidence.UNREACHABLE;
        }
        if (asked.process == Node.State.STARTING) {
            return Evidence.STARTING;
        }
        boolean isOfSameCluster = asked.cluster == asker.cluster;
        if (asked.log == null) {
            return asked.flags == Flags.RESTORE && !isOfSameCluster ? Evidence.BACKUP : Evidence.EMPTY;
        }
        return new Evidence(
                asked.isRecovered() ? Evidence.Kind.RECOVERED_LOG : Evidence.Kind.LOG,
                isOfSameCluster,
                Replication.hasLeader(world, asked),
                asker.handshakeFor(asked).isCalledWipedBy(asked.handshakeTo(asker)),
                "");
    }

    /** A leader sends appends to its members, and a member without a leader asks them for pre-votes. */
    private static boolean isCalling(World world, int from, int to) {
        Node caller = world.nodes[from];
        return caller.log != null
                && world.nodes[to].isIn(caller.log.voters())
                && world.isLinked(caller, world.nodes[to])
                && (caller.isLeader || !Replication.hasLeader(world, caller));
    }

    private static Call call(World world, int from, int to) {
        Node caller = world.nodes[from];
        return new Call(from, to, caller.handshakeTo(world.nodes[to]), caller.cluster, caller.isLeader);
    }

    private static void deliver(World world) {
        World.Late late = Objects.requireNonNull(world.late);
        world.late = null;
        if (late instanceof Call call) {
            onCall(world, call);
        } else if (late instanceof LateResponse response && world.nodes[response.to()].isEmptyFounder()) {
            onResponse(world, world.nodes[response.to()], world.nodes[response.from()], response.evidence());
        }
    }

    private static void onResponse(World world, Node node, Node founder, Evidence response) {
        if (response.equals(node.responseOf(founder)) && node.callOf(founder) == null) {
            return;
        }
        node.setResponse(founder, response);
        if (!response.isUnknown()) {
            node.setCall(founder, null);
        }
        world.checker.onEvidence(world, node, response);
        decide(world, node);
    }

    private static void onCall(World world, Call call) {
        Node node = world.nodes[call.to()];
        Node caller = world.nodes[call.from()];
        if (stage(world, node) == Stage.MEMBER) {
            return;
        }
        Evidence evidence = Evidence.ofCaller(
                node.handshakeFor(caller), call.handshake(), call.cluster() == node.cluster, call.hasLeader());
        if (node.log != null && !evidence.knowsOtherDisk()) {
            return;
        }
        Evidence response = node.responseOf(caller);
        if (response != null && !response.hasLog()) {
            node.setResponse(caller, Evidence.UNREACHABLE);
        }
        node.setCall(caller, evidence);
        world.checker.onEvidence(world, node, evidence);
        decide(world, node);
    }

    static void decideAll(World world) {
        for (Node node : world.nodes) {
            if (node.isServing()) {
                decide(world, node);
            }
        }
    }

    /** Asks the rule, and executes its decision. */
    static void decide(World world, Node node) {
        Stage stage = stage(world, node);
        if (stage == Stage.MEMBER) {
            node.forgetEvidence();
        }
        LocalState state = state(world, node, stage);
        Decision decision = BootstrapRule.decide(state, evidence(world, node, state));
        node.decision = decision;
        world.checker.onDecided(node, decision);
        if (decision.action() == Reason.Action.HALT) {
            node.isCondemned = true;
            Lifecycle.stop(world, node);
        } else if (decision.marksWiped()) {
            node.isWiped = true;
        }
    }

    private static Stage stage(World world, Node node) {
        if (node.log == null) {
            return node.flags == Flags.JOIN ? Stage.MEMBER : Stage.EMPTY;
        }
        boolean isSoleFounder = node.flags != Flags.JOIN && world.founders() == node.bit();
        return isSoleFounder && node.log.voters() == node.bit() && !node.isRecovered() ? Stage.ALONE : Stage.MEMBER;
    }

    private static LocalState state(World world, Node node, Stage stage) {
        Origin origin = Objects.requireNonNull(node.flags).origin;
        if (origin == Origin.NOTHING && node.log != null && node.log.isRestored()) {
            origin = Origin.RESTORE;
        }
        List<NodeId> others = new ArrayList<>(Node.IDS.subList(0, world.scope.founders()));
        others.remove(node.id());
        return new LocalState(stage, origin, world.scope.policy(), others, node.isWiped, world.isPermitted());
    }

    private static Map<NodeId, Evidence> evidence(World world, Node node, LocalState state) {
        Map<NodeId, Evidence> evidence = new TreeMap<>();
        for (Node peer : world.nodes) {
            Evidence response = node.responseOf(peer);
            Evidence call = node.callOf(peer);
            if (call != null) {
                evidence.put(
                        peer.id(),
                        call.beside(
                                Objects.requireNonNullElse(response, Evidence.NO_RESPONSE),
                                state.needsResponseOf(peer.id())));
            } else if (response != null) {
                evidence.put(peer.id(), response);
            }
        }
        return evidence;
    }
}
