package io.raftlite.node.port;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.SameThreadExecutor;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.xnio.conduits.ReadReadyHandler;
import org.xnio.conduits.StreamSourceConduit;

class LazySuspendConduitTest {
    /** The methods that were called on the socket below the conduit, and on the reader above it. */
    private final List<String> calls = new ArrayList<>();

    private final List<ReadReadyHandler> selector = new ArrayList<>();

    private <T> T recording(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof ReadReadyHandler handler) {
                        selector.add(handler);
                    } else {
                        calls.add(method.getName());
                    }
                    return true;
                }));
    }

    private LazySuspendConduit resumed() {
        LazySuspendConduit conduit = new LazySuspendConduit(recording(StreamSourceConduit.class));
        conduit.setReadReadyHandler(recording(ReadReadyHandler.class));
        conduit.resumeReads();
        calls.clear();
        return conduit;
    }

    @Test
    void a_silent_socket_stays_in_its_selector_while_a_request_runs() {
        LazySuspendConduit conduit = resumed();

        conduit.suspendReads();
        boolean isResumedMeanwhile = conduit.isReadResumed();
        conduit.resumeReads();
        selector.get(0).readReady();

        assertThat(isResumedMeanwhile).isFalse();
        assertThat(calls).containsExactly("resumeReads", "readReady");
    }

    @Test
    void bytes_that_arrive_meanwhile_suspend_the_socket_and_reach_no_reader() {
        resumed().suspendReads();

        selector.get(0).readReady();

        assertThat(calls).containsExactly("suspendReads");
    }

    @Test
    void a_wakeup_reaches_the_reader_once_despite_a_later_suspension() {
        LazySuspendConduit conduit = resumed();
        conduit.wakeupReads();
        conduit.suspendReads();

        selector.get(0).readReady();
        selector.get(0).readReady();

        assertThat(calls).containsOnlyOnce("readReady");
    }

    @Test
    @SuppressWarnings("try") // The server works by being open.
    void a_request_that_is_sent_before_the_last_response_is_served_after_it() throws Exception {
        BlockingQueue<HttpServerExchange> waiting = new LinkedBlockingQueue<>();
        int port = FreePorts.next();
        var settings = new HttpServer.Settings("127.0.0.1", port, Optional.empty(), false, Duration.ofSeconds(1));
        try (HttpServer server = HttpServer.start(
                        settings,
                        exchange -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> waiting.add(exchange)));
                Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            client.setSoTimeout((int) MINUTES.toMillis(1));
            client.getOutputStream().write("GET /a HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
            HttpServerExchange first = waiting.poll(1, MINUTES);
            client.getOutputStream()
                    .write("GET /b HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".getBytes(US_ASCII));

            first.getResponseSender().send("first");
            waiting.poll(1, MINUTES).getResponseSender().send("second");

            assertThat(new String(client.getInputStream().readAllBytes(), US_ASCII))
                    .containsSubsequence("200 OK", "first", "200 OK", "second");
        }
    }
}
