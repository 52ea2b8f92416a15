package io.raftlite.endtoend;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Prepares groups for a page, through one node. It repeats each request until the node is ready for it. */
record GroupsApi(String node, String token) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** @param on the names of the nodes, with commas between them */
    void create(String group, String on) {
        send("PUT", "/api/v1/groups/" + group, "{\"on\":[" + on.replaceAll("\\w", "\"$0\"") + "]}", "\"done\":true");
    }

    void delete(String group) {
        send("DELETE", "/api/v1/groups/" + group, "", "\"done\":true");
    }

    /** Returns the version of the key. */
    long put(String group, String key, String value) {
        return JsonParser.parseString(send("PUT", "/groups/" + group + "/api/v1/kv/" + key, value, "\"success\":true"))
                .getAsJsonObject()
                .get("index")
                .getAsLong();
    }

    private String send(String method, String path, String body, String expected) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node + path))
                .header("Authorization", "Bearer " + token)
                .timeout(RunningProcess.LIMIT)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return await(method + " " + path)
                .atMost(RunningProcess.LIMIT)
                .ignoreExceptions()
                .until(
                        () -> HTTP.send(request, HttpResponse.BodyHandlers.ofString())
                                .body(),
                        text -> text.contains(expected));
    }
}
