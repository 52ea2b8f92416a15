package io.raftlite.sim;

import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.version.VersionPoll;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Asks the members for their versions, as a node does. The responses take time, so they may be outdated when they arrive. */
record SimVersionPoll(Simulation world, NodeId leader, Lots random) implements VersionPoll {
    @Override
    public CompletableFuture<Map<NodeId, Known>> ask(List<Member> others) {
        Map<NodeId, Known> responses = new TreeMap<>();
        for (SimServer server : world.servers()) {
            if (responds(server)
                    && others.stream().anyMatch(member -> member.id().equals(server.id()))) {
                responses.put(
                        server.id(),
                        server.machine()
                                .declaredVersions()
                                .map(own -> new Known(own.existing(), own.latest()))
                                .orElse(Known.NOTHING));
            }
        }
        CompletableFuture<Map<NodeId, Known>> result = new CompletableFuture<>();
        long maxMillis = random.happens(0.1) ? 100 : 5;
        world.eventQueue().in(random.between(0, maxMillis * FaultContext.MILLI), () -> result.complete(responses));
        return result;
    }

    private boolean responds(SimServer server) {
        return server.isRunning()
                && !server.isPaused()
                && !world.network().isCut(leader, server.id())
                && !world.network().isCut(server.id(), leader);
    }
}
