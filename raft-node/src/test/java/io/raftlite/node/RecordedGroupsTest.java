package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Origin;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every release must open the directory that a node of 1.2 with groups left when it was killed. Never record it again.
 *
 * <p>The node A of the cluster {@code shop} was its only member. The last writes of each group are only in the shared log.
 *
 * <pre>
 *   group      what it is           before its snapshot          after it
 *   _catalog                        creates orders, sums, gone;  creates later
 *                                   deletes gone
 *   orders     a store              1 = "a lamp"                 2 = "a chair"
 *   sums       a DurableSum         adds 1, and 10 with key k    adds 100
 *   later      a store
 *   accounts   a fixed store                                     ann = "100"
 * </pre>
 */
class RecordedGroupsTest {
    private static final Path RECORDED =
            Path.of("storage", "src", "test", "resources", "directories", "release-1.2.zip");

    @TempDir
    Path data;

    private URI address;

    @Test
    void a_directory_of_release_1_2_has_its_catalog_its_stores_and_its_database() throws Exception {
        unzip();
        address = URI.create("http://localhost:" + FreePorts.next());
        NodeConfig config =
                NodeConfig.builder("shop", "A", Map.of("A", address)).data(data).build();

        try (RaftGroups node = RaftGroups.builder(config)
                .stores()
                .kind("sum", name -> new DurableSum(true))
                .start()) {
            node.store("accounts");
            node.catalog().orElseThrow().ready().get(1, MINUTES);
            for (RaftNode group : node.groups().values()) {
                group.ready().get(1, MINUTES);
            }

            assertThat(node.groups()).containsOnlyKeys("accounts", "later", "orders", "sums");
            assertThat(get("/groups/orders/api/v1/kv/1?raw")).isEqualTo("a lamp");
            assertThat(get("/groups/orders/api/v1/kv/2?raw")).isEqualTo("a chair");
            assertThat(get("/groups/accounts/api/v1/kv/ann?raw")).isEqualTo("100");
            RaftNode sums = node.find("sums").orElseThrow();
            assertThat(add(sums, 10, "k")).as("the result of the first attempt").isEqualTo(11);
            assertThat(add(sums, 1_000, "new")).isEqualTo(1_111);
            assertThat(node.deleteGroup("orders", Duration.ofMinutes(1)).get(1, MINUTES))
                    .isTrue();
            assertThat(get("/api/v1/groups"))
                    .contains("\"name\":\"later\"", "\"kind\":\"sum\"")
                    .doesNotContain("gone", "orders");
        }
    }

    @Test
    void a_new_store_begins_with_version_5_although_the_catalog_has_never_risen() throws Exception {
        unzip();
        NodeConfig config = NodeConfig.builder(
                        "shop", "A", Map.of("A", URI.create("http://localhost:" + FreePorts.next())))
                .data(data)
                .build();

        try (RaftGroups node = RaftGroups.builder(config)
                .stores()
                .kind("sum", name -> new DurableSum(true))
                .start()) {
            RaftNode catalog = node.catalog().orElseThrow();
            catalog.ready().get(1, MINUTES);

            assertThat(versionOfNewStore(node, "carts")).isEqualTo(5);
            assertThat(catalog.versionStatus().orElseThrow().inForce()).isEqualTo(4);
        }
    }

    private static long versionOfNewStore(RaftGroups node, String name) throws Exception {
        node.create(name, "store", 1, Duration.ofMinutes(1)).get(1, MINUTES);
        RaftNode store = node.find(name).orElseThrow();
        // The first command waits until the group has its first version.
        store.submit(StandardCharsets.UTF_8.encode("SET k=v")).get(1, MINUTES);
        return store.served().report().versions().orElseThrow().inForce();
    }

    private void unzip() throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(RECORDED))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(data.resolve(entry.getName()));
                } else {
                    Files.copy(zip, data.resolve(entry.getName()));
                }
            }
        }
    }

    private static long add(RaftNode sums, long number, String key) throws Exception {
        return sums.submit(Sum.number(number), new Origin.Keyed(key))
                .get(1, MINUTES)
                .result()
                .getLong();
    }

    private String get(String path) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(address.resolve(path)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
