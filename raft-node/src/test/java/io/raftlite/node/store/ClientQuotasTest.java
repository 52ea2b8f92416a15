package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.kv.Command;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.replica.Applied;
import io.raftlite.replica.ApplyContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** One client fills the store, and the others can still write. */
class ClientQuotasTest {
    private static final AccessRights GREEDY = new AccessRights("greedy", TokenRole.WRITE, "a/");
    private static final AccessRights OTHER = new AccessRights("other", TokenRole.WRITE, "b/");
    private static final int LIMIT = 100_000;

    private final StoreMachine machine = Machines.named("A");

    private void apply(String command) {
        machine.apply(new ApplyContext(machine.size().keys() + 1, 0, 3), bytes(command));
    }

    private void fill(String key, int percent) {
        apply("SET " + key + "=" + "x".repeat(LIMIT / 100 * percent));
    }

    private static ByteBuffer bytes(String command) {
        return Command.parse(command).encoded();
    }

    /** Returns the check after it has measured the keys that these clients may write. */
    private ClientQuotas measured(AccessRights... clients) {
        machine.capacity().limitOfOthers(LIMIT);
        ClientQuotas shares = new ClientQuotas(
                machine,
                query -> CompletableFuture.completedFuture(new Applied(machine.query(0, query), 1, 1)),
                Runnable::run);
        for (AccessRights client : clients) {
            assertThat(shares.isUsedUp(client, bytes("SET a/2=x"))).isFalse();
        }
        return shares;
    }

    @Test
    void one_application_may_fill_most_of_the_store() {
        fill("a/1", 85);

        assertThat(measured(GREEDY).isUsedUp(GREEDY, bytes("SET a/2=x"))).isFalse();
        assertThat(machine.capacity().hasRefused()).isFalse();
    }

    @Test
    void it_leaves_the_last_part_to_others() {
        fill("a/1", 92);
        ClientQuotas shares = measured(GREEDY);

        assertThat(shares.isUsedUp(GREEDY, bytes("SET a/2=x"))).isTrue();
        assertThat(machine.capacity().hasRefused()).isTrue();
        assertThat(shares.isUsedUp(GREEDY, bytes("DEL a/1"))).isFalse();
        assertThat(shares.isUsedUp(OTHER, bytes("SET b/1=x"))).isFalse();
        assertThat(shares.isUsedUp(new AccessRights("ops", TokenRole.ADMIN, ""), bytes("SET a/2=x")))
                .isFalse();
    }

    @Test
    void who_may_write_all_keys_leaves_it_too() {
        AccessRights all = new AccessRights("all", TokenRole.WRITE, "");
        fill("a/1", 92);

        assertThat(measured(all).isUsedUp(all, bytes("SET a/2=x"))).isTrue();
    }

    @Test
    void what_was_added_since_the_last_measurement_counts_too() {
        fill("a/1", 55);
        ClientQuotas shares = measured(GREEDY);

        fill("a/2", 40);

        assertThat(shares.isUsedUp(GREEDY, bytes("SET a/3=x"))).isTrue();
    }

    @Test
    void keys_below_two_prefixes_of_a_client_count_once() {
        AccessRights nested = new AccessRights(
                "nested",
                List.of(
                        new AccessRights.Rule(TokenRole.WRITE, "b/"),
                        new AccessRights.Rule(TokenRole.WRITE, "b/c/"),
                        new AccessRights.Rule(TokenRole.ADMIN, "b/")));
        fill("a/1", 55);
        fill("b/c/1", 37);

        assertThat(measured(nested).isUsedUp(nested, bytes("SET b/2=x"))).isFalse();
    }

    @Test
    void writes_are_accepted_again_after_a_deletion() {
        fill("a/1", 92);
        ClientQuotas shares = measured(GREEDY);

        apply("DEL a/1");

        assertThat(shares.isUsedUp(GREEDY, bytes("SET a/2=x"))).isFalse();
    }
}
