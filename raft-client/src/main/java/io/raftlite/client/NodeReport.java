package io.raftlite.client;

import com.google.gson.JsonObject;
import io.raftlite.client.Members.Member;
import io.raftlite.client.text.Endpoint;
import io.raftlite.client.text.Json;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The status of one node, or the reason why it did not answer.
 *
 * @param status the status for the public interface
 * @param ownUrl the node's own address; the address used to reach it if it does not send one
 * @param clusterId the id of its cluster
 * @param configurationIndex the index of its configuration
 * @param members the members of that configuration
 * @param parked whether it takes no part in elections
 * @param slow why commands were slow at this node within the last minute; empty if they were not
 * @param own what the node says about its machine and its settings
 * @param unready why clients should use other nodes; empty if it is ready
 * @param joint whether a change of members is under way
 * @param protection who can use it
 */
record NodeReport(
        NodeStatus status,
        URI ownUrl,
        String clusterId,
        long configurationIndex,
        List<Member> members,
        boolean parked,
        String slow,
        Own own,
        String unready,
        boolean joint,
        Optional<Protection> protection) {
    /** Its nodes do not say their release. */
    private static final String FIRST_RELEASE = "1.0";

    /**
     * What a node says about its machine and its settings. Release 1.0 says none of it.
     *
     * @param recoveries how often its cluster was recovered from a lost majority
     * @param clockAheadMillis how far its clock is ahead of the one here; negative if it is behind
     * @param electionTimeout as in {@code 500 ms}; empty if unknown
     * @param directory its data directory; empty if unknown
     * @param fastestFlushMillis how long the fastest write of its log took within the last minute
     * @param failingTask how a task of the application keeps failing; empty if none does
     * @param failingBackup why its latest scheduled backup has failed; empty if it has not
     * @param halted why it has halted; empty if it runs
     */
    record Own(
            long recoveries,
            OptionalLong clockAheadMillis,
            String electionTimeout,
            String directory,
            long fastestFlushMillis,
            String failingTask,
            String failingBackup,
            String halted) {
        private static final String TIMEOUT = "electionTimeoutMillis";

        static final Own UNKNOWN = new Own(0, OptionalLong.empty(), "", "", 0, "", "", "");

        private static Own of(JsonObject json) {
            JsonObject disk = Json.object(json, "disk");
            return new Own(
                    Json.number(json, "recoveries"),
                    clockAheadMillis(Json.string(json, "time")),
                    Json.has(json, TIMEOUT) ? Json.number(json, TIMEOUT) + " ms" : "",
                    Json.string(disk, "directory"),
                    Json.number(disk, "fastestFlushMillis"),
                    Json.string(json, "failingTask"),
                    Json.string(json, "failingBackup"),
                    halted(json));
        }

        /** A halted node of release 1.1 says only that it is about to stop, and knows no leader. */
        private static String halted(JsonObject json) {
            boolean isSilentHalt = !json.has("halted")
                    && Json.string(json, "unready").equals("the node is about to stop")
                    && !Json.has(Json.object(json, "leader"), "id");
            return isSilentHalt ? "it was stopped, or its log says why" : Json.string(json, "halted");
        }

        private static OptionalLong clockAheadMillis(String time) {
            try {
                return OptionalLong.of(
                        Duration.between(Instant.now(), Instant.parse(time)).toMillis());
            } catch (DateTimeParseException unknown) {
                return OptionalLong.empty();
            }
        }
    }

    static NodeReport silent(URI endpoint, String problem) {
        return new NodeReport(
                NodeStatus.unreachable(endpoint, problem),
                endpoint,
                "",
                0,
                List.of(),
                false,
                "",
                Own.UNKNOWN,
                "",
                false,
                Optional.empty());
    }

    /** Reads the status from the answer of a node. */
    static NodeReport of(URI endpoint, JsonObject json) {
        String id = Json.string(json, "id");
        String name = Json.string(json, "name");
        List<Member> members = Members.list(json);
        boolean votes = members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .map(NodeReport::hasVote)
                .orElse(true);
        String slow = Json.string(json, "slow");
        Own own = Own.of(json);
        NodeStatus status = new NodeStatus(
                endpoint,
                id,
                name.isEmpty() ? endpoint.toString() : name,
                votes,
                true,
                own.halted().isEmpty() ? memory(json, votes) : NodeStatus.HALTED,
                Json.string(json, "role").toLowerCase(Locale.ROOT),
                Json.number(json, "term"),
                Json.number(json, "commitIndex"),
                Json.number(json, "appliedIndex"),
                Json.string(Json.object(json, "leader"), "id"),
                "",
                Json.isTrue(json, "diskFull"),
                slow.isEmpty() ? underWay(Json.object(json, "snapshot")) : "is slow: " + slow,
                Json.has(json, "version") ? Json.string(json, "version") : FIRST_RELEASE);
        return new NodeReport(
                status,
                Endpoint.member(Json.string(json, "url")).orElse(endpoint),
                Json.string(json, "clusterId"),
                Json.number(json, "configurationIndex"),
                members,
                Json.isTrue(json, "parked"),
                slow,
                own,
                Json.string(json, "unready"),
                Json.isTrue(json, "joint"),
                Protection.of(status.name(), json));
    }

    private static String memory(JsonObject json, boolean votes) {
        if (!votes && Json.isTrue(json, "heapTooSmall")) {
            return NodeStatus.TOO_SMALL;
        }
        return Json.isTrue(json, "memoryFull")
                ? "memory full"
                : Json.isTrue(json, "memoryScarce") ? NodeStatus.MEMORY_SCARCE : "";
    }

    private static String underWay(JsonObject snapshot) {
        JsonObject receiving = Json.object(snapshot, "receiving");
        if (Json.has(receiving, "index")) {
            long total = Json.number(receiving, "totalBytes");
            return NodeStatus.RECEIVES + Json.number(receiving, "index") + " from "
                    + Json.string(receiving, "from") + ": " + Json.number(receiving, "bytes")
                    + (total > 0 ? " of " + total : "") + " bytes";
        }
        return Json.has(snapshot, "savingBytes")
                ? "saves a snapshot: " + Json.number(snapshot, "savingBytes") + " bytes so far"
                : "";
    }

    /** Returns whether a member votes now; a joining one does not yet, and a leaving one still does. */
    static boolean hasVote(Member member) {
        return member.isVoter() || member.kind().equals("leaving");
    }

    boolean answers() {
        return status.reachable();
    }

    String id() {
        return status.id();
    }

    String name() {
        return status.name();
    }

    URI url() {
        return status.url();
    }
}
