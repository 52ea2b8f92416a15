package io.raftlite.endtoend;

import static io.raftlite.endtoend.Banks.FOUNDERS;
import static io.raftlite.endtoend.Banks.IN_MEMORY;
import static io.raftlite.endtoend.Banks.ROCKSDB;
import static io.raftlite.endtoend.Banks.SQLITE;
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
@Tag("manual")
class StateOnDiskGuideTest {
    @TempDir
    Path directory;

    private Banks banks;
    private RealCluster cluster;
    private TypedClient<Request, Long> bank;

    @BeforeEach
    void compile() throws IOException {
        banks = new Banks(directory);
        cluster = banks.cluster();
        bank = Banks.bank(cluster.javaClient());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    @Tag("smoke")
    void the_bank_keeps_its_money_when_all_members_are_killed() throws Exception {
        List<String> majority = List.of("A", "B");
        for (long left : List.of(80L, 60L)) {
            majority.forEach(cluster.running(banks.asShown())::start);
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

    @ParameterizedTest
    @ValueSource(strings = {SQLITE, ROCKSDB})
    void a_member_joins_and_the_tools_work(String machine) throws Exception {
        cluster.running(banks.node(machine)).startSettled();
        try (BankLoad load = BankLoad.paced(cluster.javaClient(), 1)) {
            load.awaitTransfers(1_000);
            cluster.join("D", "A");
            cluster.awaitReady("D");
            cluster.requireClient("backup", "bank.raft");
            cluster.requireClient("check", "data");
            load.stopAndAudit();
        }
        long sum = bank.read(new Sum("")).join();
        bank.submit(new Deposit("late", 5)).join();

        cluster.requireClient("backup", "--verify", "bank.raft");
        cluster.requireClient("restore", "bank.raft", "--force", "--yes");
        cluster.requireClient("snapshot");

        assertThat(bank.read(new Sum("")).join()).isEqualTo(sum);
        RealCluster.requireSameData(cluster.javaClient(), 4);
        cluster.requireClient("status");
        cluster.requireClient("doctor");
        cluster.requireClient("usage");
        cluster.process("D").kill();
        cluster.requireTool("data", "inspect", "data/D");
        cluster.requireTool("data", "verify", "data/D");
    }

    @Test
    void the_last_member_is_recovered_with_its_database_and_another_joins_it() throws Exception {
        cluster.running(banks.node(SQLITE)).startSettled();
        try (BankLoad load = BankLoad.paced(cluster.javaClient(), 1)) {
            load.awaitTransfers(1_000);
            load.stopAndAudit();
        }
        bank.submit(new Deposit("ann", 5), "once").join();
        RealCluster.requireSameData(cluster.javaClient(), 3);
        long paid = bank.read(new Sum("payee")).join();
        for (String id : FOUNDERS) {
            cluster.process(id).kill();
        }

        cluster.requireTool("recover", "--members", "A", "--data", "data/A", "--yes");
        cluster.running(banks.node(SQLITE)).start("A");
        cluster.awaitReady("A");
        cluster.join("D", "A");
        cluster.awaitReady("D");

        try (RaftClient client = RaftClient.connect(cluster.url("A"))) {
            TypedClient<Request, Long> recovered = Banks.bank(client);
            assertThat(recovered.submit(new Deposit("ann", 5), "once").join()).isEqualTo(5);
            assertThat(recovered.submit(new Deposit("ann", 1)).join()).isEqualTo(6);
            assertThat(recovered.read(new Sum("payee")).join()).isEqualTo(paid);
            RealCluster.requireSameData(client, 2);
        }
    }

    @Test
    void a_bank_in_memory_moves_to_sqlite_under_load_and_reads_its_old_backup() throws Exception {
        cluster.running(banks.node(IN_MEMORY)).startSettled();
        bank.submit(new Deposit("ann", 0)).join();
        cluster.javaClient().admin().transfer("A");
        try (BankLoad load = BankLoad.paced(cluster.javaClient(), 1)) {
            load.awaitTransfers(1_000);
            cluster.requireClient("backup", "old.raft");
            for (String id : List.of("C", "B", "A")) {
                cluster.process(id).terminate();
                load.awaitTransfers(1_000);
                cluster.running(banks.node(SQLITE)).start(id);
                cluster.awaitReady(id);
                assertThat(cluster.javaClient().admin().checkData().differing()).isEmpty();
            }
            load.stopAndAudit();
        }
        RealCluster.requireSameData(cluster.javaClient(), 3);
        long sum = bank.read(new Sum("")).join();
        bank.submit(new Deposit("late", 5)).join();

        cluster.requireClient("restore", "old.raft", "--force", "--yes");

        assertThat(bank.read(new Sum("")).join()).isEqualTo(sum);
        RealCluster.requireSameData(cluster.javaClient(), 3);
    }

    @Test
    void a_member_in_memory_takes_a_database_neither_from_the_leader_nor_from_a_backup_until_it_is_upgraded()
            throws Exception {
        for (String id : List.of("A", "B")) {
            cluster.running(banks.node(SQLITE)).start(id);
        }
        try (BankLoad load = BankLoad.paced(cluster.javaClient(), 1)) {
            load.awaitTransfers(2_000);
            load.stopAndAudit();
        }

        RunningProcess old = cluster.running(banks.node(IN_MEMORY)).start("C");
        old.awaitLine("the advice", line -> line.endsWith("start this member with the leader's program"));
        Path backup = directory.resolve("bank.raft");
        cluster.javaClient().admin().backup(backup);
        assertThatThrownBy(() -> cluster.javaClient().admin().forced().restore(backup))
                .isInstanceOf(RaftClientException.Refused.class)
                .hasMessageContainingAll("member C", "database");

        old.terminate();
        cluster.running(banks.node(SQLITE)).start("C");
        cluster.awaitReady("C");

        RealCluster.requireSameData(cluster.javaClient(), 3);
    }

    @Test
    void groups_on_sqlite_and_on_rocksdb_catch_up_after_their_node_was_down() throws Exception {
        String both = SQLITE + "," + ROCKSDB;
        FOUNDERS.forEach(id -> cluster.running(banks.node(both)).start(id));
        RaftClient sqlite = cluster.javaClient().group("bank");
        RaftClient rocksdb = cluster.javaClient().group("rocksbank");
        try (BankLoad first = BankLoad.paced(sqlite, 1);
                BankLoad second = BankLoad.paced(rocksdb, 2)) {
            first.awaitTransfers(100);
            cluster.process("C").kill();
            first.awaitTransfers(1_000);
            second.awaitTransfers(1_000);
            cluster.running(banks.node(both)).start("C");
            first.stopAndAudit();
            second.stopAndAudit();
        }

        RealCluster.requireSameData(sqlite, 3);
        RealCluster.requireSameData(rocksdb, 3);
        cluster.requireClient("doctor");
    }
}
