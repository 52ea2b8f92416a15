package io.raftlite.sim.client;

import io.raftlite.client.RaftClientException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Checks that each write is applied as often as its client was told. A write is known by its value, or by its summand, which is unique. */
final class WriteChecker {
    /** The end of the name of a key that is only incremented. */
    static final String COUNTER = "counter";

    private final ClientRun run;
    private final Map<String, StoreLedger.Change> applied = new HashMap<>();
    private final Set<String> notDone = new HashSet<>();
    private final List<String> unknown = new ArrayList<>();
    private long writes;

    WriteChecker(ClientRun run) {
        this.run = run;
    }

    /** Returns a number that no other write has. */
    String next() {
        return Long.toString(++writes);
    }

    void applied(StoreLedger ledger, StoreLedger.Change change) {
        if (change.isRestore() || change.value() == null || !change.key().startsWith(ledger.data())) {
            return;
        }
        String write = change.key().endsWith(COUNTER) && change.before() != null
                ? Long.toString(Long.parseLong(change.value()) - Long.parseLong(change.before()))
                : change.value();
        StoreLedger.Change first = applied.put(write, change);
        run.require(ClientRule.DATA, first == null, () -> "a write is applied twice: " + first + " and " + change);
        run.require(
                ClientRule.DATA,
                !notDone.contains(write),
                () -> "a write that was not done is applied later: " + change);
    }

    Optional<StoreLedger.Change> changeOf(String write) {
        return Optional.ofNullable(applied.get(write));
    }

    /** Returns the change of an acknowledged write. */
    StoreLedger.Change acknowledged(String write) {
        run.require(
                ClientRule.DATA, applied.containsKey(write), () -> "an acknowledged write is not applied: " + write);
        return changeOf(write).orElseThrow();
    }

    /** Records that a client was told that a write has changed nothing. */
    void notDone(String write) {
        notDone.add(write);
        run.require(
                ClientRule.DATA,
                !applied.containsKey(write),
                () -> "a write that was not done is applied: " + applied.get(write));
    }

    /** Makes a call, and records what its failure says about a write. */
    <T> T attempt(String write, Supplier<T> call) {
        try {
            return call.get();
        } catch (RaftClientException.OutcomeUnknown failure) {
            unknown.add(write);
            throw failure;
        } catch (RaftClientException failure) {
            run.count(ClientSituation.WRITE_NOT_DONE, true);
            notDone(write);
            throw failure;
        }
    }

    void finish() {
        for (String write : unknown) {
            run.count(ClientSituation.UNKNOWN_WRITE_APPLIED, applied.containsKey(write));
            run.count(ClientSituation.UNKNOWN_WRITE_NOT_APPLIED, !applied.containsKey(write));
        }
    }
}
