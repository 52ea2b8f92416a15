package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.Groups;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.ports.FreePorts;
import io.raftlite.ports.LocalNodes;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** C returns on an image from before its groups were moved or deleted. */
@Tag("operations")
class RolledBackGroupsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    void outdated_copies_stay_closed_until_a_repair_or_a_prune_moves_them_to_the_trash() throws Exception {
        nodes.reserve("A", "B", "C");
        for (String id : nodes.addresses().keySet()) {
            start(id, id);
        }
        try (RaftClient client = client()) {
            ClusterAdmin admin = client.admin();
            for (String group : List.of("again", "deleted", "moved", "pruned")) {
                admin.createGroup(group, "store", List.of("C"), WAIT);
            }
            takeImage();
            start("C", "C");
            admin.moveGroup("moved", "C", "B", WAIT);
            for (String group : List.of("again", "deleted", "pruned")) {
                admin.deleteGroup(group, WAIT);
            }
            admin.createGroup("again", "store", List.of("A", "B", "C"), WAIT);
            await().atMost(WAIT).until(() -> admin.listGroups().leftovers().isEmpty());
            nodes.stop("C");

            start("C", "image");

            await().atMost(WAIT)
                    .untilAsserted(() -> assertThat(admin.listGroups().orphans())
                            .extracting(Groups.Leftover::group)
                            .containsExactly("deleted", "moved", "pruned"));
        }
        nodes.close();
        assertThat(start("C", "image").groups()).doesNotContainKeys("deleted", "moved", "pruned");
        start("A", "A");
        try (RaftClient client = client()) {
            ClusterAdmin admin = client.admin();
            assertThat(admin.pruneGroup("pruned", "C")).isTrue();
            start("B", "B");
            assertThat(admin.repair("C", WAIT, step -> {}).groups()).containsKeys("deleted", "moved");
            assertThat(nodes.get("C").groups()).containsOnlyKeys("again");
            assertThat(admin.listGroups().orphans()).isEmpty();
            assertThat(List.of("again", "deleted", "moved", "pruned"))
                    .allSatisfy(group -> assertThat(nodes.get("C").purge(group)).isOne());
        }
    }

    /** The group has its quorum without D, and the catalog has not. */
    @Test
    void a_repair_says_that_the_catalog_lacks_the_quorum_that_an_outdated_copy_needs() throws Exception {
        nodes.reserve("A", "B", "C", "D");
        // Only a leader to which C has confirmed later entries refuses its image. So A alone starts elections.
        start("A", "A");
        for (String id : List.of("B", "D")) {
            start(config(id, id).priority(0), id);
        }
        start(config("C", "C").priority(0), "C");
        try (RaftClient client = client();
                RaftClient impatient = client(Duration.ofSeconds(5))) {
            ClusterAdmin admin = client.admin();
            admin.createGroup("again", "store", List.of("C"), WAIT);
            takeImage();
            start(config("C", "C").priority(0), "C");
            admin.deleteGroup("again", WAIT);
            admin.createGroup("again", "store", List.of("A", "B", "C"), WAIT);
            await().atMost(WAIT).until(() -> admin.listGroups().leftovers().isEmpty());
            nodes.stop("C");
            start(config("C", "image").priority(0), "C");
            await().atMost(WAIT)
                    .ignoreException(RaftClientException.Refused.class)
                    .until(() -> admin.planRepair("C").groups().keySet(), Set.of("_catalog", "again")::equals);
            nodes.stop("D");
            await().atMost(WAIT)
                    .until(() ->
                            !nodes.get("A").catalog().orElseThrow().status().isLeader());

            assertThatThrownBy(() -> impatient.admin().repair("C", WAIT, step -> {}))
                    .isInstanceOfSatisfying(
                            RaftClientException.class,
                            refusal -> assertThat(refusal.code())
                                    .as(refusal.getMessage())
                                    .isEqualTo("no-quorum"));
        }
    }

    @Test
    void an_only_founder_learns_of_a_move_from_a_leader_that_its_image_does_not_know() throws Exception {
        nodes.reserve("C");
        start("C", "C").create("moved", "store", Set.of("C"), WAIT).join();
        takeImage();
        start("C", "C");
        for (String id : List.of("A", "B")) {
            NodeConfig config = NodeConfig.joining(
                            id,
                            URI.create("http://localhost:" + FreePorts.next()),
                            nodes.addresses().get("C"))
                    .data(directory.resolve(id))
                    .build();
            nodes.put(id, RaftGroups.builder(config).stores().start());
        }
        await().atMost(WAIT)
                .until(() -> nodes.all().stream()
                        .map(node -> node.catalog().orElseThrow().status().configuration())
                        .allMatch(members -> members.voters().size() == 3 && !members.isJoint()));
        String founder = nodes.get("C").catalog().orElseThrow().status().self().value();
        assertThat(nodes.get("A").move("moved", founder, "B", WAIT).join()).isTrue();
        nodes.stop("C");

        RaftGroups old = start("C", "image");

        await().atMost(WAIT).until(() -> old.find("moved").isEmpty());
    }

    private RaftClient client() {
        return client(WAIT);
    }

    private RaftClient client(Duration timeout) {
        return RaftClient.builder()
                .endpoints(List.of(nodes.addresses().get("A")))
                .timeout(timeout)
                .build();
    }

    private RaftGroups start(String id, String data) throws NodeException {
        return start(config(id, data), id);
    }

    private NodeConfig.Builder config(String id, String data) {
        return NodeConfig.builder("shop", id, nodes.addresses()).data(directory.resolve(data));
    }

    private RaftGroups start(NodeConfig.Builder config, String id) throws NodeException {
        return nodes.put(id, RaftGroups.builder(config.build()).stores().start());
    }

    private void takeImage() throws Exception {
        nodes.stop("C");
        Path data = directory.resolve("C");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("image").resolve(data.relativize(file)));
            }
        }
    }
}
