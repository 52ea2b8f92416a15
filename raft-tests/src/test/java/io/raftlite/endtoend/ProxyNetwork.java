package io.raftlite.endtoend;

import io.raftlite.endtoend.ProcessNemesis.Fault;
import io.raftlite.endtoend.ProxyLinks.Link;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A proxy at the address of each node; needs neither special flags nor root. */
final class ProxyNetwork implements FaultyNetwork {
    private final RealCluster cluster;
    private final List<String> names;
    private final ProxyLinks links = new ProxyLinks();
    private final TreeMap<String, NodeProxy> proxies = new TreeMap<>();
    private final List<NodeProxy> left = new ArrayList<>();

    /** Puts a proxy in front of each node of {@code cluster}, none of which is started yet. */
    ProxyNetwork(RealCluster cluster) {
        this.cluster = cluster;
        this.names = cluster.names();
        names.forEach(this::stand);
    }

    private void stand(String name) {
        NodeProxy proxy = new NodeProxy(name, cluster.port(name), links, cluster::pids);
        proxies.put(name, proxy);
        cluster.advertise(name, proxy.url());
    }

    @Override
    public Set<Fault> faults() {
        EnumSet<Fault> faults = EnumSet.range(Fault.KILL, Fault.RESET);
        if (cluster.hasIds()) {
            faults.add(Fault.MOVE);
        }
        return faults;
    }

    @Override
    public int maxFaultMillis() {
        return 4_000;
    }

    @Override
    public void cut(String from, String to) {
        links.set(from, to, Link.CUT);
    }

    @Override
    public void injectFault(Fault fault, String victim, String other, Random random) {
        switch (fault) {
            case DELAY -> setAll(victim, Link.delayed(1 + random.nextInt(300)), random.nextBoolean());
            case SLOW -> setAll(victim, Link.slow(100 + random.nextInt(2_000)), true);
            case RESET -> {
                proxies.get(victim).reset(other);
                proxies.get(other).reset(victim);
                proxies.get(victim).reset(NodeProxy.CLIENT);
            }
            case MOVE -> {
                NodeProxy before = proxies.get(victim);
                before.serveClientsOnly();
                left.add(before);
                stand(victim);
            }
            default -> throw new IllegalArgumentException(fault + " is no fault of a proxy's own");
        }
    }

    /** Delays all data between a node and the others, in each direction. */
    void delay(String name, long millis) {
        setAll(name, Link.delayed(millis), true);
    }

    /** Limits each connection between a node and the others. */
    void limit(String name, int bytesPerSecond) {
        setAll(name, Link.slow(bytesPerSecond / 100), true);
    }

    /** Lets no large packet pass between a node and the others, as a link with a wrong MTU does. */
    void dropLargePackets(String name) {
        setAll(name, Link.SMALL_PACKETS, true);
    }

    private void setAll(String victim, Link link, boolean isBothWays) {
        for (String peer : names) {
            if (!peer.equals(victim)) {
                links.set(victim, peer, link);
            }
            if (isBothWays && !peer.equals(victim)) {
                links.set(peer, victim, link);
            }
        }
    }

    @Override
    public void heal() {
        links.heal();
    }

    /** Returns which nodes and clients have called a node, because cutting an unused link would test nothing. */
    SortedSet<String> callers(String name) {
        TreeSet<String> callers = new TreeSet<>(proxies.get(name).callers());
        left.stream().filter(proxy -> proxy.node().equals(name)).forEach(proxy -> callers.addAll(proxy.callers()));
        return callers;
    }

    @Override
    public void close() {
        links.close();
        left.addAll(proxies.values());
        try {
            for (NodeProxy proxy : left) {
                proxy.close();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
