package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.Groups;
import io.raftlite.client.RaftClient;
import io.raftlite.ports.LocalNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** C returns on an image from before its groups were moved or deleted. */
@Tag("long")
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

    private RaftClient client() {
        return RaftClient.builder()
                .endpoints(List.of(nodes.addresses().get("A")))
                .timeout(WAIT)
                .build();
    }

    private RaftGroups start(String id, String data) throws NodeException {
        NodeConfig config = NodeConfig.builder("shop", id, nodes.addresses())
                .data(directory.resolve(data))
                .build();
        return nodes.put(id, RaftGroups.builder(config).stores().start());
    }

    private void takeImage() throws Exception {
        nodes.stop("C");
        Path data = directory.resolve("C");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("image").resolve(data.relativize(file)));
            }
        }
        start("C", "C");
    }
}
