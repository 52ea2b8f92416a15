package io.raftlite.http;

import static io.raftlite.http.Messages.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftlite.NodeId;
import java.nio.ByteBuffer;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLSession;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Where TLS is required, a call on a link needs the certificate of a member, like a request. */
class LinkCertificatesTest {
    private static final Security REQUIRED =
            new Security(Security.Encryption.REQUIRED, UnaryOperator.identity(), List.of());

    private final FakeNetwork network = new FakeNetwork();
    private final TestLinks here = new TestLinks(new Links("here", Await.LIMIT, Security.NONE, real -> network));
    private final TestLinks there = new TestLinks(new Links("there", Await.LIMIT, REQUIRED, real -> network));
    private final TestNode a = new TestNode("A", here, "g");
    private final TestNode b = new TestNode("B", there, "g");
    private final List<NodeId> callers = new CopyOnWriteArrayList<>();

    @BeforeEach
    void connect() throws Exception {
        network.other = there.links;
        show("127.0.0.1");
        a.join(b).transport().addresses(a.url(), Map.of());
        b.join(a).core = Messages::yes;
        b.serve(
                (from, call, memory) -> {
                    callers.add(from);
                    return CompletableFuture.completedFuture(call);
                },
                new ByteBudget(1 << 20));
        a.send(heartbeat(a, b, 1));
        network.advance(Duration.ZERO);
    }

    @AfterEach
    void stop() {
        here.close();
        there.close();
    }

    private void show(String host) throws Exception {
        Certificate certificate = new HeldCertificate.Builder()
                .addSubjectAlternativeName(host)
                .build()
                .certificate();
        network.session = mock(SSLSession.class);
        when(network.session.getPeerCertificates()).thenReturn(new Certificate[] {certificate});
    }

    private String call() throws Exception {
        CompletableFuture<ByteBuffer> call = a.transport()
                .calls(Await.LIMIT, new ByteBudget(1 << 20), LeaderCallsTest.neverDeposed())
                .call(b.id(), ByteBuffer.allocate(1));
        network.advance(Duration.ZERO);
        return call.handle((result, failure) -> failure == null ? "done" : failure.getMessage())
                .getNow("open");
    }

    @Test
    void a_removed_member_may_still_send_messages_but_no_calls() throws Exception {
        assertThat(call()).isEqualTo("done");
        b.drain();

        b.transport().members(Map.of());
        a.send(heartbeat(a, b, 2));

        assertThat(call()).startsWith("the sender is no member of this cluster");
        assertThat(callers).hasSize(1);
        assertThat(b.received).containsExactly(heartbeat(a, b, 2));
    }

    @Test
    void a_certificate_for_another_host_cannot_call_as_a_member() throws Exception {
        show("other.test");

        assertThat(call()).contains("names neither member");
        assertThat(callers).isEmpty();
    }
}
