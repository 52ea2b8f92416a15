package io.raftlite.sim.jvm;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.http.Links;
import io.raftlite.http.SimulatedLinks;
import io.raftlite.node.catalog.CatalogCommand;
import io.raftlite.node.port.ConnectionLimit;
import io.raftlite.node.port.SimulatedLimits;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.Lots;
import io.undertow.server.HttpHandler;
import java.time.Duration;
import java.util.IdentityHashMap;

/** A machine that runs a whole node. {@link SimWiring} gives it the node's port and links. */
public abstract class SimNode extends ProcessHost {
    private final SimRun run;

    /** A process that has ended may still unwind its stacks. */
    private final IdentityHashMap<SimJvm, ConnectionLimit> limits = new IdentityHashMap<>();

    private SimulatedLinks links;
    private HttpHandler handler;
    private long listeningSinceNanos;
    private long stalledUntilNanos;

    protected SimNode(NodeId id, SimRun run, Lots random) {
        super(id, run, random);
        this.run = run;
    }

    /** Returns the sizes of the node's files. */
    protected abstract MemoryVolume.Sizes sizes();

    /** Called when the catalog has applied a command of a process. */
    protected void acknowledged(SimJvm sender, CatalogCommand command) {}

    /** Opens the port of the calling process. */
    void listen(HttpHandler port) {
        if (!SimJvm.current().hasEnded()) {
            handler = port;
            listeningSinceNanos = run.now();
        }
    }

    Links createLinks(String name, Duration electionTimeout) {
        SimJvm own = SimJvm.current();
        SimulatedLinks created =
                new SimulatedLinks(name, electionTimeout, run.sockets().of(this, own));
        links = own.hasEnded() ? links : created;
        return created.links();
    }

    ConnectionLimit connectionLimit() {
        return limits.computeIfAbsent(SimJvm.current(), first -> SimulatedLimits.create());
    }

    HttpHandler handler() {
        return handler;
    }

    public long listeningSinceNanos() {
        return listeningSinceNanos;
    }

    /** Stalls the disk for a time; 0 ends a stall. */
    public void stallDisk(long nanos) {
        stalledUntilNanos = run.now() + nanos;
    }

    @Override
    public void end(boolean losesPower) {
        handler = null;
        links = null;
        super.end(losesPower);
    }

    /** A backup fails if its leader is lost. */
    @Override
    public boolean explains(String line, Throwable cause) {
        return cause instanceof RaftException && line.startsWith("cannot send a response");
    }

    @Override
    public boolean isDiskStalled() {
        return run.now() < stalledUntilNanos;
    }

    @Override
    public boolean isListening() {
        return handler != null;
    }

    @Override
    public SimulatedLinks links() {
        return links;
    }
}
