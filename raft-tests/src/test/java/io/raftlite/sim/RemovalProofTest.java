package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ConfigurationChange;
import io.raftlite.Message;
import io.raftlite.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server asks for votes, and the configuration of the same index at the receiver lacks it: after its removal, or in a fork. */
class RemovalProofTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Simulation world =
            Simulation.of(3).admission(SimAdmission.Mode.PER_REQUEST).start();
    private final SimServer a = world.server("A");
    private final SimServer b = world.server("B");
    private final SimServer c = world.server("C");

    @BeforeEach
    void electC() {
        c.campaign();
        world.awaitUntil("C leads", c::isLeader);
        world.run(SECOND);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_leader_that_has_missed_the_commit_of_its_removal_learns_it_after_a_snapshot(boolean changesAgain) {
        world.network().drop(message -> message.envelope().to().equals(c.id()) && !isMember(c));
        var _ = c.change(removing(c));
        world.run(SECOND.multipliedBy(5));
        compact(a);
        compact(b);
        if (changesAgain) {
            addLearner(world.awaitLeader(), "E");
        }

        world.network().heal();
        world.run(SECOND.multipliedBy(5));

        List<Message> sent = recordMessages();
        world.run(SECOND.multipliedBy(5));
        assertThat(sent).filteredOn(Message.PreVoteRequest.class::isInstance).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_member_ignores_an_old_branch_that_has_a_configuration_of_the_same_index(boolean changesAgain) {
        SimServer d = replaceBByD();
        world.network().partition(List.of(c.id()), List.of(d.id()));
        long index = d.status().configurationIndex();
        forkWithConfigurationAt(index);
        compact(a);
        if (changesAgain) {
            addLearner(b, "F");
        }
        assertThat(d.status().commitIndex())
                .as("a known commit would refute the proof")
                .isLessThan(index);

        assertThat(proofsOfAFor(d)).containsOnly(index);

        dropPreVotesOf(c);
        connect(c, d);
        world.awaitUntil("D leads the good side", d::isLeader);
        var _ = world.await(d.submit(ByteBuffer.allocate(1)));
    }

    /** That leader would take the proof, although the good side may still need its log for an election. */
    @Test
    void an_old_branch_that_has_its_earlier_configurations_gives_no_proof_to_a_leader_that_leaves() {
        SimServer d = replaceBByD();
        world.run(SECOND);
        transfer(c, d);
        world.network().drop(message -> message.envelope().to().equals(d.id()) && !isMember(d));
        var _ = d.change(removing(d));
        world.awaitUntil("D has appended its removal", () -> !isMember(d));
        world.network().heal();
        world.network().partition(List.of(d.id()), world.othersThan(d.id()));

        forkWithConfigurationAt(d.status().configurationIndex());

        assertThat(proofsOfAFor(d)).containsOnly(0L);
    }

    /** Takes an image of A first. B is down, so it keeps the old configuration. D has not heard of the last commit yet. */
    private SimServer replaceBByD() {
        a.takeImage();
        b.crash();
        SimServer d = world.add("D");
        change(c, ConfigurationChange.of(new ConfigurationChange.Add(d.id(), "D", true)));
        world.network()
                .drop(message -> message.envelope().to().equals(d.id())
                        && !d.status().configuration().contains(b.id()));
        change(c, removing(b));
        world.network().heal();
        return d;
    }

    /** Rolls A back, and lets B commit a second history with it. */
    private void forkWithConfigurationAt(long index) {
        world.observers().add(new RollbackLimits(world, a));
        world.network().partition(List.of(a.id(), b.id()), List.of(c.id(), NodeId.of("D")));
        a.crash();
        a.restoreImage();
        a.start();
        b.start();
        dropPreVotesOf(a);
        world.awaitUntil("the old majority elects B", b::isLeader);
        while (b.status().lastIndex() < index - 1) {
            var _ = world.await(b.submit(ByteBuffer.allocate(1)));
        }
        addLearner(b, "E");
        assertThat(a.status().configurationIndex()).isEqualTo(index);
    }

    /** Lets a server without a leader reach A for a while, and returns the indexes of the proofs that it gets. */
    private List<Long> proofsOfAFor(SimServer sender) {
        List<Message> sent = recordMessages();
        connect(a, sender);
        world.run(SECOND.multipliedBy(5));
        world.network().partition(List.of(a.id()), List.of(sender.id()));
        return sent.stream()
                .filter(message -> message instanceof Message.PreVoteResponse
                        && message.envelope().to().equals(sender.id()))
                .map(message -> ((Message.PreVoteResponse) message).removedAt().index())
                .toList();
    }

    private List<Message> recordMessages() {
        List<Message> sent = new ArrayList<>();
        world.observers().add(new Observer() {
            @Override
            public void onSend(SimServer server, Message message) {
                sent.add(message);
            }
        });
        return sent;
    }

    private void dropPreVotesOf(SimServer server) {
        world.network()
                .drop(message -> message instanceof Message.PreVoteRequest
                        && message.envelope().from().equals(server.id()));
    }

    private void connect(SimServer one, SimServer other) {
        world.network().heal(one.id(), other.id());
        world.network().heal(other.id(), one.id());
    }

    private static boolean isMember(SimServer server) {
        return server.status().configuration().contains(server.id());
    }

    private static ConfigurationChange removing(SimServer server) {
        return ConfigurationChange.of(new ConfigurationChange.Remove(server.id()));
    }

    /** The learner is down, so no second entry records its disk. */
    private void addLearner(SimServer leader, String id) {
        world.add(id).crash();
        change(leader, ConfigurationChange.of(new ConfigurationChange.Add(NodeId.of(id), id, false)));
    }

    private void change(SimServer leader, ConfigurationChange change) {
        var _ = world.await(leader.change(change));
        world.run(SECOND);
    }

    private void transfer(SimServer from, SimServer to) {
        var _ = world.await(from.transfer(to.id()));
        world.run(SECOND);
    }

    /** A running server keeps the entries in its cache; after a restart, its log begins at the snapshot. */
    private void compact(SimServer server) {
        var _ = world.await(server.takeSnapshot());
        server.crash();
        server.start();
        world.run(SECOND.multipliedBy(5));
    }
}
