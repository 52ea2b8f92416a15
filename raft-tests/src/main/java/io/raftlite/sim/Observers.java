package io.raftlite.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Publishes each event to all observers of a simulation, in order. */
final class Observers {
    private final List<Observer> all;

    @SuppressWarnings("ReferenceEquality")
    Observers(Observer... all) {
        this.all = new ArrayList<>(List.of(all));
        this.all.removeIf(one -> one == Observer.NONE);
    }

    void add(Observer observer) {
        all.add(observer);
    }

    void remove(Observer observer) {
        all.remove(observer);
    }

    void publish(Consumer<Observer> event) {
        all.forEach(event);
    }
}
