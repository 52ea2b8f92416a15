package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.node.backup.Backup;
import io.raftlite.node.backup.Notes;
import io.raftlite.node.backup.RestoreProtocol;
import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.Reply;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.TypedMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups and restores by the methods of running nodes. */
class NodeBackupTest {
    private static final String LARGE = "0123456789".repeat(60_000);

    @TempDir
    private Path directory;

    private final List<RaftNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(RaftNode::close);
    }

    @FunctionalInterface
    private interface Start {
        RaftNode start(NodeConfig config) throws NodeException;
    }

    private static Map<String, URI> members(int count) {
        Map<String, URI> members = new TreeMap<>();
        for (int port : FreePorts.find(count)) {
            members.put(String.valueOf((char) ('A' + members.size())), URI.create("http://localhost:" + port));
        }
        return members;
    }

    private void start(Map<String, URI> members, String id, Start start) throws NodeException {
        nodes.add(start.start(NodeConfig.builder("raft", id, members)
                .data(directory.resolve(id))
                .build()));
    }

    private RaftNode leader() {
        for (RaftNode node : nodes) {
            node.await(status -> !status.leader().isNone(), Duration.ofSeconds(30))
                    .join();
        }
        // On a busy machine, there may be none at the moment.
        CompletableFuture<Object> leader = CompletableFuture.anyOf(nodes.stream()
                .map(node ->
                        node.await(Status::isLeader, Duration.ofSeconds(30)).thenApply(leads -> node))
                .toArray(CompletableFuture[]::new));
        return (RaftNode) leader.join();
    }

    private static String value(String address) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(address + "/api/v1/kv/a?raw")), BodyHandlers.ofString());
    }

    private static <T> T send(HttpRequest.Builder request, BodyHandler<T> handler) throws Exception {
        HttpResponse<T> answer = HttpClient.newHttpClient().send(request.build(), handler);
        assertThat(answer.statusCode()).isEqualTo(200);
        return answer.body();
    }

    private static long write(RaftNode node, String text) {
        return node.submit(Notes.bytes(text)).join().index();
    }

    private static String text(RaftNode node, long index) {
        return Notes.text(node.read(ByteBuffer.allocate(0), Consistency.STALE, index)
                .join()
                .result());
    }

    @Test
    @Tag("long")
    void a_backup_of_one_member_replaces_the_state_of_all_and_outlives_a_restart() throws Exception {
        Map<String, URI> members = members(3);
        Start start = config -> RaftNode.start(config, new Notes());
        for (String id : members.keySet()) {
            start(members, id, start);
        }
        RaftNode leader = leader();
        long written = write(leader, LARGE);
        Path file = directory.resolve("backup");
        RaftNode follower =
                nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();

        assertThat(follower.backup(file)).isGreaterThanOrEqualTo(written);
        write(leader, "more");
        long restored = follower.restore(file);

        for (RaftNode node : nodes) {
            assertThat(text(node, restored)).isEqualTo(LARGE);
        }
        write(leader, "!");
        nodes.forEach(RaftNode::close);
        nodes.clear();
        for (String id : members.keySet()) {
            start(members, id, start);
        }
        assertThat(Notes.text(leader().read(ByteBuffer.allocate(0), Consistency.LINEARIZABLE, 0)
                        .join()
                        .result()))
                .isEqualTo(LARGE + "!");
    }

    @Test
    void a_command_that_begins_with_the_mark_of_restores_is_refused() throws Exception {
        start(members(1), "A", config -> RaftNode.start(config, new Notes()));

        assertThatThrownBy(() -> leader().submit(RestoreProtocol.begin(1), new Origin.Anonymous())
                        .join())
                .hasCauseInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("must not begin with");
    }

    @Test
    void a_backup_of_the_store_is_the_same_for_the_node_and_for_clients() throws Exception {
        Map<String, URI> members = members(1);
        start(members, "A", RaftNode::start);
        RaftNode node = leader();
        write(node, "SET a=1");
        Path own = directory.resolve("own");
        Path clients = directory.resolve("clients");
        long index = node.backup(own);
        String address = members.get("A").toString();
        send(HttpRequest.newBuilder(URI.create(address + "/api/v1/backup")), BodyHandlers.ofFile(clients));
        try (InputStream first = BackupFormat.content(own);
                InputStream second = BackupFormat.content(clients)) {
            assertThat(first.readAllBytes()).isEqualTo(second.readAllBytes());
        }
        assertThat(Backup.verify(clients).logId())
                .isEqualTo(node.status().logId())
                .isNotZero();
        write(node, "SET a=2");

        assertThat(node.restore(clients)).isGreaterThan(index);
        assertThat(value(address)).isEqualTo("1");
        write(node, "SET a=3");
        send(
                HttpRequest.newBuilder(URI.create(address + "/api/v1/restore?force"))
                        .POST(BodyPublishers.ofFile(own)),
                BodyHandlers.discarding());
        assertThat(value(address)).isEqualTo("1");
    }

    /** That a member is silent does not mean that it lacks the command that leaves locks with their holders. */
    @Test
    @Tag("long")
    void a_restore_at_any_member_leaves_keys_that_expire_while_another_member_is_down() throws Exception {
        Map<String, URI> members = members(3);
        for (String id : members.keySet()) {
            start(members, id, RaftNode::start);
        }
        RaftNode leader = leader();
        write(leader, "SET a=1");
        Path file = directory.resolve("backup");
        leader.backup(file);
        Step login = new Step(StoreTransaction.Action.SET, "login", "ann", 0, 3_600_000);
        submitWhenAllAreKnown(leader, new StoreTransaction(List.of(), List.of(login)));
        List<RaftNode> followers = nodes.stream().filter(node -> node != leader).toList();
        followers.get(0).close();

        for (RaftNode node : List.of(followers.get(1), leader)) {
            node.restore(file);

            assertThat(Reply.decode(leader.read(Query.get("login")).join().result())
                            .text())
                    .isEqualTo("ann");
        }
    }

    /** A new leader refuses transactions until each member has said that it supports them. */
    private static void submitWhenAllAreKnown(RaftNode leader, StoreTransaction transaction) {
        while (leader.submit(transaction.encoded())
                .handle((applied, failure) -> failure != null)
                .join()) {
            leader.read(Query.get("any")).join();
        }
    }

    @Test
    void clients_back_up_and_restore_any_machine_but_replace_its_state_by_force_only() throws Exception {
        Map<String, URI> members = members(1);
        start(members, "A", config -> RaftNode.start(config, new Notes()));
        write(leader(), "old");
        String address = members.get("A").toString();
        Path file = directory.resolve("backup");
        send(HttpRequest.newBuilder(URI.create(address + "/api/v1/backup")), BodyHandlers.ofFile(file));
        long written = write(leader(), "new");

        HttpRequest.Builder timid = HttpRequest.newBuilder(URI.create(address + "/api/v1/restore"));
        HttpResponse<String> refusal = HttpClient.newHttpClient()
                .send(timid.POST(BodyPublishers.ofFile(file)).build(), BodyHandlers.ofString());
        assertThat(refusal.statusCode()).isEqualTo(409);
        assertThat(refusal.body()).contains("confirm with force=true", "the backup belongs to this cluster");
        assertThat(text(leader(), written)).isEqualTo("oldnew");

        send(
                HttpRequest.newBuilder(URI.create(address + "/api/v1/restore?force"))
                        .POST(BodyPublishers.ofFile(file)),
                BodyHandlers.discarding());
        assertThat(text(leader(), written + 1)).isEqualTo("old");
    }

    @Test
    void any_machine_is_restored_once_for_an_idempotency_key_at_whichever_member() throws Exception {
        Map<String, URI> members = members(2);
        for (String id : members.keySet()) {
            start(members, id, config -> RaftNode.start(config, new Notes()));
        }
        write(leader(), "old");
        Path file = directory.resolve("backup");
        leader().backup(file);
        Path damaged = Files.writeString(directory.resolve("damaged"), "no backup");

        for (URI first : members.values()) {
            String key = "first at " + first;
            assertThat(restore(first, damaged, key).body()).contains("bad-backup");
            assertThat(restore(first, file, key).statusCode()).isEqualTo(200);
            write(leader(), "later");

            for (URI member : members.values()) {
                assertThat(restore(member, file, key).body()).contains("\"code\":\"restored\"");
            }
            assertThat(text(leader(), write(leader(), "!"))).isEqualTo("oldlater!");
        }
    }

    @Test
    void the_key_of_a_restore_halts_no_machine_that_identifies_only_its_own_commands() throws Exception {
        Map<String, URI> members = members(1);
        start(members, "A", config -> RaftNode.start(config, new StrictCount()));
        Path file = directory.resolve("backup");
        leader().backup(file);

        assertThat(restore(members.get("A"), file, "monday").statusCode()).isEqualTo(200);
        assertThat(restore(members.get("A"), file, "monday").statusCode()).isEqualTo(409);
    }

    @Test
    void the_key_of_a_restore_outlasts_a_refusal_and_the_jump_to_the_time_of_its_backup() throws Exception {
        Path unreadable = backupOfOldCluster("notes", new Notes());
        Path file = backupOfOldCluster("count", new Count());
        Map<String, URI> members = members(1);
        start(members, "A", config -> RaftNode.start(config, new Count()));
        leader();

        assertThat(restore(members.get("A"), unreadable, "monday").body()).contains("bad-backup");
        assertThat(restore(members.get("A"), file, "monday").statusCode()).isEqualTo(200);
        assertThat(restore(members.get("A"), file, "monday").body()).contains("\"code\":\"restored\"");
    }

    private Path backupOfOldCluster(String name, StateMachine machine) throws Exception {
        Path file = directory.resolve(name + ".raft");
        NodeConfig config = NodeConfig.builder("raft", "A", members(1))
                .data(directory.resolve(name))
                .build();
        try (RaftNode old = RaftNode.start(config, machine)) {
            old.ready().join();
            old.served().calls().jump(1_000, Duration.ofDays(1).toMillis()).join();
            old.backup(file);
        }
        return file;
    }

    private static final class StrictCount extends Count {
        @Override
        public ByteBuffer identity(ByteBuffer command) {
            throw new IllegalArgumentException("unknown command");
        }
    }

    private static HttpResponse<String> restore(URI member, Path backup, String key) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(member.resolve("/api/v1/restore?force"))
                .header("Idempotency-Key", key)
                .POST(BodyPublishers.ofFile(backup))
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    }

    @Test
    @Tag("long")
    void a_restore_resumes_under_another_leader() throws Exception {
        Map<String, URI> members = members(3);
        for (String id : members.keySet()) {
            start(members, id, config -> RaftNode.start(config, new Notes()));
        }
        RaftNode leader = leader();
        Path file = directory.resolve("backup");
        String state = "x".repeat(40 * RestoreProtocol.CHUNK_BYTES);
        try (OutputStream out = Files.newOutputStream(file)) {
            new Backup("raft", "id", content -> content.write(Notes.bytes(state).array())).writeTo(out);
        }
        RaftNode follower =
                nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
        long before = write(leader, "old");

        CompletableFuture<Long> restored = CompletableFuture.supplyAsync(() -> {
            try {
                return follower.restore(file);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
        leader.await(status -> status.appliedIndex() > before + 5, Duration.ofSeconds(30))
                .join();
        // One attempt lasts for one election timeout, which may be too short on a busy machine.
        while (leader.status().isLeader()) {
            leader.transferLeadership(NodeId.NONE)
                    .handle((done, failure) -> done)
                    .join();
        }

        for (RaftNode node : nodes) {
            assertThat(text(node, restored.join())).isEqualTo(state);
        }
    }

    /** Counts, and records each state that it is given. */
    private static class Count extends TypedMachine<Long, Long, Long> {
        private final List<Long> restored = new CopyOnWriteArrayList<>();
        private long sum;

        @Override
        protected Long apply(Long amount) {
            sum += amount;
            return sum;
        }

        @Override
        protected Long state() {
            return sum;
        }

        @Override
        protected void restore(Long state) {
            restored.add(state);
            sum = state;
        }
    }

    /** Decoding its old state beside the live one would need twice the heap, after the commit. */
    @Test
    void a_typed_machine_keeps_its_state_after_an_unreadable_backup_without_reading_it_again() throws Exception {
        Count count = new Count();
        start(members(1), "A", config -> RaftNode.start(config, count));
        RaftNode node = leader();
        node.submit(count, 5L).join();
        Path file = directory.resolve("backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            new Backup(
                            "raft",
                            "id",
                            content -> content.write(Notes.bytes("RLKV").array()))
                    .writeTo(out);
        }

        assertThatThrownBy(() -> node.restore(file)).hasMessageContaining("cannot read the backup");

        assertThat(node.submit(count, 1L).join()).isEqualTo(6);
        assertThat(count.restored).isEmpty();
    }
}
