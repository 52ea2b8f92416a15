package io.raftlite.node.kv;

import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.protocol.StoreTransaction.Test;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** The commands that stand for a step or a transaction, in the log and in the comparison of retries. */
public final class EquivalentCommands {
    private EquivalentCommands() {}

    /** Returns the command that does a step without conditions. That is a text command, if there is one. */
    public static ByteBuffer of(Step step) {
        if (!isText(step)) {
            return new StoreTransaction(List.of(), List.of(step)).encoded();
        }
        return (step.action() == Action.SET
                        ? Command.set(step.key(), step.value().text())
                        : Command.parse("DEL " + step.key()))
                .encoded();
    }

    private static boolean isText(Step step) {
        return changesOneKey(step)
                && step.lease() == 0
                && step.ttlMillis() == 0
                && step.versionNeeded() == StoreTransaction.BASE_VERSION;
    }

    private static boolean changesOneKey(Step step) {
        return step.action() == Action.SET || step.action() == Action.DELETE;
    }

    /** Returns the identity below version 4: the transaction without lease ids, or the equivalent plain command. */
    static ByteBuffer identity(StoreTransaction transaction) {
        List<Step> steps = transaction.steps();
        if (steps.size() == 1
                && isText(steps.get(0))
                && transaction.conditions().stream()
                        .allMatch(
                                condition -> condition.key().equals(steps.get(0).key()))) {
            return of(steps.get(0));
        }
        List<Step> free = steps.stream()
                .map(step -> new Step(step.action(), step.key(), step.value(), 0, step.ttlMillis()))
                .toList();
        return new StoreTransaction(transaction.conditions(), free).encoded();
    }

    /**
     * Returns the command of the same request without the entity tags in its headers. A node turns them into versions by what it
     * knows of the cluster's incarnation, so the attempts of one request may differ in them.
     */
    static ByteBuffer withoutEntityTags(StoreTransaction transaction) {
        List<Step> steps = transaction.steps();
        if (steps.size() != 1 || !changesOneKey(steps.get(0))) {
            return transaction.encoded();
        }
        Step only = steps.get(0);
        List<Condition> others = transaction.conditions().stream()
                .filter(condition -> !condition.key().equals(only.key()) || !mayBeEntityTag(condition))
                .toList();
        return others.isEmpty() ? of(only) : new StoreTransaction(others, steps).encoded();
    }

    /** Returns all that version 5 compares of a transaction whose only step writes one key; empty for any other command. */
    public static Optional<ByteBuffer> ofSingleWrite(ByteBuffer command) {
        return Optional.of(command)
                .filter(CommandKind::isTransaction)
                .map(StoreTransaction::decode)
                .filter(transaction -> {
                    List<Step> steps = withoutChanges(transaction).steps();
                    return steps.size() == 1 && changesOneKey(steps.getFirst());
                })
                .map(EquivalentCommands::withAllEntityTags);
    }

    /** Returns the command with every entity tag as a version, also one that the receiving node took for that of another cluster. */
    static ByteBuffer withAllEntityTags(StoreTransaction transaction) {
        List<Condition> conditions = transaction.conditions().stream()
                .map(one -> new Condition(
                        one.key(),
                        one.test(),
                        one.value(),
                        one.versions().stream().map(Math::abs).toList()))
                .toList();
        return new StoreTransaction(conditions, transaction.steps()).encoded();
    }

    /** Returns the transaction that a compare-and-set is below version 5, so that its retry is recognised after the rise. */
    static StoreTransaction withoutChanges(StoreTransaction transaction) {
        List<Step> steps = transaction.steps().stream()
                .map(step ->
                        step.action() == Action.CHANGE ? new Step(Action.SET, step.key(), step.value(), 0, 0) : step)
                .toList();
        return new StoreTransaction(transaction.conditions(), steps);
    }

    /** No entity tag has the version 0, which a compare-and-set without an expected value requires. */
    private static boolean mayBeEntityTag(Condition condition) {
        return condition.test() == Test.OTHER_VERSION
                || (condition.test() == Test.VERSION && !condition.versions().contains(0L));
    }
}
