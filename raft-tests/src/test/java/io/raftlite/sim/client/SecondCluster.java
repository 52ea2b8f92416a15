package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.StreamFrames;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimHttp;
import io.raftlite.sim.jvm.SimMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import okio.Buffer;
import okio.ByteString;

/**
 * A healthy cluster with the same name, member ids, addresses and groups as that of the clients, as in another namespace. The names of the
 * members lead to it from the network of the clients and the operator. It must execute nothing for them.
 *
 * <pre>
 *   client ── lb.invalid ── A  B  C
 *      └───── a.invalid ─── A2 B2 C2
 * </pre>
 */
final class SecondCluster {
    /** Ends the id of a machine of this cluster. */
    static final String SUFFIX = "2";

    private static final Pattern PROBE =
            Pattern.compile("GET (/groups|(/groups/[^/]+)?(/livez|/readyz|/api/v1/cluster))[? ].*");
    private static final int SWITCHING_PROTOCOLS = 101;
    private static final int GONE = 410;

    private final ClientRun run;
    private final List<StoreHost> nodes;
    private boolean hasNames;

    /** @param nodes empty in a run without a second cluster */
    SecondCluster(ClientRun run, List<StoreHost> nodes) {
        this.run = run;
        this.nodes = nodes;
    }

    /** Returns whether a request only asks whether a node is there, and of which cluster it is. */
    static boolean isProbe(String request) {
        return PROBE.matcher(request).matches();
    }

    /** Starts the nodes, and blocks until they have a leader. */
    void start() {
        if (nodes.isEmpty()) {
            return;
        }
        nodes.forEach(StoreHost::start);
        run.threads().await(() -> nodes.stream().anyMatch(StoreHost::leads), 30 * SECOND);
        if (run.plan().access().isTakenOverLater()) {
            run.eventQueue().in(new Lots(run.plan().seed(), "names").between(8 * SECOND, 22 * SECOND), this::takeNames);
        } else {
            takeNames();
        }
    }

    private void takeNames() {
        run.note(() -> "the names of the members lead to the second cluster");
        hasNames = true;
        run.progress().disturb(0);
    }

    /** Returns whether the clients must still leave the second store unused. */
    boolean awaitsFirstUse() {
        return run.plan().access() == ClientPlan.Access.SECOND_CLUSTER_BETWEEN_GROUPS && !hasNames;
    }

    boolean has(SimMachine machine) {
        return nodes.contains(machine);
    }

    /** Returns the machine to which a member's name leads a new connection. The nodes of each cluster reach their own members. */
    NodeId resolve(SimMachine opener, NodeId name) {
        boolean leadsHere = opener instanceof StoreHost ? has(opener) : hasNames;
        return leadsHere ? NodeId.of(name.value() + SUFFIX) : name;
    }

    /** Fails the run, because a node of this cluster has done something for a client. */
    void executed(String what) {
        run.require(ClientRule.DATA, false, () -> "another cluster serves a client: " + what);
    }

    /** Returns a ledger that no change may reach. It also shows a write whose client has left before the response. */
    StoreLedger ledger() {
        StoreLedger ledger = new StoreLedger("second");
        ledger.listen(change -> executed(change.toString()));
        return ledger;
    }

    /** Returns the judge of all that a node of this cluster sends in response to one request, also after an upgrade. */
    Consumer<SimHttp.Reply> judge(String request) {
        if (isProbe(request)) {
            return part -> run.count(ClientSituation.SECOND_CLUSTER_PROBED, true);
        }
        return new Consumer<>() {
            private final Buffer frames = new Buffer();
            private boolean isUpgraded;

            @Override
            public void accept(SimHttp.Reply part) {
                if (isUpgraded) {
                    judgeFrames(frames.write(part.body()));
                } else if (part.status() == SWITCHING_PROTOCOLS) {
                    isUpgraded = true;
                } else if (part.status() > 0) {
                    requireRefusal(request, part.status(), ByteBuffer.wrap(part.body()));
                }
            }
        };
    }

    private void judgeFrames(Buffer received) {
        ByteBuffer frames = received.snapshot().asByteBuffer();
        received.clear();
        while (frames.remaining() >= Integer.BYTES
                && frames.remaining() - Integer.BYTES >= frames.getInt(frames.position())) {
            int length = frames.getInt();
            StreamFrames.Response response = StreamFrames.Response.read(frames.slice(frames.position(), length));
            frames.position(frames.position() + length);
            if (response.status() != StreamFrames.DECLINED) {
                requireRefusal("a batch on a stream", response.status(), response.body());
            }
        }
        received.write(ByteString.of(frames));
    }

    private void requireRefusal(String request, int status, ByteBuffer body) {
        if (status == GONE && StandardCharsets.UTF_8.decode(body).toString().contains(ErrorCodes.CLUSTER_REPLACED)) {
            run.count(ClientSituation.SECOND_CLUSTER_REFUSED, true);
        } else {
            executed(status + " for " + request.replaceAll("[^ -~]+", "."));
        }
    }
}
