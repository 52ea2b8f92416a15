package io.raftlite.client.imports;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.admin.AdminRequests;
import io.raftlite.client.admin.StatusCollector;
import io.raftlite.client.calls.ClientContext;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.doctor.NodeStatuses;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.imports.ImportGrowth.Size;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.MemoryFootprint;
import io.raftlite.protocol.StatusResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The keys that an import may write, and the memory that it may take. What no node reports sets no limit. */
final class ImportLimits {
    private static final String MEMORY_HINT = "delete keys, import fewer, or give every node a larger heap: java -Xmx";
    private static final int PAGE_KEYS = 1_000;

    private final RaftClient client;
    private final List<String> readable;
    private final List<String> writable;
    private final long heldBytes;
    private final long limitBytes;
    private final boolean isFull;

    /** Asks the cluster. */
    ImportLimits(RaftClient client, ClientContext cluster, AdminRequests admin) {
        this.client = client;
        JsonObject rights = rights(admin);
        this.readable = prefixes(rights, "read");
        this.writable = prefixes(rights, "write");
        List<StatusResponse> voters = voters(cluster, admin);
        // A follower may not have applied a delete that made room for this import.
        Optional<StatusResponse.Store> ofLeader = voters.stream()
                .filter(node -> node.role().equals("leader"))
                .max(Comparator.comparingLong(StatusResponse::appliedIndex))
                .flatMap(StatusResponse::store);
        this.heldBytes = ofLeader.map(StatusResponse.Store::storeBytes).orElse(0L);
        this.isFull = ofLeader.filter(StatusResponse.Store::memoryFull).isPresent();
        this.limitBytes = voters.stream()
                .flatMap(node -> node.store().stream())
                .flatMapToLong(store -> store.storeLimitBytes().stream())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static JsonObject rights(AdminRequests admin) {
        try {
            return admin.call(ClientRequest.get(ApiRoute.RIGHTS));
        } catch (Refused refused) {
            // A proxy may not pass this route.
            if (refused.code().equals(ErrorCodes.NO_SUCH_PATH) || refused.code().equals(ClientCodes.NO_NODE)) {
                return new JsonObject();
            }
            throw refused;
        }
    }

    /** Leaves out the prefixes that a shorter one covers. */
    private static List<String> prefixes(JsonObject rights, String role) {
        List<String> all = rights.has(role)
                ? Json.elements(rights, role)
                        .map(JsonElement::getAsString)
                        .distinct()
                        .toList()
                : List.of("");
        return all.stream()
                .filter(prefix -> all.stream().filter(prefix::startsWith).count() == 1)
                .toList();
    }

    private static List<StatusResponse> voters(ClientContext cluster, AdminRequests admin) {
        List<CompletableFuture<StatusResponse>> nodes = NodeStatuses.reachable(StatusCollector.status(admin)).stream()
                .map(node -> cluster.status(node.url()))
                .toList();
        return nodes.stream()
                .map(ClientFutures::await)
                .filter(node -> node.members().stream()
                        .anyMatch(member -> member.self() && member.kind().equals("voter")))
                .toList();
    }

    boolean mayWriteAll() {
        return writable.contains("");
    }

    boolean mayWrite(String key) {
        return writable.stream().anyMatch(key::startsWith);
    }

    void requireWritable(String key) {
        if (!mayWrite(key)) {
            throw new Refused(
                    "the token may not write the key '" + ImportTally.shortened(key) + "'; nothing was done",
                    ErrorCodes.FORBIDDEN,
                    writable.isEmpty()
                            ? "use a token with the role write"
                            : "use another token, or import only keys that begin with '"
                                    + String.join("' or '", writable) + "'");
        }
    }

    /** A full store refuses every set, also of a smaller value. */
    void requireNotFull() {
        if (isFull) {
            throw new Refused("the store's memory is full; nothing was done", ErrorCodes.MEMORY_FULL, MEMORY_HINT);
        }
    }

    boolean fitsEasily(Size growth) {
        return heldBytes + growth.larger() <= MemoryFootprint.unreservedBytes(limitBytes);
    }

    /** Refuses an import that certainly takes the store beyond its limit. Returns a warning if it comes close. */
    Optional<String> requireCapacity(ImportGrowth growth) {
        String free = ", and the store has " + DisplayText.size(Math.max(0, limitBytes - heldBytes)) + " of "
                + DisplayText.size(limitBytes) + " free";
        if (exceedsLimit(growth.least(), growth.oldTtlBytes())) {
            throw new Refused(
                    "the keys do not fit: they need about "
                            + DisplayText.size(growth.least().larger()) + " more memory" + free + "; nothing was done",
                    ErrorCodes.MEMORY_FULL,
                    MEMORY_HINT);
        }
        return fitsEasily(growth.most())
                ? Optional.empty()
                : Optional.of("the keys may not fit: they need up to "
                        + DisplayText.size(growth.most().larger()) + " more memory" + free
                        + ". A full store refuses all writers, and a token may reach its quota in the last tenth");
    }

    /** A node does not report which measure is its larger one. If that decides, the keys that the token can read are measured. */
    private boolean exceedsLimit(Size growth, long oldTtlBytes) {
        if (heldBytes + growth.larger() <= limitBytes) {
            return false;
        }
        return heldBytes + growth.smaller() - oldTtlBytes > limitBytes
                || growth.larger() > limitBytes
                || measure().plus(growth).larger() > limitBytes;
    }

    private Size measure() {
        Size size = Size.ZERO;
        for (String prefix : readable) {
            for (Optional<String> after = Optional.of(""); after.isPresent(); ) {
                KeyPage page = ClientFutures.await(client.scan(prefix, after.get(), PAGE_KEYS));
                for (KeyPage.Item item : page.items()) {
                    size = size.plus(Size.of(item.key(), Content.of(item.bytes()), false));
                }
                after = page.next().filter(key -> key.length() <= ImportPreview.MAX_KEY_LENGTH);
            }
        }
        return size;
    }
}
