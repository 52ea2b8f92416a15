package io.raftlite.endtoend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.raftlite.common.BoundedJson;
import io.raftlite.http.PlainHttp;
import io.raftlite.node.route.JsonBody;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Test;

/** What versions of OkHttp and Gson do differently by themselves. {@link HostProgram} repeats these tests with old versions. */
class LibraryBehaviourTest {
    @Test
    void a_request_reaches_the_second_address_of_a_host_and_is_sent_once() throws IOException {
        InetAddress open = InetAddress.getAllByName("127.0.0.1")[0];
        List<InetAddress> addresses = List.of(InetAddress.getAllByName("::1")[0], open, open);
        List<String> received = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(open, FreePorts.next()), 0);
        server.createContext("/", exchange -> {
            String status = exchange.getRequestURI().getQuery();
            received.add(status);
            if (!status.equals("none")) {
                exchange.sendResponseHeaders(Integer.parseInt(status), -1);
            }
            exchange.close();
        });
        server.start();
        OkHttpClient client = PlainHttp.client().dns(host -> addresses).build();
        String url = "http://localhost:" + server.getAddress().getPort() + "/?";
        try {
            assertThat(status(client, url + "200")).isEqualTo(200);
            assertThatThrownBy(() -> status(client, url + "none")).hasMessageContaining("unexpected end of stream");
            assertThat(status(client, url + "408")).isEqualTo(408);
        } finally {
            PlainHttp.close(client);
            server.stop(0);
        }

        assertThat(received).containsExactly("200", "none", "408");
    }

    private static int status(OkHttpClient client, String url) throws IOException {
        try (Response response =
                client.newCall(new Request.Builder().url(url).build()).execute()) {
            return response.code();
        }
    }

    @Test
    void only_standard_json_is_accepted() throws IOException {
        for (String value :
                List.of("TRUE", "truE", "Null", "'a'", "a", "\"\t\"", "\"\\'\"", "\"\\\n\"", "\"\\u00g0\"")) {
            assertThatThrownBy(() -> parse(value), value)
                    .hasMessageContaining("this is not valid JSON")
                    .hasMessageNotContaining("JsonReader");
        }
        assertThat(parse("\"A\\\"B\\u00C4\\n\\/\\\\\"").text("a")).contains("A\"BÄ\n/\\");
        assertThat(BoundedJson.reader(UTF_8.encode("1E2")).nextDouble()).isEqualTo(100);
    }

    private static JsonBody parse(String value) {
        return JsonBody.parse(
                ByteBuffer.wrap(("{\"a\":" + value + "}").getBytes(UTF_8)), "a text", Map.of("a", JsonBody.Kind.TEXT));
    }

    @Test
    void json_is_bounded() {
        assertThatThrownBy(() -> BoundedJson.object("{\"a\":" + "[".repeat(100_000), 100))
                .hasMessageContaining("levels deep");
        assertThatThrownBy(() -> BoundedJson.object("{\"a\":[1,2,3]}", 3)).hasMessageContaining("more than 3 values");
    }
}
