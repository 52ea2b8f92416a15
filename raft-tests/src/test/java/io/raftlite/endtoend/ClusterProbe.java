package io.raftlite.endtoend;

import com.google.gson.JsonParser;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.GroupsResponse;
import io.raftlite.protocol.MemberInfo;
import io.raftlite.protocol.RecordJson;
import io.raftlite.protocol.StatusResponse;
import io.raftlite.tls.TextFiles;
import io.raftlite.tls.Tls;
import io.raftlite.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reads what nodes report about themselves. It bypasses the client, which would retry and follow the leader. */
record ClusterProbe(HttpClient http, Optional<String> token) {
    /** For nodes without TLS and tokens. */
    static final ClusterProbe PLAIN = new ClusterProbe(
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build(), Optional.empty());

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Returns a probe with the certificates and the token that these variables of {@code raft-client} name. */
    static ClusterProbe of(Map<String, String> variables) {
        TlsFiles tls = new TlsFiles(
                file(variables, "RAFT_TLS_CA"),
                file(variables, "RAFT_TLS_CERT"),
                file(variables, "RAFT_TLS_KEY"),
                file(variables, "RAFT_TLS_KEY_PASSWORD_FILE"));
        Optional<Path> token = file(variables, "RAFT_TOKEN_FILE");
        try {
            return new ClusterProbe(
                    tls.isEmpty()
                            ? PLAIN.http
                            : HttpClient.newBuilder()
                                    .sslContext(Tls.read(tls).context())
                                    .build(),
                    token.isEmpty() ? Optional.empty() : TextFiles.firstLine(token.get()));
        } catch (IOException cause) {
            throw new UncheckedIOException(cause);
        }
    }

    private static Optional<Path> file(Map<String, String> variables, String name) {
        return Optional.ofNullable(variables.get(name))
                .filter(value -> !value.isEmpty())
                .map(Path::of);
    }

    /** Returns the URLs of the nodes that respond, and that a leader lists as members. The search begins at these endpoints. */
    List<String> respondingMembers(List<String> endpoints) {
        List<String> urls = new ArrayList<>(endpoints);
        Map<String, String> responding = new TreeMap<>();
        Set<String> members = new HashSet<>();
        for (int i = 0; i < urls.size(); i++) {
            for (StatusResponse status : statuses(urls.get(i))) {
                responding.putIfAbsent(status.id(), urls.get(i));
                for (MemberInfo member : status.members()) {
                    if (status.role().equals("leader")) {
                        members.add(member.id());
                    }
                    String node = member.url().replaceFirst("/groups/.*", "");
                    if (!urls.contains(node)) {
                        urls.add(node);
                    }
                }
            }
        }
        responding.keySet().retainAll(members);
        return List.copyOf(responding.values());
    }

    private List<StatusResponse> statuses(String node) {
        return find(node + ApiRoute.STATUS.path(), StatusResponse.class)
                .map(List::of)
                .orElseGet(() -> find(node + GroupsResponse.DETAILS, GroupsResponse.class).stream()
                        .flatMap(response -> response.groups().stream())
                        .flatMap(group ->
                                find(node + "/groups/" + group.name() + ApiRoute.STATUS.path(), StatusResponse.class)
                                        .stream())
                        .toList());
    }

    /** Returns the body of a successful response. */
    <T extends Record> Optional<T> find(String url, Class<T> type) {
        return get(url, TIMEOUT)
                .filter(response -> response.statusCode() == 200)
                .map(response -> RecordJson.read(
                        type, JsonParser.parseString(response.body()).getAsJsonObject()));
    }

    /** Returns the response; empty if there is none in time. */
    Optional<HttpResponse<String>> get(String url, Duration timeout) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).timeout(timeout);
        token.ifPresent(secret -> request.header("Authorization", "Bearer " + secret));
        try {
            return Optional.of(http.send(request.build(), HttpResponse.BodyHandlers.ofString()));
        } catch (IOException unreachable) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }
}
