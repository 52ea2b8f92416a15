package io.raftlite.spec;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Falsifies one line of a protocol trace, in a small way for each kind of action, to show that trace validation notices
 * it.
 */
final class TraceMutations {
    /** Changes a line of a trace; the second argument is a server other than the line's own. */
    private interface Mutation extends BiConsumer<JsonObject, String> {}

    private static final Map<String, Mutation> MUTATIONS = mutations();

    private TraceMutations() {}

    private static Map<String, Mutation> mutations() {
        Map<String, Mutation> mutations = new TreeMap<>();
        mutations.put("start", (line, other) -> add(line, "base", 1));
        mutations.put("issue", (line, other) -> add(line, "term", 1));
        mutations.put("persist", (line, other) -> add(line, "sequence", 1));
        mutations.put("state", (line, other) -> add(line, "durable", 1));
        mutations.put("commit", (line, other) -> add(line, "index", 1));
        mutations.put("apply", (line, other) -> add(line, "index", 1));
        mutations.put("compact", (line, other) -> add(line, "index", 1));
        mutations.put("install", (line, other) -> add(line, "index", 1));
        mutations.put("answer", (line, other) -> line.addProperty("index", 0));
        mutations.put("read", (line, other) -> add(line, "id", 1_000));
        mutations.put("disconnected", (line, other) -> line.add("peer", line.get("s")));
        mutations.put("propose", (line, other) -> add(first(line, "entries"), "term", -1));
        mutations.put(
                "change",
                (line, other) ->
                        first(line, "entries").getAsJsonObject("config").add("voters", new JsonArray()));
        mutations.put(
                "leave",
                (line, other) ->
                        first(line, "entries").getAsJsonObject("config").add("members", new JsonArray()));
        for (String action : List.of("crash", "leader", "candidate", "pre-candidate", "step down", "forget", "round")) {
            mutations.put(action, (line, other) -> line.addProperty("s", other));
        }
        mutations.put("term", (line, other) -> add(line.getAsJsonObject("m"), "term", 1));
        messageMutations().forEach((kind, lie) -> {
            mutations.put("send " + kind, (line, other) -> lie.accept(line.getAsJsonObject("m"), other));
            mutations.put("receive " + kind, (line, other) -> lie.accept(line.getAsJsonObject("m"), other));
        });
        return mutations;
    }

    private static Map<String, Mutation> messageMutations() {
        Map<String, Mutation> mutations = new TreeMap<>();
        mutations.put("PreVoteRequest", (message, other) -> add(message, "lastIndex", 1));
        mutations.put("PreVoteResponse", (message, other) -> add(message, "term", 1));
        mutations.put("VoteRequest", (message, other) -> add(message, "term", 1));
        mutations.put(
                "VoteResponse",
                (message, other) ->
                        message.addProperty("granted", !message.get("granted").getAsBoolean()));
        mutations.put("AppendRequest", (message, other) -> add(message, "commit", 1));
        mutations.put("AppendResponse", (message, other) -> add(message, "match", 1));
        mutations.put("Heartbeat", (message, other) -> add(message, "commit", 1));
        mutations.put("HeartbeatResponse", (message, other) -> add(message, "match", 1));
        mutations.put("InstallSnapshot", (message, other) -> add(message, "index", 1));
        mutations.put("InstallSnapshotResponse", (message, other) -> add(message, "match", 1));
        mutations.put("TimeoutNow", (message, other) -> add(message, "term", 1));
        mutations.put("ReadIndexRequest", (message, other) -> add(message, "term", 1));
        mutations.put("ReadIndexResponse", (message, other) -> add(message, "index", 1));
        return mutations;
    }

    private static void add(JsonObject line, String name, int more) {
        line.addProperty(name, line.get(name).getAsInt() + more);
    }

    private static JsonObject first(JsonObject line, String name) {
        return line.getAsJsonArray(name).get(0).getAsJsonObject();
    }

    /** Returns every kind of line that can be mutated. */
    static List<String> kinds() {
        return List.copyOf(MUTATIONS.keySet());
    }

    /** Returns the kind of a line: its action, and the kind of its message if it has one. */
    static String kind(String line) {
        JsonObject json = parse(line);
        String action = json.get("a").getAsString();
        return action.equals("send") || action.equals("receive")
                ? action + " " + json.getAsJsonObject("m").get("kind").getAsString()
                : action;
    }

    /** Returns the trace with a mutation of the line at {@code position}. */
    static List<String> of(List<String> trace, int position) {
        JsonObject line = parse(trace.get(position));
        String own = line.get("s").getAsString();
        String other = parse(trace.get(0)).getAsJsonArray("servers").asList().stream()
                .map(id -> id.getAsString())
                .filter(id -> !id.equals(own))
                .findFirst()
                .orElseThrow();
        MUTATIONS.get(kind(trace.get(position))).accept(line, other);
        List<String> altered = new ArrayList<>(trace);
        altered.set(position, line.toString());
        return altered;
    }

    private static JsonObject parse(String line) {
        return JsonParser.parseString(line).getAsJsonObject();
    }
}
