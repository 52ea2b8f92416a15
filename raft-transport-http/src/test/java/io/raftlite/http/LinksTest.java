package io.raftlite.http;

import static io.raftlite.http.Messages.append;
import static io.raftlite.http.Messages.heartbeat;
import static io.raftlite.http.Messages.timeoutNow;
import static io.raftlite.http.codec.Samples.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.http.codec.FrameWriter;
import io.raftlite.http.codec.HeaderLines;
import io.raftlite.http.codec.LinkFrame;
import io.raftlite.http.codec.LinkReader;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.http.link.Failure;
import io.raftlite.http.link.InboundLinks;
import io.raftlite.http.link.Lane;
import io.raftlite.http.link.Network;
import io.raftlite.http.link.Timeouts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two processes with several groups each. */
class LinksTest {
    private static final int MANY = 40;

    private final TestLinks here = new TestLinks("here", Await.LIMIT);
    private final TestLinks there = new TestLinks("there", Await.LIMIT);
    private final List<TestNode> nodes = new ArrayList<>();

    /** A group with a member in each process. */
    private final class Group {
        private final TestNode a;
        private final TestNode b;

        Group(String name) {
            a = new TestNode("A", here, name);
            b = new TestNode("B", there, name);
            b.core = Messages::yes;
            nodes.add(a);
            nodes.add(b);
            a.join(b);
        }

        Group start() {
            b.join(a);
            return this;
        }
    }

    private List<Group> groups(int count) {
        List<Group> groups = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            groups.add(new Group("g" + i).start());
        }
        return groups;
    }

    @AfterEach
    void stop() {
        nodes.forEach(TestNode::close);
        here.close();
        there.close();
    }

    @Test
    @Tag("jvm")
    void all_groups_share_two_connections_and_a_few_threads() throws InterruptedException {
        Set<Thread> ofEarlierTests = Thread.getAllStackTraces().keySet();
        List<Group> groups = groups(MANY);
        for (Group group : groups) {
            group.a.send(heartbeat(group.a, group.b, 1));
            group.a.send(append(group.a, group.b, 2));
        }

        for (Group group : groups) {
            assertThat(List.of(Await.next(group.a.received), Await.next(group.a.received)))
                    .extracting(message -> message.envelope().nonce())
                    .containsExactlyInAnyOrder(1L, 2L);
        }
        assertThat(there.port.requests).containsExactlyInAnyOrder("/raft/v1/links/control", "/raft/v1/links/bulk");
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !ofEarlierTests.contains(thread))
                .filteredOn(thread -> thread.getName().startsWith("raft-http"))
                .hasSizeLessThan(MANY / 2);
    }

    @Test
    void a_group_is_reached_once_the_other_node_has_started_it() throws InterruptedException {
        Group early = new Group("early").start();
        Group late = new Group("late");
        late.a.send(heartbeat(late.a, late.b, 1));
        Await.until("it is known that the node is there", () -> late.a.peer().reachable());
        early.a.send(heartbeat(early.a, early.b, 1));
        assertThat(Await.next(early.a.received).envelope().nonce()).isEqualTo(1);
        assertThat(late.a.peer().lastRefusal()).isEmpty();

        late.start();
        late.a.send(heartbeat(late.a, late.b, 2));

        assertThat(Await.next(late.a.received).envelope().nonce()).isEqualTo(2);
        assertThat(late.a.disconnected).isEmpty();
    }

    @Test
    void a_group_that_sends_JSON_is_reached_by_those_that_share_links() throws InterruptedException {
        Group mixed = new Group("mixed");
        mixed.b.wire = Wire.JSON;
        mixed.start();

        mixed.a.send(heartbeat(mixed.a, mixed.b, 1));

        assertThat(Await.next(mixed.a.received).envelope().nonce()).isEqualTo(1);
    }

    @Test
    void a_node_says_when_it_starts_a_group_that_it_has_refused() throws InterruptedException {
        Group late = new Group("late");
        try (Caller caller = new Caller(there)) {
            ByteBuffer headers =
                    new HeaderLines().add(HeaderLines.GROUP, "late").bytes();

            caller.write(LinkFrame.OPEN, 7, headers);
            assertThat(Await.next(caller.heard)).isEqualTo("REFUSE 7");
            late.start();

            assertThat(Await.next(caller.heard)).isEqualTo("STARTED 7");
        }
    }

    @Test
    void a_node_remembers_no_name_that_is_too_long_for_a_group() throws InterruptedException {
        String name = "n".repeat(65);
        Group late = new Group(name);
        try (Caller caller = new Caller(there)) {
            ByteBuffer headers = new HeaderLines().add(HeaderLines.GROUP, name).bytes();

            caller.write(LinkFrame.OPEN, 7, headers);
            assertThat(Await.next(caller.heard)).isEqualTo("REFUSE 7");
            late.start();
            caller.write(LinkFrame.PROBE, 0);

            assertThat(Await.next(caller.heard)).isEqualTo("PROBE 0");
        }
    }

    @Test
    @Tag("long")
    void the_oldest_link_that_no_group_uses_ends_when_there_are_too_many() throws InterruptedException {
        List<Caller> callers = new ArrayList<>();
        try {
            for (int i = 0; i <= InboundLinks.MAX_UNUSED_LINKS; i++) {
                Caller caller = new Caller(there);
                callers.add(caller);
                caller.write(LinkFrame.PROBE, 0);
                assertThat(Await.next(caller.heard)).isEqualTo("PROBE 0");
            }

            assertThat(Await.next(callers.get(0).heard)).isEqualTo("it ended the stream");
            assertThat(callers.subList(1, callers.size())).allMatch(caller -> caller.heard.isEmpty());
        } finally {
            callers.forEach(Caller::close);
        }
    }

    @Test
    void the_newer_channel_of_a_sender_replaces_the_older_one() throws InterruptedException {
        Group group = new Group("g").start();
        try (Caller older = new Caller(there);
                Caller newer = new Caller(there)) {
            assertThat(older.open(1, group.a.id(), group.b)).isEqualTo("ACCEPT 1");
            assertThat(newer.open(2, group.a.id(), group.b)).isEqualTo("ACCEPT 2");

            assertThat(Await.next(older.heard)).isEqualTo("CLOSE 1");
            assertThat(newer.heard).isEmpty();
            assertThat(group.b.disconnected).isEmpty();
        }
    }

    @Test
    void only_so_many_non_members_get_a_channel() throws InterruptedException {
        Group group = new Group("g").start();
        try (Caller caller = new Caller(there)) {
            // B has one peer, which has no channel: that leaves 65.
            for (int i = 1; i <= 65; i++) {
                assertThat(caller.open(i, NodeId.of("S" + i), group.b)).isEqualTo("ACCEPT " + i);
            }

            assertThat(caller.open(66, NodeId.of("late"), group.b)).isEqualTo("REFUSE 66");
            assertThat(caller.open(67, group.a.id(), group.b)).isEqualTo("ACCEPT 67");
        }
    }

    @Test
    void a_probe_gets_a_response_on_a_link_without_channels() throws InterruptedException {
        try (Caller caller = new Caller(there)) {
            for (int i = 0; i < 3; i++) {
                caller.write(LinkFrame.PROBE, 0);

                assertThat(Await.next(caller.heard)).isEqualTo("PROBE 0");
            }
        }
    }

    @Test
    void a_call_on_a_channel_that_is_not_open_is_refused() throws InterruptedException {
        try (Caller caller = new Caller(there)) {
            caller.write(LinkFrame.CALL, 7, ByteBuffer.allocate(8).putLong(0, 9));

            assertThat(Await.next(caller.heard)).isEqualTo("CALL_REFUSED 9");
        }
    }

    /** Speaks on a link as a node does, but sends no probes by itself. */
    private static final class Caller implements Network.Listener, AutoCloseable {
        private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        private final HttpNetwork network = new HttpNetwork("caller", new Timeouts(Await.LIMIT), Security.NONE);
        private final LinkReader reader = new LinkReader(frame -> heard.add(frame.kind() + " " + frame.number()));
        private final Network.Outgoing connection;

        Caller(TestLinks to) throws InterruptedException {
            this.connection = network.connect(to.port.url(), Lane.CONTROL, this);
            assertThat(Await.next(heard)).isEqualTo("opened");
        }

        /** Opens a channel to the group g, and returns the response. */
        String open(long number, NodeId from, TestNode to) throws InterruptedException {
            WireHeaders headers = WireHeaders.of(new Envelope(to.cluster, from, to.id(), 1, 0, 0), "");
            write(
                    LinkFrame.OPEN,
                    number,
                    new HeaderLines().add(HeaderLines.GROUP, "g").add(headers).bytes());
            return Await.next(heard);
        }

        void write(LinkFrame kind, long number, ByteBuffer... content) {
            FrameWriter out = new FrameWriter();
            out.write(kind, number, content);
            connection.write(out.array(), 0, out.sizeBytes());
        }

        @Override
        public void opened(int windowBytes) {
            heard.add("opened");
        }

        @Override
        public void read(ByteBuffer bytes) throws MalformedException {
            reader.read(bytes);
        }

        @Override
        public void ended(Failure failure) {
            heard.add(failure.reason());
        }

        @Override
        public void close() {
            connection.close(Failure.CANCELED);
            network.close();
        }
    }

    @Test
    void every_group_learns_of_the_end_of_a_process() throws InterruptedException {
        List<Group> groups = groups(5);
        for (Group group : groups) {
            group.a.core = Messages::yes;
            group.a.send(heartbeat(group.a, group.b, 1));
            Await.next(group.a.received);
            group.b.send(heartbeat(group.b, group.a, 2));
            Await.next(group.b.received, message -> message.envelope().nonce() == 2);
        }

        there.links.close();

        for (Group group : groups) {
            assertThat(Await.next(group.a.disconnected)).isEqualTo(group.b.id());
        }
    }

    @Test
    void a_link_begins_anew_after_an_error_of_the_node_that_was_called() throws InterruptedException {
        Group group = new Group("g").start();
        group.b.core = message -> {
            throw new OutOfMemoryError("from a test");
        };

        group.a.send(heartbeat(group.a, group.b, 1));
        assertThat(Await.next(group.a.disconnected)).isEqualTo(group.b.id());
        group.b.core = Messages::yes;
        group.a.send(heartbeat(group.a, group.b, 2));

        assertThat(Await.next(group.a.received).envelope().nonce()).isEqualTo(2);
    }

    @Test
    void a_link_begins_anew_after_an_error_of_the_node_that_called() throws InterruptedException {
        Group group = new Group("g").start();
        group.a.core = message -> {
            throw new OutOfMemoryError("from a test");
        };

        group.a.send(heartbeat(group.a, group.b, 1));
        assertThat(Await.next(group.a.disconnected)).isEqualTo(group.b.id());
        group.a.core = message -> Optional.empty();
        group.a.send(heartbeat(group.a, group.b, 2));

        Await.next(group.a.received, message -> message.envelope().nonce() == 2);
    }

    @Test
    void the_end_of_one_group_ends_no_other() throws InterruptedException {
        Group one = new Group("one").start();
        Group other = new Group("other").start();
        for (Group group : List.of(one, other)) {
            group.a.send(heartbeat(group.a, group.b, 1));
            Await.next(group.a.received);
        }

        one.b.transport().close();
        assertThat(Await.next(one.a.disconnected)).isEqualTo(one.b.id());
        other.a.send(heartbeat(other.a, other.b, 2));

        assertThat(Await.next(other.a.received).envelope().nonce()).isEqualTo(2);
        assertThat(other.a.disconnected).isEmpty();
        assertThat(there.port.requests).containsExactly("/raft/v1/links/control");
    }

    /** The last message of a leader that stops may be the order to replace it. */
    @Test
    void what_groups_send_before_they_end_still_arrives() throws InterruptedException {
        List<Group> groups = groups(MANY);
        for (Group group : groups) {
            group.a.send(heartbeat(group.a, group.b, 1));
            Await.next(group.a.received);
        }

        groups.parallelStream().forEach(group -> {
            group.a.send(timeoutNow(group.a, group.b, 2));
            group.a.transport().close();
        });

        for (Group group : groups) {
            assertThat(Await.next(group.b.received)).isEqualTo(heartbeat(group.a, group.b, 1));
            assertThat(Await.next(group.b.received)).isEqualTo(timeoutNow(group.a, group.b, 2));
            assertThat(Await.next(group.b.disconnected)).isEqualTo(group.a.id());
        }
    }

    /** One group sends too little for a probe, whose response would reset the closed connection and drop its last bytes. */
    @Test
    void what_a_process_sends_before_it_ends_still_arrives() throws InterruptedException {
        Group group = new Group("last").start();
        group.a.send(heartbeat(group.a, group.b, 1));
        Await.next(group.a.received);

        group.a.send(timeoutNow(group.a, group.b, 2));
        group.a.transport().close();
        here.links.close();

        assertThat(Await.next(group.b.received)).isEqualTo(heartbeat(group.a, group.b, 1));
        assertThat(Await.next(group.b.received)).isEqualTo(timeoutNow(group.a, group.b, 2));
        assertThat(Await.next(group.b.disconnected)).isEqualTo(group.a.id());
    }

    @Test
    void a_group_that_sends_much_does_not_starve_others() throws InterruptedException {
        Group busy = new Group("busy").start();
        Group quiet = new Group("quiet").start();
        // A channel that is still being opened could miss the whole transfer of the other group.
        for (Group group : List.of(busy, quiet)) {
            group.a.send(append(group.a, group.b, 0));
            Await.next(group.a.received);
            group.b.drain();
        }
        BlockingQueue<Message> arrived = new LinkedBlockingQueue<>();
        CountDownLatch isAllSent = new CountDownLatch(1);
        busy.b.core = message -> {
            Await.open(isAllSent);
            arrived.add(message);
            return Messages.yes(message);
        };
        quiet.b.core = message -> {
            arrived.add(message);
            return Messages.yes(message);
        };
        // Far more than fits into the buffers of the sockets.
        byte[] large = new byte[512 << 10];
        int count = 60;
        for (int i = 1; i <= count; i++) {
            busy.a.send(append(busy.a, busy.b, i, command(i, large)));
        }
        quiet.a.send(append(quiet.a, quiet.b, 1));
        isAllSent.countDown();

        Message first = Await.next(arrived, message -> message.envelope().to().equals(quiet.b.id()));
        assertThat(first).isEqualTo(append(quiet.a, quiet.b, 1));
        Await.until("the rest arrives", () -> busy.b.received.size() == count);
        assertThat(arrived).isNotEmpty();
    }
}
