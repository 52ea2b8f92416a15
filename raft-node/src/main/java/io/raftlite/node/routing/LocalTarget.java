package io.raftlite.node.routing;

import io.raftlite.common.ConditionWait;
import io.raftlite.node.api.MembershipView;
import io.raftlite.node.api.ServedNode;
import io.raftlite.node.calls.Call;
import io.raftlite.node.calls.CallRequest;
import io.raftlite.node.calls.ResultReceiver;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The member of a group in this process. It is called as its HTTP API would call it, so a retry may go to any other member. */
record LocalTarget(ServedNode node) implements Target {
    /** The client that may use every session. */
    private static final String MEMBER = "";

    @Override
    public CompletableFuture<Session> register() {
        return node.calls()
                .register()
                .thenApply(opened -> new Session(opened.index(), new MembershipView(node).incarnation()));
    }

    @Override
    public CompletableFuture<List<CompletableFuture<Applied>>> submit(Session session, List<Call.Submit> commands) {
        MembershipView members = new MembershipView(node);
        if (members.isOtherIncarnation(session.incarnation())) {
            return CompletableFuture.failedFuture(Session.expired());
        }
        session.confirm(members.incarnation());
        List<CompletableFuture<Applied>> results = new ArrayList<>();
        List<CallRequest> batch = new ArrayList<>();
        for (Call.Submit command : commands) {
            CompletableFuture<Applied> result = new CompletableFuture<>();
            results.add(result);
            batch.add(CallRequest.command(
                    command.command().duplicate(), session.origin(command), ResultReceiver.completing(result)));
        }
        node.calls().execute(batch);
        return RoutingContext.whenAllDone(results);
    }

    @Override
    public CompletableFuture<Applied> submit(ByteBuffer command, Origin.Keyed key) {
        return node.calls().execute(MEMBER, command.duplicate(), key);
    }

    @Override
    public CompletableFuture<Applied> read(ByteBuffer query) {
        return node.calls().tryRead(query);
    }

    @Override
    public CompletableFuture<Applied> poll(ByteBuffer query, long index, Duration wait) {
        CompletableFuture<Boolean> change = node.waiters().changeAfter(index, wait);
        if (index > node.status().appliedIndex()) {
            node.waiters().releaseIfBeyondLog(change, index);
        }
        return ConditionWait.canceling(change, change.thenCompose(hasChanged -> read(query)));
    }

    @Override
    public CompletableFuture<Integer> commonVersion() {
        return node.fetchCommonVersion();
    }

    @Override
    public CompletableFuture<Void> raiseVersion(int version) {
        return node.calls().raiseVersion(version).thenAccept(risen -> {});
    }
}
