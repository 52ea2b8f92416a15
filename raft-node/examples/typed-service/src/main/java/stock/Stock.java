package stock;

import io.raftlite.typed.*;
import java.util.*;

public class Stock extends TypedMachine<Stock.Command, Boolean, Map<String, Integer>> {
    sealed interface Command {}

    record Put(String item, int count) implements Command {}

    record Take(String item, int count) implements Command {}

    @ReadOnlyQuery
    record InStock(String item) implements Command {}

    private final Map<String, Integer> counts = new TreeMap<>();

    protected void checkBeforeLog(Command command) {
        if (command instanceof Put put && put.count() < 1 || command instanceof Take take && take.count() < 1) {
            throw new IllegalArgumentException("the count must be positive");
        }
    }

    protected Boolean apply(Command command) {
        if (command instanceof Put put) {
            counts.merge(put.item(), put.count(), Integer::sum);
            return true;
        }
        Take take = (Take) command;
        int left = counts.getOrDefault(take.item(), 0) - take.count();
        if (left >= 0) {
            counts.put(take.item(), left);
        }
        return left >= 0;
    }

    protected Boolean query(Command query) {
        return count(((InStock) query).item()) > 0;
    }

    int count(String item) {
        return counts.getOrDefault(item, 0);
    }

    protected Map<String, Integer> state() {
        return counts;
    }

    protected void restore(Map<String, Integer> state) {
        counts.clear();
        counts.putAll(state);
    }
}
