package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.recipes.Lock;
import io.raftlite.ports.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that asks for the client of a group in several places, and keeps some of those handles. */
class GroupHandlesTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private RaftClient client;

    @BeforeEach
    void start(@TempDir Path directory) throws NodeException {
        nodes.reserve("A");
        NodeConfig config = NodeConfig.builder("shop", "A", nodes.addresses())
                .data(directory)
                .build();
        nodes.put("A", RaftGroups.builder(config).stores().start());
        client = RaftClient.builder()
                .endpoints(List.of(nodes.addresses().get("A")))
                .timeout(WAIT)
                .build();
        client.admin().createGroup("orders", "store", List.of("A"), WAIT);
    }

    @AfterEach
    void close() {
        client.close();
        nodes.close();
    }

    private RaftClient orders() {
        return client.group("orders");
    }

    private void createAgain() {
        client.admin().deleteGroup("orders", WAIT);
        client.admin().createGroup("orders", "store", List.of("A"), WAIT);
    }

    private static void assertRefusesVersion(RaftClient handle, long version) {
        assertThatThrownBy(() -> handle.transaction()
                        .ifVersion("x", version)
                        .set("x", "outdated")
                        .submit()
                        .join())
                .cause()
                .isInstanceOfSatisfying(
                        Refused.class, refusal -> assertThat(refusal.code()).isEqualTo("cluster-replaced"));
    }

    @Test
    void a_handle_keeps_its_lock_when_the_handle_that_it_came_from_is_closed() {
        RaftClient first = orders();
        RaftClient second = first.group("orders");
        Lock lock = Lock.acquire(second, "job", WAIT);

        first.close();

        assertThat(lock.isHeld()).isTrue();
        assertThat(second.increment("x", 1).join()).isEqualTo(1);
    }

    @Test
    void a_new_handle_takes_no_version_of_a_deleted_group_to_its_successor() {
        orders().set("x", "old").join();
        createAgain();
        long version = orders().set("x", "new").join().index();

        assertRefusesVersion(orders(), version);

        assertThat(orders().get("x").join()).contains("new");
        assertThat(orders().transaction()
                        .ifVersion("x", version)
                        .set("x", "next")
                        .submit()
                        .join()
                        .isDone())
                .isTrue();
    }

    @Test
    void the_refusal_of_one_handle_leaves_the_others_protected() {
        RaftClient one = orders();
        RaftClient other = orders();
        other.set("x", "old").join();
        createAgain();
        long version = orders().set("x", "new").join().index();

        assertRefusesVersion(one, version);

        assertThat(one.get("x").join()).contains("new");
        assertRefusesVersion(other, version);
    }

    @Test
    void a_free_lock_is_acquired_although_the_shared_lease_has_ended_with_a_deleted_group() {
        Lock.tryAcquire(orders(), "job").orElseThrow().close();
        createAgain();

        assertThat(Lock.tryAcquire(orders(), "job")).isPresent();
    }
}
