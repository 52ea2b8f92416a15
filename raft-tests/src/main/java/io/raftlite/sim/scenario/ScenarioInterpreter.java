package io.raftlite.sim.scenario;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Replica;
import io.raftlite.sim.scenario.ScenarioStep.Word;
import io.raftlite.sim.scenario.Transcript.Detail;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Executes the commands of a scenario. */
final class ScenarioInterpreter {
    private static final int MAX_NODES = 9;

    private final Map<String, Consumer<ScenarioStep>> verbs = new LinkedHashMap<>();
    private final Transcript transcript = new Transcript();
    private @Nullable ScenarioCluster cluster;
    private @Nullable ClientSteps clients;

    ScenarioInterpreter() {
        verbs.put("cluster", this::cluster);
        verbs.put("log", this::log);
        verbs.put("spare", this::spare);
        verbs.put("timeout", this::timeout);
        verbs.put("campaign", this::campaign);
        verbs.put("heartbeat", this::heartbeat);
        verbs.put("elect", this::elect);
        verbs.put("advance", step -> advance(step, false));
        verbs.put("run", step -> advance(step, true));
        verbs.put("deliver", this::deliver);
        verbs.put("drop", step -> cluster().network().take(onlyDirection(step)));
        verbs.put("duplicate", this::duplicate);
        verbs.put(
                "delay",
                step -> cluster().network().delay(some(step, cluster().network().take(onlyDirection(step)))));
        verbs.put("cut", this::cut);
        verbs.put("heal", this::heal);
        verbs.put("disconnect", this::disconnect);
        verbs.put("hold", step -> only(step).disk().hold(true));
        verbs.put("persist", step -> writing(step).finishWrite());
        verbs.put("release", this::release);
        verbs.put("fail", step -> writing(step).failWrite());
        verbs.put("crash", this::crash);
        verbs.put("restart", this::restart);
        verbs.put("compact", this::compact);
        verbs.put("pull", this::pull);
        verbs.put("propose", step -> clients().propose(step));
        verbs.put("session", step -> clients().session(step));
        verbs.put("read", step -> clients().read(step, Consistency.LINEARIZABLE));
        verbs.put("lease-read", step -> clients().read(step, Consistency.LEASE));
        verbs.put("stale-read", step -> clients().read(step, Consistency.STALE));
        verbs.put("transfer", step -> clients().transfer(step));
        verbs.put("change", step -> clients().change(step));
        verbs.put("messages", this::messages);
        verbs.put("state", this::state);
    }

    /** Returns the names of all commands. */
    List<String> verbs() {
        return List.copyOf(verbs.keySet());
    }

    /** Executes one step, and returns the transcript of its effects. */
    @SuppressWarnings("ReferenceEquality")
    List<String> perform(ScenarioStep step) {
        Word verb = step.verb();
        Consumer<ScenarioStep> command = verbs.get(verb.text());
        if (command == null) {
            throw step.error(
                    verb, "there is no command " + verb.text() + "; commands are " + String.join(", ", verbs()));
        }
        if (cluster == null && command != verbs.get("cluster")) {
            throw step.error(verb, "a scenario begins with a cluster, such as: cluster 3");
        }
        try {
            command.accept(step);
        } catch (ScenarioException wrong) {
            throw wrong;
        } catch (Exception broken) {
            throw step.broken(broken);
        }
        return transcript.take();
    }

    private ScenarioCluster cluster() {
        if (cluster == null) {
            throw new IllegalStateException("there is no cluster yet");
        }
        return cluster;
    }

    private ClientSteps clients() {
        if (clients == null) {
            throw new IllegalStateException("there is no cluster yet");
        }
        return clients;
    }

    private void cluster(ScenarioStep step) {
        Word word = step.word(1, "the number of nodes");
        long size = step.number(word);
        if (cluster != null) {
            throw step.error(step.verb(), "a scenario has one cluster");
        }
        if (size < 1 || size > MAX_NODES) {
            throw step.error(word, "a cluster has 1 to " + MAX_NODES + " nodes, not " + size);
        }
        UnaryOperator<RaftConfig.Builder> options = config -> config;
        for (Word option : step.from(2)) {
            UnaryOperator<RaftConfig.Builder> before = options;
            UnaryOperator<RaftConfig.Builder> more = option(step, option);
            options = config -> more.apply(before.apply(config));
        }
        ScenarioCluster made = new ScenarioCluster((int) size, options, transcript);
        cluster = made;
        clients = new ClientSteps(made);
    }

    private static UnaryOperator<RaftConfig.Builder> option(ScenarioStep step, Word word) {
        return switch (word.text()) {
            case "leases" -> config -> config.leaseReads(true);
            case "single-entries" -> config -> config.maxAppendBytes(1);
            case "small-cache" -> config -> config.logCacheBytes(1);
            default ->
                throw step.error(
                        word,
                        "there is no option " + word.text() + "; there are leases, single-entries and small-cache");
        };
    }

    private void log(ScenarioStep step) {
        ScenarioServer server = new StepArguments(step, cluster()).server(1);
        Word termWord = step.word(2, "a term, such as term=3");
        if (!termWord.text().startsWith("term=")) {
            throw step.error(termWord, "'" + termWord.text() + "' is not a term; write it like term=3");
        }
        long term = step.number(termWord.part("term=".length(), termWord.text().length()));
        List<Long> terms = new ArrayList<>();
        long last = 0;
        for (Word word : step.from(3)) {
            long next = step.number(word);
            if (next < Math.max(1, last) || next > term) {
                throw step.error(word, "the terms of a log go up from 1 to the term of the node, " + term);
            }
            terms.add(next);
            last = next;
        }
        cluster().setInitialLog(server.id(), term, terms);
    }

    private void spare(ScenarioStep step) {
        Word name = step.word(1, "a name for the node");
        step.endsBefore(2);
        if (cluster().find(name.text()).isPresent() || !name.text().matches("[A-Z]")) {
            throw step.error(name, "a spare node has a name of its own, one letter from A to Z");
        }
        cluster().addSpare(NodeId.of(name.text()));
    }

    private ScenarioServer only(ScenarioStep step) {
        step.endsBefore(2);
        return new StepArguments(step, cluster()).running(1);
    }

    private void timeout(ScenarioStep step) {
        ScenarioServer server = only(step);
        if (server.status().isLeader()) {
            throw step.error(step.verb(), server.id() + " leads: its timer is a heartbeat");
        }
        if (!cluster().fireTimer(server)) {
            transcript.add(server.id() + " may not start an election");
        }
    }

    /** Starts a pre-vote at a server without waiting for its election timeout, if the server may start one. */
    private void campaign(ScenarioStep step) {
        ScenarioServer server = only(step);
        int before = cluster().network().messages().size();
        server.perform(Replica::campaign);
        if (cluster().network().messages().size() == before) {
            transcript.add(server.id() + " may not start an election");
        }
    }

    private void heartbeat(ScenarioStep step) {
        requireLeader(step, only(step));
        cluster().fireHeartbeat(only(step));
    }

    private static void requireLeader(ScenarioStep step, ScenarioServer server) {
        if (!server.status().isLeader()) {
            throw step.error(
                    step.word(1, "a node"),
                    server.id() + " does not lead, it is " + server.status().role());
        }
    }

    private void elect(ScenarioStep step) {
        ScenarioServer server = only(step);
        transcript.detail(Detail.NOTHING);
        timeout(step);
        cluster().deliverAll();
        requireLeader(step, server);
        heartbeat(step);
        cluster().deliverAll();
        transcript.detail(Detail.OUTCOMES);
        transcript.add(server.id() + " leads term " + server.status().term() + ", committed up to "
                + server.status().commitIndex());
    }

    private void advance(ScenarioStep step, boolean networkWorks) {
        long nanos = new StepArguments(step, cluster()).nanos(1);
        step.endsBefore(2);
        transcript.detail(networkWorks ? Detail.OUTCOMES : Detail.STEPS);
        cluster().advance(nanos, networkWorks);
    }

    private ScenarioNetwork.Direction onlyDirection(ScenarioStep step) {
        step.endsBefore(2);
        return new StepArguments(step, cluster()).direction(1);
    }

    private static List<Message> some(ScenarioStep step, List<Message> messages) {
        if (messages.isEmpty()) {
            throw step.error(step.word(1, "a line"), "there is nothing on its way here");
        }
        return messages;
    }

    private void deliver(ScenarioStep step) {
        if (step.word(1, "a line such as A->B, or all").text().equals("all")) {
            step.endsBefore(2);
            transcript.detail(Detail.ARRIVALS);
            cluster().deliverAll();
            return;
        }
        ScenarioNetwork.Direction direction = new StepArguments(step, cluster()).direction(1);
        boolean late = step.words().size() > 2 && step.words().get(2).text().equals("late");
        step.endsBefore(late ? 3 : 2);
        List<Message> messages = late
                ? cluster().network().takeLate(direction)
                : cluster().network().take(direction);
        some(step, messages).forEach(cluster()::deliver);
    }

    private void duplicate(ScenarioStep step) {
        ScenarioNetwork.Direction direction = onlyDirection(step);
        List<Message> copies = cluster().network().messages().stream()
                .filter(direction::carries)
                .limit(direction.isOne() ? 1 : Long.MAX_VALUE)
                .toList();
        some(step, copies).forEach(cluster().network()::send);
    }

    @SuppressWarnings("ReferenceEquality")
    private void cut(ScenarioStep step) {
        List<List<NodeId>> groups = new StepArguments(step, cluster()).groups();
        for (List<NodeId> group : groups) {
            groups.stream()
                    .filter(other -> other != group)
                    .forEach(other -> cluster().network().cut(group, other));
        }
    }

    private void heal(ScenarioStep step) {
        step.endsBefore(1);
        cluster().network().heal();
    }

    /** Both ends of a connection notice that it has ended: {@code disconnect A B}. */
    private void disconnect(ScenarioStep step) {
        StepArguments arguments = new StepArguments(step, cluster());
        ScenarioServer one = arguments.server(1);
        ScenarioServer other = arguments.server(2);
        step.endsBefore(3);
        cluster().disconnect(one, other);
    }

    private ScenarioServer writing(ScenarioStep step) {
        ScenarioServer server = only(step);
        if (!server.disk().isWriting()) {
            throw step.error(step.word(1, "a node"), server.id() + "'s disk has nothing to write");
        }
        return server;
    }

    private void release(ScenarioStep step) {
        ScenarioServer server = only(step);
        server.disk().hold(false);
        server.perform(_ -> {});
    }

    private void crash(ScenarioStep step) {
        only(step).crash();
    }

    private void restart(ScenarioStep step) {
        ScenarioServer server = new StepArguments(step, cluster()).server(1);
        step.endsBefore(2);
        if (server.isRunning()) {
            throw step.error(step.word(1, "a node"), server.id() + " runs");
        }
        server.start();
    }

    private void compact(ScenarioStep step) {
        ScenarioServer server = only(step);
        var result = server.request("compact", applied -> "a snapshot covers everything up to " + applied.index());
        server.perform(process -> process.takeSnapshot(result));
    }

    private void pull(ScenarioStep step) {
        ScenarioServer server = only(step);
        if (server.fetch().isEmpty()) {
            throw step.error(step.word(1, "a node"), server.id() + " has no snapshot to pull");
        }
        cluster().pull(server);
    }

    private void messages(ScenarioStep step) {
        step.endsBefore(1);
        cluster().network().messages().forEach(message -> transcript.add(describeInFlight(message)));
        cluster().network().late().forEach(message -> transcript.add(describeInFlight(message) + " (late)"));
    }

    private static String describeInFlight(Message message) {
        return ScenarioNetwork.Direction.of(message) + "  " + MessageFormatter.whole(message);
    }

    private void state(ScenarioStep step) {
        step.endsBefore(1);
        StateTable.of(cluster().servers()).forEach(transcript::add);
    }
}
