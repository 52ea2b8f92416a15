package io.raftlite.node.demo;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.node.http.JsonTree;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Does something to a demo that runs in another terminal, and prints its state. */
public final class DemoClient {
    private static final int LIMIT_MILLIS = 10_000;

    private DemoClient() {}

    /**
     * Sends an action, and prints the state afterwards.
     *
     * @param port the first port of the demo
     * @param value the number of the action, or 0
     * @throws IllegalArgumentException if the demo refuses it, saying why
     * @throws IOException if no demo answers
     */
    public static void send(int port, Action action, List<String> nodes, int value, PrintWriter out)
            throws IOException {
        action.require(nodes, value);
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://localhost:" + RunningDemo.controlPort(port) + "/demo/" + action.word())
                        .toURL()
                        .openConnection();
        connection.setConnectTimeout(LIMIT_MILLIS);
        connection.setReadTimeout(LIMIT_MILLIS);
        connection.setRequestMethod("POST");
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        try (OutputStream body = connection.getOutputStream()) {
            body.write(Body.write(action, nodes, value).getBytes(StandardCharsets.UTF_8));
        }
        boolean isDone = connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        try (InputStream answer = isDone ? connection.getInputStream() : connection.getErrorStream()) {
            JsonObject json = JsonTree.object(JsonTree.text(answer));
            if (!isDone) {
                throw new IllegalArgumentException(json.get("detail").getAsString());
            }
            print(json, out);
        }
    }

    private static void print(JsonObject state, PrintWriter out) {
        for (JsonElement element : state.getAsJsonArray("nodes")) {
            JsonObject node = element.getAsJsonObject();
            out.println(text(node, "name") + "  " + text(node, "state"));
        }
        for (JsonElement element : state.getAsJsonArray("links")) {
            JsonObject link = element.getAsJsonObject();
            if (!text(link, "state").equals(Link.SOUND.state())) {
                out.println(text(link, "from") + " - " + text(link, "to") + "  " + text(link, "state") + details(link));
            }
        }
        out.flush();
    }

    private static String details(JsonObject link) {
        int millis = link.get("delayMillis").getAsInt();
        int percent = link.get("dropPercent").getAsInt();
        return (millis > 0 ? ", " + millis + " ms later" : "") + (percent > 0 ? ", " + percent + " % lost" : "");
    }

    private static String text(JsonObject json, String name) {
        return json.get(name).getAsString();
    }
}
