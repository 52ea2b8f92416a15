package io.raftlite.sim.client;

import io.raftlite.protocol.ApiRoute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Compares what programs believe that they hold with the keys in the {@link StoreLedger}. A holder is asked right after the change that
 * ends its right, or when its pause is over, so no window is too short to be seen.
 */
final class HolderChecker {
    /** Every queue below this prefix must be empty once the work has ended. */
    static final String LOCKS = "locks/";

    static final String SEMAPHORE = LOCKS + "semaphore";
    static final String HOLDERS = "/held-by/";
    static final int PERMITS = 2;

    private static final Pattern LEASE = Pattern.compile("\"(\\p{XDigit}{16})\"");

    /** What a program may believe that it holds. */
    final class Claim {
        private final ClientProgram program;
        private final String what;
        private final BooleanSupplier believes;
        private final BooleanSupplier isTrue;
        private boolean wasTrue = true;

        private Claim(ClientProgram program, String what, BooleanSupplier believes, BooleanSupplier isTrue) {
            this.program = program;
            this.what = what;
            this.believes = believes;
            this.isTrue = isTrue;
        }

        /** Returns what the program believes. The truth may also come or go during the question. */
        boolean ask() {
            boolean wasRight = isTrue.getAsBoolean();
            boolean isBelieved = believes.getAsBoolean();
            boolean isMistaken = isBelieved && !wasRight && !isTrue.getAsBoolean();
            run.count(ClientSituation.HOLDER_MISTAKEN_BY_A_CLOCK, isMistaken);
            program.require(
                    ClientRule.LOCKS,
                    !isMistaken || !run.plan().hasSteadyClocks(),
                    () -> "a program believes that it holds what it does not: " + what);
            return isBelieved;
        }

        void drop() {
            claims.remove(this);
        }
    }

    private final ClientRun run;
    private final List<Claim> claims = new ArrayList<>();

    /** The greatest token that a holder of each lock has got while its key was the first. */
    private final Map<String, Long> tokens = new HashMap<>();

    private final Map<String, Long> renewedNanos = new HashMap<>();

    HolderChecker(ClientRun run) {
        this.run = run;
    }

    Claim claim(ClientProgram program, String what, BooleanSupplier believes, BooleanSupplier isTrue) {
        Claim claim = new Claim(program, what, believes, isTrue);
        claims.add(claim);
        return claim;
    }

    void applied(StoreLedger ledger, StoreLedger.Change change) {
        if (!change.key().startsWith(ledger.data())) {
            // A command may change further keys.
            run.eventQueue().in(0, () -> check(ledger));
        }
    }

    private void check(StoreLedger ledger) {
        Map<String, String> permits = ledger.current(ledger.key(SEMAPHORE + HOLDERS));
        run.require(ClientRule.LOCKS, permits.size() <= PERMITS, () -> "a semaphore has too many holders: " + permits);
        for (Claim claim : claims) {
            boolean isTrue = claim.isTrue.getAsBoolean();
            if (claim.wasTrue && !isTrue) {
                claim.program.enter(claim::ask);
            }
            claim.wasTrue = isTrue;
        }
    }

    /** Asks the holders of a process as soon as its pause is over, before its timers have noticed what has expired. */
    void paused(ClientHost host) {
        claims.stream()
                .filter(claim -> claim.program.host.equals(host))
                .forEach(claim -> claim.program.enter(claim::ask));
    }

    /** Records that a node puts the renewals of some leases into an entry. */
    void renews(Collection<Long> leases) {
        leases.forEach(lease -> renewedNanos.put(HexFormat.of().toHexDigits(lease), run.now()));
    }

    /** A lease outlives its holder's belief only if each acknowledged renewal is in an entry from after the request. */
    void acknowledged(String request, long sentNanos) {
        if (request.contains(ApiRoute.RENEW_LEASES.path())) {
            run.count(
                    ClientSituation.RENEWAL_FOUND_IN_THE_LOG,
                    LEASE.matcher(request).find());
            LEASE.matcher(request)
                    .results()
                    .forEach(lease -> run.require(
                            ClientRule.LOCKS,
                            renewedNanos.getOrDefault(lease.group(1), -1L) >= sentNanos,
                            () -> "an acknowledged renewal is in no entry: " + lease.group(1)));
        }
    }

    static String key(String queue, long token) {
        return queue + "/" + String.format("%020d", token);
    }

    /** Returns the key of the first place in a queue, at an index. */
    static Optional<String> first(StoreLedger ledger, String queue, long index) {
        return (index == ledger.index() ? ledger.current(queue + "/0") : ledger.valuesAt(queue + "/0", index))
                .keySet().stream().findFirst();
    }

    /** Checks the token of a new holder. One that was paused may have lost the lock by now, but it must have had it. */
    void acquired(ClientProgram program, StoreLedger ledger, String queue, long token) {
        Optional<String> key = Optional.of(key(queue, token));
        program.require(
                ClientRule.LOCKS,
                ledger.anyStateSince(token, at -> first(ledger, queue, at).equals(key)),
                () -> "a lock is acquired that was never the first of its queue: " + key.get());
        if (first(ledger, queue, ledger.index()).equals(key)) {
            Long earlier = tokens.put(queue, token);
            program.require(
                    ClientRule.LOCKS, earlier == null || earlier < token, () -> "a token does not rise: " + key.get());
        }
    }

    /** Returns whether no reader holds a read-write lock before a writer. The key of a later reader only shows that it asks for the lock. */
    static boolean followsNoReader(StoreLedger ledger, String name, long token) {
        return ledger.current(name + HOLDERS).keySet().stream()
                .allMatch(reader -> reader.compareTo(key(name + "/held-by", token)) > 0);
    }

    /** Returns whether no writer is in the queue before the key of a reader. */
    static boolean followsNoWriter(StoreLedger ledger, String name, String reader) {
        String own = name + "/" + reader.substring((name + HOLDERS).length());
        return ledger.current(name + "/0").entrySet().stream()
                .allMatch(waiter ->
                        waiter.getKey().compareTo(own) > 0 || waiter.getValue().endsWith(" (shared)"));
    }

    /** Returns the places that are left. */
    List<String> leftovers() {
        return run.stores().stream()
                .flatMap(store -> store.current(store.key(LOCKS)).entrySet().stream())
                .map(Object::toString)
                .toList();
    }

    void requireNoLeasedKeys() {
        for (StoreLedger store : run.stores()) {
            List<String> left = store.current("").keySet().stream()
                    .filter(key -> !key.startsWith(store.data()))
                    .toList();
            run.require(ClientRule.LOCKS, left.isEmpty(), () -> "a key outlives its released lease: " + left);
        }
    }
}
