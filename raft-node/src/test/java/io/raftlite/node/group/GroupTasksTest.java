package io.raftlite.node.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.store.NewStore;
import io.raftlite.replica.StateMachine;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupTasksTest {
    private final NodeConfig.Builder config = NodeConfig.builder(
                    "store", "A", Map.of("A", URI.create("http://127.0.0.1:5000")))
            .inMemory();
    private final StateMachine store = NewStore.forReplay();

    @Test
    void the_data_of_a_store_is_compared_daily_unless_that_is_turned_off() {
        assertThat(GroupTasks.dataInterval(config.build(), store)).isEqualTo(Duration.ofDays(1));
        assertThat(GroupTasks.dataInterval(config.checkData(Duration.ZERO).build(), store))
                .isZero();
    }
}
