package io.raftlite.client.admin;

import io.raftlite.client.MovePlan;
import io.raftlite.client.MovePlan.Move;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.client.text.DisplayText;
import io.raftlite.common.Durations;
import io.raftlite.protocol.CatalogResponse;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.RecordJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Makes the moves of a plan: a few groups at a time, and the moves of one group in turn. It runs on the thread of its caller. */
public final class GroupMover {
    /** A node downloads two snapshots at a time, so more would mostly wait. */
    public static final int PARALLEL = 4;

    /** A move that has begun. Its request is repeated until a node responds that it is done. */
    private record Begun(Move move, String groupId, Deadline deadline) {}

    private record Response(Begun of, CompletableFuture<Boolean> isDone) {}

    private final AdminRequests cluster;
    private final GroupChanges changes;
    private final Duration wait;
    private final List<Move> waiting;

    /** The moves that have begun, by group. Each has one request in flight, or one response in the queue. */
    private final Map<String, Begun> begun = new HashMap<>();

    private final BlockingQueue<Response> responses = new LinkedBlockingQueue<>();

    /** @param wait the timeout of each move */
    public GroupMover(AdminRequests cluster, List<Move> moves, Duration wait) {
        this.cluster = cluster;
        this.changes = new GroupChanges(cluster);
        this.wait = wait;
        this.waiting = new ArrayList<>(moves);
    }

    /** Makes the moves of a plan, says a sentence about each, and returns those that were made. */
    public static List<Move> makeAll(
            AdminRequests cluster, MovePlan plan, int parallel, Duration wait, Consumer<String> notes)
            throws InterruptedException {
        List<Move> made = new ArrayList<>();
        try {
            new GroupMover(cluster, plan.moves(), wait).run(parallel, move -> {
                made.add(move);
                notes.accept("group " + move.group() + ": moved from "
                        + move.from().name() + " to " + move.to().name() + " (" + made.size() + " of "
                        + plan.moves().size() + ")");
            });
        } catch (RaftClientException failure) {
            notes.accept("stopped after " + made.size() + " of "
                    + DisplayText.count(plan.moves().size(), "move") + "; to continue, run the same command again");
            throw failure;
        }
        return made;
    }

    public void run(int parallel, Consumer<Move> onMoved) throws InterruptedException {
        while (!waiting.isEmpty() || !begun.isEmpty()) {
            for (Iterator<Move> moves = waiting.iterator(); moves.hasNext() && begun.size() < parallel; ) {
                Move move = moves.next();
                if (!begun.containsKey(move.group())) {
                    moves.remove();
                    begin(move);
                }
            }
            onResponse(responses.take(), onMoved);
        }
    }

    private void begin(Move move) {
        CatalogResponse.Entry current = changes.current(move.group());
        String id = move.groupId().isEmpty() ? current.id() : move.groupId();
        current.group().filter(group -> group.id().equals(id)).ifPresent(group -> requireAsPlanned(move, group));
        send(new Begun(move, id, Deadline.in(wait)));
    }

    /**
     * Refuses a move whose group another command has changed: two moves that are each good may together put two voters into one zone.
     * If the other move begins after this check, the catalog refuses ours, because a group makes one move at a time.
     */
    private static void requireAsPlanned(Move move, CatalogResponse.Group group) {
        Set<String> voters = new HashSet<>();
        group.members().stream()
                .filter(member -> member.voter().orElse(true))
                .forEach(member -> voters.add(member.id()));
        group.move().ifPresent(open -> {
            voters.remove(open.from().id());
            voters.add(open.to().id());
        });
        voters.remove(move.from().id());
        voters.add(move.to().id());
        if (!move.voters().isEmpty() && !voters.equals(Set.copyOf(move.voters()))) {
            throw new Refused(
                    "the voters of the group " + move.group() + " have changed since the moves were planned",
                    ErrorCodes.CONFLICT,
                    "try again with a new plan, when no other command moves groups");
        }
    }

    private void send(Begun one) {
        Move move = one.move;
        begun.put(move.group(), one);
        ClientRequest request = GroupChanges.moveRequest(
                move.group(), one.groupId, move.from().id(), move.to().id());
        CompletableFuture<Boolean> isDone =
                cluster.send(request, Deadline.in(cluster.timeout())).thenApply(GroupMover::isDone);
        var _ = isDone.whenComplete((result, failure) -> responses.add(new Response(one, isDone)));
    }

    private static boolean isDone(NodeResponse response) {
        return RecordJson.read(CatalogResponse.Change.class, response.json()).done();
    }

    private void onResponse(Response response, Consumer<Move> onMoved) {
        Move move = response.of.move;
        begun.remove(move.group());
        boolean isDone;
        try {
            isDone = AdminRequests.await(response.isDone);
        } catch (Refused refusal) {
            // Tenants come and go during a long plan. A group that was deleted needs no move.
            if (refusal.code().equals(ErrorCodes.CONFLICT)
                    && !changes.id(move.group()).equals(response.of.groupId)) {
                return;
            }
            throw refusal;
        }
        if (isDone) {
            onMoved.accept(move);
        } else if (!response.of.deadline.isOver()) {
            // A node waits a while before it responds that a move is not done, so the next request needs no pause.
            send(response.of);
        } else {
            throw new Refused(
                    move.to().name() + " has not caught up in the group " + move.group() + " within "
                            + Durations.format(wait) + "; the move continues",
                    ClientCodes.NOT_CAUGHT_UP,
                    Advice.of("check whether it runs: ", Advice.EXAMINE));
        }
    }
}
