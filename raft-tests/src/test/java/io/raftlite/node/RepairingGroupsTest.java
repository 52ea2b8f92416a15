package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.Repair;
import io.raftlite.ports.LocalNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** C is in the group "all" with A and B, and in "pair" with B alone, which cannot repair it. */
@Tag("operations")
class RepairingGroupsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private RaftClient client;
    private ClusterAdmin admin;

    @BeforeEach
    void start() throws Exception {
        nodes.reserve("A", "B", "C");
        for (String id : nodes.addresses().keySet()) {
            start(id, id);
        }
        client = RaftClient.builder()
                .endpoints(List.of(nodes.addresses().get("A")))
                .timeout(WAIT)
                .build();
        admin = client.admin();
        admin.createGroup("all", "store", List.of("A", "B", "C"), WAIT);
        admin.createGroup("pair", "store", List.of("B", "C"), WAIT);
        client.group("pair").set("x", "1").join();
        nodes.get("C").close();
    }

    private void start(String id, String data) throws NodeException {
        NodeConfig config = NodeConfig.builder("shop", id, nodes.addresses())
                .data(directory.resolve(data))
                .build();
        nodes.put(id, RaftGroups.builder(config).stores().start());
    }

    @AfterEach
    void close() {
        client.close();
        nodes.close();
    }

    @Test
    void a_group_without_a_quorum_of_the_others_gets_advice_that_works() throws Exception {
        start("C", "empty");

        assertThatThrownBy(() -> admin.repair("C", WAIT, step -> {}))
                .hasMessageEndingWith("no majority in pair")
                .isInstanceOfSatisfying(
                        RaftClientException.class,
                        refusal -> assertThat(refusal.hint()).contains("Stop C", "planRecovery"));
        nodes.get("C").close();

        assertThat(admin.planRecovery(List.of("C")).toString()).contains("pair");
    }

    @Test
    void a_plan_names_the_groups_that_it_cannot_repair() throws Exception {
        Path file = directory.resolve("C/groups/all/group");
        Files.writeString(file, Files.readString(file).replaceFirst("id=.", "id=X"));
        Files.writeString(directory.resolve("C/groups/pair/identity"), "damaged");
        start("C", "C");

        Repair plan = await().atMost(WAIT).until(() -> admin.planRepair("C"), found -> found.sound() == 1);

        assertThat(plan.groups()).containsOnlyKeys("all");
        assertThat(plan.blocked()).containsExactly("pair");
    }

    @Test
    void a_member_with_a_damaged_group_id_keeps_its_copy() throws Exception {
        Path file = directory.resolve("C/groups/all/group");
        Files.writeString(file, Files.readString(file).replaceFirst("id=.", "id=X"));
        start("C", "C");
        // A copy that hears from a leader stays in any case.
        await().atMost(WAIT).until(() -> nodes.get("C").find("all").isEmpty());

        try (RaftClient atC = RaftClient.builder()
                .endpoints(List.of(nodes.addresses().get("C")))
                .timeout(WAIT)
                .build()) {
            assertThatThrownBy(() -> atC.admin().pruneGroup("all", "C"))
                    .hasMessageContaining("C is a member of the group all");
        }
        assertThat(file).exists();
    }

    @Test
    void a_damaged_shared_log_takes_all_groups_with_it() throws IOException {
        Path shared = directory.resolve("C/shared-log");
        try (Stream<Path> files = Files.list(shared)) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                Files.writeString(file, "damaged");
            }
        }

        assertThatThrownBy(() -> start("C", "C")).hasMessageContaining("move the whole directory of data(...) aside");
    }
}
