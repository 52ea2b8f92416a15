package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.raftlite.ports.LocalNodes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import okhttp3.Connection;
import okhttp3.ConnectionPool;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uploads over HTTP/2 without a length, to the node B of a group, and to the node A that forwards them. */
class BrokenUploadTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String KEYS = "/groups/orders/api/v1/kv";
    private static final int UPLOADS = 8;
    private static final LocalNodes<RaftGroups> NODES = new LocalNodes<>();
    private static final Map<String, URI> MEMBERS = NODES.addresses();
    private static final OkHttpClient HTTP = new OkHttpClient.Builder()
            .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
            .readTimeout(LIMIT)
            .build();

    @TempDir
    static Path directory;

    @BeforeAll
    static void start() throws Exception {
        NODES.reserveAt("http://127.0.0.1", "A", "B");
        for (String name : MEMBERS.keySet()) {
            NodeConfig config = NodeConfig.builder("uploads", name, MEMBERS)
                    .data(directory.resolve(name))
                    .build();
            NODES.put(name, RaftGroups.builder(config).stores().start());
        }
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> NODES.get("A")
                        .create("orders", "store", Set.of("B"), LIMIT)
                        .join());
        await().atMost(LIMIT).until(() -> uploadWhole("A").startsWith("200"));
    }

    @AfterAll
    static void stop() {
        NODES.close();
    }

    @ParameterizedTest
    @CsvSource({"A,false", "A,true", "B,false", "B,true"})
    void an_upload_that_breaks_off_changes_nothing(String node, boolean closesConnection) throws Exception {
        for (int i = 0; i < UPLOADS; i++) {
            breakOff(MEMBERS.get(node) + KEYS + "/broken/" + node + closesConnection + i, closesConnection);
        }

        assertThat(uploadWhole(node)).startsWith("200");
        assertThat(send(new Request.Builder().url(MEMBERS.get("B") + KEYS + "?prefix=broken/")))
                .startsWith("200")
                .doesNotContain("broken/A", "broken/B");
    }

    private static String uploadWhole(String node) throws IOException {
        return send(unsized(MEMBERS.get(node) + KEYS + "/whole", sink -> sink.writeUtf8("all")));
    }

    private static String send(Request.Builder request) throws IOException {
        try (Response response = HTTP.newCall(request.build()).execute()) {
            return response.code() + " " + response.body().string();
        }
    }

    private interface Upload {
        void writeTo(BufferedSink sink) throws IOException;
    }

    private static Request.Builder unsized(String url, Upload upload) {
        return new Request.Builder().url(url).put(new RequestBody() {
            @Override
            public MediaType contentType() {
                return null;
            }

            @Override
            public void writeTo(BufferedSink sink) throws IOException {
                upload.writeTo(sink);
            }
        });
    }

    /** Sends more than the window of an HTTP/2 stream, so that the node is reading when the stream or its connection ends. */
    private static void breakOff(String url, boolean closesConnection) {
        AtomicReference<Connection> connection = new AtomicReference<>();
        OkHttpClient client = HTTP.newBuilder()
                .connectionPool(new ConnectionPool())
                .retryOnConnectionFailure(false)
                .addNetworkInterceptor(chain -> {
                    connection.set(chain.connection());
                    return chain.proceed(chain.request());
                })
                .build();
        Request.Builder request = unsized(url, sink -> {
            sink.writeUtf8("v".repeat(200_000)).flush();
            if (closesConnection) {
                connection.get().socket().close();
            }
            throw new IOException("the client gives up");
        });

        assertThatIOException().isThrownBy(() -> client.newCall(request.build()).execute());
    }
}
