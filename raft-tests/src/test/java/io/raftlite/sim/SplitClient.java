package io.raftlite.sim;

import static io.raftlite.sim.LifecycleSettings.SECOND;

import io.raftlite.NodeId;
import io.raftlite.protocol.ApiRoute;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import okhttp3.Headers;

/**
 * A client of one side in {@link LifecycleSplits}. It is given one address, and learns the others from responses. It keeps its node until
 * a request fails, also if that node must forward the request. No firewall is in its way.
 */
final class SplitClient {

    private static final NodeId SELF = NodeId.of("client");
    private static final long TIMEOUT_NANOS = 3 * SECOND;
    private static final Pattern ADDRESS = Pattern.compile("\"http://(\\w\\.invalid)");
    private static final Headers BYTES = Headers.of("Content-Type", "application/octet-stream");

    private final LifecycleRun run;
    private final SplitChecker checker;
    private final Lots random;
    private final SplitChecker.Side side;
    private final Set<NodeId> known = new TreeSet<>();
    private NodeId current;
    private boolean isStopped;

    SplitClient(LifecycleRun run, SplitChecker checker, Lots random, LifecycleHost first) {
        this.run = run;
        this.checker = checker;
        this.random = random;
        this.side = checker.sideOf(first);
        this.current = first.id();
        known.add(current);
    }

    /** Uses some groups until {@link #stop}. */
    void start(List<GroupHistory> groups) {
        run.eventQueue().in(random.between(0, 2 * SECOND), () -> {
            if (isStopped) {
                return;
            }
            GroupHistory group = random.oneOf(groups);
            if (known.size() == 1 || random.happens(0.1)) {
                learnMembers(group);
            }
            LifecycleHost node = run.host(current);
            boolean isDone = random.happens(0.7) ? write(node, group) : read(node, group, random.happens(0.3));
            if (!isDone || random.happens(0.1)) {
                current = random.oneOf(List.copyOf(known));
            }
            start(groups);
        });
    }

    void stop() {
        isStopped = true;
    }

    private void learnMembers(GroupHistory group) {
        String path = run.settings().isPlain() || random.happens(0.5)
                ? LifecycleClient.prefix(group) + ApiRoute.CLUSTER.path()
                : ApiRoute.GROUPS_OF_NODE.path();
        run.http()
                .send(
                        SELF,
                        current,
                        new SimHttp.Message("GET", path, Headers.of(), new byte[0]),
                        () -> {},
                        this::learn);
    }

    private void learn(SimHttp.Reply reply) {
        ADDRESS.matcher(reply.text()).results().forEach(address -> {
            NodeId node = SimSockets.node(address.group(1));
            if (known.add(node)) {
                run.note(() -> "a client of the " + side + " side learns of " + node + " from " + reply.text());
            }
        });
    }

    /** Returns whether a new write was acknowledged; blocks. */
    boolean write(LifecycleHost node, GroupHistory group) {
        long number = checker.nextNumber();
        String path = LifecycleClient.prefix(group) + ApiRoute.MACHINE_SUBMIT.path();
        return post(node, path, number, checker.writes(side, node, group, number));
    }

    /** Returns whether a read has succeeded; blocks. */
    boolean read(LifecycleHost node, GroupHistory group, boolean isStale) {
        String path = LifecycleClient.prefix(group) + ApiRoute.MACHINE_READ.path();
        return post(node, path + (isStale ? "?consistency=stale" : ""), 0, checker.reads(side, node, group, isStale));
    }

    private boolean post(LifecycleHost node, String path, long number, Consumer<NumberList.Summary> check) {
        CompletableFuture<Boolean> isDone = new CompletableFuture<>();
        SimHttp.Message request = new SimHttp.Message(
                "POST", path, BYTES, NumberList.command(number).array());
        run.http().send(SELF, node.id(), request, () -> {}, reply -> {
            node.note(() -> "responds to " + path + " " + number + ": " + reply.status() + " " + reply.code());
            if (reply.isOk()) {
                check.accept(NumberList.Summary.of(ByteBuffer.wrap(reply.body())));
            } else {
                learn(reply);
            }
            isDone.complete(reply.isOk());
        });
        run.threads().await(isDone::isDone, TIMEOUT_NANOS);
        return isDone.getNow(false);
    }
}
