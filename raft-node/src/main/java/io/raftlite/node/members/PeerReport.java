package io.raftlite.node.members;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.raftlite.NodeId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The response of another member to {@code GET /api/v1/status}.
 *
 * @param member the address that was asked
 * @param askedNanos when the request began; the facts are not older
 */
public record PeerReport(String member, JsonObject json, long askedNanos) {
    /** The field with the version of the commands that the state machine knows. */
    public static final String COMMAND_VERSION = "commandLevel";

    /** The field that changes whenever the process, or one of its groups, starts. Release 1.1 does not send it. */
    public static final String START_ID = "startId";

    private static final Pattern RELEASE = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})");

    /** Returns the number in a field, or {@code unknown}. */
    public long number(String field, long unknown) {
        return json.get(field) instanceof JsonPrimitive value && value.isNumber() ? value.getAsLong() : unknown;
    }

    /** Returns the text in a field; empty if there is none. */
    public String text(String field) {
        return json.get(field) instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    /** Returns whether it runs a release before {@code major.minor}; false if it names none. */
    public boolean isBefore(int major, int minor) {
        Matcher release = RELEASE.matcher(text("version"));
        if (!release.lookingAt()) {
            return false;
        }
        int ownMajor = Integer.parseInt(release.group(1));
        return ownMajor < major || (ownMajor == major && Integer.parseInt(release.group(2)) < minor);
    }

    /**
     * Returns the disk space that it can give to new work; {@link Long#MAX_VALUE} if unknown. Releases before 1.3 report only
     * their free space.
     *
     * @param mayUseHeadroom whether the work is so small that all free space counts
     */
    public long availableDiskBytes(boolean mayUseHeadroom) {
        PeerReport disk =
                new PeerReport(member, json.get("disk") instanceof JsonObject own ? own : new JsonObject(), askedNanos);
        long freeBytes = disk.number("freeBytes", 0);
        long availableBytes = disk.number("availableBytes", -1);
        if (availableBytes < 0 && freeBytes == 0) {
            return Long.MAX_VALUE;
        }
        return availableBytes < 0 || mayUseHeadroom ? freeBytes + disk.number("trashBytes", 0) : availableBytes;
    }

    /** Returns whether it lists members, and this one is not among them. */
    public boolean lacksMember(NodeId id) {
        return json.get("members") instanceof JsonArray members
                && members.asList().stream()
                        .noneMatch(one -> one instanceof JsonObject other
                                && new PeerReport(member, other, askedNanos)
                                        .text("id")
                                        .equals(id.value()));
    }

    /** Returns the address of the member that it follows; empty if it knows no leader. */
    public Optional<String> leaderAddress() {
        JsonArray members = json.get("members") instanceof JsonArray all ? all : new JsonArray();
        return members.asList().stream()
                .filter(JsonElement::isJsonObject)
                .map(one -> new PeerReport(member, one.getAsJsonObject(), askedNanos))
                .filter(one -> one.text("leader").equals("true"))
                .map(one -> one.text("url"))
                .findAny();
    }

    /** Returns whether it is the report of this member of this cluster. */
    public boolean isOf(String cluster, NodeId id) {
        return text("clusterId").equals(cluster) && text("id").equals(id.value());
    }
}
