package io.raftlite.endtoend;

import static io.raftlite.endtoend.BankCluster.FOUNDERS;
import static io.raftlite.endtoend.BankCluster.IN_MEMORY;
import static io.raftlite.endtoend.BankCluster.ROCKSDB;
import static io.raftlite.endtoend.BankCluster.SQLITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.TypedClient;
import io.raftlite.endtoend.BankNode.Deposit;
import io.raftlite.endtoend.BankNode.Request;
import io.raftlite.endtoend.BankNode.Sum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Does what the page about state on disk describes, with its programs, each member in a process of its own. */
@Tag("jvm")
class StateOnDiskGuideTest {
    @TempDir
    Path directory;

    private BankCluster cluster;
    private TypedClient<Request, Long> bank;

    @BeforeEach
    void compile() throws IOException {
        cluster = new BankCluster(directory);
        bank = BankCluster.bank(cluster.client());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void the_bank_keeps_its_money_when_all_members_are_killed() throws Exception {
        List<String> majority = List.of("A", "B");
        for (long left : List.of(80L, 60L)) {
            majority.forEach(cluster::startAsShown);
            for (String id : majority) {
                assertThat(cluster.process(id).awaitLine("the sum", line -> line.startsWith("the bank has ")))
                        .isEqualTo("the bank has 100");
            }

            assertThat(bank.read(new Sum("ann")).join()).isEqualTo(left);
            for (String id : majority) {
                cluster.process(id).kill();
            }
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {SQLITE, ROCKSDB})
    void a_member_joins_and_the_tools_work(String machine) throws Exception {
        cluster.startFounders(machine);
        try (BankLoad load = new BankLoad(cluster.client(), 1)) {
            load.awaitTransfers(1_000);
            cluster.start("D", machine);
            cluster.awaitReady("D");
            cluster.raftClient("backup", "bank.raft");
            cluster.raftClient("check", "data");
            load.stopAndAudit();
        }
        long sum = bank.read(new Sum("")).join();
        bank.submit(new Deposit("late", 5)).join();

        cluster.raftClient("backup", "--verify", "bank.raft");
        cluster.raftClient("restore", "bank.raft", "--force", "--yes");
        cluster.raftClient("snapshot");

        assertThat(bank.read(new Sum("")).join()).isEqualTo(sum);
        cluster.requireSameData(cluster.client(), 4);
        cluster.raftClient("status");
        cluster.raftClient("doctor");
        cluster.raftClient("usage");
        cluster.process("D").kill();
        cluster.raftNode("data", "inspect", "data/D");
        cluster.raftNode("data", "verify", "data/D");
    }

    @Tag("long")
    @Test
    void the_last_member_is_recovered_with_its_database_and_another_joins_it() throws Exception {
        cluster.startFounders(SQLITE);
        try (BankLoad load = new BankLoad(cluster.client(), 1)) {
            load.awaitTransfers(1_000);
            load.stopAndAudit();
        }
        bank.submit(new Deposit("ann", 5), "once").join();
        cluster.requireSameData(cluster.client(), 3);
        long paid = bank.read(new Sum("payee")).join();
        for (String id : FOUNDERS) {
            cluster.process(id).kill();
        }

        cluster.raftNode("recover", "--members", "A", "--data", "data/A", "--yes");
        cluster.start("A", SQLITE);
        cluster.awaitReady("A");
        cluster.start("D", SQLITE);
        cluster.awaitReady("D");

        try (RaftClient client = RaftClient.connect(List.of(cluster.address("A")))) {
            TypedClient<Request, Long> recovered = BankCluster.bank(client);
            assertThat(recovered.submit(new Deposit("ann", 5), "once").join()).isEqualTo(5);
            assertThat(recovered.submit(new Deposit("ann", 1)).join()).isEqualTo(6);
            assertThat(recovered.read(new Sum("payee")).join()).isEqualTo(paid);
            cluster.requireSameData(client, 2);
        }
    }

    @Tag("long")
    @Test
    void a_bank_in_memory_moves_to_sqlite_under_load_and_reads_its_old_backup() throws Exception {
        cluster.startFounders(IN_MEMORY);
        bank.submit(new Deposit("ann", 0)).join();
        cluster.client().admin().transfer("A");
        try (BankLoad load = new BankLoad(cluster.client(), 1)) {
            load.awaitTransfers(1_000);
            cluster.raftClient("backup", "old.raft");
            for (String id : List.of("C", "B", "A")) {
                cluster.process(id).terminate();
                load.awaitTransfers(1_000);
                cluster.start(id, SQLITE);
                cluster.awaitReady(id);
                assertThat(cluster.client().admin().checkData().differing()).isEmpty();
            }
            load.stopAndAudit();
        }
        cluster.requireSameData(cluster.client(), 3);
        long sum = bank.read(new Sum("")).join();
        bank.submit(new Deposit("late", 5)).join();

        cluster.raftClient("restore", "old.raft", "--force", "--yes");

        assertThat(bank.read(new Sum("")).join()).isEqualTo(sum);
        cluster.requireSameData(cluster.client(), 3);
    }

    @Tag("long")
    @Test
    void a_member_in_memory_takes_a_database_neither_from_the_leader_nor_from_a_backup_until_it_is_upgraded()
            throws Exception {
        for (String id : List.of("A", "B")) {
            cluster.start(id, SQLITE);
        }
        try (BankLoad load = new BankLoad(cluster.client(), 1)) {
            load.awaitTransfers(2_000);
            load.stopAndAudit();
        }

        RunningProcess old = cluster.start("C", IN_MEMORY);
        old.awaitLine("the advice", line -> line.endsWith("start this member with the leader's program"));
        Path backup = directory.resolve("bank.raft");
        cluster.client().admin().backup(backup);
        assertThatThrownBy(() -> cluster.client().admin().forced().restore(backup))
                .isInstanceOf(RaftClientException.Refused.class)
                .hasMessageContainingAll("member C", "database");

        old.terminate();
        cluster.start("C", SQLITE);
        cluster.awaitReady("C");

        cluster.requireSameData(cluster.client(), 3);
    }

    @Tag("long")
    @Test
    void groups_on_sqlite_and_on_rocksdb_catch_up_after_their_node_was_down() throws Exception {
        String both = SQLITE + "," + ROCKSDB;
        FOUNDERS.forEach(id -> cluster.start(id, both));
        RaftClient sqlite = cluster.client().group("bank");
        RaftClient rocksdb = cluster.client().group("rocksbank");
        try (BankLoad first = new BankLoad(sqlite, 1);
                BankLoad second = new BankLoad(rocksdb, 2)) {
            first.awaitTransfers(100);
            cluster.process("C").kill();
            first.awaitTransfers(1_000);
            second.awaitTransfers(1_000);
            cluster.start("C", both);
            first.stopAndAudit();
            second.stopAndAudit();
        }

        cluster.requireSameData(sqlite, 3);
        cluster.requireSameData(rocksdb, 3);
        cluster.raftClient("doctor");
    }
}
