package io.raftlite.http;

import static io.raftlite.http.Messages.append;
import static io.raftlite.http.Messages.heartbeat;
import static io.raftlite.http.codec.Samples.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.Message;
import io.raftlite.http.link.Lane;
import io.raftlite.http.link.Network;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class JsonTransportTest extends HttpTransportContract {
    JsonTransportTest() {
        super(Wire.JSON);
    }

    @Test
    void appends_go_one_at_a_time_and_those_that_follow_each_other_are_joined() throws InterruptedException {
        a.send(after(6));
        Message first = Await.next(b.received);
        LongStream.of(7, 8, 9, 20).forEach(previous -> a.send(after(previous)));
        a.send(heartbeat(a, b, 100));
        assertThat(Await.next(b.received)).isInstanceOf(Message.Heartbeat.class);

        b.core = Messages::yes;
        b.send(Messages.yes(first).orElseThrow());

        Message.AppendRequest joined = (Message.AppendRequest) Await.next(b.received);
        assertThat(joined.previous().index()).isEqualTo(7);
        assertThat(joined.entries()).extracting(Entry::index).containsExactly(8L, 9L, 10L);
        assertThat(joined.envelope()).isEqualTo(after(9).envelope());
        assertThat(Await.next(b.received)).isEqualTo(after(20));
    }

    @Test
    void an_append_does_not_wait_for_one_of_an_earlier_term() throws InterruptedException {
        Message earlier = append(a, b, 1);
        Message later = new Message.AppendRequest(
                Messages.envelope(a, b, 2), earlier.term() + 1, new EntryId(6, 2), List.of(), 6, 0);
        a.send(earlier);
        Await.next(b.received);

        a.send(later);
        assertThat(Await.next(b.received)).isEqualTo(later);

        b.send(Messages.yes(earlier).orElseThrow());
        assertThat(Await.next(a.received).envelope().nonce())
                .as("the earlier request was still open")
                .isOne();
    }

    @Test
    void a_message_from_a_peer_ends_the_backoff() throws InterruptedException {
        // The clock stands still, so the backoff does not end by itself.
        Links links = new Links("C", Await.LIMIT, Security.NONE, StoppedClock::new);
        try (TestLinks process = new TestLinks(links);
                TestNode c = new TestNode("C", process, "g")) {
            c.wire = Wire.JSON;
            c.join(b);
            b.wire = Wire.STREAM;
            b.join(c).core = Messages::yes;
            b.send(Messages.preVoteRequest(b, c, 1));
            Await.next(c.received);
            b.stopServer();
            c.send(append(c, b, 2));
            Await.next(c.disconnected);
            b.restartServer();

            // A new process of B opens a new channel.
            b.join(c).send(Messages.preVoteRequest(b, c, 3));
            Await.next(c.received);
            c.send(append(c, b, 4));

            assertThat(Await.next(c.received)).isInstanceOf(Message.AppendResponse.class);
        }
    }

    private record StoppedClock(Network real) implements Network {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void after(long nanos, Runnable task) {}

        @Override
        public void execute(Runnable task) {
            real.execute(task);
        }

        @Override
        public Outgoing connect(URI node, Lane lane, Listener listener) {
            return real.connect(node, lane, listener);
        }

        @Override
        public CompletableFuture<Boolean> probe(URI address) {
            return real.probe(address);
        }
    }

    private Message after(long previous) {
        Entry entry = command(previous + 1, "x");
        return new Message.AppendRequest(
                Messages.envelope(a, b, previous),
                entry.term(),
                new EntryId(previous, entry.term()),
                List.of(entry),
                0,
                0);
    }

    @Test
    void an_address_where_another_server_responds_is_shown_as_a_refusal() {
        TestNode nonMember = new TestNode("S");
        try (nonMember) {
            a.join(nonMember);
            a.send(heartbeat(a, nonMember, 1));

            Await.until("a refusal has come", () -> !a.peer().lastRefusal().isEmpty());
            assertThat(a.peer().lastRefusal())
                    .isEqualTo("it responds with status 404: check that its address in --peers is that of a Raft Lite"
                            + " node");
        }
    }

    @Test
    void an_address_must_be_host_and_port() {
        for (String url : List.of("ftp://h:1", "http:/h", "http://h:1/path", "http://h:1?q", "http://u@h:1", "h:1")) {
            assertThatIllegalArgumentException()
                    .as(url)
                    .isThrownBy(() -> new HttpTransport(
                            a.identity(), Map.of(b.id(), URI.create(url)), TestNode.ELECTION_TIMEOUT, Wire.STREAM))
                    .withMessage("peer address \"" + url + "\" must be http://HOST:PORT or https://HOST:PORT");
        }
    }

    @Test
    void the_transport_has_one_inbox() {
        assertThatIllegalStateException().isThrownBy(() -> a.transport().handler(b));
    }
}
