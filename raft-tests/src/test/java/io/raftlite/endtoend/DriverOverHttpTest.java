package io.raftlite.endtoend;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.ConfigurationChange;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Handshake;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Outdated;
import io.raftlite.RaftException;
import io.raftlite.RepairStep;
import io.raftlite.driver.PeerRefusal;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.http.HttpMemberTransport;
import io.raftlite.node.storage.DiskStorage;
import io.raftlite.node.storage.OfflineData;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Replica;
import io.raftlite.typed.TypedMachine;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members on {@link ReplicaDriver}, with our transport and our disk. */
class DriverOverHttpTest {

    private static final List<String> IDS = List.of("A", "B", "C");

    static final class Last extends TypedMachine<String, Boolean, String> {

        private String text = "";

        @Override
        protected Boolean apply(String command) {
            text = command;
            return true;
        }

        @Override
        protected String state() {
            return text;
        }

        @Override
        protected void restore(String state) {
            text = state;
        }
    }

    @TempDir
    Path directory;

    private final ScheduledExecutorService pool = Executors.newScheduledThreadPool(8);
    private final Map<String, URI> addresses = new TreeMap<>();
    private final Map<String, ReplicaDriver> members = new TreeMap<>();
    private final Map<String, Last> machines = new TreeMap<>();

    private void start(String id, String data) {
        start(id, data, builder -> builder);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The tasks of a member report their own failures.
    private void start(String id, String data, UnaryOperator<ReplicaDriver.Builder> change) {
        IDS.forEach(
                each -> addresses.computeIfAbsent(each, first -> URI.create("http://127.0.0.1:" + FreePorts.next())));
        machines.put(id, new Last());
        members.put(
                id,
                change.apply(ReplicaDriver.builder(id, IDS, machines.get(id)))
                        .storage(DiskStorage.in(directory.resolve(data)))
                        .transport(HttpMemberTransport.listening(addresses))
                        .config(config -> config.snapshotBytes(100_000))
                        .clock(System::nanoTime)
                        .start(pool::schedule));
    }

    private void stop(String id) throws Exception {
        members.remove(id).stop().get(1, MINUTES);
    }

    @AfterEach
    void stop() throws Exception {
        for (String id : List.copyOf(members.keySet())) {
            stop(id);
        }
        pool.shutdownNow();
    }

    private void write(String text) {
        atLeader(leader -> leader.submit(new Last(), text));
    }

    private void atLeader(Function<ReplicaDriver, CompletableFuture<?>> request) {
        await().atMost(RunningProcess.LIMIT)
                .ignoreExceptionsMatching(
                        failure -> failure instanceof ExecutionException && failure.getCause() instanceof RaftException)
                .until(() -> {
                    ReplicaDriver leader =
                            members.get(members.get("A").awaitLeader().get().value());
                    return leader != null && request.apply(leader).get() != null;
                });
    }

    @Test
    @Tag("long")
    void a_member_catches_up_by_a_snapshot_and_is_refused_with_another_disk() throws Exception {
        IDS.forEach(id -> start(id, id));
        write("first");
        await().atMost(RunningProcess.LIMIT)
                .until(() -> members.get("A").status().configuration().members().stream()
                        .allMatch(member -> member.incarnation() != 0));
        stop("C");
        String large = "x".repeat(500_000);
        write(large);
        // A restart drops the entries that are kept for slow peers.
        for (String id : List.of("A", "B")) {
            await().atMost(RunningProcess.LIMIT)
                    .until(() -> machines.get(id).text.equals(large));
            members.get(id).call(Replica::takeSnapshot).get(1, MINUTES);
        }
        for (String id : List.of("A", "B")) {
            stop(id);
            start(id, id);
        }

        start("C", "C");
        await().atMost(RunningProcess.LIMIT)
                .ignoreExceptions()
                .until(() -> members.get("C")
                        .read(() -> machines.get("C").text)
                        .get()
                        .equals(large));
        assertThat(members.get("C").status().firstIndex()).isGreaterThan(1);

        stop("C");
        start("C", "another disk");
        await().atMost(RunningProcess.LIMIT).until(() -> Files.exists(directory.resolve("another disk/wiped")));
        assertThat(members.get("C").status().lastIndex()).isZero();
    }

    @Test
    void a_founder_is_replaced_at_another_address_and_a_callback_may_wait() throws Exception {
        IDS.forEach(id -> start(id, id));
        write("first");
        stop("C");
        change(new ConfigurationChange.Remove(NodeId.of("C")));
        addresses.put("C", URI.create("http://127.0.0.1:" + FreePorts.next()));

        start("C", "another disk", ReplicaDriver.Builder::join);
        ReplicaDriver successor = members.get("C");
        CompletableFuture<Boolean> hasWaited = successor
                .awaitLeader()
                .thenApply(leader ->
                        successor.read(() -> 0).handle((read, failure) -> true).join());
        change(new ConfigurationChange.Add(NodeId.of("C"), addresses.get("C").toString(), true));

        assertThat(hasWaited.get(1, MINUTES)).isTrue();
        await().atMost(RunningProcess.LIMIT)
                .until(() -> successor.status().configuration().voters().size() == 3);
    }

    @Test
    void a_second_process_on_a_copy_of_a_directory_halts() throws Exception {
        IDS.forEach(id -> start(id, id));
        write("first");
        stop("C");
        SystemCommand.run(
                "cp",
                "-r",
                directory.resolve("C").toString(),
                directory.resolve("copy").toString());
        start("C", "C");
        members.put("the original", members.get("C"));
        members.get("C").awaitLeader().get(1, MINUTES);
        addresses.put("C", URI.create("http://127.0.0.1:" + FreePorts.next()));

        start("C", "copy");

        assertThatThrownBy(() -> members.remove("C").stopped().get(1, MINUTES))
                .hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void a_member_that_has_joined_is_no_founder_after_a_start_without_join() throws Exception {
        start("C", "C", ReplicaDriver.Builder::join);
        stop("C");

        start("C", "C");

        assertThat(members.get("C").config().joined()).isTrue();
    }

    @Test
    void a_member_that_was_added_starts_again_without_join() throws Exception {
        IDS.forEach(id -> start(id, id));
        addresses.put("D", URI.create("http://127.0.0.1:" + FreePorts.next()));
        assertThatThrownBy(() -> start("D", "D")).hasMessageContaining("call join()");
        start("D", "D", ReplicaDriver.Builder::join);
        change(new ConfigurationChange.Add(NodeId.of("D"), addresses.get("D").toString(), true));
        await().atMost(RunningProcess.LIMIT)
                .until(() -> members.get("D").status().appliedIndex() > 0);
        stop("D");

        start("D", "D");

        write("later");
        await().atMost(RunningProcess.LIMIT).until(() -> machines.get("D").text.equals("later"));
    }

    @Test
    @Tag("long")
    void a_recovered_member_ignores_its_old_cluster_and_takes_a_new_member() throws Exception {
        IDS.forEach(id -> start(id, id));
        await().atMost(RunningProcess.LIMIT)
                .until(() -> members.get("B").status().configuration().members().stream()
                        .allMatch(member -> member.incarnation() != 0));
        write("kept");
        await().atMost(RunningProcess.LIMIT).until(() -> machines.get("A").text.equals("kept"));
        for (String id : IDS) {
            stop(id);
        }
        try (OfflineData data = OfflineData.open(directory.resolve("A"))) {
            data.carryOut(data.plan(List.of(NodeId.of("A")), "2026-01-01T00:00:00Z"));
        }
        // The old leader's append comes before the survivor's first election, which lifts its term.
        start("A", "A");
        ReplicaDriver survivor = members.get("A");
        Envelope old = new Envelope(survivor.config().cluster(), NodeId.of("B"), NodeId.of("A"), 7, 1, 1)
                .with(new Handshake(7, survivor.config().incarnation(), 9, 1));
        survivor.receive(new Message.AppendRequest(old, 5_000, EntryId.ZERO, List.of(), 0, 0));
        write("recovered");
        assertThat(survivor.status().term()).isLessThan(5_000);

        start("B", "B");
        await().atMost(RunningProcess.LIMIT)
                .untilAsserted(() ->
                        assertThat(directory.resolve("B/left-out")).content().contains("overruled=false"));
        stop("B");

        start("B", "new disk", ReplicaDriver.Builder::join);
        change(new ConfigurationChange.Add(NodeId.of("B"), addresses.get("B").toString(), true));

        await().atMost(RunningProcess.LIMIT).until(() -> machines.get("B").text.equals("recovered"));
    }

    @Test
    void a_barred_member_serves_no_read_even_after_a_restart_until_it_is_repaired() throws Exception {
        NodeId barred = NodeId.of("C");
        IDS.forEach(id -> start(id, id));
        write("first");
        await().atMost(RunningProcess.LIMIT).until(() -> machines.get("C").text.equals("first"));
        stop("C");
        RepairStep bar = new RepairStep(RepairStep.Kind.BAR, barred, 0, /* force= */ true);
        atLeader(leader -> leader.call((replica, result) -> replica.repair(bar, result)));
        start("C", "C");
        await().atMost(RunningProcess.LIMIT)
                .until(() -> members.get("C").outdated().isPresent());

        stop("C");
        start("C", "C");

        assertThat(members.get("C").outdated()).map(Outdated::cause).contains(Outdated.Cause.BARRED);
        assertThatThrownBy(() -> members.get("C")
                        .call((replica, result) -> replica.read(ByteBuffer.allocate(0), Consistency.STALE, 0, result))
                        .get(1, MINUTES))
                .hasCauseInstanceOf(RaftException.NotLeader.class);
        atLeader(leader -> leader.repair(barred));
        await().atMost(RunningProcess.LIMIT)
                .until(() -> members.get("C").outdated().isEmpty());
        assertThat(directory.resolve("C/outdated")).doesNotExist();
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // The tasks of a member report their own failures.
    void an_only_founder_whose_own_log_has_barred_it_is_an_old_copy_and_no_second_log() throws Exception {
        ReplicaDriver old = ReplicaDriver.builder("A", List.of("A"), new Last())
                .storage(DiskStorage.in(directory))
                .transport(
                        HttpMemberTransport.listening(Map.of("A", URI.create("http://127.0.0.1:" + FreePorts.next()))))
                .clock(System::nanoTime)
                .start(pool::schedule);
        members.put("A", old);
        write("first");
        await().atMost(RunningProcess.LIMIT).until(() -> old.status().logId() != 0);
        Envelope ofLeader = new Envelope(old.config().cluster(), NodeId.of("B"), NodeId.of("A"), 7, 1, 1)
                .with(new Handshake(7, Member.NO_DISK, old.status().logId(), 20));

        // A former leader may have been cut off with a bar that was never committed.
        old.receive(new Message.PreVoteRequest(ofLeader, 2, new EntryId(20, 1)));
        old.call((replica, result) -> replica.inspect(() -> {}, Consistency.LINEARIZABLE, result))
                .get(1, MINUTES);
        assertThat(old.outdated()).isEmpty();

        old.receive(new Message.Heartbeat(ofLeader, 2, 19, 0));

        await().atMost(RunningProcess.LIMIT)
                .until(() -> old.outdated().isPresent() || old.stopped().isDone());
        assertThat(old.outdated()).map(Outdated::cause).contains(Outdated.Cause.SUPERSEDED);
    }

    private void awaitRefusal(String at, String peer, PeerRefusal.Reason reason) {
        await().atMost(RunningProcess.LIMIT)
                .until(() -> members.get(at).refusals().stream()
                        .anyMatch(refusal -> refusal.peer().equals(NodeId.of(peer)) && refusal.reason() == reason));
    }

    @Test
    @Tag("long")
    void both_ends_say_why_a_member_is_refused() throws Exception {
        IDS.forEach(id -> start(id, id));
        write("first");
        await().atMost(RunningProcess.LIMIT)
                .until(() -> members.get("A").status().configuration().members().stream()
                        .allMatch(member -> member.incarnation() != 0));
        stop("C");
        write("without C");
        String leader = members.get("A").awaitLeader().get(1, MINUTES).value();

        start("C", "another disk", ReplicaDriver.Builder::join);
        awaitRefusal(leader, "C", PeerRefusal.Reason.PEER_WIPED);
        awaitRefusal("C", leader, PeerRefusal.Reason.SELF_WIPED);

        stop("C");
        start("C", "another cluster", builder -> builder.join().cluster("another"));
        awaitRefusal(leader, "C", PeerRefusal.Reason.OTHER_CLUSTER);
        awaitRefusal("C", leader, PeerRefusal.Reason.OTHER_CLUSTER);

        stop("C");
        start("C", "C");
        await().atMost(RunningProcess.LIMIT)
                .until(() -> members.get(leader).refusals().isEmpty());
    }

    private void change(ConfigurationChange.Step step) {
        atLeader(leader -> leader.change(ConfigurationChange.of(step)));
    }
}
