package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.client.Answer;
import io.raftlite.client.Consistency;
import io.raftlite.client.RaftClient;
import io.raftlite.client.ReadOptions;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.ProcessHost;
import io.raftlite.sim.jvm.SimConnection;
import io.raftlite.sim.jvm.SimHttp;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimSockets;
import io.raftlite.sim.lifecycle.NumberList.Summary;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import okhttp3.Headers;
import okio.Buffer;

/**
 * The users of one side in {@link LifecycleSplits}; no firewall is in their way. A program gives one address to the shipped client, which
 * learns the others. A script sends single requests to any node that those addresses name, also to one that must forward them.
 */
final class SplitWorkload extends ProcessHost {
    private static final long TIMEOUT_NANOS = 3 * SECOND;
    private static final Pattern FORWARD = Pattern.compile("/forward/(\\w\\.invalid)");
    private static final Pattern ADDRESS = Pattern.compile("\"http://(\\w\\.invalid)");

    /** A request of the present call at one node, with all that the node has sent since. */
    private record Attempt(SimConnection connection, Consumer<Summary> check, Buffer received) {}

    private final LifecycleRun run;
    private final SplitChecker checker;
    private final LifecycleHost first;
    private final SplitChecker.Side side;
    private final SimJvm script;
    private final Set<NodeId> named = new TreeSet<>();
    private final List<Attempt> attempts = new ArrayList<>();

    private RaftClient client;

    /** Records that the present call of {@link #client} is sent to a node; null between calls. */
    private Function<LifecycleHost, Consumer<Summary>> call;

    private boolean isStopped;

    SplitWorkload(LifecycleRun run, SplitChecker checker, Lots random, LifecycleHost first) {
        super(NodeId.of("client"), run, random);
        this.run = run;
        this.checker = checker;
        this.first = first;
        this.side = checker.sideOf(first);
        this.script = newProcess();
        named.add(first.id());
    }

    /** Uses some groups until {@link #stop}. */
    void start(List<GroupHistory> groups) {
        launch().run(() -> client = RaftClient.builder()
                .endpoints(List.of(SimSockets.address(first.id())))
                .timeout(Duration.ofNanos(TIMEOUT_NANOS))
                .build());
        repeat(() -> jvm().run(() -> callClient(random.oneOf(groups))));
        repeat(() -> runScript(random.oneOf(groups)));
    }

    private void repeat(Runnable step) {
        run.eventQueue().in(random.between(0, 3 * SECOND), () -> {
            if (!isStopped) {
                step.run();
                repeat(step);
            }
        });
    }

    void stop() {
        isStopped = true;
        end(false);
    }

    /** The client may try several nodes. The checker judges those whose response had the result. */
    private void callClient(GroupHistory group) {
        RaftClient handle = group.name.equals(LifecycleProgram.PLAIN) ? client : client.group(group.name);
        CompletableFuture<Answer> result;
        if (random.happens(0.7)) {
            long number = checker.nextNumber();
            call = node -> checker.writes(side, node, group, number);
            result = handle.submit(NumberList.command(number));
        } else {
            boolean isStale = random.happens(0.3);
            call = node -> checker.reads(side, node, group, isStale);
            result = handle.read(
                    NumberList.command(0), isStale ? new ReadOptions(Consistency.STALE, 0) : ReadOptions.LINEARIZABLE);
        }
        SimJvm.current().await(result::isDone);
        if (!result.isCompletedExceptionally()) {
            Summary state = Summary.of(result.join().result());
            List<Attempt> served = attempts.stream()
                    .filter(attempt ->
                            attempt.received.snapshot().indexOf(state.encode().array()) >= 0)
                    .toList();
            KitInternals.require(!served.isEmpty(), "a client returns what no node has sent: " + state);
            run.count(LifecycleSituation.SHIPPED_CLIENT_SERVED_IN_A_SPLIT, true);
            served.forEach(attempt -> attempt.check.accept(state));
        }
        call = null;
        attempts.clear();
    }

    private void runScript(GroupHistory group) {
        LifecycleHost node = run.host(random.oneOf(List.copyOf(named)));
        if (named.size() == 1 || random.happens(0.1)) {
            String path = run.settings().isPlain() || random.happens(0.5)
                    ? LifecycleClient.prefix(group) + ApiRoute.CLUSTER.path()
                    : ApiRoute.GROUPS_OF_NODE.path();
            var _ = send(node, new SimHttp.Message("GET", path, Headers.of(), new byte[0]));
        }
        var _ = random.happens(0.7) ? write(node, group) : read(node, group, random.happens(0.3));
    }

    /** Sends a new write to one node, and returns whether it was acknowledged; blocks. */
    boolean write(LifecycleHost node, GroupHistory group) {
        long number = checker.nextNumber();
        String path = LifecycleClient.prefix(group) + ApiRoute.MACHINE_SUBMIT.path();
        return post(node, path, number, checker.writes(side, node, group, number));
    }

    /** Sends a read to one node, and returns whether it has succeeded; blocks. */
    boolean read(LifecycleHost node, GroupHistory group, boolean isStale) {
        String path = LifecycleClient.prefix(group) + ApiRoute.MACHINE_READ.path();
        return post(node, path + (isStale ? "?consistency=stale" : ""), 0, checker.reads(side, node, group, isStale));
    }

    private boolean post(LifecycleHost node, String path, long number, Consumer<Summary> check) {
        SimHttp.Reply reply = send(
                node,
                new SimHttp.Message(
                        "POST",
                        path,
                        LifecycleClient.BYTES,
                        NumberList.command(number).array()));
        if (reply.isOk()) {
            check.accept(Summary.of(ByteBuffer.wrap(reply.body())));
        }
        return reply.isOk();
    }

    /** Sends a request of the script, which has none of the client's guards against another cluster. */
    private SimHttp.Reply send(LifecycleHost node, SimHttp.Message request) {
        SimHttp.Reply reply = run.http().send(script, node.id(), request, TIMEOUT_NANOS);
        ADDRESS.matcher(reply.text()).results().forEach(address -> named.add(SimSockets.node(address.group(1))));
        return reply;
    }

    /** Returns a connection that records the attempts of the shipped client. */
    SimConnection connect(SimJvm opener, LifecycleHost node) {
        return new SimConnection(run, opener, node.id(), node) {
            // The client may ask this node to forward a request to an address that it cannot reach itself.
            private LifecycleHost asked = node;

            @Override
            protected void transmit(SimHttp.Message next) {
                Matcher forward = FORWARD.matcher(next.target());
                asked = forward.find() ? run.host(SimSockets.node(forward.group(1))) : node;
                super.transmit(next);
            }

            @Override
            protected long requestDelay() {
                if (call != null && !opener.equals(script)) {
                    attempts.add(new Attempt(this, call.apply(asked), new Buffer()));
                }
                return 0;
            }

            @Override
            protected void receive(SimHttp.Reply part, boolean isLast) {
                attempts.stream()
                        .filter(attempt -> attempt.connection.equals(this))
                        .reduce((earlier, later) -> later)
                        .ifPresent(attempt -> attempt.received.write(part.body()));
                super.receive(part, isLast);
            }
        };
    }
}
