package io.raftlite.node.demo;

import com.google.gson.Gson;
import java.util.ArrayList;
import java.util.List;

/**
 * The state of a demo, as its control server sends it in JSON.
 *
 * @param links the link between each two nodes
 * @param inMemory whether a killed node has lost its data, and cannot start again
 * @param commands how to reach this demo from any directory
 */
record DemoState(List<Node> nodes, List<LinkState> links, int slowMotion, boolean inMemory, Commands commands) {
    static final Gson JSON = new Gson();

    record Node(String name, String state, int port, boolean member) {}

    /** The beginnings of two command lines, without their words. */
    record Commands(String demo, String client) {
        static Commands of(DemoCluster demo) {
            return new Commands(
                    ProgramCommands.fromAnywhere("raft-node") + " demo" + demo.portOption(),
                    ProgramCommands.fromAnywhere("raft-client") + demo.endpointsOption());
        }
    }

    record LinkState(String from, String to, String state, int delayMillis, int dropPercent) {}

    static DemoState of(DemoCluster demo) {
        List<DemoNode> all = demo.nodes();
        List<Node> nodes = new ArrayList<>();
        List<LinkState> links = new ArrayList<>();
        for (DemoNode node : all) {
            nodes.add(new Node(
                    node.name(), node.state(), node.port(), demo.members().contains(node)));
            for (DemoNode other : all.subList(nodes.size(), all.size())) {
                LinkFaults link = demo.links().between(node.name(), other.name());
                links.add(
                        new LinkState(node.name(), other.name(), link.state(), link.delayMillis(), link.dropPercent()));
            }
        }
        return new DemoState(nodes, links, demo.links().slowMotion(), demo.isInMemory(), Commands.of(demo));
    }
}
