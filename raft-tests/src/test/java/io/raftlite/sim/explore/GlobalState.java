package io.raftlite.sim.explore;

import java.util.Arrays;
import java.util.List;

/**
 * One immutable state of the explored cluster: its servers, the messages in flight, and the remaining action budget.
 */
final class GlobalState {
    private final List<ServerState> nodes;
    private final int[] messages;
    private final ActionBudget budget;
    private final HistoryVariables history;
    private final int symmetric;

    /**
     * @param messages the numbers of the messages in flight, sorted; a repeated number is in flight repeatedly
     * @param budget how often each action may still happen
     * @param symmetric a bit for each server that is still in the same state as the others with a bit
     */
    GlobalState(List<ServerState> nodes, int[] messages, ActionBudget budget, HistoryVariables history, int symmetric) {
        this.nodes = nodes;
        this.messages = messages;
        this.budget = budget;
        this.history = history;
        this.symmetric = symmetric;
    }

    List<ServerState> nodes() {
        return nodes;
    }

    /** Returns the numbers of the messages in flight. Do not modify the array. */
    int[] messages() {
        return messages;
    }

    ActionBudget budget() {
        return budget;
    }

    HistoryVariables history() {
        return history;
    }

    long fingerprint() {
        long hash = Hash.with(Hash.with(history.hash(), budget.packed()), symmetric);
        for (ServerState node : nodes) {
            hash = Hash.with(hash, node.hash());
        }
        long inFlight = 0;
        for (int message : messages) {
            inFlight += Hash.mix(message);
        }
        return Hash.with(hash, inFlight);
    }

    /**
     * Returns whether actions at this server must be explored. Of servers in the same state, only the first needs to
     * act, because actions of the others differ only in the names.
     */
    boolean mayAct(int server) {
        return (symmetric & ((1 << server) - 1)) == 0 || (symmetric & (1 << server)) == 0;
    }

    int symmetricWithout(int server) {
        return symmetric & ~(1 << server);
    }

    /** Returns this state with another action budget and other symmetric servers. */
    GlobalState with(ActionBudget other, int alike) {
        return new GlobalState(nodes, messages, other, history, alike);
    }

    /** Returns this state without one message in flight. */
    GlobalState without(int message) {
        return new GlobalState(nodes, messages(new int[] {message}, new int[0]), budget, history, symmetric);
    }

    /** Returns the messages in flight after removing some, which must be sorted, and adding others. */
    int[] messages(int[] gone, int[] come) {
        int[] changed = new int[messages.length + come.length - gone.length];
        int count = 0;
        int taken = 0;
        for (int message : messages) {
            if (taken < gone.length && message == gone[taken]) {
                taken++;
            } else {
                changed[count++] = message;
            }
        }
        System.arraycopy(come, 0, changed, count, come.length);
        Arrays.sort(changed);
        return changed;
    }
}
