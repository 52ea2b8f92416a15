package io.raftlite.node.cluster;

import io.raftlite.RaftException;
import io.raftlite.client.Answer;
import io.raftlite.client.MemberClient;
import io.raftlite.client.RaftClient;
import io.raftlite.common.ConditionWait;
import io.raftlite.node.api.MembershipView;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.group.RunningGroup;
import io.raftlite.protocol.SessionWindow;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import okio.ByteString;

/**
 * One call of a {@link io.raftlite.node.TypedGroup}, in both of its forms. {@link RoutedGroups} chooses one, and may take the second after the first has
 * failed. Its bytes must not change.
 *
 * @param local makes it at a member in this process
 * @param remote makes it with the client of the group
 * @param mayBeApplied returns whether a local failure leaves its outcome unknown
 * @param isKeyed whether the program has chosen a key. Otherwise it would take any rejection for the promise that nothing happened
 */
public record GroupCall<T>(
        Function<RunningGroup, CompletableFuture<T>> local,
        Function<RaftClient, CompletableFuture<T>> remote,
        Predicate<RaftException> mayBeApplied,
        boolean isKeyed) {

    /** The client that may use every session and every key. */
    private static final String MEMBER = "";

    /** A command that the local member has numbered keeps that number. So it is applied once, also if its group leaves this node meanwhile. */
    public static GroupCall<Applied> submit(ByteBuffer command) {
        var here = new Object() {
            volatile Supplier<Origin> origin = Origin.Anonymous::new;
            volatile Supplier<String> incarnation = () -> "";
        };
        return new GroupCall<>(
                member -> {
                    here.incarnation = () -> new MembershipView(member).incarnation();
                    return callsOf(member).submitNumbered(command, origin -> here.origin = origin);
                },
                group -> applied(
                        here.origin.get() instanceof Origin.InSession at
                                ? MemberClient.resubmit(
                                        group,
                                        command,
                                        new SessionWindow.Position(at.session(), at.sequence(), at.seen()),
                                        here.incarnation.get())
                                : group.submit(command)),
                failure -> isUnknown(failure) && here.origin.get() instanceof Origin.InSession,
                false);
    }

    /** The key is hashed, so that any text fits into a frame, and no client uses the same key by chance. */
    public static GroupCall<Applied> submit(ByteBuffer command, Origin.Keyed key) {
        String hashed = "typed:" + ByteString.encodeUtf8(key.key()).sha256().base64Url();
        return new GroupCall<>(
                member -> member.calls().execute(MEMBER, command.duplicate(), new Origin.Keyed(hashed)),
                group -> applied(group.submit(command, hashed)),
                GroupCall::isUnknown,
                true);
    }

    public static GroupCall<Applied> read(ByteBuffer query) {
        return harmless(member -> callsOf(member).tryRead(query), group -> applied(group.read(query)));
    }

    public static GroupCall<Applied> await(ByteBuffer query, Predicate<Applied> condition, Duration timeout) {
        long begunNanos = System.nanoTime();
        Supplier<Duration> left = () -> timeout.minusNanos(System.nanoTime() - begunNanos);
        return harmless(member -> member.reads().await(query, condition, left.get()), group -> {
            CompletableFuture<Answer> wait =
                    group.awaitState(query, found -> condition.test(applied(found)), left.get());
            return ConditionWait.canceling(wait, applied(wait));
        });
    }

    public static GroupCall<Void> raiseVersion(int version) {
        return harmless(
                member -> callsOf(member).raiseVersion(version).thenAccept(_ -> {}),
                group -> MemberClient.raiseVersion(group, version).thenAccept(_ -> {}));
    }

    private static <T> GroupCall<T> harmless(
            Function<RunningGroup, CompletableFuture<T>> local, Function<RaftClient, CompletableFuture<T>> remote) {
        return new GroupCall<>(local, remote, _ -> false, false);
    }

    /** A node that does not retry the calls of its program does not number them either. */
    private static Calls callsOf(RunningGroup member) {
        return member.config().settings().retryTimeout().isZero() ? member.calls() : member.programCalls();
    }

    private static boolean isUnknown(RaftException failure) {
        return failure instanceof RaftException.OutcomeUnknown || failure instanceof RaftException.NodeStopped;
    }

    private static CompletableFuture<Applied> applied(CompletableFuture<Answer> answer) {
        return answer.thenApply(GroupCall::applied);
    }

    private static Applied applied(Answer answer) {
        return new Applied(answer.result(), answer.index(), answer.term(), answer.replayed());
    }
}
