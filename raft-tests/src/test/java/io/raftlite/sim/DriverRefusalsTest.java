package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.ConfigurationChange;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.driver.PeerRefusal;
import io.raftlite.driver.PeerRefusal.Reason;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.replica.Applied;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Both ends of a refusal say what is wrong, with a transport that only carries messages. */
@Tag("jvm")
class DriverRefusalsTest {

    private static final Duration LONG = Duration.ofSeconds(30);

    private final Logger logger = (Logger) LoggerFactory.getLogger(ReplicaDriver.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Map<String, List<String>> wrongFounders = new HashMap<>();
    private final DriverCluster<Journal, ReplicaDriver> cluster =
            Journal.founded(DriverCluster.builder(3, 1, Journal::new, this::start));
    private final String leader = cluster.awaitLeader();

    private ReplicaDriver start(DriverProcess<Journal> process) {
        return process.builder(wrongFounders.getOrDefault(process.id(), List.of("A", "B", "C")))
                .start(process.scheduler());
    }

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    private void assertRefusalIsListedAndLoggedOnce(String id, String peer, Reason reason) {
        List<PeerRefusal> refusals = cluster.driver(id).refusals().stream()
                .filter(one -> one.peer().value().equals(peer))
                .toList();
        assertThat(refusals)
                .as("the refusals of %s", id)
                .extracting(PeerRefusal::reason)
                .containsExactly(reason);
        assertThat(lines.list)
                .filteredOn(line -> line.getFormattedMessage()
                        .equals(id + " [PEER] " + refusals.get(0).message()))
                .hasSize(1);
    }

    private void assertRepaired(String id) {
        cluster.run(LONG);
        assertThat(cluster.running())
                .allSatisfy(any -> assertThat(cluster.driver(any).refusals()).isEmpty());
        assertThat(cluster.machine(id).commands).containsExactly(0L);
    }

    @Test
    void a_new_member_with_itself_among_the_founders_is_refused_until_it_joins_with_the_right_list() {
        wrongFounders.put("D", List.of("A", "B", "C", "D"));
        cluster.join("D");
        Journal.change(cluster, new ConfigurationChange.Add(NodeId.of("D"), "D", true));
        cluster.run(LONG);
        assertRefusalIsListedAndLoggedOnce("D", leader, Reason.OTHER_CLUSTER);
        assertRefusalIsListedAndLoggedOnce(leader, "D", Reason.OTHER_CLUSTER);

        wrongFounders.clear();
        cluster.wipe("D");
        cluster.join("D");

        assertRepaired("D");
    }

    @Test
    void messages_for_another_member_are_reported_between_those_for_this_one() {
        String follower = leader.equals("A") ? "B" : "A";
        RaftConfig sender = cluster.driver(leader).config();
        Envelope wrong = new Envelope(sender.cluster(), sender.self(), NodeId.of("D"), sender.incarnation(), 1, 1);

        for (int round = 0; round < 10; round++) {
            cluster.driver(follower).receive(new Message.PreVoteRequest(wrong, 1, EntryId.ZERO));
            cluster.run(Duration.ofMillis(300));
        }

        assertRefusalIsListedAndLoggedOnce(follower, leader, Reason.MISDIRECTED);
    }

    @Test
    void a_follower_forgets_the_refusal_of_a_member_that_was_removed() {
        List<String> followers =
                cluster.founders().stream().filter(id -> !id.equals(leader)).toList();
        cluster.wipe(followers.get(0));
        cluster.start(followers.get(0));
        cluster.run(LONG);
        assertRefusalIsListedAndLoggedOnce(followers.get(1), followers.get(0), Reason.PEER_WIPED);
        cluster.crash(followers.get(0));

        cluster.await(cluster.driver(leader)
                .change(ConfigurationChange.of(new ConfigurationChange.Remove(NodeId.of(followers.get(0))))));
        cluster.run(Duration.ofSeconds(1));

        assertThat(cluster.driver(followers.get(1)).refusals()).isEmpty();
    }

    @Test
    void a_wiped_member_with_its_usual_settings_votes_again_after_one_call() {
        String wiped = leader.equals("A") ? "B" : "A";
        cluster.wipe(wiped);
        cluster.start(wiped);
        cluster.run(LONG);
        assertThat(cluster.driver(wiped).refusals().get(0).message()).contains("repair(");

        cluster.await(cluster.driver(leader).repair(NodeId.of(wiped)));

        assertRepaired(wiped);
        assertThat(cluster.driver(wiped).status().configuration().voters()).hasSize(3);
    }

    @Test
    void a_member_that_follows_is_not_repaired() {
        NodeId sound = NodeId.of(leader.equals("A") ? "B" : "A");

        CompletableFuture<Applied> repair = cluster.driver(leader).repair(sound);
        cluster.run(LONG);

        assertThat(repair).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("needs no repair");
    }

    @Test
    void a_repair_fails_when_its_leader_stops_between_the_steps_and_can_be_repeated() {
        String wiped = leader.equals("A") ? "B" : "A";
        cluster.wipe(wiped);
        cluster.start(wiped);
        cluster.run(LONG);
        ReplicaDriver first = cluster.driver(leader);
        CompletableFuture<Applied> interrupted = first.repair(NodeId.of(wiped));
        assertThat(cluster.runUntil(
                        LONG,
                        () -> first.status().configuration().voters().size() == 2
                                && !first.status().configuration().isJoint()))
                .isTrue();

        cluster.await(first.stop());
        cluster.restart(leader);
        cluster.run(LONG);
        cluster.await(cluster.driver(cluster.awaitLeader()).repair(NodeId.of(wiped)));

        assertThat(interrupted).isCompletedExceptionally();
        assertRepaired(wiped);
    }

    @Test
    void a_wiped_member_is_refused_until_it_is_removed_and_added() {
        String wiped = leader.equals("A") ? "B" : "A";
        cluster.wipe(wiped);
        cluster.join(wiped);
        cluster.run(LONG);
        assertRefusalIsListedAndLoggedOnce(wiped, leader, Reason.SELF_WIPED);
        assertRefusalIsListedAndLoggedOnce(leader, wiped, Reason.PEER_WIPED);

        Journal.change(cluster, new ConfigurationChange.Remove(NodeId.of(wiped)));
        cluster.wipe(wiped);
        cluster.join(wiped);
        Journal.change(cluster, new ConfigurationChange.Add(NodeId.of(wiped), wiped, true));

        assertRepaired(wiped);
    }
}
