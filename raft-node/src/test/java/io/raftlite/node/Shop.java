package io.raftlite.node;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Versions;
import io.raftlite.typed.TypedMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/** Keeps a bill for each order. Its results do not show the amounts. */
class Shop extends TypedMachine<Shop.Order, String, List<Integer>> {
    record Order(int pieces) {}

    private final int latest;
    private final IntUnaryOperator price;
    private final String label;
    private List<Integer> bills = new ArrayList<>();

    /** @param latest 0 for a program without versions */
    Shop(int latest, IntUnaryOperator price, String label) {
        this.latest = latest;
        this.price = price;
        this.label = label;
    }

    Shop(int latest, IntUnaryOperator price) {
        this(latest, price, "order");
    }

    @Override
    public Optional<Versions> declaredVersions() {
        return latest == 0 ? Optional.empty() : Optional.of(new Versions(1, latest, false));
    }

    @Override
    protected String apply(Order order) {
        bills.add(price.applyAsInt(order.pieces));
        return label + " " + bills.size();
    }

    /** Version 3 fails on a bill of 0. */
    @Override
    protected void migrateTo(ApplyContext entry) {
        bills.replaceAll(bill -> entry.version() == 3 ? bill + 800 / bill : bill * 100);
    }

    @Override
    protected List<Integer> state() {
        return List.copyOf(bills);
    }

    @Override
    protected void restore(List<Integer> state) {
        bills = state;
    }
}
