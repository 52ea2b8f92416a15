package io.raftlite.sim.jvm;

import io.raftlite.NodeId;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.SimNetwork;
import io.raftlite.sim.events.EventQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import okhttp3.Request;

/**
 * One run of whole nodes and shipped clients: their machines, threads and network, and the trace and the counts that a search prints. A
 * subclass adds a script, faults and checks. A {@link SeedRunner} loads and runs it, and everything follows from its seed.
 */
@SuppressWarnings("this-escape") // Its parts only keep the reference.
public abstract class SimRun implements SimWorld {
    public static final long MILLI = 1_000_000;
    public static final long SECOND = 1_000 * MILLI;

    private static final long MAX_EVENTS = 3_000_000;

    /** A loop that takes no simulated time would else fill the heap long before {@link #MAX_EVENTS}. */
    private static final long MAX_EVENTS_OF_AN_INSTANT = 20_000;

    private static SimRun current;

    private record Event(long nanos, Supplier<String> text) {}

    private final EventQueue eventQueue = new EventQueue(KitInternals::violation);
    private final SimThreads threads = new SimThreads(eventQueue, this::endProcesses);
    private final StartedThreads startedThreads = new StartedThreads();
    private final SimHttp http = new SimHttp(this);
    private final List<SimJvm> processes = new ArrayList<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final Deque<Event> trace = new ArrayDeque<>();
    private final SimNetwork network;
    private final SimSockets sockets;

    private int tracedEvents;
    private boolean isOver;

    protected SimRun(long seed) {
        this.network = KitInternals.network(seed, eventQueue);
        this.sockets = new SimSockets(this, new Lots(seed, "sockets"));
    }

    /** Returns the run of this class loader. */
    public static SimRun current() {
        return current;
    }

    /** Runs the script, and returns its failure. The trace keeps the last {@code events} events. */
    protected Optional<Throwable> run(int events) {
        current = this;
        tracedEvents = events;
        SimJvm.reset();
        eventQueue.limit(MAX_EVENTS);
        eventQueue.limitEachInstant(MAX_EVENTS_OF_AN_INSTANT);
        Optional<Throwable> failure = threads.run(this::script);
        counts.put("runs", 1L);
        counts.put("events", eventQueue.executed());
        counts.put("blocked tasks", threads.blocks());
        counts.put("simulated seconds", now() / SECOND);
        return failure;
    }

    /** Starts the machines, injects the faults, and makes the last checks; blocks. */
    protected abstract void script();

    /** Returns what the seed has chosen, for the head of a report. */
    protected abstract String choices();

    /** Returns a new connection, through which the checkers see the requests of a process. */
    protected abstract SimConnection connect(SimJvm opener, NodeId address, SimNode node);

    /** Returns the node that a load balancer chooses; empty if the address is not that of a balancer. */
    protected Optional<SimNode> balance(NodeId client, NodeId address, Request request) {
        return Optional.empty();
    }

    void add(SimJvm process) {
        processes.removeIf(SimJvm::hasEnded);
        processes.add(process);
    }

    private void endProcesses() {
        isOver = true;
        processes.forEach(SimJvm::end);
    }

    /** Returns whether the run has ended, so that its blocked tasks only unwind their stacks. */
    protected boolean isOver() {
        return isOver;
    }

    public void note(Supplier<String> text) {
        trace.add(new Event(now(), text));
        if (trace.size() > tracedEvents) {
            trace.remove();
        }
    }

    List<String> trace() {
        return trace.stream()
                .map(event ->
                        String.format(Locale.ROOT, "%10.3f ms  %s", (double) event.nanos / MILLI, event.text.get()))
                .toList();
    }

    public long count(String what) {
        return counts.merge(what, 1L, Long::sum);
    }

    public void count(Enum<?> situation, boolean isReached) {
        if (isReached) {
            count(situation.name());
        }
    }

    public Map<String, Long> counts() {
        return counts;
    }

    public long now() {
        return eventQueue.now();
    }

    public SimThreads threads() {
        return threads;
    }

    public StartedThreads startedThreads() {
        return startedThreads;
    }

    public SimSockets sockets() {
        return sockets;
    }

    public SimHttp http() {
        return http;
    }

    @Override
    public EventQueue eventQueue() {
        return eventQueue;
    }

    @Override
    public SimNetwork network() {
        return network;
    }
}
