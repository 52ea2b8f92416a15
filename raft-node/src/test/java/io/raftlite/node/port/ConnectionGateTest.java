package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.route.Limit;
import io.raftlite.node.route.OverloadMonitor;
import io.undertow.connector.PooledByteBuffer;
import io.undertow.server.DefaultByteBufferPool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xnio.ChannelListeners;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.Xnio;
import org.xnio.XnioWorker;
import org.xnio.channels.AcceptingChannel;

/** A gate with real sockets. The test owns its clock, runs its handshakes, and hands over each socket once its bytes have arrived. */
class ConnectionGateTest {
    private static final String HELLO = "\u0016hello";
    private static final String MEMBER = "GET /raft/v1/links/control HTTP/1.1";
    private static final String RENEWAL = "POST /api/v1/leases/renew HTTP/1.1";
    private static final String PROBE = "GET /readyz HTTP/1.1";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int MAX_SOCKETS = 40;

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger waiting = new AtomicInteger();
    private final IdleConnectionCloser admitted = new IdleConnectionCloser(MAX_SOCKETS, TIMEOUT, TIMEOUT, nanos::get);
    private final OverloadMonitor overload = new OverloadMonitor("A");
    private final BlockingQueue<StreamConnection> accepted = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> served = new LinkedBlockingQueue<>();
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final BlockingQueue<PooledByteBuffer> buffers = new LinkedBlockingQueue<>();
    private final List<Socket> callers = new ArrayList<>();
    private volatile boolean lacksMemory;
    private XnioWorker worker;
    private AcceptingChannel<StreamConnection> port;
    private ConnectionGate gate;
    private Executor handshakes;

    @BeforeEach
    void start() throws IOException {
        worker = Xnio.getInstance().createWorker(OptionMap.create(Options.WORKER_IO_THREADS, 1));
        port = worker.createStreamConnectionServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                ChannelListeners.<StreamConnection>openListenerAdapter(accepted::add),
                OptionMap.EMPTY);
        var shared = new ConnectionGate.Port(
                new AcceptPause(port),
                admitted,
                waiting,
                MAX_SOCKETS,
                new DefaultByteBufferPool(false, 16 << 10) {
                    @Override
                    public PooledByteBuffer allocate() {
                        if (lacksMemory) {
                            throw new OutOfMemoryError("a test");
                        }
                        PooledByteBuffer buffer = super.allocate();
                        buffers.add(buffer);
                        return buffer;
                    }
                },
                tasks::add,
                overload,
                nanos::get);
        gate = new ConnectionGate(worker.getIoThread(), shared, executor -> {
            handshakes = executor;
            return (connection, first) -> served.add(
                    StandardCharsets.US_ASCII.decode(first.getBuffer()).toString());
        });
        port.resumeAccepts();
    }

    @AfterEach
    void stop() {
        callers.forEach(IoUtils::safeClose);
        IoUtils.safeClose(port);
        worker.shutdownNow();
    }

    private StreamConnection connect(String text) throws Exception {
        Socket caller = new Socket();
        callers.add(caller);
        caller.setSoTimeout(60_000);
        caller.connect(port.getLocalAddress());
        caller.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        StreamConnection socket = accepted.poll(1, TimeUnit.MINUTES);
        if (!text.isEmpty()) {
            socket.getSourceChannel().awaitReadable(1, TimeUnit.MINUTES);
        }
        return socket;
    }

    /** Hands over sockets in one round, and observes something before the next poll. */
    private <T> T inOneRound(List<StreamConnection> sockets, Supplier<T> observe) {
        Supplier<T> round = () -> {
            sockets.forEach(gate::onAccepted);
            return observe.get();
        };
        return CompletableFuture.supplyAsync(round, worker.getIoThread()).join();
    }

    private StreamConnection call(String text) throws Exception {
        StreamConnection socket = connect(text);
        return inOneRound(List.of(socket), () -> socket);
    }

    private void callAndShutDown(String text) throws Exception {
        StreamConnection socket = call(text);
        callers.get(callers.size() - 1).shutdownOutput();
        socket.getSourceChannel().awaitReadable(1, TimeUnit.MINUTES);
    }

    private void beginHandshakes() {
        for (int i = 0; i < ConnectionGate.MAX_HANDSHAKE_TASKS; i++) {
            handshakes.execute(() -> {});
        }
    }

    private void awaitWaiting(int count) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> inOneRound(List.of(), waiting::get) == count);
    }

    private void fillWithIdle() throws Exception {
        while (callers.size() < MAX_SOCKETS) {
            call("idle");
            awaitWaiting(0);
        }
    }

    private void assertClosed(int caller) throws IOException {
        assertThat(callers.get(caller).getInputStream().read()).isNegative();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", PROBE})
    void a_flood_beyond_the_slice_waits_for_the_next_poll_even_if_it_is_urgent(String caller) throws Exception {
        List<StreamConnection> flood = new ArrayList<>();
        for (int i = 0; i < 2 * ConnectionGate.SLICE + 1; i++) {
            flood.add(connect(caller));
        }

        List<String> first = inOneRound(flood, () -> List.copyOf(served));

        assertThat(first).hasSize(ConnectionGate.SLICE);
        awaitWaiting(0);
        assertThat(served).hasSameSizeAs(flood);
    }

    @Test
    void the_port_accepts_nothing_until_a_thread_that_lags_has_polled() throws Exception {
        StreamConnection late = connect("PUT");

        boolean isAccepting = inOneRound(List.of(connect("PUT")), () -> {
            nanos.addAndGet(ConnectionGate.TICK.toNanos());
            gate.onAccepted(late);
            return port.isAcceptResumed();
        });

        assertThat(isAccepting).isFalse();
        assertThat(connect("PUT").isOpen()).isTrue();
    }

    @Test
    void the_port_stays_paused_while_another_thread_lags() {
        AcceptPause pause = new AcceptPause(port);
        pause.setLagging(worker.getIoThread(), true);
        pause.setLagging(Thread.currentThread(), true);

        pause.setLagging(worker.getIoThread(), false);

        assertThat(port.isAcceptResumed()).isFalse();
        pause.setLagging(Thread.currentThread(), false);
        assertThat(port.isAcceptResumed()).isTrue();
    }

    @Test
    void urgent_callers_are_admitted_in_order_and_then_the_others_newest_first() throws Exception {
        beginHandshakes();
        for (String text : List.of("old", RENEWAL, "new", MEMBER, PROBE)) {
            call(text);
        }

        tasks.forEach(Runnable::run);

        awaitWaiting(0);
        assertThat(served).containsExactly(RENEWAL, MEMBER, PROBE, "new", "old");
    }

    @Test
    void a_newcomer_at_a_full_node_replaces_the_connection_that_has_been_idle_the_longest() throws Exception {
        fillWithIdle();

        call("new");

        assertClosed(0);
        assertThat(served).endsWith("new");
        assertThat(admitted.size()).isEqualTo(MAX_SOCKETS);
    }

    @Test
    void a_connection_that_gets_no_buffer_is_closed() throws Exception {
        lacksMemory = true;

        assertThatThrownBy(() -> call("PUT")).hasCauseInstanceOf(OutOfMemoryError.class);

        assertThat(waiting).hasValue(0);
        assertClosed(0);
    }

    @Test
    void a_caller_that_has_left_keeps_no_buffer() throws Exception {
        beginHandshakes();
        callAndShutDown(HELLO);

        tasks.forEach(Runnable::run);

        awaitWaiting(0);
        assertThat(buffers).isNotEmpty().noneMatch(PooledByteBuffer::isOpen);
    }

    @Test
    void begun_handshakes_come_first_and_a_waiting_caller_loses_no_byte() throws Exception {
        String hello = HELLO + "x".repeat(2 * NewConnection.FIRST_BYTES);
        beginHandshakes();

        call(hello);

        assertThat(served).isEmpty();
        tasks.remove().run();
        assertThat(served.poll(1, TimeUnit.MINUTES)).isEqualTo(hello);
    }

    @Test
    void callers_that_have_left_get_no_work_but_netcat_does() throws Exception {
        beginHandshakes();
        callAndShutDown("timed out");
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
        callAndShutDown(HELLO);
        callAndShutDown("netcat");
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));

        tasks.forEach(Runnable::run);

        awaitWaiting(0);
        assertThat(served).containsExactly("netcat");
        assertClosed(0);
        assertClosed(1);
        assertThat(overload.totals()).containsEntry(Limit.ADMISSION, 2L);
    }

    @Test
    void netcat_is_served_even_if_its_request_comes_long_after_its_connection() throws Exception {
        beginHandshakes();
        StreamConnection socket = call("");
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
        callers.get(0).getOutputStream().write('G');
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> !socket.getSourceChannel().isReadResumed());
        callers.get(0).shutdownOutput();
        socket.getSourceChannel().awaitReadable(1, TimeUnit.MINUTES);

        tasks.forEach(Runnable::run);

        awaitWaiting(0);
        assertThat(served).containsExactly("G");
    }

    @Test
    void only_the_surplus_is_closed_and_only_after_it_has_waited() throws Exception {
        beginHandshakes();
        call(MEMBER);
        call("old");
        nanos.addAndGet(ConnectionGate.MIN_WAIT.toNanos());
        while (callers.size() < MAX_SOCKETS + 3) {
            call("young");
        }

        assertClosed(1);
        awaitWaiting(MAX_SOCKETS + 2);
        nanos.addAndGet(ConnectionGate.MIN_WAIT.toNanos());
        awaitWaiting(MAX_SOCKETS);
        assertThat(overload.totals()).containsEntry(Limit.ADMISSION, 3L);
    }

    @Test
    void silent_connections_block_nobody_and_yield_their_sockets() throws Exception {
        while (callers.size() < MAX_SOCKETS) {
            call("");
        }

        call("PUT");
        nanos.addAndGet(ConnectionGate.MIN_WAIT.toNanos() / 2);

        assertThat(served).containsExactly("PUT");
        assertClosed(0);
        callers.get(1).getOutputStream().write('G');
        awaitWaiting(MAX_SOCKETS - 2);
        assertThat(served).containsExactly("PUT", "G");
    }

    @Test
    void a_connection_that_has_long_been_idle_yields_before_a_new_silent_one() throws Exception {
        fillWithIdle();
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));

        call("");
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));

        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> admitted.size() + waiting.get() == MAX_SOCKETS);
        assertThat(waiting).hasValue(1);
        assertClosed(0);
    }

    @Test
    void no_connection_waits_without_limit_and_a_silent_one_is_no_refusal() throws Exception {
        beginHandshakes();
        call("");
        call(MEMBER);
        call("PUT");

        nanos.addAndGet(TIMEOUT.toNanos());

        for (int i = 0; i < callers.size(); i++) {
            assertClosed(i);
        }
        assertThat(waiting).hasValue(0);
        assertThat(overload.totals()).containsEntry(Limit.ADMISSION, 2L);
    }
}
