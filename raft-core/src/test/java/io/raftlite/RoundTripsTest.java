package io.raftlite;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the round trips of each operation in virtual time, with instant disks. A leads. */
class RoundTripsTest {
    private record InFlight(long arrivalNanos, Message message) {}

    private static final long MILLI = 1_000_000;
    private static final long TRIP = 40 * MILLI;

    private final Map<String, Raft> servers = new TreeMap<>();
    private final ArrayDeque<InFlight> network = new ArrayDeque<>();
    private final Map<Long, Long> begun = new TreeMap<>();
    private long now;
    private long lastRequest;
    private long slowestNanos;
    private int emptyAppends;

    @ParameterizedTest
    @CsvSource({"3, A, 1", "3, B, 1", "5, A, 1", "5, B, 2"})
    void a_read_does_not_wait_for_those_in_flight(int size, String at, int trips) {
        start(size);
        request(1, 3 * TRIP, server(at)::read);

        request(300, 700_000, server(at)::read);

        assertTrips(trips);
    }

    @Test
    void two_hundred_writes_in_a_round_trip_take_one_each() {
        start(3);

        request(600, TRIP / 200, this::write);

        assertTrips(1);
    }

    @Test
    void a_follower_learns_a_lone_commit_half_a_trip_after_the_leader() {
        start(3);
        for (int i = 0; i < 5; i++) {
            request(1, TRIP * 3 / 2 + MILLI, this::write);

            assertThat(server("B").status().commitIndex())
                    .isEqualTo(server("A").status().lastIndex());
        }
    }

    @Test
    void a_caller_that_writes_again_promptly_causes_a_notice_only_when_it_stops() {
        start(3);
        request(3, TRIP + 3 * MILLI, this::write);
        emptyAppends = 0;

        request(20, TRIP + 3 * MILLI, this::write);
        assertThat(emptyAppends).isZero();

        run(TRIP / 2 + 2 * MILLI);
        assertThat(server("B").status().commitIndex())
                .isEqualTo(server("A").status().lastIndex());
    }

    @Test
    void a_few_late_writes_of_a_busy_caller_cause_no_notice_for_the_prompt_ones() {
        start(3);
        request(10, TRIP + 3 * MILLI, this::write);
        request(3, TRIP + 6 * MILLI, this::write);
        emptyAppends = 0;

        request(5, TRIP + 3 * MILLI, this::write);

        assertThat(emptyAppends).isZero();
    }

    @Test
    void the_first_write_after_a_pause_of_a_busy_caller_is_a_lone_one() {
        start(3);
        request(10, TRIP + 3 * MILLI, this::write);
        run(2 * TRIP);
        emptyAppends = 0;

        request(1, TRIP + MILLI, this::write);

        assertThat(emptyAppends).isEqualTo(2);
    }

    private void assertTrips(int trips) {
        run(5 * TRIP);
        assertThat(begun).isEmpty();
        assertThat((double) slowestNanos / TRIP).isBetween(1.0 * trips, 1.1 * trips);
    }

    private void start(int size) {
        List<NodeId> ids = List.of(TestServer.A, TestServer.B, TestServer.C, TestServer.D, TestServer.E)
                .subList(0, size);
        SnapshotMeta birth = SnapshotMeta.birth(Configuration.ofVoters(ids));
        RecoveredState disk =
                new RecoveredState(new HardState(0, NodeId.NONE), 0, birth, List.of(), List.of(), 0, List.of());
        for (NodeId id : ids) {
            servers.put(
                    id.value(),
                    new Raft(RaftConfig.builder(id, TestServer.CLUSTER).seed(1).build(), disk, this::send, () -> now));
        }
        server("A").campaign();
        run(20 * TRIP);
    }

    private Raft server(String id) {
        return Objects.requireNonNull(servers.get(id));
    }

    private void send(Message message) {
        network.add(new InFlight(now + TRIP / 2, message));
        if (message instanceof Message.AppendRequest append && append.entries().isEmpty()) {
            emptyAppends++;
        }
    }

    private void write(long request) {
        server("A").propose(request, List.of(Proposal.command(TestServer.bytes("x"))));
    }

    private void request(int count, long gapNanos, LongConsumer operation) {
        for (int i = 0; i < count; i++) {
            begun.put(++lastRequest, now);
            operation.accept(lastRequest);
            run(gapNanos);
        }
    }

    /** Wakes the servers only for messages and their own deadlines, so a missing timer shows. */
    private void run(long nanos) {
        servers.values().forEach(this::drain);
        for (long end = now + nanos; now < end; ) {
            long next = network.isEmpty() ? end : Math.min(end, network.element().arrivalNanos);
            now = servers.values().stream().mapToLong(Raft::nextDeadlineNanos).reduce(next, Math::min);
            while (!network.isEmpty() && network.element().arrivalNanos <= now) {
                Message message = network.remove().message;
                server(message.envelope().to().value()).receive(message);
            }
            servers.values().forEach(Raft::tick);
            servers.values().forEach(this::drain);
        }
    }

    private void drain(Raft server) {
        Ready ready;
        do {
            ready = server.ready();
            ready.persist().ifPresent(write -> server.persisted(write.sequence()));
            ready.apply().ifPresent(range -> server.applied(range.last()));
            for (Ready.Result result : ready.results()) {
                long request = result instanceof Ready.ReadConfirmed read
                        ? read.request()
                        : ((Ready.Committed) result).firstRequest();
                slowestNanos = Math.max(slowestNanos, now - Objects.requireNonNull(begun.remove(request)));
            }
        } while (ready.persist().isPresent() || ready.apply().isPresent());
    }
}
