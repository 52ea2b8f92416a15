package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.net.http.HttpResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each resource is what {@code GET /api/v1/backup} of its release returned for a store with two keys. Never change one. */
class EarlierBackupsTest {
    @ParameterizedTest
    @ValueSource(strings = {"first", "1.0", "1.1", "1.2"})
    void the_backup_of_an_earlier_release_restores(String release) throws Exception {
        try (OneNode node = OneNode.start();
                InputStream backup = getClass().getResourceAsStream("/backups/release-" + release + ".raft")) {
            HttpResponse<String> response = node.restore("", backup.readAllBytes());

            assertThat(response.body()).contains("\"keys\":2");
            assertThat(node.send("GET", "/api/v1/kv/greeting?raw", "").body()).isEqualTo("hello");
            assertThat(node.send("GET", "/api/v1/kv/gr%C3%B6%C3%9Fe?raw", "").body())
                    .isEqualTo("42");
        }
    }
}
