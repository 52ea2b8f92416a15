package reports;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import io.raftlite.client.recipes.Lock;
import io.raftlite.testing.StoreExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ArchiveTest {
    @RegisterExtension
    final StoreExtension store = new StoreExtension();

    @Test
    void a_holder_that_has_lost_its_lock_cannot_overwrite_the_next_one() {
        try (RaftClient first = store.client().build();
                RaftClient second = store.client().build();
                Lock lost = Lock.acquire(first, "billing", Duration.ZERO)) {
            store.cutOff(first); // it hears nothing any more
            store.expireLeases(first); // as after a long pause, with no wait for the TTL

            try (Lock next = Lock.acquire(second, "billing", Duration.ZERO)) {
                Archive archive = new Archive(second);
                archive.write(0, next.token(), "new");
                archive.write(0, lost.token(), "late"); // lost.isHeld() is still true

                assertThat(archive.read(0)).contains("new");
            } finally {
                store.heal(); // or the close of the lost lock waits for its timeout
            }
        }
    }
}
