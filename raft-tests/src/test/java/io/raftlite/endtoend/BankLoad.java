package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.TypedClient;
import io.raftlite.endtoend.BankNode.Deposit;
import io.raftlite.endtoend.BankNode.Request;
import io.raftlite.endtoend.BankNode.Sum;
import io.raftlite.endtoend.BankNode.Transfer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Payers that send transfers, and repeat each until it has a result. Only its payer uses an account, so the payer knows
 * each result in advance: a duplicated or lost transfer shows in the next one. Half of them use sessions, the others
 * idempotency keys.
 */
final class BankLoad implements AutoCloseable {
    private static final int PAYERS = 8;
    private static final int PAYEES = 10;
    private static final int DEPOSIT = 1_000_000_000;
    private static final int TRANSFERS_PER_AUDIT = 50;

    private final TypedClient<Request, Long> bank;
    private final ExecutorService threads = Executors.newFixedThreadPool(PAYERS);
    private final List<Future<Long>> payers = new ArrayList<>();
    private final AtomicLongArray received = new AtomicLongArray(PAYEES);
    private final AtomicLong transfers = new AtomicLong();
    private final Duration pause;
    private volatile long goal;
    private volatile boolean isStopping;

    BankLoad(RaftClient client, long seed) {
        this(client, seed, Duration.ZERO);
    }

    private BankLoad(RaftClient client, long seed, Duration pause) {
        this.bank = Banks.bank(client);
        this.pause = pause;
        for (int payer = 0; payer < PAYERS; payer++) {
            bank.submit(new Deposit("payer" + payer, DEPOSIT)).join();
        }
        for (int payer = 0; payer < PAYERS; payer++) {
            String account = "payer" + payer;
            boolean hasKeys = payer % 2 == 0;
            Random random = new Random(seed + payer);
            payers.add(threads.submit(() -> pay(account, hasKeys, random)));
        }
    }

    /** Returns a load that runs at full speed only during {@link #awaitTransfers}, and else leaves CPU time for starting nodes. */
    static BankLoad paced(RaftClient client, long seed) {
        return new BankLoad(client, seed, Duration.ofMillis(200));
    }

    private long pay(String account, boolean hasKeys, Random random) throws Exception {
        long balance = DEPOSIT;
        for (int count = 1; !isStopping; count++) {
            int payee = random.nextInt(PAYEES);
            Transfer transfer = new Transfer(account, "payee" + payee, 1 + random.nextInt(100));
            String key = account + "-" + count;
            // The client itself repeats a command of its session.
            long result = hasKeys
                    ? repeated(() -> bank.submit(transfer, key))
                    : bank.submit(transfer).get();
            balance -= transfer.amount();
            assertThat(result).as("the result of %s", key).isEqualTo(balance);
            received.addAndGet(payee, transfer.amount());
            if (transfers.incrementAndGet() >= goal) {
                LockSupport.parkNanos(pause.toNanos());
            }
            if (count % TRANSFERS_PER_AUDIT == 0) {
                assertThat(sum("")).as("the money in the bank").isEqualTo((long) PAYERS * DEPOSIT);
                assertThat(sum(account)).as("the balance after %s", key).isEqualTo(balance);
            }
        }
        return balance;
    }

    private long sum(String prefix) throws Exception {
        return repeated(() -> bank.read(new Sum(prefix)));
    }

    private long repeated(Supplier<CompletableFuture<Long>> request) throws Exception {
        while (true) {
            try {
                return request.get().get();
            } catch (ExecutionException failure) {
                if (isStopping || !(failure.getCause() instanceof RaftClientException.OutcomeUnknown)) {
                    throw failure;
                }
            }
        }
    }

    /** Waits until {@code count} more transfers have completed. */
    void awaitTransfers(int count) throws Exception {
        goal = transfers.get() + count;
        await().atMost(RunningProcess.LIMIT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> transfers.get() >= goal || payers.stream().anyMatch(Future::isDone));
        for (Future<Long> payer : payers) {
            if (payer.isDone()) {
                payer.get();
            }
        }
    }

    /** Stops the payers, requires that every account has what they expect, and returns the number of transfers. */
    long stopAndAudit() throws Exception {
        isStopping = true;
        for (int payer = 0; payer < PAYERS; payer++) {
            long expected = payers.get(payer).get(2, TimeUnit.MINUTES);
            assertThat(sum("payer" + payer)).isEqualTo(expected);
        }
        for (int payee = 0; payee < PAYEES; payee++) {
            assertThat(sum("payee" + payee)).isEqualTo(received.get(payee));
        }
        assertThat(sum("")).isEqualTo((long) PAYERS * DEPOSIT);
        return transfers.get();
    }

    @Override
    public void close() {
        isStopping = true;
        threads.shutdownNow();
    }
}
