package io.raftlite.client;

import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.ClientSecurity;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.SessionWindow;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import okhttp3.OkHttpClient;

/**
 * For this library only: what a node needs beyond the public methods, when it calls a group at other nodes.
 *
 * @hidden
 */
@SuppressWarnings("exports")
public final class MemberClient {
    private MemberClient() {}

    /** Returns a client that owns the connections; {@code credentials} adds the certificates, checks and proofs of its node. */
    public static RaftClient connect(
            URI own, Duration timeout, Duration attemptTimeout, UnaryOperator<OkHttpClient.Builder> credentials) {
        return RaftClient.builder()
                .endpoints(List.of(own))
                .timeout(timeout)
                .attemptTimeout(attemptTimeout)
                .build(new ClientSecurity(credentials));
    }

    /** Returns the client of a group at these nodes. It counts as closed once the group is gone. */
    public static RaftClient group(RaftClient client, String name, List<String> nodes, BooleanSupplier isGone) {
        RaftClient group = client.newGroup(nodes.stream()
                .map(node -> Endpoint.group(URI.create(node), name))
                .toList());
        group.group.calls().endWhen(isGone);
        return group;
    }

    /** Repeats a command that a member has numbered in its own session, and then could not finish. */
    public static CompletableFuture<Answer> resubmit(
            RaftClient group, ByteBuffer command, SessionWindow.Position position, String incarnation) {
        ClientRequest frame = ClientRequest.command(command).inSession(position).of(new KnownIncarnation(incarnation));
        return group.callStateMachine(() -> group.execute(frame.alone()), answer -> answer);
    }

    /** Like {@link ClusterAdmin#raiseVersion}, but it does not block. */
    public static CompletableFuture<?> raiseVersion(RaftClient group, int version) {
        return group.cluster.calls().begin(() -> group.execute(ClientRequest.raiseVersion(version)), done -> done);
    }
}
