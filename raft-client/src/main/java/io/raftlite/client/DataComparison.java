package io.raftlite.client;

import com.google.gson.JsonObject;
import io.raftlite.client.DataCheck.Digest;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.text.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Compares the data of all members at the same index, without anything new in the log:
 *
 * <ol>
 *   <li>It chooses the highest index that any node knows to be committed.
 *   <li>Each member responds with a digest of its state there. If no command comes after that index, this is its present
 *       state; else it captures the state before the next command.
 *   <li>A member may have applied a later command before it was asked. Then all are asked again, for an index so far
 *       ahead that the request arrives first.
 * </ol>
 */
final class DataComparison {
    private static final int ATTEMPTS = 10;
    private static final int MARGIN = 100;

    /** @param appliedIndex what the member had applied when it responded; 0 if it did not */
    private record DigestResponse(Digest digest, long appliedIndex, String version) {}

    private DataComparison() {}

    static DataCheck of(ClientContext cluster) {
        long ahead = 0;
        for (int attempt = 1; ; attempt++) {
            List<NodeStatus> nodes = cluster.status().unremoved();
            if (nodes.stream().allMatch(node -> UnreachableReason.of(node) == UnreachableReason.NOT_OPENED)) {
                cluster.findGroup();
            }
            long index = ahead
                    + nodes.stream().mapToLong(NodeStatus::commitIndex).max().orElse(0);
            List<DigestResponse> responses = requestDigests(cluster, nodes, index);
            long passed = responses.stream()
                    .filter(one -> !one.digest.isKnown())
                    .mapToLong(one -> one.appliedIndex - index)
                    .max()
                    .orElse(0);
            boolean isTooFar = isTooFar(nodes, responses, ahead > 0);
            if (attempt == ATTEMPTS || (passed <= 0 && !isTooFar)) {
                return new DataCheck(index, comparable(responses));
            }
            ahead = passed > 0 ? ahead + 2 * passed + MARGIN : 0;
        }
    }

    /** Returns whether nothing can be compared, because members have not reached the index, and another attempt may help. */
    private static boolean isTooFar(List<NodeStatus> nodes, List<DigestResponse> responses, boolean isAhead) {
        if (responses.stream().filter(one -> one.digest.isKnown()).count() >= 2) {
            return false;
        }
        return IntStream.range(0, nodes.size())
                .filter(i -> !responses.get(i).digest.isKnown() && responses.get(i).appliedIndex > 0)
                .anyMatch(i ->
                        isAhead || responses.get(i).appliedIndex > nodes.get(i).appliedIndex());
    }

    private static List<DigestResponse> requestDigests(ClientContext cluster, List<NodeStatus> nodes, long index) {
        ClientRequest request = ClientRequest.get(ClientRequest.DIGEST + index);
        List<CompletableFuture<DigestResponse>> futures = nodes.stream()
                .map(node -> node.reachable()
                        ? cluster.begin(node.url(), request)
                                .thenApply(json -> responses(node.name(), index, json))
                                .exceptionally(failure -> failed(node, reason(failure)))
                        : CompletableFuture.completedFuture(failed(node, node.problem())))
                .toList();
        return futures.stream().map(CompletableFuture::join).toList();
    }

    private static DigestResponse failed(NodeStatus node, String problem) {
        return new DigestResponse(new Digest(node.name(), "", problem), 0, "");
    }

    private static DigestResponse responses(String name, long index, JsonObject json) {
        String sha256 = Json.string(json, "sha256");
        long applied = Json.number(json, "appliedIndex");
        String problem = !sha256.isEmpty()
                ? ""
                : applied > index ? "it had applied later commands already" : "it has not applied the index in time";
        return new DigestResponse(new Digest(name, sha256, problem), applied, Json.string(json, "version"));
    }

    private static String reason(Throwable failure) {
        Throwable cause = ClientFutures.unwrap(failure);
        return cause instanceof Refused refusal && refusal.code().equals("no-such-path")
                ? "its release is too old for that"
                : String.valueOf(cause.getMessage());
    }

    /** Leaves out members of other releases than most, which may write the same state in other bytes. */
    private static List<Digest> comparable(List<DigestResponse> responses) {
        String usual = responses.stream()
                .filter(one -> one.digest.isKnown())
                .collect(Collectors.groupingBy(DigestResponse::version, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
        List<Digest> members = new ArrayList<>();
        for (DigestResponse one : responses) {
            members.add(
                    !one.digest.isKnown() || one.version.equals(usual)
                            ? one.digest
                            : new Digest(one.digest.name(), "", "it runs another release: " + one.version));
        }
        return members;
    }
}
