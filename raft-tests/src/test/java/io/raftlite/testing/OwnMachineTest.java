package io.raftlite.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import io.raftlite.sim.SqliteVisibilityQueue;
import io.raftlite.sim.VisibilityQueue;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@link StoreExtension} with a state machine of the test's own. */
class OwnMachineTest {
    private final List<Path> directories = new CopyOnWriteArrayList<>();

    @RegisterExtension
    final StoreExtension node = new StoreExtension(() -> new SqliteVisibilityQueue() {
        @Override
        public void open(Path directory) throws SQLException {
            directories.add(directory);
            super.open(directory);
        }
    });

    private long submit(VisibilityQueue.Command command) {
        VisibilityQueue codecs = new SqliteVisibilityQueue();
        try (RaftClient client = node.client().build()) {
            return client.typed(codecs.commands()::encode, codecs.results()::decode)
                    .submit(command)
                    .join();
        }
    }

    @Test
    void each_start_has_a_new_machine_and_its_directory_is_deleted() {
        submit(new VisibilityQueue.Add());
        submit(new VisibilityQueue.Add());
        assertThat(submit(new VisibilityQueue.Receive(60_000))).isPositive();

        node.stop();
        assertThat(directories)
                .isNotEmpty()
                .allSatisfy(directory -> assertThat(directory).doesNotExist());
        node.start();

        assertThat(submit(new VisibilityQueue.Receive(60_000))).isZero();
    }
}
