package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.http.PlainHttp;
import io.raftlite.tls.Tls;
import io.raftlite.tls.TlsFiles;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import okhttp3.Call;
import okhttp3.Request;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UrgentCallersTest {
    @ParameterizedTest
    @CsvSource({
        "GET /raft/v1/links/control HTTP/1.1, true",
        "GET /groups/a/snapshot/7 HTTP/1.1, true",
        "POST /groups/a/api/v1/leases/renew?check=k HTTP/1.1, true",
        "GET /readyz?all HTTP/1.1, true",
        "GET /livez HTTP/1.1, true",
        "GET /metrics HTTP/1.1, true",
        "PUT /api/v1/kv/readyz HTTP/1.1, false",
        "PUT /api/v1/kv/raft-lite-member HTTP/1.1, false",
        "GET ?, false",
        "G, false"
    })
    void a_plain_caller_is_known_by_its_path(String line, boolean isUrgent) {
        assertThat(UrgentCallers.isUrgent(line.getBytes(StandardCharsets.US_ASCII)))
                .isEqualTo(isUrgent);
    }

    @ParameterizedTest
    @CsvSource({Tls.ALPN_MEMBER + ", true", Tls.ALPN_URGENT + ", true", Tls.ALPN_CLIENT + ", false", "other, false"})
    void a_client_hello_names_its_caller_beside_what_proxies_need(String alpnName, boolean isUrgent) throws Exception {
        Tls tls = Tls.read(new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()));
        String host = "raft-0.raft.a-namespace-with-a-long-name.svc.cluster.test";
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Call call = tls.secure(PlainHttp.client(), () -> alpnName)
                    .dns(name -> List.of(port.getInetAddress()))
                    .build()
                    .newCall(new Request.Builder()
                            .url("https://" + host + ":" + port.getLocalPort())
                            .build());
            new Thread(new FutureTask<>(call::execute)).start();

            try (Socket accepted = port.accept()) {
                byte[] buffer = new byte[NewConnection.FIRST_BYTES];
                byte[] hello = Arrays.copyOf(buffer, accepted.getInputStream().read(buffer));

                assertThat(UrgentCallers.isUrgent(hello)).isEqualTo(isUrgent);
                assertThat(new String(hello, StandardCharsets.ISO_8859_1)).contains(host, "http/1.1");
            }
        }
    }
}
