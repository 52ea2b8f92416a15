package stock;

import io.raftlite.sim.ClusterSimulation;
import io.raftlite.sim.Lots;
import io.raftlite.sim.StateMachineContract;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class StockTest {

    private static final List<String> ITEMS = List.of("nut", "bolt");

    private final Stock codecs = new Stock();

    private ByteBuffer command(Lots random) {
        String item = random.oneOf(ITEMS);
        int count = (int) random.between(1, 5);
        return codecs.commands().encode(random.happens(0.5) ? new Stock.Put(item, count) : new Stock.Take(item, count));
    }

    private boolean isNeverNegative(Stock stock) {
        return ITEMS.stream().allMatch(item -> stock.count(item) >= 0);
    }

    @Test
    void the_stock_is_a_sound_state_machine() {
        StateMachineContract.of(Stock::new)
                .commands(this::command)
                .invariant("no count is negative", Stock.class, this::isNeverNegative)
                .check();
    }

    @Test
    void the_stock_works_in_a_cluster_under_faults() {
        ClusterSimulation.of(Stock::new)
                .commands(this::command)
                .invariant("no count is negative", Stock.class, this::isNeverNegative)
                .seeds(1, 5)
                .run();
    }
}
