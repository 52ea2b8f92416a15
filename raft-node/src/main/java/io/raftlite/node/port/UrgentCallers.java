package io.raftlite.node.port;

import io.raftlite.http.CallHandler;
import io.raftlite.http.PeerHandler;
import io.raftlite.http.SnapshotHandler;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.GroupPath;
import io.raftlite.tls.Tls;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Recognizes members, renewals of leases and probes by the first bytes of a connection: the path of a plain request, or an ALPN name in
 * a TLS ClientHello. Any caller can send those bytes, so they choose a queue and grant nothing else.
 */
final class UrgentCallers {
    private static final Set<String> PATHS_OF_CLIENTS = Set.of(
            ApiRoute.RENEW_LEASES.path(),
            ApiRoute.LIVENESS.path(),
            ApiRoute.READINESS.path(),
            ApiRoute.STATUS.path(),
            ApiRoute.METRICS.path());

    private UrgentCallers() {}

    static boolean isUrgent(byte[] firstBytes) {
        String text = new String(firstBytes, StandardCharsets.ISO_8859_1);
        if (TlsListener.beginsHandshake(firstBytes[0])) {
            return text.contains(Tls.ALPN_MEMBER) || text.contains(Tls.ALPN_URGENT);
        }
        String[] words = text.split(" ", 3);
        String path = words.length < 2 ? "" : GroupPath.withoutGroup(words[1].split("\\?", 2)[0]);
        return isPathOfMembers(path) || PATHS_OF_CLIENTS.contains(path);
    }

    static boolean isPathOfMembers(String path) {
        return PeerHandler.PATHS.contains(path)
                || path.equals(CallHandler.PATH)
                || path.startsWith(SnapshotHandler.PATH_PREFIX);
    }
}
