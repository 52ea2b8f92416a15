package io.raftlite.node.group;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.node.bootstrap.NodeBootstrap;
import io.raftlite.node.engine.NodeBudgets;
import io.raftlite.node.host.NodeHost;
import io.raftlite.node.store.NewStore;
import io.raftlite.node.store.StoreBudgets;
import io.raftlite.replica.StateMachine;
import io.undertow.server.HttpHandler;
import java.util.Optional;
import java.util.function.BiFunction;

/** Starts the one group of a plain node, and groups with the store. */
public final class GroupStarts {
    private GroupStarts() {}

    public static RunningGroup plain(
            NodeConfig config, StateMachine machine, BiFunction<RaftNode, HttpHandler, HttpHandler> web)
            throws NodeException {
        return startPlain(
                config, host -> RunningGroup.start(host, config, host.budgets(), machine, web, Optional.empty()));
    }

    public static RunningGroup plainStore(NodeConfig config) throws NodeException {
        return startPlain(config, host -> store(host, config, new StoreBudgets(), Optional.empty()));
    }

    /** Starts a group on its host. */
    private interface Start {
        RunningGroup on(NodeHost host) throws NodeException;
    }

    private static RunningGroup startPlain(NodeConfig config, Start start) throws NodeException {
        NodeHost host = NodeHost.plain(config);
        RunningGroup group = null;
        boolean isStarted = false;
        try {
            group = start.on(host);
            host.serve(group.nodeHandler());
            isStarted = true;
            return group;
        } finally {
            if (group == null) {
                host.close();
            } else if (!isStarted) {
                group.close();
            }
        }
    }

    /** Starts a group with the store on a host. */
    public static RunningGroup store(
            NodeHost host, NodeConfig config, StoreBudgets stores, Optional<NodeBootstrap.CatalogIdentity> given)
            throws NodeException {
        NodeBudgets budgets = host.budgetsOfGroup();
        NewStore store =
                NewStore.create(config.name(), config.spoolDirectory(), stores, budgets.clients(), host.memory());
        try {
            RunningGroup started = RunningGroup.start(
                    host,
                    config,
                    budgets,
                    store.machine(),
                    (node, api) -> store.routes().apply(node.served()),
                    given);
            var _ = started.stopped()
                    .whenComplete((done, failure) -> store.release().run());
            return started;
        } catch (Exception failure) {
            store.release().run();
            throw failure;
        }
    }
}
