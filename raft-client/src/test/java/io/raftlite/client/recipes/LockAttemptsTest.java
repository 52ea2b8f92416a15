package io.raftlite.client.recipes;

import static io.raftlite.client.FakeLocks.LEASES;
import static io.raftlite.client.FakeLocks.LEASE_OPENED;
import static io.raftlite.client.FakeLocks.PATH;
import static io.raftlite.client.FakeLocks.first;
import static io.raftlite.client.FakeLocks.key;
import static io.raftlite.client.FakeLocks.removedKeys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlite.client.FakeNode;
import io.raftlite.client.Handles;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.InvalidCommand;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When an acquisition is refused at once, when it tries again, and what it leaves behind. */
class LockAttemptsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);

    private final FakeNode node = new FakeNode().on(LEASES, LEASE_OPENED).on(PATH, first(41));
    private final RaftClient client = FakeNode.connect(node.url());

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    @Test
    void a_free_lock_is_held_until_it_is_closed() {
        Lock lock = Lock.tryAcquire(client, "jobs").orElseThrow();
        assertThat(lock.name()).isEqualTo("jobs");
        assertThat(lock.isHeld()).isTrue();

        lock.close();

        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void a_thread_is_refused_the_lock_that_it_holds_but_not_one_that_it_has_lost() {
        Lock.acquire(client, "jobs", WAIT, DAY);
        assertThatThrownBy(() -> Lock.acquire(client, "jobs", WAIT, DAY)).hasMessageContaining("not reentrant");

        Handles.expireLeases(client);

        assertThat(Lock.acquire(client, "jobs", WAIT, DAY).isHeld()).isTrue();
    }

    @Test
    void a_lock_that_is_lost_during_the_last_check_is_released_and_acquired_again() {
        node.on(PATH, first(41), first(41), first(42));
        AtomicBoolean isFirst = new AtomicBoolean(true);

        Lock lock = Lock.acquire(new Acquisition(client, "jobs", WAIT), DAY, (_, lease) -> {
            if (isFirst.getAndSet(false)) {
                var _ = Handles.userOf(lease).lose();
            }
        });

        assertThat(lock.token()).isEqualTo(42);
        assertThat(removedKeys(node)).containsExactly(key("jobs", 41));
    }

    /** Otherwise the client would renew the lease forever. */
    @Test
    void an_acquisition_that_fails_closes_its_lease() {
        CompletableFuture<Lease> used = new CompletableFuture<>();

        assertThatThrownBy(() -> Lock.acquire(new Acquisition(client, "jobs", WAIT), DAY, (_, lease) -> {
                    used.complete(lease);
                    throw new IllegalStateException();
                }))
                .isInstanceOf(IllegalStateException.class);

        assertThat(used.join().isAlive()).isFalse();
    }

    @Test
    void a_name_that_is_no_key_is_the_reason_that_is_reported() {
        assertThatThrownBy(() -> Lock.acquire(client, "", WAIT)).isInstanceOf(InvalidCommand.class);
        assertThatThrownBy(() -> Semaphore.acquire(client, "", 2, WAIT)).isInstanceOf(InvalidCommand.class);
    }

    /** The fourth attempt would succeed. */
    @ParameterizedTest
    @CsvSource({
        "lease-expired, 1, 4",
        "lease-expired, 0, 2",
        "lease-expired, -1, 2",
        "forbidden, 1, 1",
        "restored, 1, 4",
        "restored, 0, 1",
        "unreachable, 1, 1"
    })
    void only_a_lost_lease_or_result_is_a_reason_to_try_again(String code, int days, int expectedAttempts) {
        RaftClientException failure = code.equals("lease-expired") || code.equals("forbidden")
                ? new Refused("no", code, "")
                : new Unavailable("no", code, "");
        AtomicInteger attempts = new AtomicInteger();

        Throwable thrown = catchThrowable(() -> new Acquisition(client, "jobs", Duration.ofDays(days)).run(left -> {
            if (attempts.incrementAndGet() < 4) {
                throw failure;
            }
            return left;
        }));

        assertThat(attempts).hasValue(expectedAttempts);
        assertThat(thrown).isSameAs(expectedAttempts < 4 ? failure : null);
    }

    @Test
    void a_call_that_does_not_wait_for_holders_waits_for_the_cluster_as_long_as_its_client() {
        assertThat(new Acquisition(client, "jobs", Duration.ZERO))
                .extracting("timeout")
                .isEqualTo(client.timeout().plusSeconds(1));
    }
}
